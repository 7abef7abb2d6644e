/**
 * Internal. Tracks the application's Spring transactions.
 */
@NullMarked
package io.gobridge.mqtt.transaction;

import org.jspecify.annotations.NullMarked;
