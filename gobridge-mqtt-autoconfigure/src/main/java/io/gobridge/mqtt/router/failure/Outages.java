package io.gobridge.mqtt.router.failure;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.HandlerPublishes;
import io.gobridge.mqtt.publish.OfflineFailures;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.Fingerprint;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.ClockSteps;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one route waits out an outage, and for how long. The
 * {@link RouteScheduler} does the waiting. These rules apply:
 * <ul>
 * <li>After a batch has failed, its first message probes alone.
 * <li>Messages whose futures have failed probe one at a time, oldest first. A message's
 * timeout begins only when the message is first in line.
 * <li>After a failed publish, the next probe waits until the publishing session is
 * connected.
 * <li>When one route recovers, the waiting routes with the most similar failures probe at
 * once.
 * <li>The timeout of a stored retry begins again if the clock steps forward.
 * </ul>
 */
public final class Outages {

	static final Duration FIRST_DELAY = Duration.ofMillis(100);

	/**
	 * The longest delay between probes, and so how long a route may take to notice that
	 * its dependency is back.
	 */
	static final Duration LONGEST_DELAY = Duration.ofSeconds(5);

	/**
	 * Bounds {@link #firstFailures}. Each lane has one waiting message, and a route has
	 * far fewer lanes than this.
	 */
	private static final int MAX_FIRST_FAILURES = 1024;

	private final Route route;

	private final RouterSettings settings;

	private final boolean waitsWithoutInbox;

	private final boolean waitsWithInbox;

	private final OutageFailures failures;

	private final HandlerLife life;

	private final SessionClock clock;

	private final FailureLog log;

	/**
	 * When each unsettled message first failed, by the message's fingerprint. Without an
	 * inbox, the broker redelivers these messages on each new connection, and a
	 * redelivery must not restart the outage timeout.
	 */
	private final Map<ByteBuffer, Long> firstFailures = new ConcurrentHashMap<>();

	private final ClockSteps ages;

	/**
	 * Reads the outage settings of one route.
	 * @param end the decision that follows the route's last retry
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
		this.log = log;
		this.ages = new ClockSteps(this.clock);
	}

	/** Whether the route waits out outages at all. */
	boolean waits() {
		return this.waitsWithoutInbox || (this.waitsWithInbox && readsInbox());
	}

	/**
	 * Whether the route gets messages from the inbox. An inbox that was switched off
	 * still feeds the routes that have a backlog.
	 */
	boolean readsInbox() {
		return this.settings.inbox().enabled() || this.route.hasBacklog();
	}

	boolean deduplicates() {
		return this.route.registration().deduplicates();
	}

	/** Whether a failure means an outage, even if the route does not wait. */
	boolean recognizes(Throwable failure) {
		return this.failures.contains(failure);
	}

	/** Whether a failure means an outage that this route waits out. */
	boolean isOutage(Throwable failure) {
		// A publish of the handler may fail to be stored after the engine's transaction
		// has committed. That failure is not waited out, since calling the handler again
		// does not help. De-duplication would skip the call, and so hide the lost
		// publish. With a transaction of several messages, the committed work of all of
		// them would be repeated.
		boolean committed = deduplicates() || this.route.definition().transactionSize() > 0;
		return waits() && recognizes(failure) && !(failure instanceof HandlerPublishes.NotStoredException && committed);
	}

	/**
	 * Whether a message that was stored for a later retry waits for the end of an outage.
	 * The stored record does not say when the message first failed, so the timeout runs
	 * from the message's arrival.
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

	/**
	 * Starts the outage timeout of a message. If an earlier delivery of the message has
	 * started the timeout, it continues instead.
	 */
	Wait failed(RoutedDelivery delivery, FailureHistory history) {
		long since = history.startTimeout(this.clock.nanoTime());
		MqttDelivery message = delivery.delivery();
		boolean comesAgain = this.waitsWithoutInbox && !delivery.isAtMostOnce() && !readsInbox();
		return new Wait(message, comesAgain ? Fingerprint.of(message) : null, delivery.isAtMostOnce(), since);
	}

	/**
	 * Forgets a settled message, so that a later message with equal content gets its own
	 * timeout.
	 */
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

	/**
	 * The outage timeout, and the delays between probes, of one message or reply.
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
		 * Whether an exception that is not known to mean an outage may still be waited
		 * out, if most other order keys fail too.
		 */
		boolean mayInfer(Throwable failure) {
			return waits() && !isOutage(failure) && mayWait();
		}

		/**
		 * Whether a failure may be treated as an outage. A removed route cannot wait. On
		 * such a route, a failure counts as an outage only if the message can go back to
		 * the broker or the inbox.
		 */
		private boolean mayWait() {
			return !isRouteGone() || mustLeave();
		}

		/**
		 * Whether the route was removed. For a waiting reply, an edit does not count as a
		 * removal. Otherwise the request would go to the route's new version, which would
		 * call the handler again.
		 */
		private boolean isRouteGone() {
			return Outages.this.route.isRemoved() && !(this.reply && Outages.this.route.isReplaced());
		}

		boolean isPastTimeout() {
			return !isWithinTimeout(Duration.ofNanos(Outages.this.clock.nanoTime() - this.since));
		}

		/**
		 * Returns a test for whether the next probe has to be postponed. That is so while
		 * the handler's durable publish still waits in the outbox, since a probe would
		 * only store another copy. The test does not refer to the message, which must not
		 * stay in memory while it waits on disk.
		 */
		BooleanSupplier postponement(Throwable failure) {
			return Outages.this.postponement(this.since,
					DatabaseFailures.causes(failure).stream().filter(OfflineFailures::waitsInOutbox).toList());
		}

		/**
		 * Whether the message goes back to the broker or inbox instead of waiting here.
		 */
		boolean mustLeave() {
			return Outages.this.life.isStopping() || (isRouteGone() && readsInbox() && !this.atMostOnce);
		}

		Duration nextDelay() {
			return this.delays.next();
		}

		/** Keeps the start of the timeout for the next delivery of the same message. */
		void remember() {
			if (this.fingerprint != null) {
				Outages.this.remember(this.fingerprint, this.since);
			}
		}

		Lane lane() {
			return Outages.this.route.lane(this.message.topic());
		}

	}

}
