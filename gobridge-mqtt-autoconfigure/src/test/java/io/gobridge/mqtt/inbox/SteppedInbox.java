package io.gobridge.mqtt.inbox;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.inbox.queue.InboxReader;
import io.gobridge.mqtt.inbox.queue.IntakeCallback;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.RecordSorter;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * An inbox whose tasks and timers run only when the test calls {@link #run} or
 * {@link #advance}. Each message is identified by a number in its payload. Its topic is
 * the id of its route, so that a route that is registered later can take it.
 */
final class SteppedInbox {

	static final int WINDOW = 8;

	final SteppedClock clock = new SteppedClock();

	final Degradations degradations = new Degradations("test", this.clock);

	/**
	 * The numbers of the messages that the inbox has reported as stored, and that a
	 * session would therefore acknowledge.
	 */
	final List<Integer> stored = new ArrayList<>();

	final Inbox inbox;

	/** How long the inbox has asked to sleep while it was opening. */
	Duration slept = Duration.ZERO;

	private final SteppedLoop loop = new SteppedLoop(this.clock);

	private final QueueKey unrouted = QueueKey.of(QueueKey.Kind.COVERED, List.of("#"));

	private final Map<String, InboxReader> readers = new LinkedHashMap<>();

	private final Map<String, QueueKey> keys = new LinkedHashMap<>();

	SteppedInbox(Path directory, long maxSize, String... routes) {
		this(directory, maxSize, null, routes);
	}

	/**
	 * Opens an inbox that does its file work on the given executor, or, if that is
	 * {@code null}, in {@link #run}.
	 */
	SteppedInbox(Path directory, long maxSize, Executor thread, String[] routes) {
		this.inbox = Inbox.open(new InboxSettings("test", directory, maxSize, 1 << 20, this::sleep),
				(thread != null) ? thread : this.loop, this.loop, this.degradations, () -> {
				});
		register(routes);
	}

	private void sleep(Duration time) {
		this.slept = this.slept.plus(time);
	}

	void register(String... routes) {
		for (String route : routes) {
			this.keys.put(route, QueueKey.ofRoute(route, List.of(route), true));
			this.readers.put(route, this.inbox.reader(this.keys.get(route), WINDOW, () -> {
			}));
		}
		this.inbox.sort(new ByTopic(Map.copyOf(this.keys)));
	}

	boolean has(String route) {
		return this.readers.containsKey(route);
	}

	InboxReader reader(String route) {
		return this.readers.get(route);
	}

	/**
	 * Appends a message for the given routes. If the first route is not registered, the
	 * message is stored without a route.
	 */
	void append(int number, int size, String... routes) {
		byte[] payload = ("<" + number + ">" + "x".repeat(size)).getBytes(StandardCharsets.UTF_8);
		append(number, new StoredDelivery(routes[0], payload, 1, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "test", this.clock.now()), routes);
	}

	void append(int number, MqttDelivery message, String... routes) {
		List<QueueKey> keys = has(routes[0]) ? Stream.of(routes).map(this.keys::get).toList() : List.of(this.unrouted);
		append(message, keys, () -> this.stored.add(number));
	}

	void append(MqttDelivery message, List<QueueKey> keys, Runnable stored) {
		int[] identifiers = message.subscriptionIdentifiers().stream().mapToInt(Integer::intValue).toArray();
		this.inbox.append(message, identifiers, keys, new IntakeCallback() {

			@Override
			public boolean isStale() {
				return false;
			}

			@Override
			public boolean claim() {
				return true;
			}

			@Override
			public void stored() {
				stored.run();
			}

			@Override
			public void refused() {
			}

		});
	}

	/**
	 * Appends the messages with the numbers {@code from} to {@code to - 1}, ten in each
	 * write.
	 */
	void appendAll(int from, int to, int size, String route) {
		for (int number = from; number < to; number++) {
			append(number, size, route);
			if (number % 10 == 9) {
				run();
			}
		}
		run();
	}

	static int number(InboxEntry entry) {
		String text = new String(entry.delivery().payload(), StandardCharsets.UTF_8);
		return Integer.parseInt(text.substring(1, text.indexOf('>')));
	}

	void run() {
		this.loop.runReady();
	}

	void advance(Duration duration) {
		this.loop.advance(duration);
	}

	/**
	 * Reads and settles all messages that a route can get without the clock advancing,
	 * and returns their numbers.
	 */
	List<Integer> drain(String route) {
		List<Integer> numbers = new ArrayList<>();
		run();
		for (InboxEntry entry = reader(route).poll(); entry != null; entry = reader(route).poll()) {
			numbers.add(number(entry));
			reader(route).settle(entry);
			run();
		}
		return numbers;
	}

	List<Degradation.Reason> problems() {
		return this.degradations.current().stream().map(Degradation::reason).toList();
	}

	void close() {
		CompletableFuture<Void> closed = this.inbox.close();
		run();
		assertThat(closed).isCompleted();
	}

	private record ByTopic(Map<String, QueueKey> routes) implements RecordSorter {

		@Override
		public boolean concerns(QueueKey key) {
			return key.kind() == QueueKey.Kind.COVERED;
		}

		@Override
		public List<QueueKey> sort(QueueKey key, MqttDelivery message, List<QueueKey> waiting) {
			QueueKey route = this.routes.get(message.topic());
			return (route != null) ? List.of(route) : null;
		}

		@Override
		public void dropped(MqttDelivery message) {
			throw new AssertionError("Nothing is dropped");
		}

		@Override
		public boolean knows(QueueKey route) {
			return this.routes.containsKey(route.route());
		}

		@Override
		public Set<QueueKey> takers(Collection<QueueKey> keys) {
			QueueKey late = this.routes.get("late");
			return (late != null && keys.stream().anyMatch(this::concerns)) ? Set.of(late) : Set.of();
		}

	}

}
