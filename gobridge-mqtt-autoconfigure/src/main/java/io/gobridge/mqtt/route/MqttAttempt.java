package io.gobridge.mqtt.route;

import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to convert and handle messages, as one {@link MqttHandlerInterceptor} sees
 * it.
 *
 * @param route the id of the route
 * @param group the group that this interceptor has named for all of the messages, or
 * {@code null}
 * @param deliveries one message, or those of a batch in the order of receipt
 */
public record MqttAttempt(String route, @Nullable String group, List<MqttDelivery> deliveries) {
}
