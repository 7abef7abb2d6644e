package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * How far reconciling has come, at one moment. Immutable.
 *
 * @param state the overall state
 * @param subscriptions the wanted subscriptions, sorted by filter
 * @param removing the filters whose removal the broker has not confirmed yet, sorted
 * @param recorded the filters in the ledger, sorted
 * @param problems what is missing, one sentence each; empty if nothing is
 * @param refused how many refusals were reported so far: one for each filter and reason
 * code on a connection
 * @param downgraded how many grants of a lower QoS than wanted were reported so far: one
 * for each filter and QoS, until the wanted one is granted
 */
public record ReconcileSnapshot(ReconcileState state, List<SubscriptionStatus> subscriptions, List<Removal> removing,
		List<String> recorded, List<String> problems, int refused, int downgraded) {

	static final ReconcileSnapshot NOTHING = new ReconcileSnapshot(ReconcileState.PENDING, List.of(), List.of(),
			List.of(), List.of(), 0, 0);

	/** Nobody reads more, and health is polled. */
	private static final int MAX_PROBLEMS = 20;

	/**
	 * Describes the filters.
	 * @param identifiers whether the broker supports subscription identifiers
	 */
	static ReconcileSnapshot of(Collection<ManagedFilter> filters, NextSteps steps, int refused, int downgraded,
			boolean identifiers, Instant now) {
		List<SubscriptionStatus> subscriptions = new ArrayList<>();
		List<Removal> removing = new ArrayList<>();
		List<String> stuck = new ArrayList<>();
		int leftovers = 0;
		for (ManagedFilter filter : filters) {
			if (filter.wanted() != null) {
				subscriptions.add(SubscriptionStatus.of(filter, filter.wanted(), identifiers));
			}
			else if (filter.broker().isLeft()) {
				boolean kept = steps.isKept(filter);
				removing.add(new Removal(filter.filter().value(),
						(kept && steps.releaseAt() != null)
								? now.plus(Duration.ofNanos(steps.releaseAt() - steps.now())) : null,
						filter.refusal() != null));
				leftovers += (filter.broker().isInherited() && !kept) ? 1 : 0;
				if (filter.refusal() != null) {
					stuck.add("'" + filter.filter() + "' is not unsubscribed: " + filter.refusal());
				}
			}
		}
		List<String> recorded = filters.stream()
			.filter((filter) -> filter.ledger() != LedgerState.ABSENT)
			.map((filter) -> filter.filter().value())
			.toList();
		List<String> problems = new ArrayList<>();
		long unanswered = subscriptions.stream().filter(SubscriptionStatus::isUnanswered).count();
		if (unanswered > 0) {
			problems.add(
					"the broker has not answered for " + unanswered + " of " + subscriptions.size() + " subscriptions");
		}
		subscriptions.stream().map(SubscriptionStatus::problem).filter(Objects::nonNull).forEach(problems::add);
		problems.addAll(stuck);
		if (leftovers > 0) {
			problems.add(leftovers + " filters of an older installation are being removed");
		}
		int more = problems.size() - MAX_PROBLEMS;
		if (more > 0) {
			problems.subList(MAX_PROBLEMS, problems.size()).clear();
			problems.add("and " + more + " more");
		}
		return new ReconcileSnapshot(state(subscriptions, removing), subscriptions, removing, recorded,
				List.copyOf(problems), refused, downgraded);
	}

	private static ReconcileState state(List<SubscriptionStatus> subscriptions, List<Removal> removing) {
		if (subscriptions.stream().anyMatch((status) -> status.problem() != null)) {
			return ReconcileState.DEGRADED;
		}
		if (subscriptions.stream().anyMatch(SubscriptionStatus::isUnanswered)) {
			return ReconcileState.PENDING;
		}
		return removing.isEmpty() ? ReconcileState.CONVERGED : ReconcileState.REMOVING;
	}

	/** The same without a connection: nothing is confirmed. */
	ReconcileSnapshot disconnected() {
		return new ReconcileSnapshot(ReconcileState.PENDING,
				this.subscriptions.stream().map(SubscriptionStatus::unconfirmed).toList(), this.removing, this.recorded,
				List.of(), this.refused, this.downgraded);
	}

	/**
	 * A filter to be removed.
	 *
	 * @param filter the exact filter
	 * @param keptUntil how long a filter that was registered at run time is kept, in case
	 * it is registered again; {@code null} if it does not wait, or the application is not
	 * ready
	 * @param refused whether the broker does not remove it
	 */
	public record Removal(String filter, @Nullable Instant keptUntil, boolean refused) {
	}

}
