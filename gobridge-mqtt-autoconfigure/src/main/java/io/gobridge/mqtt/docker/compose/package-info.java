/**
 * Internal: connection details from brokers in Docker Compose.
 */
@NullMarked
package io.gobridge.mqtt.docker.compose;

import org.jspecify.annotations.NullMarked;
