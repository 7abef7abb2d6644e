/**
 * Internal: reads JSON payloads with Jackson.
 */
@NullMarked
package io.gobridge.mqtt.route.json;

import org.jspecify.annotations.NullMarked;
