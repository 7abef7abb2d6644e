/**
 * Tests of replays in whole applications, on real brokers and databases.
 */
@NullMarked
package io.gobridge.mqtt.application.replay;

import org.jspecify.annotations.NullMarked;
