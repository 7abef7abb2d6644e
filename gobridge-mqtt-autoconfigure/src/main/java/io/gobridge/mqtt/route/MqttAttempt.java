package io.gobridge.mqtt.route;

import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to convert and handle messages, as one {@link MqttHandlerInterceptor} sees
 * it.
 *
 * @param route the id of the route
 * @param group the group that {@link MqttHandlerInterceptor#group} of this interceptor
 * has returned for each of the messages, or {@code null} for no group
 * @param deliveries one message, or the messages of a batch in the order of receipt
 */
public record MqttAttempt(String route, @Nullable String group, List<MqttDelivery> deliveries) {
}
