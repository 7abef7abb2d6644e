/**
 * Creates the TLS sockets of a session from an SSL bundle of Spring Boot, and applies the
 * reloads of that bundle. Internal.
 */
@NullMarked
package io.gobridge.mqtt.autoconfigure.ssl;

import org.jspecify.annotations.NullMarked;
