/**
 * Reads JSON and CBOR payloads, and writes JSON payloads, with Jackson. Internal.
 */
@NullMarked
package io.gobridge.mqtt.route.json;

import org.jspecify.annotations.NullMarked;
