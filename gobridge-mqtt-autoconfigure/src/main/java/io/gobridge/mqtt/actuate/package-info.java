/**
 * Internal: health, meters and endpoints. The types of its beans are not internal.
 */
@NullMarked
package io.gobridge.mqtt.actuate;

import org.jspecify.annotations.NullMarked;
