/**
 * Internal: what follows a failed handler or reply (retries, dead letters and
 * redelivery).
 */
@NullMarked
package io.gobridge.mqtt.router.failure;

import org.jspecify.annotations.NullMarked;
