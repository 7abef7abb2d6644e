package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.router.AttemptContext;
import io.gobridge.mqtt.router.lane.Route;
import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/**
 * One call of the handler of a batch route. Observed as one, in the trace of its first
 * message.
 */
final class BatchAttempt implements HandlerCall {

	private final List<BatchCalls.Element> elements;

	private final BatchRouteHandler handler;

	BatchAttempt(List<BatchCalls.Element> elements, BatchRouteHandler handler) {
		this.elements = elements;
		this.handler = handler;
	}

	private RoutedDelivery first() {
		return this.elements.get(0).delivery();
	}

	@Override
	public Route route() {
		return first().route();
	}

	@Override
	public MqttDelivery delivery() {
		return first().delivery();
	}

	@Override
	public DeliveryContext named() {
		return (this.elements.size() == 1) ? first().named() : route().context();
	}

	@Override
	public int attempts() {
		return first().attempts();
	}

	@Override
	public boolean isRedriven() {
		return false;
	}

	@Override
	public void observed(Observation observation) {
		this.elements.forEach((element) -> element.delivery().observed(observation));
	}

	@Override
	public @Nullable CompletionStage<?> attempt() throws Exception {
		this.elements.forEach((element) -> element.delivery().countAttempt());
		return this.handler.handle(this.elements.stream().map(BatchCalls.Element::value).toList());
	}

	@Override
	public AttemptContext context() {
		return first().context();
	}

	@Override
	public List<RoutedDelivery> received() {
		return this.elements.stream().map(BatchCalls.Element::delivery).toList();
	}

}
