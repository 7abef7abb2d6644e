package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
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

	/** Handles a batch. A suspect of a crash gets a call of its own. */
	@RunsOn(RunsOn.Kind.HANDLER)
	void handle(List<RoutedDelivery> batch) {
		CallRecorder recorder = this.dispatch.recorder();
		int from = 0;
		for (int i = 1; i <= batch.size(); i++) {
			if (i == batch.size() || recorder.isSuspect(batch.get(i - 1)) || recorder.isSuspect(batch.get(i))) {
				handleTogether(batch.subList(from, i));
				from = i;
			}
		}
		recorder.flush();
	}

	private void handleTogether(List<RoutedDelivery> batch) {
		Deque<Element> left = (batch.get(0).interception() == Interception.NONE) ? read(batch) : group(batch);
		int together = left.size();
		while (!left.isEmpty()) {
			List<Element> taken = take(left, together);
			if (taken.isEmpty()) {
				continue;
			}
			RollbackWatch watch = new RollbackWatch(this.rollback == BatchRollback.CALL_SITE);
			BatchAttempt attempt = new BatchAttempt(taken, this.handler, this.deduplicator, watch);
			Throwable failure = call(attempt, taken.size(), watch);
			if (failure != null && putsBackIfUnreadable(taken, left)) {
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
	}

	/**
	 * Reads the messages that a handler may begin with; what cannot be read is settled.
	 */
	private Deque<Element> read(List<RoutedDelivery> batch) {
		Deque<Element> elements = new ArrayDeque<>(batch.size());
		for (RoutedDelivery delivery : batch) {
			if (delivery.begins()) {
				try {
					elements.add(new Element(delivery).read(this.handler, this.deduplicator));
				}
				catch (Throwable ex) {
					this.dispatch.failures().failed(delivery, ex);
				}
			}
		}
		return elements;
	}

	/** Arranges the messages that a handler may begin with by group, still unread. */
	private static Deque<Element> group(List<RoutedDelivery> batch) {
		Deque<Element> elements = new ArrayDeque<>(batch.size());
		BatchGrouper.arrange(batch.stream().filter(RoutedDelivery::begins).toList())
			.forEach((delivery) -> elements.add(new Element(delivery)));
		return elements;
	}

	/**
	 * Puts back the messages of an attempt that could not read some of them, those first.
	 * @return whether there were such messages, so that the handler was not called
	 */
	private static boolean putsBackIfUnreadable(List<Element> taken, Deque<Element> left) {
		if (taken.stream().noneMatch(Element::isUnreadable)) {
			return false;
		}
		Deque<Element> again = new ArrayDeque<>(taken.size());
		taken.stream().filter(Element::isUnreadable).forEach(again::add);
		taken.stream().filter((element) -> !element.isUnreadable()).forEach(again::add);
		again.descendingIterator().forEachRemaining(left::addFirst);
		return true;
	}

	/**
	 * Takes the next messages of one group, except those behind one on the same topic
	 * that was left to the broker since the batch began, and none once the route has
	 * ended in an outage. An unreadable message fails here, and nothing is taken.
	 */
	private List<Element> take(Deque<Element> left, int most) {
		List<Element> taken = new ArrayList<>(Math.min(most, left.size()));
		Object group = left.element().group();
		while (taken.size() < most && !left.isEmpty() && left.element().group().equals(group)) {
			Element next = left.remove();
			if (!this.dispatch.failures().turnsAway(next.delivery) && next.delivery.begins()) {
				if (next.failure != null) {
					this.dispatch.failures().failed(next.delivery, next.failure);
					break;
				}
				taken.add(next);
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
		try {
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
		int next = handled;
		if (known) {
			this.dispatch.failures().failed(part.get(next++).delivery, cause);
		}
		boolean stopping = this.life.isStopping();
		for (int i = part.size() - 1; i >= next; i--) {
			left.addFirst(part.get(i));
		}
		if (stopping) {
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

		private @Nullable Object value;

		/** Why it cannot be read. */
		private @Nullable Throwable failure;

		Element(RoutedDelivery delivery) {
			this.delivery = delivery;
		}

		/** Reads the message, unless an earlier attempt has. */
		Element read(BatchRouteHandler handler, @Nullable Deduplicator deduplicator) throws Exception {
			try {
				if (this.value == null) {
					this.value = (deduplicator != null) ? deduplicator.read(this.delivery.delivery(), this.delivery)
							: handler.read(this.delivery.delivery());
				}
				return this;
			}
			catch (Throwable ex) {
				this.failure = ex;
				throw ex;
			}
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
			return this.delivery.interception().group();
		}

	}

}
