package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.Deduplicator;
import io.gobridge.mqtt.route.TransactedMessage;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.router.AttemptContext;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.transaction.RollbackWatch;
import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/**
 * One call of the handler of a batch route. Observed as one, in the trace of its first
 * message.
 */
final class BatchAttempt implements HandlerCall {

	private final List<BatchCalls.Element> elements;

	/** Reads the elements, and returns why one cannot be read. */
	private final Function<List<BatchCalls.Element>, @Nullable Throwable> reader;

	private final @Nullable Deduplicator deduplicator;

	private final BatchRouteHandler handler;

	private final RollbackWatch watch;

	/** One for each element once their keys have committed, otherwise none. */
	private List<MessageKeys.Verdict> verdicts = List.of();

	BatchAttempt(List<BatchCalls.Element> elements, Function<List<BatchCalls.Element>, @Nullable Throwable> reader,
			BatchRouteHandler handler, @Nullable Deduplicator deduplicator, RollbackWatch watch) {
		this.reader = reader;
		this.watch = watch;
		this.deduplicator = deduplicator;
		this.elements = elements;
		this.handler = handler;
	}

	RoutedDelivery first() {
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

	/** A skipped message never enters a batch. */
	@Override
	public boolean skips() {
		return false;
	}

	@Override
	public @Nullable CompletionStage<?> attempt() throws Exception {
		this.elements.forEach((element) -> element.delivery().countAttempt());
		Interception interception = first().interception();
		if (interception == Interception.NONE) {
			return readAndHandle();
		}
		return interception.around(routeId(),
				this.elements.stream().map((element) -> element.delivery().delivery()).toList(), this::readAndHandle);
	}

	/** Converters need the context of the interceptors as much as the handler does. */
	private @Nullable CompletionStage<?> readAndHandle() throws Exception {
		Throwable unreadable = this.reader.apply(this.elements);
		if (unreadable != null) {
			throw (unreadable instanceof Exception exception) ? exception : new CompletionException(unreadable);
		}
		try {
			return handle();
		}
		finally {
			// The transactions of interceptors say nothing about the handler's work.
			this.watch.stop();
		}
	}

	private @Nullable CompletionStage<?> handle() throws Exception {
		if (this.deduplicator == null) {
			this.watch.start();
			CompletionStage<?> stage = this.handler
				.handle(this.elements.stream().map(BatchCalls.Element::value).toList());
			if (stage != null) {
				this.watch.continuesElsewhere();
			}
			return stage;
		}
		// With de-duplication the transaction is ours, and its outcome is known.
		Deduplicator.Committed committed = this.deduplicator
			.handle(this.elements.stream().map((element) -> (TransactedMessage) element.value()).toList(), false);
		this.verdicts = committed.verdicts();
		return committed.replies();
	}

	/** The elements with a verdict. All count as new unless their keys have committed. */
	List<BatchCalls.Element> elements(MessageKeys.Verdict verdict) {
		if (this.verdicts.isEmpty()) {
			return (verdict == MessageKeys.Verdict.NEW) ? this.elements : List.of();
		}
		return IntStream.range(0, this.elements.size())
			.filter((i) -> this.verdicts.get(i) == verdict)
			.mapToObj(this.elements::get)
			.toList();
	}

	@Override
	public AttemptContext context() {
		return first().context();
	}

	@Override
	public List<RoutedDelivery> received() {
		return elements(MessageKeys.Verdict.NEW).stream().map(BatchCalls.Element::delivery).toList();
	}

}
