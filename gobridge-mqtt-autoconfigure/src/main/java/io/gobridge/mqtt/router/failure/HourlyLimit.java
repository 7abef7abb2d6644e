package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.Mutex;
import org.jspecify.annotations.Nullable;

/**
 * Decides which failed messages {@code dead-letter.hourly-limit-per-topic} drops, for all
 * routes of a session. Thread-safe.
 * <p>
 * A flood and a bug that hits the whole fleet begin alike, so a drop needs evidence that
 * the route still works: a message that it has handled since a topic last began to fail.
 * Topics beyond their limit neither give that evidence nor take it away.
 * <p>
 * Only times of arrival count, so a backlog is judged like live traffic.
 */
final class HourlyLimit {

	static final String KEY = "dead-letter.hourly-limit-per-topic";

	private static final Duration HOUR = Duration.ofHours(1);

	private final @Nullable Integer limit;

	private final Mutex lock = new Mutex();

	/** The topics that have had a failure. */
	private final Map<Source, Topic> topics = bounded();

	/** How many messages would have become dead letters, dropped ones included. */
	private final Map<Hour, Long> counts = bounded();

	/** The evidence of each route: when the last message that it handled had arrived. */
	private final Map<String, Instant> handled = bounded();

	/**
	 * Creates it without counts.
	 * @param limit {@code null} to drop nothing
	 */
	HourlyLimit(@Nullable Integer limit) {
		this.limit = limit;
	}

	/** Forgetting an entry only ever keeps more messages. */
	private static <K, V> Map<K, V> bounded() {
		return new LinkedHashMap<>(16, 0.75f, true) {
			@Override
			protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
				return size() > KeyLog.MAX_KEYS;
			}
		};
	}

	void clear() {
		this.lock.run(() -> Stream.of(this.topics, this.counts, this.handled).forEach(Map::clear));
	}

	void succeeded(String route, MqttDelivery message) {
		if (this.limit == null) {
			return;
		}
		this.lock.run(() -> {
			Topic topic = this.topics.get(Source.of(route, message));
			if (topic != null) {
				topic.failing = false;
			}
			if (topic == null || !isExceeded(topic.hourOf(message))) {
				this.handled.put(route, message.receivedAt());
			}
		});
	}

	/** An attempt has failed, whatever becomes of its message. */
	void failed(String route, MqttDelivery message) {
		if (this.limit != null) {
			this.lock.run(() -> noteFailure(route, message));
		}
	}

	/** Counts a message that is about to become a dead letter. */
	boolean drops(String route, MqttDelivery message) {
		return this.limit != null && this.lock.get(() -> {
			Hour hour = noteFailure(route, message);
			this.counts.merge(hour, 1L, Long::sum);
			Instant evidence = this.handled.get(route);
			return isExceeded(hour) && evidence != null && evidence.plus(HOUR).isAfter(message.receivedAt());
		});
	}

	private Hour noteFailure(String route, MqttDelivery message) {
		Topic topic = this.topics.computeIfAbsent(Source.of(route, message),
				(source) -> new Topic(source, message.receivedAt()));
		Hour hour = topic.hourOf(message);
		if (!topic.failing && !isExceeded(hour)) {
			this.handled.remove(route);
		}
		topic.failing = true;
		return hour;
	}

	private boolean isExceeded(Hour hour) {
		return this.limit != null && this.counts.getOrDefault(hour, 0L) > this.limit;
	}

	private record Source(String route, String topic) {

		static Source of(String route, MqttDelivery message) {
			return new Source(route, KeyLog.id(message.topic()));
		}

	}

	/** Several hours of a topic are in use at once, since stored retries fail late. */
	private record Hour(Source source, long number) {
	}

	private static final class Topic {

		private final Source source;

		/** Its hours count from the arrival of its first failed message. */
		private final Instant origin;

		/** Whether its last attempt has failed. */
		private boolean failing;

		Topic(Source source, Instant origin) {
			this.source = source;
			// The inbox keeps a time of arrival no finer than this.
			this.origin = origin.truncatedTo(ChronoUnit.MILLIS);
		}

		Hour hourOf(MqttDelivery message) {
			long seconds = Duration.between(this.origin, message.receivedAt()).getSeconds();
			return new Hour(this.source, Math.floorDiv(seconds, HOUR.getSeconds()));
		}

	}

}
