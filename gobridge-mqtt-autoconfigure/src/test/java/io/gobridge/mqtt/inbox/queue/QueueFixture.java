package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.log.InboxHealth;
import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.LogRecovery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.StoreDirectory;

/**
 * The queues of an inbox on a real log, but without the inbox's thread. Tests identify a
 * message by its topic.
 */
final class QueueFixture implements AutoCloseable {

	/** How many entries a reader with a small window reads ahead. */
	static final int CAPACITY = 64;

	final Degradations degradations = new Degradations("test", new SteppedClock());

	final QueueTable queues = new QueueTable();

	final AtomicInteger uncommitted = new AtomicInteger();

	/** The calls of each message's {@link IntakeCallback}, such as "stored a". */
	final List<String> outcomes = new ArrayList<>();

	/**
	 * The topics of the messages that report themselves as stale, as if their connection
	 * had ended.
	 */
	final Set<String> stale = new HashSet<>();

	final InboxLog<InboxQueue> log;

	final InboxReadScheduler scheduler;

	final Linger linger = new Linger();

	final InboxAppender appender;

	QueueFixture(Path path, long maxSize) {
		StoreDirectory directory = StoreDirectory.lock(path, "gobridge.mqtt.");
		InboxHealth health = new InboxHealth("test", maxSize, directory, this.degradations, (evidence) -> {
		});
		this.log = LogRecovery.open(directory, maxSize, this.queues, health);
		this.scheduler = new InboxReadScheduler(this.log, this.queues, health, "test");
		this.appender = new InboxAppender(this.log, this.queues, this.scheduler, this.linger, null,
				() -> Long.MAX_VALUE);
	}

	static QueueKey route(String id, String... filters) {
		return QueueKey.ofRoute(id, List.of(filters), true);
	}

	static MqttDelivery message(String topic, int size) {
		return new StoredDelivery(topic, new byte[size], 1, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "test", Instant.EPOCH);
	}

	static InboxRecord<InboxQueue> record(long sequence) {
		return new InboxRecord<>(sequence, 10 * sequence, List.of(), -1, 0, 0);
	}

	static String[] topics(int count) {
		return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
	}

	void offer(String topic, int size, QueueKey... keys) {
		this.appender.add(new InboxAppender.PendingAppend(message(topic, size), new int[0], List.of(keys),
				new RecordingIntake(topic, this.outcomes, this.stale), this.uncommitted), null);
	}

	/** Stores a message for each topic, in one commit. */
	void append(QueueKey key, String... topics) throws IOException {
		for (String topic : topics) {
			offer(topic, 0, key);
		}
		this.appender.commit();
	}

	/** Opens a reader that gets no messages until {@code scheduler.release} is called. */
	InboxReader heldReader(QueueKey key) {
		Runnable nothing = () -> {
		};
		InboxReader reader = new InboxReader(
				new InboxReader.Callbacks(nothing, this.scheduler::finish, this.scheduler::remove), key, 8,
				MemoryBudget.fixed(1 << 20).newShare(), nothing);
		this.scheduler.add(reader);
		this.scheduler.assignAll();
		return reader;
	}

	InboxReader reader(QueueKey key) {
		InboxReader reader = heldReader(key);
		this.scheduler.release(new TopicSorter(Map.of()), (queue) -> false);
		return reader;
	}

	/** Takes all entries that a reader can get, and settles none. */
	List<InboxEntry> take(InboxReader reader) {
		List<InboxEntry> entries = new ArrayList<>();
		int before;
		do {
			before = entries.size();
			this.scheduler.fill();
			Stream.generate(reader::poll).takeWhile(Objects::nonNull).forEach(entries::add);
		}
		while (entries.size() > before);
		return entries;
	}

	List<String> read(InboxReader reader) {
		return take(reader).stream().map((entry) -> entry.delivery().topic()).toList();
	}

	/** Closes the log without writing a checkpoint, as a crash would. */
	@Override
	public void close() {
		this.log.close();
	}

	/**
	 * Assigns each message without a route to the queues that {@code byTopic} lists for
	 * its topic. An empty list drops the message, and an unlisted topic leaves it where
	 * it is.
	 */
	record TopicSorter(Map<String, List<QueueKey>> byTopic, List<String> droppedTopics) implements RecordSorter {

		TopicSorter(Map<String, List<QueueKey>> byTopic) {
			this(byTopic, new ArrayList<>());
		}

		@Override
		public boolean concerns(QueueKey key) {
			return key.kind() == QueueKey.Kind.COVERED;
		}

		@Override
		public List<QueueKey> sort(QueueKey key, MqttDelivery message, List<QueueKey> waiting) {
			return this.byTopic.get(message.topic());
		}

		@Override
		public void dropped(MqttDelivery message) {
			this.droppedTopics.add(message.topic());
		}

		@Override
		public boolean knows(QueueKey route) {
			return true;
		}

		@Override
		public Set<QueueKey> takers(Collection<QueueKey> keys) {
			return keys.stream().anyMatch(this::concerns)
					? Set.copyOf(this.byTopic.values().stream().flatMap(List::stream).toList()) : Set.of();
		}

	}

	private record RecordingIntake(String topic, List<String> outcomes, Set<String> stale) implements IntakeCallback {

		@Override
		public boolean isStale() {
			return this.stale.contains(this.topic);
		}

		@Override
		public boolean claim() {
			return !isStale();
		}

		@Override
		public void stored() {
			this.outcomes.add("stored " + this.topic);
		}

		@Override
		public void refused() {
			this.outcomes.add("refused " + this.topic);
		}

	}

}
