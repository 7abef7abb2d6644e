package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.log.SequenceBits;
import io.gobridge.mqtt.inbox.queue.KeptMessages.Note;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.store.FrameFile;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the kept messages of one replay, in one pass of the {@link BacklogScanner}. The
 * route gets each message that it has handled, and those that are older than the route.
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

	private final QueueTable queues;

	private final KeptMessages kept;

	private final Retention retention;

	private final long cutoff;

	private final SequenceBits chosen = new SequenceBits();

	private final LinkedHashMap<Content, Copies> recent = new LinkedHashMap<>();

	/** The hashes of the topics on which another route's copy was chosen. */
	private final SequenceTable adoptedTopics = new SequenceTable(0);

	/** The segments that the pass has read from their first record. */
	private final Set<Segment<InboxQueue>> read = new HashSet<>();

	/** The size of the chosen records in each segment, or a little more. */
	private final Map<Segment<InboxQueue>, Long> bytes = new HashMap<>();

	private volatile @Nullable RedriveMatch match;

	/** Whether the route has handled a kept message that it cannot get again. */
	private boolean missed;

	private volatile boolean mustBeComplete;

	private volatile boolean complete;

	private long visited;

	private long messages;

	/** How many of them were stored for other routes. */
	private long adopted;

	private final LongSummaryStatistics adoptedArrivals = new LongSummaryStatistics();

	ReplayPlan(BacklogSelection selection, Target target, QueueTable queues, Retention retention) {
		this.selection = selection;
		this.target = target;
		this.queues = queues;
		this.kept = queues.kept();
		this.retention = retention;
		this.cutoff = retention.cutoff();
		// The pass ends with the log: the route may have handled more since the count.
		this.cursor = new BacklogCursor(new BacklogSelection(selection.route(), null, selection.olderThan(),
				Long.MAX_VALUE, 0, selection.from(), false), 0);
		this.cursor.includeKept(queues);
	}

	/** A number that changes while the pass advances. Any thread may read it. */
	public long position() {
		RedriveMatch match = this.match;
		return this.cursor.position() + ((match != null) ? match.position() : 0);
	}

	/** The search for the range's redriven messages, which precedes the pass. */
	RedriveMatch match() {
		RedriveMatch match = this.match;
		if (match == null) {
			match = new RedriveMatch(this.queues, this.selection);
			this.match = match;
		}
		return match;
	}

	/** Has the replay refused unless it is complete. Call it before the start. */
	public void requireComplete() {
		this.mustBeComplete = true;
	}

	/**
	 * Whether every message that the route has handled in the range comes, as of the
	 * count or start.
	 */
	public boolean isComplete() {
		return this.complete;
	}

	boolean mustBeComplete() {
		return this.mustBeComplete;
	}

	/** Decides after the pass whether the range {@linkplain #isComplete is complete}. */
	void judge() {
		// An erasure makes its gaps only as it reaches the messages.
		boolean erasing = this.queues.orders()
			.running(BacklogOrder.Action.DISCARD)
			.stream()
			.anyMatch(BacklogOrder::erases);
		this.complete = !this.missed && !erasing && !this.kept.history.gaps.touch(this.target.ids, this.selection)
				&& this.kept.history.redriven.stream()
					.noneMatch((late) -> this.target.ids.contains(late.route())
							&& this.selection.overlaps(late.receivedAt(), late.receivedAt()));
	}

	/** Called when the replay starts. */
	void noteAdoptions() {
		if (this.adopted > 0) {
			this.kept.history.adoptions.add(this.target.key, this.adoptedArrivals.getMin(),
					this.adoptedArrivals.getMax());
		}
	}

	public BacklogSelection selection() {
		return this.selection;
	}

	void visit(InboxRecord<InboxQueue> record) throws IOException {
		if (this.visited < this.cursor.segment().first) {
			this.read.add(this.cursor.segment());
		}
		this.visited = record.sequence();
		MqttDelivery message = MessageCodec.decode(this.cursor.value(record), "", record.receivedAt(), false);
		TopicFilter filter = this.selection.topicFilter();
		if (filter != null && !filter.matches(message.topic())) {
			return;
		}
		Standing standing = standingOf(record);
		boolean own = standing.own;
		boolean inRange = this.selection.overlaps(record.receivedAt(), record.receivedAt());
		boolean due = inRange && standing.due;
		boolean wanted = due && !standing.erased && isCurrent(record, message, own);
		boolean matches = this.target.topics.test(message.topic());
		if (matches && choose(record.sequence(), message, own, wanted)) {
			this.bytes.merge(this.cursor.segment(), (long) record.size(), Long::sum);
			if (!own) {
				this.adoptedArrivals.accept(record.receivedAt());
			}
		}
		else if (own) {
			this.missed |= due || (inRange && standing.waits && mayExpireWithRow(record, message));
		}
		else {
			this.missed |= inRange && !(matches && wanted) && wasAdopted(message);
		}
	}

	private Standing standingOf(InboxRecord<InboxQueue> record) {
		List<Note> notes = this.kept.notesOf(record);
		boolean own = false;
		for (Note note : notes) {
			own |= this.target.ids.contains(note.route());
		}
		boolean routed = KeptMessages.isHandled(notes);
		boolean waits = false;
		for (InboxQueue queue : record.unfinishedOwners()) {
			routed |= queue.key.kind() == QueueKey.Kind.ROUTE;
			waits |= this.target.ids.contains(queue.key.route());
		}
		own |= waits;
		// Of the publishes since the count, the route's own copy may still be on its way.
		boolean due = own ? !waits && KeptMessages.isHandledBy(this.target.ids, notes)
				: routed && record.sequence() < this.selection.endSequence();
		return new Standing(own, waits, due, notes.contains(Note.ERASED));
	}

	/** An expired message comes only to a route that is known to have handled it. */
	private boolean isCurrent(InboxRecord<InboxQueue> record, MqttDelivery message, boolean own) {
		return record.receivedAt() >= this.cutoff
				&& (!hasExpired(message) || (own && this.kept.history.notesExpiry(record.sequence())));
	}

	/** A message may have written its row before a crash, and expire in the backlog. */
	private boolean mayExpireWithRow(InboxRecord<InboxQueue> record, MqttDelivery message) {
		return message.messageExpiry() != null
				&& record.receivedAt() <= this.kept.history.rounds.begunUntil(this.target.ids);
	}

	private boolean wasAdopted(MqttDelivery message) {
		return this.kept.history.adoptions
			.routesOf(message.receivedAt().toEpochMilli(), (filter) -> filter.matches(message.topic()))
			.anyMatch(this.target.ids::contains);
	}

	private boolean choose(long sequence, MqttDelivery message, boolean own, boolean wanted) {
		if (message.retained() && !this.target.retainsAsPublished.test(message.topic())) {
			return chooseCopy(sequence, null, own,
					wanted && own && !this.adoptedTopics.contains(hash(message.topic())));
		}
		boolean chosen = chooseCopy(sequence, copiesOf(message), own, wanted);
		if (chosen && !own) {
			this.adoptedTopics.put(hash(message.topic()));
		}
		return chosen;
	}

	private static long hash(String topic) {
		return ((long) FrameFile.checksum(topic.getBytes(StandardCharsets.UTF_8)) << Integer.SIZE) + topic.hashCode();
	}

	private boolean hasExpired(MqttDelivery message) {
		Duration expiry = message.messageExpiry();
		return expiry != null && message.receivedAt().toEpochMilli() <= this.retention.cutoff(expiry);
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

	private boolean chooseCopy(long sequence, @Nullable Copies copies, boolean own, boolean wanted) {
		if (own && copies != null && copies.adopted > 0) {
			this.chosen.set(copies.adopted, false);
			this.messages--;
			this.adopted--;
			copies.adopted = 0;
		}
		boolean chosen = wanted && (own || copies == null || !copies.decided);
		if (chosen) {
			this.chosen.set(sequence, true);
			this.messages++;
			this.adopted += own ? 0 : 1;
		}
		if (copies != null && (own || chosen)) {
			copies.decided = true;
			copies.adopted = own ? 0 : sequence;
		}
		return chosen;
	}

	BacklogCount count() {
		judge();
		return new BacklogCount(this.messages,
				this.selection.endingAt(this.cursor.selection().endSequence(), this.selection.endQueue()), 0,
				this.complete);
	}

	/** Gives the chosen records that a segment still has to the replay's queue. */
	void adopt(Segment<InboxQueue> segment, InboxLog<InboxQueue> log, InboxQueue queue) throws IOException {
		long first = Math.max(segment.first, this.kept.from());
		if (this.read.contains(segment) || this.chosen.between(first, segment.last()).findAny().isEmpty()) {
			log.adopt(segment, queue,
					this.chosen.between(first, segment.last()).filter((sequence) -> !this.kept.awaitsErasure(sequence)),
					this.bytes.getOrDefault(segment, 0L));
			return;
		}
		// The segment is the result of a rewrite, which may have removed chosen records.
		LongStream.Builder left = LongStream.builder();
		long[] size = { 0 };
		segment.scan(this.queues, (record) -> {
			if (this.chosen.contains(record.sequence()) && this.kept.isKept(record)) {
				left.add(record.sequence());
				size[0] += record.size();
			}
		});
		log.adopt(segment, queue, left.build(), size[0]);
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

	/**
	 * What a record is to the route.
	 *
	 * @param own whether it was stored for the route
	 * @param waits whether it is in the route's backlog
	 * @param due whether the route has handled it, or is newer than it
	 * @param erased whether no replay may get it
	 */
	private record Standing(boolean own, boolean waits, boolean due, boolean erased) {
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
