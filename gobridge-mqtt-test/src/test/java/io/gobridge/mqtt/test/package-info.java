/**
 * Tests of the embedded broker and the route tester.
 */
@NullMarked
package io.gobridge.mqtt.test;

import org.jspecify.annotations.NullMarked;
