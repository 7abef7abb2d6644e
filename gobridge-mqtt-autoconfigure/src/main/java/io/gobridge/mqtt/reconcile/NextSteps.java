package io.gobridge.mqtt.reconcile;

import java.util.Collection;
import java.util.function.Predicate;

import io.gobridge.mqtt.ledger.FilterOrigin;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.plan.AwaitedRoutes;
import org.jspecify.annotations.Nullable;

/**
 * The next step for each filter, and when it is due. Pure functions of the filters and
 * the parameters.
 *
 * @param remembers whether there is a ledger, which must record every subscription
 * @param letters whether unwanted messages can become dead letters
 * @param emptying whether what waits for shared filters becomes dead letters too: there
 * may be nobody else in the group, and then the broker drops it with the subscription
 * @param releaseAt when to give up filters that were registered at run time and are no
 * longer; {@code null} while the application is not ready
 * @param awaited the provided routes that may still want an inherited filter
 * @param renewing whether a removal waits for a new connection, which restarts the
 * windows of all others
 * @param now the current time
 */
record NextSteps(boolean remembers, boolean letters, boolean emptying, @Nullable Long releaseAt, AwaitedRoutes awaited,
		boolean renewing, long now) {

	/**
	 * The next step for a filter.
	 * @return the step, or {@code null} if an answer is awaited, or nothing happens on
	 * this connection
	 */
	@Nullable Step next(ManagedFilter filter) {
		BrokerState state = filter.broker();
		if (state.isInFlight()) {
			return null;
		}
		Answer refusal = filter.refusal();
		if (filter.wanted() != null) {
			if (this.remembers && filter.ledger() != LedgerState.RECORDED) {
				return null;
			}
			Answer answer = (refusal != null) ? refusal : filter.grantAsWanted();
			return (answer != null) ? Step.at(Step.Kind.SUBSCRIBE, answer.due()) : new Step(Step.Kind.SUBSCRIBE, null);
		}
		if (this.renewing && state == BrokerState.UNPROVEN) {
			// Messages that are here are settled before a new connection is requested.
			return filter.awaitsConnection() ? new Step(Step.Kind.LOOK, this.now + ManagedFilter.LOOK_AGAIN.toNanos())
					: null;
		}
		if (refusal != null) {
			return Step.at(Step.Kind.UNSUBSCRIBE, refusal.due());
		}
		return switch (state) {
			case UNKNOWN, GRANTED -> new Step(Step.Kind.UNSUBSCRIBE, null);
			case INHERITED -> Step.at((filter.isDrained(this.letters) || this.letters && this.emptying) ? Step.Kind.LOOK
					: Step.Kind.UNSUBSCRIBE, release(filter.entry()));
			case DRAINED -> Step.at(Step.Kind.UNSUBSCRIBE, this.now);
			case UNPROVEN -> Step.at(Step.Kind.UNSUBSCRIBE, filter.due());
			case REMOVED, DRAINING, WATCHED -> Step.at(Step.Kind.LOOK, filter.due());
			default -> switch (filter.ledger()) {
				case RECORDED, DOUBTFUL -> Step.at(Step.Kind.FORGET, (filter.due() != null) ? filter.due() : this.now);
				default -> null;
			};
		};
	}

	/**
	 * When to give up an unwanted filter of an older installation. One that was
	 * registered at run time may be registered again.
	 */
	private @Nullable Long release(LedgerEntry entry) {
		if (entry.origin() == FilterOrigin.DECLARED) {
			// This version may have moved the route from an annotation to a provider.
			return this.awaited.all() ? null : Long.valueOf(this.now);
		}
		return this.awaited.any() ? null : this.releaseAt;
	}

	/**
	 * Whether such a filter is kept in case it is wanted again.
	 */
	boolean isKept(ManagedFilter filter) {
		return filter.wanted() == null && filter.broker() == BrokerState.INHERITED
				&& !hasCome(release(filter.entry()), this.now);
	}

	/**
	 * Whether nothing is missing or left over, apart from filters kept in case they are
	 * wanted again.
	 */
	boolean isDone(ManagedFilter filter) {
		return filter.isGrantedAsWanted() || filter.wanted() == null && (!filter.broker().isLeft() || isKept(filter));
	}

	/**
	 * Whether a step is due. A removal that the broker has refused is retried with any
	 * run, even before its time.
	 */
	boolean isDue(ManagedFilter filter, Step.Kind kind) {
		Step next = next(filter);
		return next != null && next.kind() == kind && (next.due() == null || hasCome(next.due(), this.now)
				|| kind == Step.Kind.UNSUBSCRIBE && filter.refusal() != null);
	}

	/**
	 * When the next unrequested step of some kinds is due.
	 */
	@Nullable Long nextDue(Collection<ManagedFilter> filters, Predicate<Step.Kind> kinds) {
		Long earliest = null;
		for (ManagedFilter filter : filters) {
			Step next = next(filter);
			if (next != null && next.due() != null && kinds.test(next.kind())
					&& (earliest == null || next.due() - earliest < 0)) {
				earliest = next.due();
			}
		}
		return earliest;
	}

	/**
	 * Whether a time has come; {@code null} stands for never.
	 */
	static boolean hasCome(@Nullable Long due, long now) {
		return due != null && due - now <= 0;
	}

	/**
	 * One step.
	 *
	 * @param due when, or {@code null} for the next run, which is requested by whatever
	 * made it necessary
	 */
	record Step(Kind kind, @Nullable Long due) {

		/**
		 * A step that is due at some time, or never.
		 */
		static @Nullable Step at(Kind kind, @Nullable Long due) {
			return (due != null) ? new Step(kind, due) : null;
		}

		enum Kind {

			SUBSCRIBE, UNSUBSCRIBE,

			/** Sends nothing, but moves on. */
			LOOK,

			FORGET;

			boolean isPacket() {
				return this == SUBSCRIBE || this == UNSUBSCRIBE;
			}

		}

	}

}
