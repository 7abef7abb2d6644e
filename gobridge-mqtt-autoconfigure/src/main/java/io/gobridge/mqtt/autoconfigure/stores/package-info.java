/**
 * Chooses each session's stores from its properties and the application's beans, and
 * triggers the creation of their tables at startup. Internal.
 */
@NullMarked
package io.gobridge.mqtt.autoconfigure.stores;

import org.jspecify.annotations.NullMarked;
