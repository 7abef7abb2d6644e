/**
 * Publishing: {@code MqttTemplate}, its results, its in-flight window, and requests and
 * replies.
 */
@NullMarked
package io.gobridge.mqtt.publish;

import org.jspecify.annotations.NullMarked;
