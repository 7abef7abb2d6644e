package io.gobridge.mqtt.test.slice;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.stereotype.Component;

/**
 * Skips messages with the user property {@code maintenance}, and gives handlers the user
 * property {@code gardener} in a thread-local.
 */
@Component
class MaintenanceInterceptor implements MqttHandlerInterceptor {

	static final ThreadLocal<@Nullable String> GARDENER = new ThreadLocal<>();

	@Override
	public boolean accepts(String route, MqttDelivery delivery) {
		return delivery.userProperties().all("maintenance").isEmpty();
	}

	@Override
	public void beforeAttempt(MqttAttempt attempt) {
		GARDENER.set(String.join(",", attempt.deliveries().get(0).userProperties().all("gardener")));
	}

	@Override
	public void afterAttempt(MqttAttempt attempt, @Nullable Throwable failure) {
		GARDENER.remove();
	}

}
