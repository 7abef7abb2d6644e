package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.publish.IgnoredPublishes;
import io.gobridge.mqtt.route.BatchRollback;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.Deduplicator;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.HandlerShift;
import io.gobridge.mqtt.transaction.DeclaredTransaction;
import io.gobridge.mqtt.transaction.RollbackWatch;
import org.jspecify.annotations.Nullable;

/**
 * Calls the handler of a batch route, and finds out which message of a batch has failed.
 * <p>
 * A batch that fails is begun again with its first message alone; as long as calls
 * succeed, each gets twice as many as the last. So a failure that has passed costs a few
 * calls, and a message that always fails is soon on its own. It is then treated like any
 * other: only it is retried, and only it becomes a dead letter.
 * <p>
 * With interceptors, each call gets messages of one group, which are read in their first
 * attempt.
 */
final class BatchCalls {

	private final RouteDispatch dispatch;

	private final BatchRouteHandler handler;

	private final @Nullable Deduplicator deduplicator;

	private final MqttBatch batch;

	private final HandlerLife life;

	private final BatchRollback rollback;

	BatchCalls(RouteDispatch dispatch, BatchRouteHandler handler, HandlerLife life) {
		this.dispatch = dispatch;
		this.handler = handler;
		this.deduplicator = dispatch.deduplicator();
		this.batch = Objects.requireNonNull(dispatch.route().definition().batch());
		this.life = life;
		this.rollback = dispatch.route().registration().batchRollback();
	}

	MqttBatch batch() {
		return this.batch;
	}

	/** Records the progress that the lane has left to its next call. */
	void flushProgress() {
		this.dispatch.recorder().flush();
	}

	@RunsOn(RunsOn.Kind.HANDLER)
	void handle(List<RoutedDelivery> batch) {
		HandlerShift.run(() -> begin(batch), () -> handleUnsettled(batch));
	}

	/** Begins a batch anew, since the thread that had it hangs in a call. */
	private void handleUnsettled(List<RoutedDelivery> batch) {
		List<RoutedDelivery> unsettled = batch.stream().filter((delivery) -> !delivery.isSettled()).toList();
		if (!unsettled.isEmpty()) {
			abortOnError(unsettled, () -> handle(unsettled));
		}
	}

	private static void abortOnError(List<RoutedDelivery> batch, Runnable work) {
		try {
			work.run();
		}
		catch (Error ex) {
			batch.forEach((delivery) -> delivery.settledOrUnwritten(ex));
			throw ex;
		}
	}

	private void begin(List<RoutedDelivery> batch) {
		boolean intercepted = batch.get(0).interception() != Interception.NONE;
		List<RoutedDelivery> begun = batch.stream().filter(RoutedDelivery::begins).toList();
		Deque<Element> left = new ArrayDeque<>(begun.size());
		for (RoutedDelivery delivery : intercepted ? BatchGrouper.arrange(begun) : begun) {
			left.add(new Element(delivery, this.dispatch.recorder().isSuspect(delivery)));
		}
		if (!intercepted && !left.isEmpty()) {
			readAhead(left);
		}
		handle(batch, left, left.size());
	}

	/** Whether the rest of a batch follows a message that waits out an outage. */
	private boolean postpones(List<RoutedDelivery> batch, Deque<Element> left, int together) {
		return this.dispatch.failures()
			.postpones(batch.get(0), () -> abortOnError(batch,
					() -> HandlerShift.run(() -> handle(batch, left, together), () -> handleUnsettled(batch))));
	}

	private void handle(List<RoutedDelivery> batch, Deque<Element> left, int first) {
		int together = first;
		while (!left.isEmpty() && !HandlerShift.isRelieved()) {
			if (postpones(batch, left, together)) {
				break;
			}
			List<Element> taken = take(left, together);
			if (taken.isEmpty()) {
				continue;
			}
			RollbackWatch watch = new RollbackWatch(this.rollback == BatchRollback.CALL_SITE);
			BatchAttempt attempt = new BatchAttempt(taken, this::read, this.handler, this.deduplicator, watch);
			Throwable failure = call(attempt, taken.size(), watch);
			if (HandlerShift.isRelieved() || failure instanceof AbandonableCall.AbandonedException) {
				putBackUnread(taken, left);
				continue;
			}
			if (failure != null && taken.stream().anyMatch(Element::isUnreadable)) {
				putBackUnreadableFirst(taken, left);
				continue;
			}
			List<Element> part = attempt.elements(MessageKeys.Verdict.NEW);
			settleKnownKeys(attempt);
			if (failure == null || part.isEmpty()) {
				part.forEach((element) -> element.delivery.succeeded());
				together = Math.min(2 * together, this.batch.size());
			}
			else if (failure instanceof IgnoredPublishes.NotStoredException) {
				// Finding the message would repeat a handler that has succeeded.
				part.forEach((element) -> this.dispatch.failures().failed(element.delivery, failure));
			}
			else {
				together = failed(part, failure, watch, left);
			}
		}
		this.dispatch.recorder().flush();
	}

	/** A call that was abandoned may still use the values that it got. */
	private static void putBackUnread(List<Element> taken, Deque<Element> left) {
		for (int i = taken.size() - 1; i >= 0; i--) {
			left.addFirst(new Element(taken.get(i).delivery, taken.get(i).suspect));
		}
	}

	/**
	 * Reads the messages before the first attempt, so that an unreadable one costs the
	 * others none. A suspect is read in its own attempt, since that may be what crashes.
	 */
	private void readAhead(Deque<Element> left) {
		List<Element> elements = left.stream().filter((element) -> !element.suspect).toList();
		List<RoutedDelivery> deliveries = elements.stream().map(Element::delivery).toList();
		CallRecorder recorder = this.dispatch.recorder();
		recorder.called(deliveries);
		// A converter may wait for a dependency too.
		FailureHandling.CallScope call = this.dispatch.failures().beginCall(left.element().delivery);
		try (call) {
			this.dispatch.prepare(recorder, deliveries, () -> read(elements));
		}
		if (elements.stream().anyMatch(Element::isUnreadable)) {
			recorder.flush();
			List<Element> all = List.copyOf(left);
			left.clear();
			putBackUnreadableFirst(all, left);
		}
	}

	/**
	 * Reads messages, and returns the first failure. Stops at one that may pass: in an
	 * outage, each further message would wait for the same timeout.
	 */
	private @Nullable Throwable read(List<Element> elements) {
		Throwable first = null;
		for (Element element : elements) {
			Throwable failure = element.read(this.handler, this.deduplicator);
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
			String key = this.dispatch.route().orderKey(element.delivery.delivery().topic());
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
		return element.failure != null && this.dispatch.failures().mayPass(element.failure);
	}

	/**
	 * Takes the next messages of one group, except those behind one on the same topic
	 * that was left to the broker or held since the batch began, and none once the route
	 * has ended in an outage. An unreadable message that is next fails here, and nothing
	 * is taken. One that is likely to fail is taken alone, unless its key is held.
	 */
	private List<Element> take(Deque<Element> left, int most) {
		List<Element> taken = new ArrayList<>(Math.min(most, left.size()));
		FailureHandling failures = this.dispatch.failures();
		Object group = left.element().group();
		while (taken.size() < most && !left.isEmpty() && left.element().group().equals(group)) {
			if (left.element().isUnreadable() && !taken.isEmpty()) {
				break;
			}
			Element next = left.remove();
			if (failures.turnsAway(next.delivery) || !next.delivery.begins()) {
				continue;
			}
			boolean alone = failures.runsAlone(next.delivery);
			if (alone && !taken.isEmpty()) {
				left.addFirst(next);
				break;
			}
			if (alone && failures.holdsBack(next.delivery)) {
				continue;
			}
			if (next.failure != null) {
				failures.failed(next.delivery, next.failure);
				break;
			}
			taken.add(next);
			if (alone) {
				break;
			}
		}
		return taken;
	}

	private void settleKnownKeys(BatchAttempt attempt) {
		if (this.deduplicator != null) {
			attempt.elements(MessageKeys.Verdict.DUPLICATE).forEach((element) -> element.delivery.duplicate());
			for (Element element : attempt.elements(MessageKeys.Verdict.REUSED)) {
				this.dispatch.failures().failed(element.delivery, this.deduplicator.keyReused());
			}
		}
	}

	private @Nullable Throwable call(BatchAttempt attempt, int size, RollbackWatch watch) {
		FailureHandling.CallScope call = this.dispatch.failures().beginCall(attempt.first());
		try (call) {
			CompletionStage<?> stage = this.dispatch.attempt(attempt);
			if (stage != null) {
				this.life.await(stage);
			}
			return watch.wasAborted(size) ? new IllegalStateException(
					"The database rolled back the batch after an SQL error that the handler caught") : null;
		}
		catch (Throwable ex) {
			return ex;
		}
		finally {
			watch.stop();
		}
	}

	/**
	 * Settles what is known, and puts back what is not.
	 * @return how many messages the next call gets
	 */
	private int failed(List<Element> part, Throwable failure, RollbackWatch watch, Deque<Element> left) {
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
		int next = handled;
		if (known) {
			this.dispatch.failures().failed(part.get(next++).delivery, cause);
		}
		boolean stopping = this.life.isStopping();
		for (int i = part.size() - 1; i >= next; i--) {
			left.addFirst(part.get(i));
		}
		if (stopping && !HandlerShift.isRelieved()) {
			while (!left.isEmpty()) {
				this.dispatch.failures().leave(left.remove().delivery, cause);
			}
		}
		return known ? this.batch.size() : again;
	}

	private boolean isRolledBack(MqttBatchException failure, RollbackWatch watch) {
		DeclaredTransaction declared = this.handler.transaction();
		return this.deduplicator != null || watch.mayHaveUndone(failure.index())
				|| (declared != null && declared.isUndoneBy(failure));
	}

	/**
	 * A message and what was read from it.
	 */
	static final class Element {

		private final RoutedDelivery delivery;

		/** Whether it was in a handler at a crash, and so gets a call of its own. */
		private final boolean suspect;

		private @Nullable Object value;

		/** Why it cannot be read. */
		private @Nullable Throwable failure;

		Element(RoutedDelivery delivery, boolean suspect) {
			this.delivery = delivery;
			this.suspect = suspect;
		}

		/** Reads the message unless that was done, and returns why it cannot be read. */
		@Nullable Throwable read(BatchRouteHandler handler, @Nullable Deduplicator deduplicator) {
			try {
				if (this.value == null) {
					this.value = (deduplicator != null) ? deduplicator.read(this.delivery.delivery(), this.delivery)
							: handler.read(this.delivery.delivery());
				}
			}
			catch (Throwable ex) {
				this.failure = ex;
			}
			return this.failure;
		}

		boolean isUnreadable() {
			return this.failure != null;
		}

		RoutedDelivery delivery() {
			return this.delivery;
		}

		Object value() {
			return Objects.requireNonNull(this.value);
		}

		Object group() {
			return this.suspect ? this : this.delivery.interception().group();
		}

	}

}
