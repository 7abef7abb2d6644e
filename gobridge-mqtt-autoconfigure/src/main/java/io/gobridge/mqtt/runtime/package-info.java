/**
 * Internal: threads, time, back-off, leases and log limits, usable by every package.
 */
@NullMarked
package io.gobridge.mqtt.runtime;

import org.jspecify.annotations.NullMarked;
