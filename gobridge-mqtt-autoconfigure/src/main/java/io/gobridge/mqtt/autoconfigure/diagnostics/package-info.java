/**
 * Internal: explains failed starts and suspicious properties.
 */
@NullMarked
package io.gobridge.mqtt.autoconfigure.diagnostics;

import org.jspecify.annotations.NullMarked;
