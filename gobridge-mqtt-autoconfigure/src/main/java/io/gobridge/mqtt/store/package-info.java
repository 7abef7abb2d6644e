/**
 * The two places for what must survive a restart: the embedded store and the
 * application's {@code DataSource}, with the encoding of stored fields. Only
 * {@code StoreException} is API.
 */
@NullMarked
package io.gobridge.mqtt.store;

import org.jspecify.annotations.NullMarked;
