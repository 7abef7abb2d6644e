/**
 * Decides when a message may be acknowledged, and writes the acknowledgement. This
 * package depends on neither dispatch nor failure handling. Internal.
 */
@NullMarked
package io.gobridge.mqtt.router.settlement;

import org.jspecify.annotations.NullMarked;
