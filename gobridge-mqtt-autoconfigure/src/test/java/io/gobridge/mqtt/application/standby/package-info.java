/**
 * Applications that wait for a store directory, and take it over.
 */
@NullMarked
package io.gobridge.mqtt.application.standby;

import org.jspecify.annotations.NullMarked;
