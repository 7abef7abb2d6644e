/**
 * Tests of the Actuator endpoints and the console's files.
 */
@NullMarked
package io.gobridge.mqtt.actuate;

import org.jspecify.annotations.NullMarked;
