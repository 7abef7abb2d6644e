package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.queue.KeptMessages.Fate;
import io.gobridge.mqtt.inbox.queue.KeptMessages.Note;

/**
 * Finds the kept records of {@link Redriven} messages in one pass, and notes them as
 * handled. A message without a record becomes a gap. Only for the thread of the inbox.
 */
final class RedriveMatch implements BacklogCursor.Visitor {

	private final KeptMessages kept;

	private final BacklogCursor cursor;

	/** The messages whose own record has not been found, by their arrival. */
	private final NavigableMap<Long, List<Search>> searches = new TreeMap<>();

	/** Prepares the search for the messages that have arrived within a range. */
	RedriveMatch(QueueTable queues, BacklogSelection range) {
		this.kept = queues.kept();
		for (Redriven message : this.kept.history.redriven) {
			if (range.overlaps(message.receivedAt(), message.receivedAt())) {
				this.searches.computeIfAbsent(message.receivedAt(), (absent) -> new ArrayList<>())
					.add(new Search(message));
			}
		}
		this.cursor = new BacklogCursor(this.searches.isEmpty() ? range.endingAt(0, 0)
				: BacklogSelection.of("", null, Instant.ofEpochMilli(this.searches.lastKey() + 1))
					.since(Instant.ofEpochMilli(this.searches.firstKey())),
				0);
		this.cursor.includeKept(queues);
	}

	long position() {
		return this.cursor.position();
	}

	/** Takes one step. Further steps after the end have no effect. */
	BacklogCursor.Step advance(InboxLog<InboxQueue> log, QueueTable queues) throws IOException {
		BacklogCursor.Step step = this.searches.isEmpty() ? BacklogCursor.Step.ENDED
				: this.cursor.advance(log, queues, this);
		if (step == BacklogCursor.Step.ENDED) {
			this.searches.values().forEach((left) -> left.forEach(this::conclude));
			this.searches.clear();
		}
		return step;
	}

	@Override
	public boolean visit(InboxRecord<InboxQueue> record, List<InboxQueue> owners, boolean selected) throws IOException {
		List<Search> open = this.searches.get(record.receivedAt());
		if (open == null || !this.kept.isKept(record)) {
			return true;
		}
		int checksum = Redriven
			.checksumOf(MessageCodec.decode(this.cursor.value(record), "", record.receivedAt(), false));
		List<Note> notes = this.kept.notesOf(record);
		// Equal messages may arrive in one millisecond, so a record serves a route once.
		Set<String> served = new HashSet<>();
		for (Search search : List.copyOf(open)) {
			Redriven message = search.message;
			if (message.checksum() != checksum || served.contains(message.route())) {
				continue;
			}
			List<Note> own = notes.stream().filter((note) -> message.ids().contains(note.route())).toList();
			if (own.stream().anyMatch((note) -> note.fate() == Fate.LEFT_OUT)) {
				served.add(message.route());
				open.remove(search);
				if (this.kept.history.redriven.remove(message)) {
					own.forEach((note) -> this.kept.note(record.sequence(), Fate.FINISHED, note.route()));
				}
			}
			else if (search.substitute == 0 || (!own.isEmpty() && !search.isOwn)) {
				served.add(message.route());
				search.substitute = record.sequence();
				search.isOwn = !own.isEmpty();
			}
		}
		if (open.isEmpty()) {
			this.searches.remove(record.receivedAt());
		}
		return true;
	}

	private void conclude(Search search) {
		Redriven message = search.message;
		if (!this.kept.history.redriven.remove(message)) {
			// Another pass was faster.
			return;
		}
		if (search.substitute > 0) {
			this.kept.note(search.substitute, Fate.FINISHED, message.route());
		}
		else {
			this.kept.history.gaps.add(message.route(), message.receivedAt(), message.receivedAt());
		}
	}

	private static final class Search {

		final Redriven message;

		/**
		 * The sequence number of an equal record that the route has not left out, or 0. A
		 * dead letter may come from another route, or from none.
		 */
		long substitute;

		/** Whether that record was stored for the route, and so would come anyway. */
		boolean isOwn;

		Search(Redriven message) {
			this.message = message;
		}

	}

}
