package io.gobridge.mqtt.chaos;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import io.gobridge.mqtt.broker.Fleet;
import io.gobridge.mqtt.broker.TestClient;
import org.jspecify.annotations.Nullable;

/**
 * Publishes numbers straight to the broker, and receives what the application publishes.
 * What counts is what the broker has confirmed. The pace is even, except for bursts in
 * which each topic has a connection of its own.
 */
public final class Traffic implements AutoCloseable {

	private static final int TICKS_PER_SECOND = 20;

	private static final int MOST_UNDER_WAY = 1_000;

	/** More than a window of 192 and Mosquitto's default queue hold together. */
	private static final int BURST_SIZE = 1_500;

	private static final int TICKS_BETWEEN_BURSTS = 20 * TICKS_PER_SECOND;

	static final int EXPIRY_SECONDS = 3;

	private final int port;

	private final int devices;

	private final int perTick;

	private final IntFunction<String> topicOf;

	private final IntUnaryOperator qosOf;

	private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

	/** The topics by number, of all that were published. */
	final Map<Integer, String> topics = new ConcurrentHashMap<>();

	/** Those that the broker has confirmed. */
	public final Map<Integer, String> promised = new ConcurrentSkipListMap<>();

	/** Those that have an expiry, and so are never promised. */
	final Set<Integer> expiring = ConcurrentHashMap.newKeySet();

	/** How many messages are to have an expiry in all. */
	private volatile int wantedExpiring;

	private final List<TestClient.Received> received = new ArrayList<>();

	/**
	 * The QoS 2 messages with a PUBREC: until the broker has their PUBREL as well, which
	 * the client sends at once, it may forget them with the connection.
	 */
	private final Map<Integer, String> halfway = new ConcurrentHashMap<>();

	private final AtomicInteger underWay = new AtomicInteger();

	private final AtomicInteger bursts = new AtomicInteger();

	private volatile boolean paused = true;

	private volatile @Nullable String guest;

	private @Nullable TestClient publisher;

	private @Nullable TestClient consumer;

	private int number;

	private int ticksUntilBurst = 5 * TICKS_PER_SECOND;

	/**
	 * Begins paused. The functions take the number of a message.
	 * @param devices after how many numbers the topics repeat
	 */
	public Traffic(int port, int rate, int devices, IntFunction<String> topicOf, IntUnaryOperator qosOf) {
		this.topicOf = topicOf;
		this.qosOf = qosOf;
		this.port = port;
		this.devices = devices;
		this.perTick = Math.max(1, rate / TICKS_PER_SECOND);
		consume();
		this.thread.scheduleWithFixedDelay(this::tick, 0, 1000 / TICKS_PER_SECOND, TimeUnit.MILLISECONDS);
	}

	public void pause() {
		this.paused = true;
	}

	public void resume() {
		this.paused = false;
	}

	/** What keeps a pause from being quiet: an answer that may still come. */
	public String open() {
		return (this.paused && this.underWay.get() == 0 && this.halfway.isEmpty()) ? ""
				: "The publisher waits for the broker";
	}

	/**
	 * Publishes to a route that was registered at run time, too.
	 */
	void invite(@Nullable String name) {
		this.guest = name;
	}

	/** Gives the next messages an expiry, and returns how many will then have one. */
	int expireNext(int messages) {
		this.wantedExpiring = this.expiring.size() + messages;
		return this.wantedExpiring;
	}

	/** What has come back so far, in order. */
	public synchronized List<TestClient.Received> received() {
		List<TestClient.Received> all = new ArrayList<>(this.received);
		if (this.consumer != null) {
			all.addAll(this.consumer.messages());
		}
		return all;
	}

	private void tick() {
		try {
			if (this.consumer == null || !this.consumer.isConnected()) {
				consume();
			}
			if (this.publisher == null || !this.publisher.isConnected()) {
				this.halfway.clear();
				this.publisher = null;
				this.publisher = TestClient.connect(this.port);
			}
			if (!this.halfway.isEmpty()) {
				complete(this.publisher);
			}
			if (this.paused || this.underWay.get() > MOST_UNDER_WAY) {
				return;
			}
			if (--this.ticksUntilBurst == 0) {
				this.ticksUntilBurst = TICKS_BETWEEN_BURSTS;
				burst();
				return;
			}
			for (int i = 0; i < this.perTick; i++) {
				this.number++;
				publish(this.publisher, this.number, this.topicOf.apply(this.number));
			}
			String invited = this.guest;
			if (invited != null) {
				// They have numbers of their own.
				publish(this.publisher, -this.number, "in/guest/" + invited);
			}
		}
		catch (RuntimeException ex) {
			// The broker is away.
		}
	}

	/** A burst that the broker's end interrupts promises nothing. */
	private void burst() {
		int first = this.number + 1;
		this.number += BURST_SIZE;
		this.underWay.incrementAndGet();
		try (Fleet fleet = Fleet.connect(this.port, this.devices)) {
			Map<Integer, String> confirmed = new ConcurrentHashMap<>();
			fleet.burst(BURST_SIZE / this.devices, (device, index) -> {
				int next = first + index * this.devices + device;
				String topic = this.topicOf.apply(next);
				this.topics.put(next, topic);
				if (qos(next) > 0) {
					confirmed.put(next, topic);
				}
				return new Fleet.Message(topic, qos(next), false, Integer.toString(next));
			}).join();
			this.promised.putAll(confirmed);
			this.bursts.incrementAndGet();
		}
		finally {
			this.underWay.decrementAndGet();
		}
	}

	/** How many bursts the broker has confirmed. */
	public int bursts() {
		return this.bursts.get();
	}

	int qos(int number) {
		return (number < 0) ? 1 : this.qosOf.applyAsInt(number);
	}

	private void publish(TestClient client, int number, String topic) {
		this.topics.put(number, topic);
		this.underWay.incrementAndGet();
		boolean expires = this.expiring.size() < this.wantedExpiring && Kind.mayExpire(number)
				&& this.expiring.add(number);
		client
			.publishAsync(topic, qos(number), Integer.toString(number).getBytes(StandardCharsets.UTF_8), (options) -> {
				if (expires) {
					options.messageExpiryInterval(EXPIRY_SECONDS);
				}
			})
			.whenComplete((result, failure) -> {
				if (failure == null && result.getError().isEmpty() && qos(number) > 0 && !expires) {
					boolean twice = result.getPublish().getQos() == MqttQos.EXACTLY_ONCE;
					(twice ? this.halfway : this.promised).put(number, topic);
				}
				this.underWay.decrementAndGet();
			});
	}

	/** A message that comes behind their PUBREL is confirmed. */
	private void complete(TestClient client) {
		Map<Integer, String> released = Map.copyOf(this.halfway);
		this.underWay.incrementAndGet();
		client.publishAsync("marker", 1, new byte[0], (options) -> {
		}).whenComplete((result, failure) -> {
			if (failure == null) {
				this.promised.putAll(released);
			}
			this.halfway.keySet().removeAll(released.keySet());
			this.underWay.decrementAndGet();
		});
	}

	private void consume() {
		synchronized (this) {
			if (this.consumer != null) {
				this.received.addAll(this.consumer.messages());
				this.consumer = null;
			}
		}
		TestClient client = TestClient.connect(this.port, "consumer",
				(connect) -> connect.cleanStart(false).sessionExpiryInterval(3600));
		synchronized (this) {
			this.consumer = client;
		}
		client.subscribe("out/+", 2);
	}

	@Override
	public void close() {
		this.thread.shutdownNow();
	}

}
