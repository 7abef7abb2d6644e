package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.Reconciler;
import org.jspecify.annotations.Nullable;

/**
 * Holds publishes back until the subscriptions requested before them are answered. A
 * SUBSCRIBE is sent only after the ledger has stored the subscription, so a later PUBLISH
 * could overtake it. The session would then miss the published message, or a reply to it.
 * Guarded by the lock of {@link OutboundMessages}.
 */
final class SubscriptionBarrier {

	/**
	 * The longest that a publish is held back, so that a subscription that cannot
	 * complete does not stop publishing.
	 */
	private static final Duration MAX_DELAY = Duration.ofSeconds(2);

	/** Unanswered subscriptions with the time of their request, oldest first. */
	private final Map<Object, Long> pending = new LinkedHashMap<>();

	private final SessionLoop loop;

	private final Executor release;

	private SessionLoop.@Nullable Cancellable timer;

	private boolean enabled;

	/**
	 * The new connection until its initial subscriptions have been made, then
	 * {@code null}.
	 */
	private @Nullable ConnectionEpoch unreconciled;

	/**
	 * Creates a disabled barrier.
	 * @param release runs a change of the barrier under the lock, and then sends the
	 * publishes that no longer have to wait
	 */
	SubscriptionBarrier(SessionLoop loop, Executor release) {
		this.loop = loop;
		this.release = release;
	}

	/**
	 * Enables the barrier, and wraps the reconciler that makes a connection's
	 * subscriptions. On each new connection, publishes then wait until the reconciler has
	 * finished its first run, but no longer than {@link #MAX_DELAY}.
	 */
	Reconciler decorate(Reconciler reconciler) {
		this.enabled = true;
		return (epoch) -> reconciler.reconcile(epoch).whenComplete((outcome, failure) -> this.release.execute(() -> {
			if (this.unreconciled == epoch) {
				this.unreconciled = null;
			}
		}));
	}

	void opened(ConnectionEpoch epoch) {
		cancelTimer();
		this.unreconciled = this.enabled ? epoch : null;
	}

	void add(Object subscription, long now) {
		this.pending.putIfAbsent(subscription, now);
	}

	void remove(Object subscription) {
		this.pending.remove(subscription);
	}

	/**
	 * Returns whether the next message has to wait. If so, starts the timer that limits
	 * the wait, unless it is running.
	 */
	boolean holds(PendingPublish next) {
		if (this.unreconciled == null
				&& (this.pending.isEmpty() || next.accepted - this.pending.values().iterator().next() < 0)) {
			cancelTimer();
			return false;
		}
		if (this.timer == null) {
			this.timer = this.loop.schedule(() -> this.release.execute(this::clear), MAX_DELAY);
		}
		return true;
	}

	void clear() {
		cancelTimer();
		this.unreconciled = null;
		this.pending.clear();
	}

	private void cancelTimer() {
		if (this.timer != null) {
			this.timer.cancel();
			this.timer = null;
		}
	}

}
