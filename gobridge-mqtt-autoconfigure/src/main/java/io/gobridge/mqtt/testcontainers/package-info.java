/**
 * Internal: connection details from brokers in Testcontainers.
 */
@NullMarked
package io.gobridge.mqtt.testcontainers;

import org.jspecify.annotations.NullMarked;
