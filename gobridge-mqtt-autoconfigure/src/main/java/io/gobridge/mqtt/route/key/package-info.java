/**
 * Computes the keys by which a route de-duplicates messages, and defines the transactions
 * in which the engine calls a handler. Internal.
 */
@NullMarked
package io.gobridge.mqtt.route.key;

import org.jspecify.annotations.NullMarked;
