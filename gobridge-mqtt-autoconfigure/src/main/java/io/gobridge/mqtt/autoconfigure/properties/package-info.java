/**
 * Internal: the classes to which {@code gobridge.mqtt.*} is bound. The keys are API; the
 * classes are not.
 */
@NullMarked
package io.gobridge.mqtt.autoconfigure.properties;

import org.jspecify.annotations.NullMarked;
