/**
 * Health, meters and endpoints. Internal, except for the classes that are the types of
 * beans.
 */
@NullMarked
package io.gobridge.mqtt.actuate;

import org.jspecify.annotations.NullMarked;
