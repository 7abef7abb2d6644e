/**
 * Chaos tests: an application, its broker and the network between them fail at random,
 * while independent clients count the messages that go in and come out.
 */
@NullMarked
package io.gobridge.mqtt.chaos;

import org.jspecify.annotations.NullMarked;
