package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.log.SequenceBits;
import io.gobridge.mqtt.inbox.queue.KeptMessages.Fate;
import io.gobridge.mqtt.inbox.queue.KeptMessages.Note;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.store.FrameFile;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the kept messages of one replay, in one pass of the {@link BacklogScanner}.
 * <p>
 * A broker may send a publish once for each of several overlapping filters. Such copies
 * have the same topic and payload, and no subscription identifier in common. If one of
 * them was stored for the route, that copy alone counts. Otherwise the route is newer
 * than the publish, and gets the first copy.
 * <p>
 * A retained message that came because of a subscription is older than its arrival says.
 * So only its own route gets it, and only if no other route's copy of that topic precedes
 * it.
 */
public final class ReplayPlan {

	/** How many other publishes may lie between the copies of one publish. */
	private static final int RECENT = 4096;

	final BacklogCursor cursor;

	final Target target;

	private final BacklogSelection selection;

	private final KeptMessages kept;

	private final Retention retention;

	private final long cutoff;

	private final SequenceBits chosen = new SequenceBits();

	private final LinkedHashMap<Content, Copies> recent = new LinkedHashMap<>();

	/** The hashes of the topics on which another route's copy was chosen. */
	private final SequenceTable adoptedTopics = new SequenceTable(0);

	/** The segments that the pass has read from their first record. */
	private final Set<Segment<InboxQueue>> read = new HashSet<>();

	private long visited;

	private long messages;

	ReplayPlan(BacklogSelection selection, Target target, QueueTable queues, Retention retention) {
		this.selection = selection;
		this.target = target;
		this.kept = queues.kept();
		this.retention = retention;
		this.cutoff = retention.cutoff();
		// The pass ends with the log: the route may have handled more since the count.
		this.cursor = new BacklogCursor(new BacklogSelection(selection.route(), null, selection.olderThan(),
				Long.MAX_VALUE, 0, selection.from()), 0);
		this.cursor.includeKept(queues);
	}

	/** A number that changes while the pass advances. Any thread may read it. */
	public long position() {
		return this.cursor.position();
	}

	public BacklogSelection selection() {
		return this.selection;
	}

	void visit(InboxRecord<InboxQueue> record) throws IOException {
		if (this.visited < this.cursor.segment().first) {
			this.read.add(this.cursor.segment());
		}
		this.visited = record.sequence();
		List<Note> notes = this.kept.notesOf(record);
		MqttDelivery message = MessageCodec.decode(this.cursor.value(record), "", record.receivedAt(), false);
		TopicFilter filter = this.selection.topicFilter();
		if (!this.target.topics.test(message.topic()) || (filter != null && !filter.matches(message.topic()))) {
			return;
		}
		boolean own = false;
		boolean wanted = isInTime(message) && !notes.contains(Note.ERASED);
		boolean routed = KeptMessages.isHandled(notes);
		for (Note note : notes) {
			if (this.target.ids.contains(note.route())) {
				own = true;
				wanted &= note.fate() == Fate.FINISHED;
			}
		}
		for (InboxQueue queue : record.unfinishedOwners()) {
			routed |= queue.key.kind() == QueueKey.Kind.ROUTE;
			if (this.target.ids.contains(queue.key.route())) {
				own = true;
				wanted = false;
			}
		}
		if (message.retained() && !this.target.retainsAsPublished.test(message.topic())) {
			choose(record.sequence(), null, own, wanted && own && !this.adoptedTopics.contains(hash(message.topic())));
			return;
		}
		// Of the publishes since the count, the route's own copy may still be on its way.
		boolean adoptable = routed && record.sequence() < this.selection.endSequence();
		if (choose(record.sequence(), copiesOf(message), own, wanted && (own || adoptable)) && !own) {
			this.adoptedTopics.put(hash(message.topic()));
		}
	}

	private static long hash(String topic) {
		return ((long) FrameFile.checksum(topic.getBytes(StandardCharsets.UTF_8)) << Integer.SIZE) + topic.hashCode();
	}

	private boolean isInTime(MqttDelivery message) {
		long receivedAt = message.receivedAt().toEpochMilli();
		Duration expiry = message.messageExpiry();
		return receivedAt >= this.cutoff && this.selection.overlaps(receivedAt, receivedAt)
				&& (expiry == null || receivedAt > this.retention.cutoff(expiry));
	}

	/**
	 * The earlier copies of a publish, or {@code null} if the broker names no filters.
	 */
	private @Nullable Copies copiesOf(MqttDelivery message) {
		List<Integer> identifiers = message.subscriptionIdentifiers();
		if (identifiers.isEmpty()) {
			return null;
		}
		Content content = new Content(message.topic(), message.payload().length, FrameFile.checksum(message.payload()));
		Copies copies = this.recent.remove(content);
		if (copies == null || !Collections.disjoint(copies.identifiers, identifiers)) {
			copies = new Copies();
		}
		copies.identifiers.addAll(identifiers);
		this.recent.put(content, copies);
		if (this.recent.size() > RECENT) {
			this.recent.pollFirstEntry();
		}
		return copies;
	}

	private boolean choose(long sequence, @Nullable Copies copies, boolean own, boolean wanted) {
		if (own && copies != null && copies.adopted > 0) {
			this.chosen.set(copies.adopted, false);
			this.messages--;
			copies.adopted = 0;
		}
		boolean chosen = wanted && (own || copies == null || !copies.decided);
		if (chosen) {
			this.chosen.set(sequence, true);
			this.messages++;
		}
		if (copies != null && (own || chosen)) {
			copies.decided = true;
			copies.adopted = own ? 0 : sequence;
		}
		return chosen;
	}

	BacklogCount count() {
		return new BacklogCount(this.messages,
				this.selection.endingAt(this.cursor.selection().endSequence(), this.selection.endQueue()), 0);
	}

	/** The chosen records that a segment still has, after the pass. */
	LongStream chosenIn(Segment<InboxQueue> segment, QueueTable queues) throws IOException {
		long first = Math.max(segment.first, this.kept.from());
		if (this.read.contains(segment) || this.chosen.between(first, segment.last()).findAny().isEmpty()) {
			return this.chosen.between(first, segment.last());
		}
		// The segment is the result of a rewrite, which may have removed chosen records.
		LongStream.Builder left = LongStream.builder();
		segment.scan(queues, (record) -> {
			if (this.chosen.contains(record.sequence()) && this.kept.isKept(record)) {
				left.add(record.sequence());
			}
		});
		return left.build();
	}

	/**
	 * The route of a replay.
	 *
	 * @param key the key under which it gets new messages
	 * @param ids its id and its former ids
	 * @param topics whether its filters match a topic
	 * @param retainsAsPublished whether a topic's live messages may have the RETAIN flag
	 * too
	 */
	public record Target(QueueKey key, Set<String> ids, Predicate<String> topics,
			Predicate<String> retainsAsPublished) {
	}

	private record Content(String topic, int length, int checksum) {
	}

	/** The copies of one publish so far. */
	private static final class Copies {

		final List<Integer> identifiers = new ArrayList<>(2);

		/** Whether one of them is the route's own, or was chosen. */
		boolean decided;

		/** The sequence number of the chosen copy if it is another route's, or 0. */
		long adopted;

	}

}
