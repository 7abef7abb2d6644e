/**
 * Tests of what an operator sees and does through the endpoints: losses, traffic, pauses
 * and corrected payloads.
 */
@NullMarked
package io.gobridge.mqtt.application.operations;

import org.jspecify.annotations.NullMarked;
