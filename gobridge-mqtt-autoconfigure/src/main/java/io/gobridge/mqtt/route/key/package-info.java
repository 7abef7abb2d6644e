/**
 * Computes the keys by which a route de-duplicates messages, and defines their store.
 * Internal.
 */
@NullMarked
package io.gobridge.mqtt.route.key;

import org.jspecify.annotations.NullMarked;
