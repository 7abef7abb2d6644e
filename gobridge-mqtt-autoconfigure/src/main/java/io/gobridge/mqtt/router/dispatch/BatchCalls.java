package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.HandlerPublishes;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.transaction.DeclaredTransaction;
import io.gobridge.mqtt.transaction.RollbackDetector;
import io.gobridge.mqtt.transaction.UnreadableFailure;
import org.jspecify.annotations.Nullable;

/**
 * Calls the handler of a batch route, and finds out which message of a batch has failed.
 * <p>
 * A batch that fails is begun again with its first message alone; as long as calls
 * succeed, each gets twice as many as the last. So a failure that has passed costs a few
 * calls, and a message that always fails is soon on its own. It is then treated like any
 * other: only it is retried, and only it becomes a dead letter. The rest of the batch
 * gets one call. If a further message fails, the calls grow again from one message, which
 * keeps the work linear.
 * <p>
 * With interceptors, each call gets messages of one group, which are read in their first
 * attempt.
 */
final class BatchCalls {

	private final CallRunner runner;

	private final FailureHandling failures;

	private final BatchRouteHandler handler;

	private final @Nullable TransactionalHandler transactional;

	private final MqttBatch batch;

	private final BatchMemory memory;

	BatchCalls(CallRunner runner, FailureHandling failures, BatchRouteHandler handler, BatchMemory memory) {
		this.memory = memory;
		this.runner = runner;
		this.failures = failures;
		this.handler = handler;
		this.transactional = runner.route().registration().transactionalHandler();
		this.batch = Objects.requireNonNull(runner.route().definition().batch());

	}

	MqttBatch batch() {
		return this.batch;
	}

	BatchMemory memory() {
		return this.memory;
	}

	/** Records the progress that the lane has left to its next call. */
	void flushProgress() {
		this.runner.recorder().flush();
	}

	@RunsOn(RunsOn.Kind.HANDLER)
	void handle(List<RoutedDelivery> batch) {
		boolean intercepted = batch.get(0).interception() != Interception.NONE;
		List<RoutedDelivery> begun = batch.stream().filter(RoutedDelivery::begins).toList();
		Deque<Element> left = new ArrayDeque<>(begun.size());
		long limit = this.memory.reserve(begun);
		long bytes = 0;
		int portion = 0;
		for (RoutedDelivery delivery : intercepted ? BatchGrouper.arrange(begun) : begun) {
			left.add(new Element(delivery, this.runner.recorder().isSuspect(delivery), portion));
			bytes += delivery.contentSize();
			if (bytes >= limit) {
				bytes = 0;
				portion++;
			}
		}
		if (intercepted || left.isEmpty()) {
			callNext(left, left.size());
		}
		else {
			readAhead(left);
		}
	}

	/** Takes a step with the rest of a batch, after the retries of a failed message. */
	private static void then(Deque<Element> left, Runnable step) {
		Worker.then(() -> RoutedDelivery.abortOnError(deliveries(left), step));
	}

	private static List<RoutedDelivery> deliveries(Collection<Element> elements) {
		return elements.stream().map(Element::delivery).toList();
	}

	/**
	 * Makes the next call, unless the rest has to wait for a turn or for an outage to
	 * end.
	 */
	private void callNext(Deque<Element> left, int together) {
		Runnable again = () -> then(left, () -> callNext(left, together));
		if (left.isEmpty() || this.failures.waits().postpones(left.element().delivery.lane(), again)
				|| Worker.postponesForTurn(again)) {
			flushProgress();
			return;
		}
		List<Element> taken = take(left, together);
		if (taken.isEmpty() || taken.get(0).isUnreadable()) {
			// No call follows, and a flood of such messages must not keep the turn.
			if (!taken.isEmpty()) {
				Worker.current().markServed();
			}
			again.run();
			taken.forEach((alone) -> alone.delivery.failed(Objects.requireNonNull(alone.failure)));
			return;
		}
		RollbackDetector watch = new RollbackDetector();
		HandlerCall call = this.runner.batch(deliveries(taken), () -> values(taken), watch);
		this.runner.callBatch(call, call.first().beginCall(), (none, failure) -> {
			if (failure instanceof AbandonableCall.AbandonedException) {
				beginAnew(Stream.concat(taken.stream(), left.stream()));
			}
			else if (failure != null && taken.stream().anyMatch(Element::isUnreadable)) {
				putBackUnreadableFirst(taken, left);
				again.run();
			}
			else {
				settle(call, taken, left, together, watch,
						(failure == null && watch.wasAborted(taken.size())) ? new IllegalStateException(
								"The batch lost its connection during a commit, and the handler caught that failure")
								: failure);
			}
		});
	}

	/** Reads them again too, since the abandoned call may still use its values. */
	private void beginAnew(Stream<Element> elements) {
		List<RoutedDelivery> rest = elements.map(Element::delivery).filter((other) -> !other.isSettled()).toList();
		if (!rest.isEmpty()) {
			Worker.then(() -> RoutedDelivery.abortOnError(rest, () -> handle(rest)));
		}
	}

	private List<Object> values(List<Element> elements) throws Exception {
		Throwable unreadable = read(elements);
		if (unreadable != null) {
			throw (unreadable instanceof Exception exception) ? exception : new CompletionException(unreadable);
		}
		return elements.stream().map(Element::takeValue).toList();
	}

	private void settle(HandlerCall call, List<Element> taken, Deque<Element> left, int together,
			RollbackDetector watch, @Nullable Throwable failure) {
		List<RoutedDelivery> part = call.deliveries(MessageKeys.Verdict.NEW);
		for (MessageKeys.Verdict verdict : List.of(MessageKeys.Verdict.DUPLICATE, MessageKeys.Verdict.COPY)) {
			call.deliveries(verdict).forEach((delivery) -> delivery.duplicate(verdict));
		}
		if (failure == null || part.isEmpty()) {
			then(left, () -> callNext(left, Math.clamp(2L * together, 1, this.batch.size())));
			part.forEach(RoutedDelivery::succeeded);
		}
		else if (failure instanceof HandlerPublishes.NotStoredException) {
			// Finding the message would repeat a handler that has succeeded.
			then(left, () -> callNext(left, together));
			fail(part, () -> failure);
		}
		else {
			Set<RoutedDelivery> called = new HashSet<>(part);
			failed(taken.stream().filter((element) -> called.contains(element.delivery)).toList(), failure, watch, left,
					together);
		}
		fail(call.deliveries(MessageKeys.Verdict.REUSED), () -> Objects.requireNonNull(this.transactional).keyReused());
	}

	/** Each has its retries before the next one fails. */
	private void fail(List<RoutedDelivery> deliveries, Supplier<Throwable> failure) {
		Worker.thenEach(deliveries,
				(delivery) -> RoutedDelivery.abortOnError(List.of(delivery), () -> delivery.failed(failure.get())));
	}

	/**
	 * Reads the messages before the first attempt, so that an unreadable one costs the
	 * others none. A suspect is read in its own attempt, since that may be what crashes.
	 * Later portions are read in their attempts too, when there is room for their values.
	 */
	private void readAhead(Deque<Element> left) {
		List<Element> elements = left.stream().filter((element) -> !element.suspect && element.portion == 0).toList();
		// A converter may wait for a dependency too.
		CallScope scope = left.element().delivery.beginCall();
		this.runner.prepare(deliveries(elements), () -> read(elements), scope, (none, failure) -> {
			if (failure instanceof AbandonableCall.AbandonedException) {
				beginAnew(left.stream());
				return;
			}
			if (elements.stream().anyMatch(Element::isUnreadable)) {
				flushProgress();
				List<Element> all = List.copyOf(left);
				left.clear();
				putBackUnreadableFirst(all, left);
			}
			then(left, () -> callNext(left, left.size()));
		});
	}

	/**
	 * Reads messages, and returns the first failure. Stops at one that may pass: in an
	 * outage, each further message would wait for the same timeout.
	 */
	private @Nullable Throwable read(List<Element> elements) {
		Throwable first = null;
		for (Element element : elements) {
			Throwable failure = element.read(this.handler, this.transactional);
			first = (first != null) ? first : failure;
			if (mayBecomeReadable(element)) {
				break;
			}
		}
		return first;
	}

	/**
	 * Unreadable messages go first, so that they do not split the batch. One that may
	 * still be handled stays behind the earlier messages with its order key.
	 */
	private void putBackUnreadableFirst(List<Element> taken, Deque<Element> left) {
		Deque<Element> first = new ArrayDeque<>(taken.size());
		List<Element> rest = new ArrayList<>(taken.size());
		Set<String> keysOfRest = new HashSet<>();
		for (Element element : taken) {
			String key = this.runner.route().orderKey(element.delivery.delivery().topic());
			if (!element.isUnreadable() || (keysOfRest.contains(key) && mayBecomeReadable(element))) {
				rest.add(element);
				keysOfRest.add(key);
			}
			else {
				first.add(element);
			}
		}
		first.addAll(rest);
		first.descendingIterator().forEachRemaining(left::addFirst);
	}

	private boolean mayBecomeReadable(Element element) {
		return element.failure != null && this.failures.mayPass(element.failure);
	}

	/**
	 * Takes the next messages of one group and portion, except those behind one on the
	 * same topic that was left to the broker or held since the batch began, and none once
	 * the route has ended in an outage. One that is unreadable or likely to fail is taken
	 * alone, unless its key is held.
	 */
	private List<Element> take(Deque<Element> left, int most) {
		List<Element> taken = new ArrayList<>(Math.min(most, left.size()));

		Object group = left.element().group();
		int portion = left.element().portion;
		while (taken.size() < most && !left.isEmpty() && left.element().portion == portion
				&& left.element().group().equals(group)) {
			if (left.element().isUnreadable() && !taken.isEmpty()) {
				break;
			}
			Element next = left.remove();
			if ((!next.delivery.isRedriven() && this.failures.turnsAway(next.delivery)) || !next.delivery.begins()) {
				continue;
			}
			boolean alone = this.failures.waits().runsAlone(next.delivery);
			if (alone && !taken.isEmpty()) {
				left.addFirst(next);
				break;
			}
			if (alone && this.failures.waits().holdsBack(next.delivery)) {
				continue;
			}
			taken.add(next);
			if (alone || next.isUnreadable()) {
				break;
			}
		}
		return taken;
	}

	/**
	 * Settles what is known, and puts back what is not.
	 *
	 */
	private void failed(List<Element> part, Throwable failure, RollbackDetector watch, Deque<Element> left,
			int together) {
		part.forEach((element) -> element.sharedFailure |= part.size() > 1);
		int handled = 0;
		int again = 1;
		Throwable cause = failure;
		boolean known = part.size() == 1;
		if (failure instanceof MqttBatchException batch) {
			cause = (batch.getCause() != null) ? batch.getCause() : batch;
			if (batch.index() < part.size()) {
				known = batch.index() == 0 || !(this.handler.publishesResults() || isRolledBack(batch, watch));
				handled = known ? batch.index() : 0;
				again = batch.index();
			}
		}
		part.subList(0, handled).forEach((element) -> element.delivery.succeeded());
		if (handled > 0) {
			// The failed message may wait for its retry before any further call.
			flushProgress();
		}
		int next = known ? handled + 1 : 0;
		for (int i = part.size() - 1; i >= next; i--) {
			left.addFirst(part.get(i));
		}
		int size = known ? sizeBehind(part.get(handled), left, together) : again;
		Throwable reason = cause;
		then(left, () -> {
			while (this.runner.life().isStopping() && !left.isEmpty()) {
				this.failures.leave(left.remove().delivery, reason);
			}
			callNext(left, size);
		});
		if (known) {
			part.get(handled).delivery.failed(cause);
		}
	}

	/**
	 * Returns the size of the call that follows a message which is known to have failed.
	 */
	private int sizeBehind(Element failed, Deque<Element> left, int together) {
		if (!failed.sharedFailure) {
			// It has cost the others no call.
			return together;
		}
		if (failed.followsFailure) {
			return 1;
		}
		left.forEach((element) -> element.followsFailure = true);
		return this.batch.size();
	}

	private boolean isRolledBack(MqttBatchException failure, RollbackDetector watch) {
		DeclaredTransaction declared = this.handler.transaction();
		return this.transactional != null || watch.mayHaveUndone()
				|| (declared != null && declared.isUndoneBy(failure));
	}

	/**
	 * A message and what was read from it.
	 */
	static final class Element {

		private final RoutedDelivery delivery;

		/** Whether it was in a handler at a crash, and so gets a call of its own. */
		private final boolean suspect;

		/** Numbers the runs of a batch's messages that fit into memory together. */
		private final int portion;

		private @Nullable Object value;

		/** Why it cannot be read. */
		private @Nullable Throwable failure;

		/** Whether it was in a failed call together with other messages. */
		private boolean sharedFailure;

		/**
		 * Whether an earlier message of its batch was found to have failed such a call.
		 */
		private boolean followsFailure;

		Element(RoutedDelivery delivery, boolean suspect, int portion) {
			this.delivery = delivery;
			this.suspect = suspect;
			this.portion = portion;
		}

		/** Reads the message unless it has a value, and returns why it cannot be read. */
		@Nullable Throwable read(BatchRouteHandler handler, @Nullable TransactionalHandler transactional) {
			try {
				if (this.value == null) {
					MqttDelivery message = CallDelivery.of(this.delivery.delivery());
					this.value = (transactional != null)
							? transactional.read(message, new AttemptAcknowledgment(this.delivery))
							: handler.read(message);
				}
			}
			catch (Throwable ex) {
				this.failure = UnreadableFailure.replace(ex);
			}
			return this.failure;
		}

		boolean isUnreadable() {
			return this.failure != null;
		}

		RoutedDelivery delivery() {
			return this.delivery;
		}

		/**
		 * Gives the value to one call. The handler may change it, so a further call reads
		 * the message again.
		 */
		Object takeValue() {
			Object taken = Objects.requireNonNull(this.value);
			this.value = null;
			return taken;
		}

		Object group() {
			return this.suspect ? this : this.delivery.interception().group();
		}

	}

}
