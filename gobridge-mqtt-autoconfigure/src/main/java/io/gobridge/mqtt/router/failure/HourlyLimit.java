package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.runtime.Mutex;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code dead-letter.hourly-limit-per-topic} to one route, by deciding which
 * failed messages are dropped. Thread-safe.
 * <p>
 * A flood of bad messages from one device and a bug that hits the whole fleet look alike
 * at first. So a message is dropped only if two conditions show that the route still
 * works:
 * <ul>
 * <li>The route has handled a message after the last of the failing topics began to fail.
 * <li>Among the topics of the last hour, the failing topics are not a
 * {@link FailureEvidence majority}. A topic that has exceeded its limit counts as
 * failing, even if its last message has succeeded.
 * </ul>
 * <p>
 * The limit applies to each cause of failure separately. During a flood, a good message
 * that fails temporarily with another cause is therefore not dropped.
 * <p>
 * The counts begin again at a restart, takeover or failover. Failed publishes and replies
 * are not counted.
 */
final class HourlyLimit {

	static final String KEY = "dead-letter.hourly-limit-per-topic";

	private static final Duration HOUR = Duration.ofHours(1);

	/**
	 * How many hours of counts a topic keeps. Several are in use at once, since a message
	 * counts in the hour of its arrival, and a delayed retry may fail hours later.
	 */
	private static final int HOURS_KEPT = 8;

	/** How many causes are counted for one topic and hour, to bound the memory. */
	private static final int CAUSES_KEPT = 16;

	private final @Nullable Integer limit;

	private final LongSupplier nanoTime;

	private final Mutex lock = new Mutex();

	/** The topics with a success or failure in the last hour, the least recent first. */
	private final Map<String, Topic> topics = new LinkedHashMap<>();

	private int healthy;

	private boolean handledSinceNewFailure;

	/**
	 * Creates the limit of one route.
	 * @param limit how many dead letters each topic may have in an hour for each cause,
	 * or {@code null} to drop nothing
	 */
	HourlyLimit(@Nullable Integer limit, LongSupplier nanoTime) {
		this.limit = limit;
		this.nanoTime = nanoTime;
	}

	void succeeded(MqttDelivery message) {
		if (this.limit != null) {
			this.lock.run(() -> {
				Topic topic = touch(message);
				topic.failing = false;
				setHealthy(topic, !isExceeded(topic, message));
				this.handledSinceNewFailure |= topic.healthy;
			});
		}
	}

	/**
	 * Marks the topic as failing after a failed attempt, even if the message is retried.
	 */
	void failed(MqttDelivery message) {
		if (this.limit != null) {
			this.lock.run(() -> noteFailure(message));
		}
	}

	/**
	 * Counts a message that is about to become a dead letter, and returns whether to drop
	 * it instead.
	 */
	boolean drops(MqttDelivery message, DeadLetterCode code, @Nullable Throwable failure) {
		if (this.limit == null) {
			return false;
		}
		String cause = causeOf(code, failure);
		return this.lock.get(() -> {
			Topic topic = noteFailure(message);
			topic.count(message, cause);
			return isFlood(topic, message, cause);
		});
	}

	/** Whether earlier messages of the same topic, hour and cause are being dropped. */
	boolean isFlood(MqttDelivery message, Throwable failure) {
		if (this.limit == null) {
			return false;
		}
		String cause = causeOf(HandlingFailure.of(failure).code(), failure);
		return this.lock.get(() -> isFlood(noteFailure(message), message, cause));
	}

	/**
	 * Identifies a cause without the exception's text, which may differ for each message.
	 * The result includes the whole chain of causes, since the same exception at the same
	 * line can be caused by bad data or by a timeout.
	 */
	private static String causeOf(DeadLetterCode code, @Nullable Throwable failure) {
		return (code == DeadLetterCode.HANDLER_FAILED && failure != null)
				? KeyLog.id(FailureCause.of(failure) + " " + OutageFailures.describeWithoutText(failure)) : code.name();
	}

	private boolean isFlood(Topic topic, MqttDelivery message, String cause) {
		return this.limit != null && topic.countsAt(message).getOrDefault(cause, 0L) > this.limit
				&& this.handledSinceNewFailure && this.healthy > 0
				&& !FailureEvidence.isMajority(this.topics.size() - this.healthy, this.healthy);
	}

	private boolean isExceeded(Topic topic, MqttDelivery message) {
		long total = 0;
		for (long count : topic.countsAt(message).values()) {
			total += count;
		}
		return this.limit != null && total > this.limit;
	}

	private Topic noteFailure(MqttDelivery message) {
		Topic topic = touch(message);
		this.handledSinceNewFailure &= topic.failing || isExceeded(topic, message);
		topic.failing = true;
		setHealthy(topic, false);
		return topic;
	}

	private void setHealthy(Topic topic, boolean healthy) {
		this.healthy += Boolean.compare(healthy, topic.healthy);
		topic.healthy = healthy;
	}

	/**
	 * Marks the topic of a message as the most recently seen, and forgets the topics that
	 * are too old.
	 */
	private Topic touch(MqttDelivery message) {
		String id = KeyLog.id(message.topic());
		Topic topic = Objects.requireNonNullElseGet(this.topics.remove(id), Topic::new);
		topic.seen = this.nanoTime.getAsLong();
		for (Iterator<Topic> oldest = this.topics.values().iterator(); oldest.hasNext();) {
			Topic other = oldest.next();
			if (this.topics.size() < KeyLog.MAX_KEYS && topic.seen - other.seen < HOUR.toNanos()) {
				break;
			}
			setHealthy(other, false);
			oldest.remove();
		}
		this.topics.put(id, topic);
		return topic;
	}

	private static final class Topic {

		/**
		 * How many messages were due to become dead letters, by the start of their hour
		 * and by cause. A message counts in the hour of its arrival, so that a backlog is
		 * judged like live traffic.
		 */
		private final NavigableMap<Instant, Map<String, Long>> counts = new TreeMap<>();

		private long seen;

		/** Whether the last attempt on this topic has failed. */
		private boolean failing;

		private boolean healthy;

		Map<String, Long> countsAt(MqttDelivery message) {
			return this.counts.isEmpty() ? Map.of() : this.counts.getOrDefault(hourOf(message), Map.of());
		}

		void count(MqttDelivery message, String cause) {
			Instant hour = hourOf(message);
			if (this.counts.size() == HOURS_KEPT && !this.counts.containsKey(hour)) {
				this.counts.pollFirstEntry();
			}
			Map<String, Long> causes = this.counts.computeIfAbsent(hour, (start) -> new HashMap<>(2));
			if (causes.size() == CAUSES_KEPT && !causes.containsKey(cause)) {
				causes.values().remove(Collections.min(causes.values()));
			}
			causes.merge(cause, 1L, Long::sum);
		}

		/**
		 * The start of the hour in which a message counts. A message outside all known
		 * hours starts a new hour at its arrival.
		 */
		private Instant hourOf(MqttDelivery message) {
			// The inbox stores arrival times only to the millisecond.
			Instant arrival = message.receivedAt().truncatedTo(ChronoUnit.MILLIS);
			Instant start = this.counts.floorKey(arrival);
			return (start != null && arrival.isBefore(start.plus(HOUR))) ? start : arrival;
		}

	}

}
