package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Worker;

/**
 * Groups the messages that already wait in a lane, so that they share database
 * transactions.
 * <p>
 * Each task of the lane runs at most one transaction, and the remaining messages wait
 * here for the next task. So a pause, an outage or a stop takes effect between two
 * transactions. A message that gets a transaction of its own is treated as on a route
 * without shared transactions.
 */
final class TransactionCollector extends LaneCollector {

	private final CallRunner runner;

	private final FailureHandling failures;

	private final TransactionalHandler handler;

	private final TransactionLimit limit;

	private final BatchMemory memory;

	TransactionCollector(Lane lane, CallRunner runner, FailureHandling failures, TransactionalHandler handler,
			BatchMemory memory) {
		super(lane);
		this.runner = runner;
		this.failures = failures;
		this.handler = handler;
		this.memory = memory;
		this.limit = new TransactionLimit(runner.route().definition().transactionSize());
	}

	@Override
	@RunsOn(RunsOn.Kind.HANDLER)
	void add(RoutedDelivery delivery) {
		if (delivery.interception() == Interception.SKIPPED) {
			if (delivery.begins()) {
				delivery.skips();
			}
			return;
		}
		this.lock.run(() -> this.waiting.add(delivery));
		if (this.lane.size() == 0 || size() >= this.limit.maximum()) {
			handleNext();
		}
		else {
			askForRest();
		}
	}

	@Override
	void reached() {
		Worker.then(this.runner.recorder()::flush);
		handleNext();
	}

	private void handleNext() {
		List<RoutedDelivery> next = takeNext();

		askForRest();
		RoutedDelivery.abortOnError(next, () -> {
			if (next.size() > 1) {
				new SharedTransaction(this.runner, this.failures, this.handler, next, this.limit, this::putBack).run();
			}
			else if (!next.isEmpty() && !this.failures.waits().holdsBack(next.get(0))) {
				next.get(0).handle();
			}
		});
	}

	/**
	 * Removes and returns the messages of the next transaction.
	 * {@link RoutedDelivery#begins} has been called only for the first message. The
	 * transaction calls that method for each later message, just before the handler gets
	 * the message.
	 */
	private List<RoutedDelivery> takeNext() {
		while (size() > 0) {
			RoutedDelivery first = this.lock.get(() -> this.waiting.isEmpty() ? null : this.waiting.remove(0));
			if (first != null && !first.leavesToNextConnection() && !this.failures.turnsAway(first) && first.begins()) {
				return (runsAlone(first) || !this.handler.sharing().isActive()) ? List.of(first) : withFollowers(first);
			}
		}
		return List.of();
	}

	private List<RoutedDelivery> withFollowers(RoutedDelivery first) {
		List<RoutedDelivery> candidates = new ArrayList<>(List.of(first));
		this.lock.run(() -> candidates.addAll(this.waiting));
		List<RoutedDelivery> ordered = (first.interception() == Interception.NONE) ? candidates
				: BatchGrouper.arrange(candidates);
		int most = Math.min(ordered.size(), this.limit.next());
		long room = this.memory.reserve(ordered.subList(0, most)) - first.contentSize();
		int count = 1;
		while (count < most && room > 0 && follows(first, ordered.get(count))) {
			room -= ordered.get(count).contentSize();
			count++;
		}
		List<RoutedDelivery> taken = ordered.subList(0, count);
		Set<RoutedDelivery> removed = new HashSet<>(taken);
		this.lock.run(() -> this.waiting.removeAll(removed));
		return taken;
	}

	private boolean follows(RoutedDelivery first, RoutedDelivery other) {
		return other.interception().group().equals(first.interception().group()) && !other.stale() && !runsAlone(other);
	}

	private boolean runsAlone(RoutedDelivery delivery) {
		return delivery.isSingledOut() || this.runner.recorder().isSuspect(delivery)
				|| this.failures.waits().runsAlone(delivery);
	}

	private void putBack(List<RoutedDelivery> deliveries) {
		this.lock.run(() -> this.waiting.addAll(0, deliveries));
		askForRest();
	}

	private void askForRest() {
		if (size() > 0) {
			ask();
			if (this.lane.isStopped()) {
				discarded();
			}
		}
	}

}
