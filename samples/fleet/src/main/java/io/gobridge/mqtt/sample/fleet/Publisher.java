package io.gobridge.mqtt.sample.fleet;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Publishes the numbers from 1 upwards on each topic, at QoS 1. A number is sent once the
 * broker has confirmed that it has a subscriber, and is repeated until then.
 */
@Component
@Profile("plant")
class Publisher {

	private static final PublishOptions OPTIONS = PublishOptions.builder().qos(1).build();

	/** Longer than a takeover, and than a killed replica is away. */
	private static final Duration OVERDUE = Duration.ofMinutes(1);

	/** The last number of each topic, by when it was sent. */
	private final Map<String, NavigableMap<Instant, Long>> sent = Map.of(FleetRoutes.REPLICATED,
			new ConcurrentSkipListMap<>(), FleetRoutes.SHARED, new ConcurrentSkipListMap<>());

	private final MqttOperations mqtt;

	private final int rate;

	Publisher(MqttOperations mqtt, @Value("${fleet.rate}") int rate) {
		this.mqtt = mqtt;
		this.rate = rate;
	}

	@Scheduled(fixedRate = 100, timeUnit = TimeUnit.MILLISECONDS)
	void publish() {
		publish(FleetRoutes.REPLICATED, Math.max(1, this.rate / 10));
		publish(FleetRoutes.SHARED, 2);
	}

	private void publish(String topic, int count) {
		long last = sent(topic).last();
		// One at a time until the first replica has subscribed.
		List<CompletableFuture<Boolean>> confirmations = LongStream
			.rangeClosed(last + 1, (last == 0) ? 1 : last + count)
			.mapToObj((number) -> this.mqtt.publish(topic, number, OPTIONS)
				.handle((result, failure) -> failure == null && result.matchedSubscribers()))
			.toList();
		long confirmed = confirmations.stream().takeWhile(CompletableFuture::join).count();
		Instant now = Instant.now();
		NavigableMap<Instant, Long> history = history(topic);
		history.put(now, last + confirmed);
		Instant oldestNeeded = history.floorKey(now.minus(OVERDUE));
		if (oldestNeeded != null) {
			history.headMap(oldestNeeded).clear();
		}
	}

	Sent sent(String topic) {
		return new Sent(lastAt(topic, Instant.MAX), lastAt(topic, Instant.now().minus(OVERDUE)));
	}

	private long lastAt(String topic, Instant time) {
		Map.Entry<Instant, Long> entry = history(topic).floorEntry(time);
		return (entry != null) ? entry.getValue() : 0;
	}

	private NavigableMap<Instant, Long> history(String topic) {
		return Objects.requireNonNull(this.sent.get(topic), topic);
	}

	/**
	 * The numbers that were sent on a topic.
	 *
	 * @param last the highest one
	 * @param overdue the highest one that should have been handled by now
	 */
	record Sent(long last, long overdue) {

	}

}
