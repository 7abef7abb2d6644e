/**
 * Internal, apart from the types of its beans. Health, meters and endpoints.
 */
@NullMarked
package io.gobridge.mqtt.actuate;

import org.jspecify.annotations.NullMarked;
