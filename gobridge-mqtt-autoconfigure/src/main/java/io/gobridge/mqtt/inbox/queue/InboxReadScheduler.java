package io.gobridge.mqtt.inbox.queue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

import io.gobridge.mqtt.inbox.log.InboxHealth;
import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable.LeftOut;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the queues of an inbox to the open readers, and fills those readers with
 * records. A reader is suspended ({@code InboxReader.held}) while older records may still
 * be added to its backlog or removed from it. An operator's discard or move can do that,
 * and so can a {@link QueueSweep} after the routes have changed. Only for the thread of
 * the inbox.
 */
public final class InboxReadScheduler {

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final InboxHealth health;

	private final ReadAhead readAhead;

	private final RecordRecall recall;

	/**
	 * The open readers of each recipient, oldest first. A route has several readers if it
	 * is registered again while its previous version is still finishing.
	 */
	private final Map<String, List<InboxReader>> open = new LinkedHashMap<>();

	public InboxReadScheduler(InboxLog<InboxQueue> log, QueueTable queues, InboxHealth health, String session) {
		this.log = log;
		this.queues = queues;
		this.health = health;
		this.readAhead = new ReadAhead(log, queues, health, session);
		this.recall = new RecordRecall(log, queues, health, session);
	}

	/**
	 * Whether a reader that is about to be added has to wait for an older reader of the
	 * same recipient.
	 */
	public boolean hasPredecessor(InboxReader reader) {
		return this.open.containsKey(reader.key.recipient());
	}

	public void add(InboxReader reader) {
		reader.parking = this.recall;
		this.open.computeIfAbsent(reader.key.recipient(), (absent) -> new ArrayList<>(1)).add(reader);
	}

	public void remove(InboxReader reader) {
		this.open.computeIfPresent(reader.key.recipient(),
				(recipient, readers) -> (readers.remove(reader) && readers.isEmpty()) ? null : readers);
		reader.detach();
		this.readAhead.remove(reader);
		this.health.succeeded(reader.action);
	}

	/** Assigns a queue to the open reader of its key, if there is such a reader. */
	void assign(InboxQueue queue) {
		InboxReader reader = (queue.reader == null) ? readerOf(queue.key) : null;
		if (reader != null) {
			queue.reader = reader;
			reader.queues.add(queue);
			reader.segment = null;
			reader.behind = reader.hasUnread();
			this.readAhead.track(reader);
		}
	}

	/**
	 * Finds the open reader that may read all records of a key. If the route has dropped
	 * a filter since the records were stored, its new reader does not qualify. That
	 * reader gets the earlier records only through a sweep. Returns {@code null} if no
	 * reader qualifies.
	 */
	private @Nullable InboxReader readerOf(QueueKey key) {
		InboxReader found = null;
		for (InboxReader reader : this.open.getOrDefault(key.recipient(), List.of())) {
			if (reader.key == key) {
				return reader;
			}
			if (reader.key.continues(key)) {
				found = reader;
			}
		}
		List<InboxReader> givingUp = (found == null && key.kind() == QueueKey.Kind.ROUTE)
				? this.open.get(QueueKey.givingUp(key.route()).recipient()) : null;
		return (givingUp != null) ? givingUp.get(0) : found;
	}

	/**
	 * Resumes each suspended reader that the sorter knows. A reader stays suspended while
	 * a discard of its messages runs, or older records may still be moved to it.
	 * @param unsorted whether the running sweep has yet to finish a queue
	 */
	public void release(RecordSorter sorter, Predicate<InboxQueue> unsorted) {
		List<InboxReader> held = this.open.values()
			.stream()
			.map((readers) -> readers.get(0))
			.filter((reader) -> reader.held && sorter.knows(reader.key) && !this.queues.orders().holds(reader.key))
			.toList();
		if (held.isEmpty()) {
			return;
		}
		Set<QueueKey> awaitingOlder = awaitingOlder(sorter, unsorted);
		for (InboxReader reader : held) {
			if (!awaitingOlder.contains(reader.key)) {
				reader.behind = reader.hasUnread();
				reader.held = false;
				reader.announce();
				this.readAhead.track(reader);
			}
		}
	}

	/**
	 * The routes that have to wait, because a sweep may still move older records from
	 * another queue to them.
	 */
	private Set<QueueKey> awaitingOlder(RecordSorter sorter, Predicate<InboxQueue> unsorted) {
		Set<QueueKey> routes = new HashSet<>();
		List<QueueKey> undecided = new ArrayList<>();
		for (InboxQueue queue : this.queues.all()) {
			if (queue.backlog() == 0) {
				continue;
			}
			InboxReader reader = queue.reader;
			if (reader != null) {
				sorter.takers(List.of(queue.key)).stream().filter((route) -> route != reader.key).forEach(routes::add);
			}
			else if (unsorted.test(queue) || !sorter.concerns(queue.key) || sorter.defers(queue.key)) {
				undecided.add(queue.key);
			}
		}
		routes.addAll(sorter.takers(undecided));
		return routes;
	}

	/**
	 * Suspends the readers of a route for a discard or move. The first {@link #release}
	 * after that operation has ended resumes them.
	 */
	void hold(String route) {
		for (List<InboxReader> readers : this.open.values()) {
			readers.stream().filter((reader) -> reader.key.route().equals(route)).forEach(InboxReader::rewind);
		}
	}

	/**
	 * Assigns all queues to their readers, and returns the queues that have a backlog but
	 * no reader.
	 */
	public List<InboxQueue> assignAll() {
		List<InboxQueue> unassigned = new ArrayList<>();
		for (InboxQueue queue : this.queues.all()) {
			assign(queue);
			if (queue.reader == null && queue.backlog() > 0) {
				unassigned.add(queue);
			}
		}
		return unassigned;
	}

	/**
	 * Forgets the empty queues, except the queues that receive the new messages of an
	 * open reader.
	 */
	public void forgetFinishedQueues() {
		for (InboxQueue queue : this.queues.all()) {
			InboxReader reader = queue.reader;
			if (queue.backlog() == 0 && (reader == null || reader.key != queue.key)) {
				this.queues.remove(queue);
				if (reader != null) {
					reader.queues.remove(queue);
				}
			}
		}
	}

	/**
	 * Does a bounded amount of reading. A reader that fails delays no other reader.
	 * @return whether more records can be read without waiting
	 */
	public boolean fill() {
		return this.recall.fill() | this.readAhead.fill();
	}

	public void retryFailed() {
		for (List<InboxReader> readers : this.open.values()) {
			InboxReader reader = readers.get(0);
			if (!reader.failed) {
				// End the report of an earlier read failure here. After a repair, the
				// reader may have nothing left to read, so no successful read would end
				// the report.
				this.health.succeeded(reader.action);
			}
			reader.failed = false;
			reader.reviewOverdraft();
			this.readAhead.track(reader);
		}
	}

	/**
	 * Hands the records of a newly written batch (frame) to the readers that have caught
	 * up, which saves reading them back.
	 * @param at where the frame begins in the last segment
	 */
	void appended(List<InboxRecord<InboxQueue>> records, List<MqttDelivery> messages, long at) {
		Set<InboxReader> readers = new LinkedHashSet<>();
		Segment<InboxQueue> segment = this.log.segments().lastEntry().getValue();
		// The encoded messages are at the end of the frame. Subtract their lengths to get
		// the offset of the first message.
		long valueAt = segment.length();
		for (InboxRecord<InboxQueue> record : records) {
			valueAt -= record.length();
		}
		for (int i = 0; i < records.size(); i++) {
			InboxRecord<InboxQueue> record = records.get(i);
			for (InboxQueue queue : record.owners()) {
				InboxReader reader = queue.reader;
				if (reader == null) {
					continue;
				}
				readers.add(reader);
				if (!reader.behind && !reader.held && reader.hasRoom() && !hasCopies(record, reader)
						&& reader.reserve(record, false)) {
					InboxEntry entry = queue.handOut(record, messages.get(i));
					entry.at = valueAt;
					reader.add(entry);
					reader.endReservation(false);
				}
				else if (!reader.behind) {
					reader.behind = true;
					reader.segment = segment;
					reader.offset = at;
				}
			}
			valueAt += record.length();
		}
		readers.forEach(InboxReader::announce);
		readers.forEach(this.readAhead::track);
	}

	/**
	 * Whether a record is in several queues of a reader, as when a route is registered
	 * again while the record is being stored. {@link ReadAhead} then hands out only one
	 * copy.
	 */
	private static boolean hasCopies(InboxRecord<InboxQueue> record, InboxReader reader) {
		return reader.queues.size() > 1
				&& record.owners().stream().filter((queue) -> queue.reader == reader).count() > 1;
	}

	/**
	 * Checks again which readers have unread records, since rewriting a segment may add
	 * records to a queue or remove records from it.
	 */
	public void rewritten() {
		this.readAhead.forgetFrame();
		for (List<InboxReader> readers : this.open.values()) {
			for (InboxReader reader : readers) {
				reader.behind = reader.hasUnread();
				this.readAhead.track(reader);
			}
		}
	}

	public void finish(InboxEntry entry) {
		if (entry.leftOut != null) {
			this.queues.kept().note(entry.sequence, KeptMessages.Fate.LEFT_OUT, entry.key().route());
		}
		if (entry.leftOut == LeftOut.MOVED || entry.key().kind() != QueueKey.Kind.ROUTE) {
			// The message may be a dead letter now, whose deletion the inbox never sees.
			this.log.stale().add(entry.sequence);
		}
		this.log.finish(entry.owner, entry.sequence, entry.size, entry.receivedAt);
	}

}
