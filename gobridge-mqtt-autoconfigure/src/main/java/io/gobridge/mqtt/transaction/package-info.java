/**
 * Internal: tracks the application's Spring transactions, and classifies database
 * failures.
 */
@NullMarked
package io.gobridge.mqtt.transaction;

import org.jspecify.annotations.NullMarked;
