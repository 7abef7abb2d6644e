/**
 * Soak and scale tests, which check that an application's use of resources does not keep
 * growing under load.
 */
@NullMarked
package io.gobridge.mqtt.soak;

import org.jspecify.annotations.NullMarked;
