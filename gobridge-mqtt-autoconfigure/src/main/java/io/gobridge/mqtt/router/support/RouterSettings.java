package io.gobridge.mqtt.router.support;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.gobridge.mqtt.inbox.queue.FailoverMemory;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.session.InvalidSettingException;
import org.jspecify.annotations.Nullable;

/**
 * How a session routes and settles.
 *
 * @param session the name of the session
 * @param durable whether the broker keeps the session between connections
 * @param receiveMaximum how many unacknowledged QoS 1 and QoS 2 packets are taken
 * @param maxHeldBytes how many bytes are held in memory of what a broker sends to a
 * durable session beyond that
 * @param ackOrder the order in which acknowledgements are sent
 * @param onFailure what happens to a message whose handler has failed for good, unless
 * the route says otherwise
 * @param unmatchedGrace how long after a connection is up routes may still appear before
 * unwanted messages are dropped
 * @param retry how often and how fast a failed handler is tried again
 * @param maxRedeliveries how many times a message is left to the broker before it is
 * given up
 * @param stuckAfter how long a handler may run before it counts as stuck
 * @param emptying whether what nobody wants becomes a dead letter too, because the
 * session is to be ended
 * @param awaitCompletion whether a lane waits for the stage that a handler returns,
 * unless the route says otherwise; {@code null} if only the order key waits
 * @param memory the budgets shared with the other sessions
 * @param inbox whether messages wait on local disk, and how many bytes of them
 * @param outages how routes treat a dependency that is unavailable
 * @param hourlyLimit how many dead letters a topic gets for each hour, or {@code null}
 * for any number
 */
public record RouterSettings(String session, boolean durable, int receiveMaximum, long maxHeldBytes, AckOrder ackOrder,
		OnFailure onFailure, Duration unmatchedGrace, Retry retry, int maxRedeliveries, Duration stuckAfter,
		boolean emptying, @Nullable Boolean awaitCompletion, InboundMemory memory, Inbox inbox, Outages outages,
		@Nullable Integer hourlyLimit) {

	/** Without a limit on the dead letters of a topic. */
	public RouterSettings(String session, boolean durable, int receiveMaximum, long maxHeldBytes, AckOrder ackOrder,
			OnFailure onFailure, Duration unmatchedGrace, Retry retry, int maxRedeliveries, Duration stuckAfter,
			boolean emptying, @Nullable Boolean awaitCompletion, InboundMemory memory, Inbox inbox, Outages outages) {
		this(session, durable, receiveMaximum, maxHeldBytes, ackOrder, onFailure, unmatchedGrace, retry,
				maxRedeliveries, stuckAfter, emptying, awaitCompletion, memory, inbox, outages, null);
	}

	public RouterSettings {
		if (onFailure == OnFailure.DEFAULT) {
			throw new InvalidSettingException("route.on-failure", "is 'default', which only a route can say",
					"Set it to dead-letter, drop, redeliver or retry-later.");
		}
		InvalidSettingException.checkPositive("router.unmatched-grace", unmatchedGrace);
		InvalidSettingException.checkPositive("route.stuck-after", stuckAfter);
		if (hourlyLimit != null && hourlyLimit < 1) {
			throw new InvalidSettingException("dead-letter.hourly-limit-per-topic", "is " + hourlyLimit,
					"Set it to 1 or more, or remove it to keep every dead letter.");
		}
		if (maxRedeliveries < 0) {
			throw new InvalidSettingException("route.max-redeliveries", "is " + maxRedeliveries,
					"Set it to 0 or more.");
		}
	}

	public RouteWindow routeWindow() {
		return Objects.requireNonNullElse(this.inbox.routeWindow(), RouteWindow.fixed(this.receiveMaximum));
	}

	/** The room in which a leader keeps its last stored messages. */
	public FailoverMemory failoverBuffer() {
		return this.memory.failover(this.inbox.failoverBuffer());
	}

	/**
	 * The inbox.
	 *
	 * @param enabled whether new messages are written to it
	 * @param maxSize how many bytes of disk it may use
	 * @param bypassed whether it is off only for a test, so that its defaults still apply
	 * @param minQos the lowest QoS that is written to it, unless the route says otherwise
	 * @param isolateFailures whether a failing message holds back only its own order key
	 * @param shared whether it is in a database, for replicas that elect a leader
	 * @param routeWindow the window of each route, or {@code null} for the Receive
	 * Maximum
	 * @param failoverBuffer in bytes, or {@code null} for the default
	 * @param retention how long after their arrival handled messages are kept for a
	 * replay, or {@code null} if they are not kept. Zero becomes {@code null}
	 */
	public record Inbox(boolean enabled, long maxSize, boolean bypassed, int minQos, boolean isolateFailures,
			boolean shared, @Nullable RouteWindow routeWindow, @Nullable Long failoverBuffer,
			@Nullable Duration retention) {

		private static final long LEAST_SIZE = 1L << 20;

		/** No inbox, with the default size. */
		public static final Inbox OFF = new Inbox(false, 1L << 30, false);

		/** With the defaults of the keys that build on it. */
		public Inbox(boolean enabled, long maxSize, boolean bypassed) {
			this(enabled, maxSize, bypassed, 1, false);
		}

		/** On a disk, with the window of the session. */
		public Inbox(boolean enabled, long maxSize, boolean bypassed, int minQos, boolean isolateFailures) {
			this(enabled, maxSize, bypassed, minQos, isolateFailures, false, null, null, null);
		}

		/** No inbox. One that an earlier start has left is drained. */
		public static Inbox off(long maxSize) {
			return new Inbox(false, maxSize, false);
		}

		public Inbox {
			if (failoverBuffer != null && failoverBuffer < 0) {
				throw new InvalidSettingException("inbox.failover-buffer", "is negative",
						"Set it to 0 or more, with a unit, for example 64MB.");
			}
			if (maxSize < LEAST_SIZE) {
				throw new InvalidSettingException("inbox.max-size", "is " + maxSize + " bytes",
						"Set it to 1MB or more, with a unit, for example 1GB.");
			}
			if (retention != null && retention.isNegative()) {
				throw new InvalidSettingException("inbox.retention", "is negative",
						"Set it to a duration such as 24h, or to 0 to keep no handled messages.");
			}
			retention = Duration.ZERO.equals(retention) ? null : retention;
		}

		/** The same, with another retention. */
		public Inbox withRetention(@Nullable Duration retention) {
			return new Inbox(this.enabled, this.maxSize, this.bypassed, this.minQos, this.isolateFailures, this.shared,
					this.routeWindow, this.failoverBuffer, retention);
		}

	}

	/**
	 * How routes treat a dependency that is unavailable.
	 *
	 * @param onOutage whether they wait, unless the route says otherwise
	 * @param exceptions what means an outage, besides the built-in failures
	 * @param timeout how long one message waits, from its first failed attempt
	 * @param testInterval how often an inferred outage is tested
	 * @param http whether HTTP 429, 502, 503 and 504 mean an outage
	 */
	public record Outages(OnOutage onOutage, List<Class<? extends Throwable>> exceptions, Duration timeout,
			Duration testInterval, boolean http) {

		public static final Outages DEFAULT = new Outages(OnOutage.DEFAULT, List.of(), Duration.ofHours(1),
				Duration.ofMinutes(5), false);

		public Outages {
			InvalidSettingException.checkPositive("route.outage-timeout", timeout);
			InvalidSettingException.checkPositive("route.outage-test-interval", testInterval);
			exceptions = List.copyOf(exceptions);
		}

	}

	/**
	 * Retry in place.
	 *
	 * @param maxRetries how many times after the first attempt, 0 for none
	 * @param initialInterval the delay before the first retry
	 * @param multiplier the factor by which the delay grows
	 * @param maxInterval the longest delay
	 * @param notRetryable exceptions after which a retry cannot help
	 * @param retryable exceptions to these, after which it can
	 */
	public record Retry(int maxRetries, Duration initialInterval, double multiplier, Duration maxInterval,
			List<Class<? extends Throwable>> notRetryable, List<Class<? extends Throwable>> retryable) {

		/**
		 * Creates settings that treat all exceptions of the application alike.
		 * @param maxRetries how many times after the first attempt, 0 for none
		 * @param initialInterval the delay before the first retry
		 * @param multiplier the factor by which the delay grows, 1 or more
		 * @param maxInterval the longest delay
		 */
		public Retry(int maxRetries, Duration initialInterval, double multiplier, Duration maxInterval) {
			this(maxRetries, initialInterval, multiplier, maxInterval, List.of(), List.of());
		}

		public Retry {
			if (maxRetries < 0) {
				throw new InvalidSettingException("route.retry.max-retries", "is " + maxRetries,
						"Set it to 0 or more.");
			}
			if (!(multiplier >= 1) || Double.isInfinite(multiplier)) {
				throw new InvalidSettingException("route.retry.multiplier",
						"is " + multiplier + ", but delays cannot shrink", "Set it to 1 or more.");
			}
			InvalidSettingException.checkPositive("route.retry.initial-interval", initialInterval);
			InvalidSettingException.checkPositive("route.retry.max-interval", maxInterval);
			notRetryable = List.copyOf(notRetryable);
			retryable = List.copyOf(retryable);
		}

		/** The same, with whatever the route sets itself. */
		public Retry with(MqttRetry route) {
			return new Retry(Objects.requireNonNullElse(route.maxRetries(), this.maxRetries),
					Objects.requireNonNullElse(route.initialInterval(), this.initialInterval),
					Objects.requireNonNullElse(route.multiplier(), this.multiplier),
					Objects.requireNonNullElse(route.maxInterval(), this.maxInterval),
					Objects.requireNonNullElse(route.notRetryable(), this.notRetryable),
					Objects.requireNonNullElse(route.retryable(), this.retryable));
		}

		/** The delay after a number of failed attempts, from 1. */
		public Duration delayAfter(int attempts) {
			return (attempts <= 1) ? this.initialInterval
					: Backoff.delay(this.initialInterval, this.multiplier, attempts - 1, this.maxInterval);
		}

	}

}
