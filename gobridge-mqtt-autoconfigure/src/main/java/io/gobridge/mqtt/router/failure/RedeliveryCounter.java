package io.gobridge.mqtt.router.failure;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.settlement.Fingerprint;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.topic.TopicNames;

/**
 * Counts how often a route has left a message for the broker to redeliver, at most once
 * for each connection. A message that keeps failing can then be given up. The counts are
 * in memory, so a restart resets them.
 * <p>
 * A message is identified by its content, since a broker may give it another packet
 * identifier. Messages with equal content therefore share a count. The counter costs
 * nothing while no message is left to the broker.
 */
public final class RedeliveryCounter {

	/**
	 * How many messages are counted at a time. The oldest is forgotten to make room for
	 * another.
	 */
	private static final int CAPACITY = 10_000;

	/** How long a message's count is kept if the message is not redelivered. */
	private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(10);

	private final RouterSettings settings;

	private final SessionClock clock;

	private final Degradations degradations;

	private final Mutex lock = new Mutex();

	/**
	 * The count of each message, least recently updated first. Guarded by the lock, like
	 * the next two maps.
	 */
	private final Map<Key, Count> counts = new LinkedHashMap<>();

	/**
	 * The messages that have used up their redeliveries, each with the time of its last
	 * failure, oldest first. Such a message may still be delivered again: MQTT 3.1.1
	 * sends a retained message after every SUBSCRIBE, and another route may leave it to
	 * the broker.
	 */
	private final Map<Key, Long> exhausted = new LinkedHashMap<>();

	/** For each route id, how many messages have failed on more than one connection. */
	private final Map<String, Integer> repeating = new HashMap<>();

	/**
	 * The number of counted messages for each topic hash, so that a success on a topic
	 * without counted messages needs no lock.
	 */
	private final Map<Integer, Integer> topics = new ConcurrentHashMap<>();

	public RedeliveryCounter(RouterSettings settings, SessionClock clock, Degradations degradations) {
		this.settings = settings;
		this.clock = clock;
		this.degradations = degradations;
	}

	/**
	 * Counts that a route wants the broker to redeliver a message.
	 * @return {@code false} if the message has used up its redeliveries
	 */
	boolean mayLeave(RoutedDelivery delivery, long epoch) {
		Key key = Key.of(delivery);
		return this.lock.get(() -> {
			forgetOld();
			Count known = this.counts.get(key);
			int connections = (known == null) ? 1 : (known.epoch == epoch) ? known.connections : known.connections + 1;
			if (isExhausted(key, delivery.delivery()) || connections > this.settings.maxRedeliveries()) {
				if (this.exhausted.size() == CAPACITY) {
					this.exhausted.remove(this.exhausted.keySet().iterator().next());
				}
				this.exhausted.put(key, this.clock.nanoTime());
				remove(key);
				return false;
			}
			if (known == null && this.counts.size() == CAPACITY) {
				remove(this.counts.keySet().iterator().next());
			}
			if (connections > 1) {
				// The repeat is reported before the old count is removed. Otherwise the
				// session would briefly be reported as recovered.
				repeats(key, delivery.delivery().topic(), connections);
			}
			remove(key);
			this.counts.put(key, new Count(connections, epoch, this.clock.nanoTime()));
			this.topics.merge(key.topic, 1, Integer::sum);
			return true;
		});
	}

	/**
	 * Whether this is a repeat of a message that has used up its redeliveries. A newly
	 * published message with equal content starts a new count.
	 */
	private boolean isExhausted(Key key, MqttDelivery message) {
		Long at = this.exhausted.remove(key);
		return at != null && (message.retained() || message.duplicate())
				&& this.clock.nanoTime() - at < FORGOTTEN_AFTER.toNanos();
	}

	private void repeats(Key key, String topic, int connections) {
		this.repeating.merge(key.route, 1, Integer::sum);
		this.degradations.begin(ProblemKind.REDELIVERY_REPEATS, key.route,
				"a message on " + TopicNames.printable(topic) + " has failed on " + connections
						+ " connections, and route '" + key.route + "' leaves it to the broker again",
				"After " + this.settings.maxRedeliveries() + " redeliveries (" + this.degradations.keys().common()
						+ "route.max-redeliveries) it takes the dead-letter path.");
	}

	/**
	 * Stops counting a message that its route has handled or given up.
	 */
	void ended(RoutedDelivery delivery) {
		if (this.topics.isEmpty() || !this.topics.containsKey(delivery.delivery().topic().hashCode())) {
			return;
		}
		Key key = Key.of(delivery);
		this.lock.run(() -> remove(key));
	}

	/**
	 * Forgets the messages that have not been redelivered for a long time: another client
	 * may have got them, or the broker may have dropped them.
	 */
	public void forget() {
		if (!this.topics.isEmpty()) {
			this.lock.run(this::forgetOld);
		}
	}

	private void forgetOld() {
		long now = this.clock.nanoTime();
		while (!this.counts.isEmpty()) {
			Map.Entry<Key, Count> oldest = this.counts.entrySet().iterator().next();
			if (now - oldest.getValue().at < FORGOTTEN_AFTER.toNanos()) {
				return;
			}
			remove(oldest.getKey());
		}
	}

	private void remove(Key key) {
		Count removed = this.counts.remove(key);
		if (removed == null) {
			return;
		}
		this.topics.computeIfPresent(key.topic, (topic, count) -> (count > 1) ? count - 1 : null);
		if (removed.connections > 1 && this.repeating.computeIfPresent(key.route,
				(route, count) -> (count > 1) ? count - 1 : null) == null) {
			this.degradations.end(ProblemKind.REDELIVERY_REPEATS, key.route);
		}
	}

	private record Key(String route, int topic, ByteBuffer fingerprint) {

		static Key of(RoutedDelivery delivery) {
			MqttDelivery message = delivery.delivery();
			return new Key(delivery.route().id(), message.topic().hashCode(), Fingerprint.of(message));
		}

	}

	private record Count(int connections, long epoch, long at) {
	}

}
