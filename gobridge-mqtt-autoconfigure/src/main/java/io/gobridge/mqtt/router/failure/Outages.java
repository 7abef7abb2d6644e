package io.gobridge.mqtt.router.failure;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.IgnoredPublishes;
import io.gobridge.mqtt.publish.OfflineFailures;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.Fingerprint;
import io.gobridge.mqtt.router.support.FailureCause;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.ClockSteps;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.ReadOnlyConnections;
import io.gobridge.mqtt.transaction.TransactionRefusals;
import org.jspecify.annotations.Nullable;

/**
 * Whether one route waits for a dependency that is unavailable, and for how long. The
 * {@link RouteScheduler} does the waiting.
 */
public final class Outages {

	static final Duration FIRST_DELAY = Duration.ofMillis(100);

	/** Also how long a route may take to notice that its dependency is back. */
	static final Duration LONGEST_DELAY = Duration.ofSeconds(5);

	/** Far more than a route has lanes, each of which has one message that waits. */
	private static final int MAX_FIRST_FAILURES = 1024;

	private final Route route;

	private final RouterSettings settings;

	private final boolean waitsWithoutInbox;

	private final boolean waitsWithInbox;

	private final OutageFailures failures;

	private final HandlerLife life;

	private final SessionClock clock;

	private final Degradations degradations;

	private final FailureLog log;

	/**
	 * When unsettled messages first failed, by fingerprint. Without an inbox, each new
	 * connection delivers them anew.
	 */
	private final Map<ByteBuffer, Long> firstFailures = new ConcurrentHashMap<>();

	private final ClockSteps ages;

	/**
	 * What the report adds once a failed call has kept a healthy key waiting for long.
	 */
	private volatile String delayRemedy = "";

	/**
	 * Creates it for one route.
	 * @param end what follows the route's last retry
	 */
	public Outages(RouterContext context, Route route, MqttFailureDecision end, HandlerLife life, FailureLog log) {
		this.route = route;
		this.settings = context.settings();
		OnOutage declared = route.definition().onOutage();
		OnOutage chosen = (declared != OnOutage.DEFAULT) ? declared : this.settings.outages().onOutage();
		this.waitsWithInbox = chosen == OnOutage.WAIT
				|| (chosen == OnOutage.DEFAULT && end == MqttFailureDecision.DEAD_LETTER);
		this.waitsWithoutInbox = chosen == OnOutage.WAIT || (this.waitsWithInbox && this.settings.inbox().bypassed());
		this.failures = new OutageFailures(this.settings.outages().exceptions(), this.settings.outages().http());
		this.life = life;
		this.clock = context.clock();
		this.degradations = context.ports().degradations();
		this.log = log;
		this.ages = new ClockSteps(this.clock);
	}

	/** Whether the route waits out outages at all. */
	boolean waits() {
		return this.waitsWithoutInbox || (this.waitsWithInbox && readsInbox());
	}

	/** An inbox that was switched off still feeds the routes that have a backlog. */
	private boolean readsInbox() {
		return this.settings.inbox().enabled() || this.route.hasBacklog();
	}

	boolean deduplicates() {
		return this.route.registration().deduplicates();
	}

	/** Whether a failure means an outage, even if the route does not wait. */
	boolean recognizes(Throwable failure) {
		return this.failures.contains(failure);
	}

	/** Whether a failure is an outage, on a route that waits them out. */
	boolean isOutage(Throwable failure) {
		// It has committed. With a key, a probe would find a duplicate and hide the loss;
		// without, it would repeat every message of a shared transaction.
		boolean committed = deduplicates() || this.route.definition().transactionSize() > 0;
		return waits() && recognizes(failure) && !(failure instanceof IgnoredPublishes.NotStoredException && committed);
	}

	/**
	 * Whether a stored retry waits for the end of an outage. Its record does not say when
	 * it first failed, so its arrival counts.
	 */
	boolean excuses(DeadLetter stored, Throwable failure) {
		return isOutage(failure) && isWithinTimeout(this.ages.since(stored.metadata().receivedAt()));
	}

	private boolean isWithinTimeout(Duration waited) {
		return waited.compareTo(this.settings.outages().timeout()) < 0;
	}

	private BooleanSupplier postponement(long since, List<Throwable> publishes) {
		return () -> !publishes.isEmpty() && isWithinTimeout(Duration.ofNanos(this.clock.nanoTime() - since))
				&& publishes.stream().anyMatch(OfflineFailures::waitsInOutbox);
	}

	/** Starts the timeout of a reply that has failed just now. */
	Wait replyFailed(MqttDelivery request) {
		Wait wait = new Wait(request, null, false, this.clock.nanoTime());
		wait.reply = true;
		return wait;
	}

	/** Starts the timeout of a message, or continues that of its earlier delivery. */
	Wait failed(RoutedDelivery delivery, FailureHistory history) {
		long since = (history.timeoutStart != null) ? history.timeoutStart : this.clock.nanoTime();
		history.timeoutStart = since;
		MqttDelivery message = delivery.delivery();
		boolean comesAgain = this.waitsWithoutInbox && !delivery.isAtMostOnce() && !readsInbox();
		return new Wait(message, comesAgain ? Fingerprint.of(message) : null, delivery.isAtMostOnce(), since);
	}

	/** The message is settled, so an equal one gets a timeout of its own. */
	void released(MqttDelivery message) {
		if (!this.firstFailures.isEmpty()) {
			this.firstFailures.remove(Fingerprint.of(message));
		}
	}

	private void remember(ByteBuffer fingerprint, long since) {
		this.firstFailures.put(fingerprint, since);
		if (this.firstFailures.size() > MAX_FIRST_FAILURES) {
			this.firstFailures.entrySet()
				.stream()
				.min(Map.Entry.comparingByValue())
				.ifPresent((oldest) -> this.firstFailures.remove(oldest.getKey()));
		}
	}

	/** Returns what degrades the session. Reads the exception now, outside any lock. */
	Runnable prepareReport(Throwable failure, boolean inInbox, @Nullable FailureCause inferred) {
		String exception = OutageFailures.describeWithoutText(failure);
		String line = (inferred != null && inferred.line() != null) ? " at " + inferred.line() : "";
		String reason = "route '" + this.route.id() + "' waits" + ((inferred != null)
				? ", since most of its keys fail" + line : " for a dependency that is unavailable") + ": " + exception;
		String remedy = ((inferred != null) ? "Fix it, roll back, or give these messages up. They wait "
				: "Restore the dependency; the route resumes by itself. Its messages wait ")
				+ (inInbox ? "in the inbox. " : "at the broker, up to its queue limit. ")
				+ (DatabaseFailures.isReadOnly(failure) ? ReadOnlyConnections.REMEDY + " " : "")
				+ ((deduplicates() && TransactionRefusals.contains(failure)) ? TransactionRefusals.REMEDY + " " : "");
		String text = OutageFailures.text(failure);
		return () -> this.degradations.begin(Degradation.Reason.OUTAGE, this.route.id(), reason,
				remedy + this.delayRemedy + Runbook.OUTAGE, text);
	}

	/** A healthy key has waited for its lane behind a failed call of this length. */
	void delayedOthers(Duration call) {
		this.delayRemedy = "A failed call has held its lane for " + call.toSeconds() + " s, which delays the keys that "
				+ "still work: shorten the pool's timeout (HikariCP's connectionTimeout), or that of the client. ";
	}

	void reportEnd() {
		this.delayRemedy = "";
		this.degradations.end(Degradation.Reason.OUTAGE, this.route.id());
	}

	/**
	 * The timeout and the delays of one message or reply.
	 */
	final class Wait {

		private final MqttDelivery message;

		private final @Nullable ByteBuffer fingerprint;

		private final boolean atMostOnce;

		private final long since;

		private final Backoff delays = new Backoff(FIRST_DELAY, LONGEST_DELAY);

		private final AtomicBoolean timeoutLogged = new AtomicBoolean();

		private volatile boolean reply;

		private Wait(MqttDelivery message, @Nullable ByteBuffer fingerprint, boolean atMostOnce, long failed) {
			this.message = message;
			this.atMostOnce = atMostOnce;
			this.fingerprint = fingerprint;
			Long first = (fingerprint != null && message.duplicate()) ? Outages.this.firstFailures.get(fingerprint)
					: null;
			this.since = (first != null) ? first : failed;
		}

		/** Whether a failure is waited out, rather than left to the failure policy. */
		boolean excuses(Throwable failure) {
			if (!isOutage(failure)) {
				return false;
			}
			if (isPastTimeout()) {
				if (this.timeoutLogged.compareAndSet(false, true)) {
					Outages.this.log.outageTimedOut(Outages.this.route, this.message,
							Outages.this.settings.outages().timeout());
				}
				return false;
			}
			remember();
			return mayWait();
		}

		/**
		 * Whether a failure that is not recognized is waited out if other keys fail too.
		 */
		boolean mayInfer(Throwable failure) {
			return waits() && !isOutage(failure) && mayWait();
		}

		/** Whether a failure is a lock conflict that is retried beyond the last retry. */
		boolean outlasts(Throwable failure) {
			return DatabaseFailures.isLockConflict(failure) && mayInfer(failure) && !isPastTimeout();
		}

		/**
		 * A removed route has to finish, and only an inbox keeps the message for its
		 * return.
		 */
		private boolean mayWait() {
			return !isRouteGone() || mustLeave();
		}

		/** A reply outlasts an edit, or the next version would repeat its handler. */
		private boolean isRouteGone() {
			return Outages.this.route.isRemoved() && !(this.reply && Outages.this.route.isReplaced());
		}

		private boolean isPastTimeout() {
			return !isWithinTimeout(Duration.ofNanos(Outages.this.clock.nanoTime() - this.since));
		}

		/**
		 * Whether a probe would only store another copy of a durable publish. It does not
		 * refer to the message, which must not stay in memory while it is held.
		 */
		BooleanSupplier postponement(Throwable failure) {
			return Outages.this.postponement(this.since,
					DatabaseFailures.causes(failure).stream().filter(OfflineFailures::waitsInOutbox).toList());
		}

		/** Whether the message goes back to its source instead of waiting here. */
		boolean mustLeave() {
			return Outages.this.life.isStopping() || (isRouteGone() && readsInbox() && !this.atMostOnce);
		}

		Duration nextDelay() {
			return this.delays.next();
		}

		private void remember() {
			if (this.fingerprint != null) {
				Outages.this.remember(this.fingerprint, this.since);
			}
		}

		Runnable prepareReport(Throwable failure) {
			remember();
			return Outages.this.prepareReport(failure, readsInbox(), null);
		}

		Lane lane() {
			return Outages.this.route.lane(this.message.topic());
		}

	}

}
