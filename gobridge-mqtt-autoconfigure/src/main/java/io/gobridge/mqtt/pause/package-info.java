/**
 * Internal: the pauses that operators ask for, and where they are stored.
 */
@NullMarked
package io.gobridge.mqtt.pause;

import org.jspecify.annotations.NullMarked;
