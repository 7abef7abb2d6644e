package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.router.AttemptContext;
import io.gobridge.mqtt.router.HandlerAttempt;

/**
 * One attempt of a handler, with one message or a batch. A batch gets a single
 * observation, in the trace of its first message.
 */
public final class HandlerCall implements HandlerAttempt {

	private final List<RoutedDelivery> deliveries;

	private final int earlierAttempts;

	private final Body body;

	/**
	 * The de-duplication verdict for each message of a batch. Empty until the transaction
	 * has committed.
	 */
	private List<MessageKeys.Verdict> verdicts = List.of();

	HandlerCall(List<RoutedDelivery> deliveries, int earlierAttempts, Body body) {
		this.deliveries = deliveries;
		this.earlierAttempts = earlierAttempts;
		this.body = body;
	}

	RoutedDelivery first() {
		return this.deliveries.get(0);
	}

	void committed(List<MessageKeys.Verdict> verdicts) {
		this.verdicts = verdicts;
	}

	/**
	 * The messages that have the given de-duplication verdict. All count as new until the
	 * transaction has committed.
	 */
	List<RoutedDelivery> deliveries(MessageKeys.Verdict verdict) {
		if (this.verdicts.isEmpty()) {
			return (verdict == MessageKeys.Verdict.NEW) ? this.deliveries : List.of();
		}
		return IntStream.range(0, this.deliveries.size())
			.filter((i) -> this.verdicts.get(i) == verdict)
			.mapToObj(this.deliveries::get)
			.toList();
	}

	/**
	 * The messages of this attempt that came from the broker, and not from the store of
	 * dead letters and retries. The list omits the messages that de-duplication has
	 * filtered out.
	 */
	public List<RoutedDelivery> received() {
		return isRedriven() ? List.of() : deliveries(MessageKeys.Verdict.NEW);
	}

	/** The attempt's context, in which later work such as sending replies runs. */
	public AttemptContext context() {
		return first().context();
	}

	@Override
	public String routeId() {
		return first().routeId();
	}

	@Override
	public MqttDelivery delivery() {
		return first().delivery();
	}

	@Override
	public DeliveryContext named() {
		return (this.deliveries.size() == 1) ? first().named() : first().route().context();
	}

	@Override
	public int attempts() {
		return this.earlierAttempts;
	}

	@Override
	public boolean isRedriven() {
		return first().isRedriven();
	}

	@Override
	public void observed(Observation observation) {
		this.deliveries.forEach((delivery) -> delivery.observed(observation));
	}

	@Override
	public @Nullable CompletionStage<?> attempt() throws Exception {
		return this.body.run(this);
	}

	/** The work that runs inside the observation. */
	@FunctionalInterface
	interface Body {

		@Nullable CompletionStage<?> run(HandlerCall call) throws Exception;

	}

}
