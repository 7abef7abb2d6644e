package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.JournalFiles;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.queue.JournalEvent.Subject;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.store.FrameFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the journal of a crashed process to a log that was just recovered. It marks as
 * finished the records that routes have settled since the last checkpoint, and finds the
 * suspects: the messages that were in a handler. Unreadable parts of the journal are
 * skipped, which at worst repeats some messages. A second replay of the same journal has
 * no further effect.
 */
public final class JournalReplay {

	private static final Logger logger = LoggerFactory.getLogger(JournalReplay.class);

	/** The maximum number of suspects that the warning names. */
	private static final int NAMED = 100;

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final String session;

	private final JournalFiles files;

	/** The sequence numbers that were settled after the last checkpoint, by queue. */
	private final Map<InboxQueue, NavigableSet<Long>> finished = new HashMap<>();

	private final Map<Subject, JournalEvent> running = new HashMap<>();

	private final Map<Subject, Integer> suspects = new HashMap<>();

	private JournalReplay(InboxLog<InboxQueue> log, QueueTable queues, String session) {
		this.log = log;
		this.queues = queues;
		this.session = session;
		this.files = new JournalFiles(log.path());
	}

	/** Finishes the records that the journal says are settled. */
	public static JournalReplay apply(InboxLog<InboxQueue> log, QueueTable queues, String session) {
		JournalReplay replay = new JournalReplay(log, queues, session);
		replay.run();
		return replay;
	}

	private void run() {
		try {
			this.files.read(this::read);
		}
		catch (IOException ex) {
			warn(ex);
		}
		for (Segment<InboxQueue> segment : this.log.segments().values()) {
			try {
				finishRecords(segment);
			}
			catch (IOException ex) {
				// Stop the replay for the queues of this segment. Finishing their records
				// in later segments would move their read position past the unhandled
				// records here.
				this.finished.keySet().removeIf((queue) -> segment.lastSequenceOf(queue) >= 0);
				warn(ex);
			}
		}
	}

	private void warn(IOException failure) {
		logger.warn("Session '{}': the journal of the inbox cannot be replayed in full ({}), so work since the last "
				+ "checkpoint may be repeated", this.session, failure.toString());
	}

	private void read(ByteBuffer chunk) {
		while (chunk.hasRemaining()) {
			JournalEvent event = JournalEvent.ofCode(chunk.get());
			Subject subject = new Subject(chunk.getLong(), chunk.getLong());
			// Never reuse a sequence number from the journal, even if its record is lost.
			// Otherwise, a replay after another crash would apply the old events to the
			// new record.
			this.log.neverUse(subject.sequence());
			switch (event) {
				case RESTATED -> {
					this.running.clear();
					this.suspects.clear();
				}
				case CALLED, CALLED_ALONE -> this.running.put(subject, event);
				case RETURNED -> this.running.remove(subject);
				case FINISHED -> noteFinished(subject);
				case SUSPECTED -> this.suspects.putIfAbsent(subject, 0);
				case CRASHED_ALONE -> this.suspects.merge(subject, 1, Integer::sum);
			}
		}
	}

	private void noteFinished(Subject subject) {
		InboxQueue queue = this.queues.find(Math.abs(subject.queue()));
		// The checkpoint has the notes of what it has finished, and they may be newer.
		if (queue == null || !queue.isUnfinished(subject.sequence())) {
			return;
		}
		if (subject.queue() < 0) {
			this.queues.kept().note(subject.sequence(), KeptMessages.Fate.LEFT_OUT, queue.key.route());
		}
		else {
			this.finished.computeIfAbsent(queue, (absent) -> new TreeSet<>()).add(subject.sequence());
		}
	}

	/**
	 * Finishes the settled records of a segment, and reads no further than the last of
	 * them.
	 */
	private void finishRecords(Segment<InboxQueue> segment) throws IOException {
		long last = -1;
		for (Map.Entry<InboxQueue, NavigableSet<Long>> queue : this.finished.entrySet()) {
			last = Math.max(last, Math.min(queue.getValue().last(), segment.lastSequenceOf(queue.getKey())));
		}
		long next = segment.first;
		for (long at = FrameFile.START; next <= last;) {
			FrameFile.Frame frame = segment.frameAt(at);
			if (frame == null) {
				throw new IOException(segment.path.getFileName() + " is damaged");
			}
			for (InboxRecord<InboxQueue> record : segment.records(frame, this.queues)) {
				finish(record);
				next = record.sequence() + 1;
			}
			at = frame.end();
		}
	}

	private void finish(InboxRecord<InboxQueue> record) {
		for (InboxQueue queue : record.unfinishedOwners()) {
			NavigableSet<Long> sequences = this.finished.get(queue);
			if (sequences != null && record.sequence() <= sequences.last()) {
				queue.pass(record.sequence());
				if (sequences.contains(record.sequence())) {
					this.log.finish(queue, record.sequence(), record.size(), record.receivedAt());
					// The journal does not tell whether it became a dead letter.
					this.log.stale().add(record.sequence());
				}
			}
		}
	}

	/**
	 * Logs the messages that were in a handler, and returns the journal for this run.
	 * @param mayHaveCrashed {@code false} if this process wrote the journal itself, and a
	 * database failover has lost the last entries. A call without a recorded end then
	 * does not indicate a crash
	 */
	public ProgressJournal resume(boolean mayHaveCrashed) {
		if (!mayHaveCrashed) {
			this.running.clear();
		}
		this.running.forEach((subject, event) -> this.suspects.merge(subject,
				(event == JournalEvent.CALLED_ALONE) ? 1 : 0, Integer::sum));
		this.suspects.keySet().removeIf((subject) -> {
			InboxQueue queue = this.queues.find(subject.queue());
			return queue == null || queue.backlog() == 0 || !queue.isUnfinished(subject.sequence());
		});
		this.running.keySet().retainAll(this.suspects.keySet());
		if (!this.running.isEmpty()) {
			logger.warn("Session '{}': the last process ended without a stop or by a handler's exit, while {} in a "
					+ "handler. Such messages are handled one at a time, and one that ends the process twice more "
					+ "becomes a dead letter: {}. docs/inbox.md#crashes", this.session,
					(this.running.size() == 1) ? "1 message was" : this.running.size() + " messages were",
					String.join(", ", new LinkedHashSet<>(describeRunning())));
		}
		return new ProgressJournal(this.session, this.files, this.suspects, this.log.nextSequence());
	}

	private List<String> describeRunning() {
		List<String> named = new ArrayList<>();
		NavigableSet<Long> sequences = new TreeSet<>();
		this.running.keySet().forEach((subject) -> sequences.add(subject.sequence()));
		try {
			for (Segment<InboxQueue> segment : this.log.segments().values()) {
				Long next = sequences.ceiling(segment.first);
				if (next != null && segment.first == this.log.segments().floorKey(next) && named.size() < NAMED) {
					segment.scan(this.queues, (record) -> describe(segment, record, named));
				}
			}
		}
		catch (IOException ex) {
			// The only effect is that the warning names fewer messages. The route's
			// reader will report the unreadable segment.
		}
		if (named.size() < this.running.size()) {
			named.add((this.running.size() - named.size()) + " not named here");
		}
		return named;
	}

	private void describe(Segment<InboxQueue> segment, InboxRecord<InboxQueue> record, List<String> named)
			throws IOException {
		for (InboxQueue queue : record.owners()) {
			boolean wanted = named.size() < NAMED
					&& this.running.containsKey(new Subject(queue.number, record.sequence()));
			byte[] value = wanted ? segment.value(record) : null;
			if (value != null) {
				String topic = MessageCodec.decode(value, this.session, record.receivedAt(), false).topic();
				named.add(LogText.escaped(topic) + " in route '" + queue.key.route() + "'");
			}
		}
	}

}
