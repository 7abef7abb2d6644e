package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.inbox.log.JournalFiles;
import io.gobridge.mqtt.inbox.queue.JournalEvent.Subject;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.store.SharedVolume;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which messages are in a handler, and which were settled since the last
 * checkpoint. Safe for any thread. Recording an event never waits for the disk, but
 * {@link #flush()} may wait. If the journal cannot be written, the inbox continues with
 * its checkpoints alone.
 * <p>
 * A suspect is a message that was in a handler when the process crashed. After the
 * restart, each suspect runs "alone", that is, while no other suspect runs. A further
 * crash can then be counted against one message.
 */
public final class ProgressJournal {

	private static final Logger logger = LoggerFactory.getLogger(ProgressJournal.class);

	/** Once the journal file exceeds this size, the next checkpoint begins a new file. */
	private static final int FILE_BYTES = 256 << 10;

	/**
	 * A file is closed at this size, so that it cannot grow forever while checkpoints
	 * fail.
	 */
	private static final int MAX_FILE_BYTES = 16 << 20;

	private final String session;

	/**
	 * For each suspect, how often the process crashed while it was the only running
	 * suspect.
	 */
	private final Map<Subject, Integer> suspects;

	/**
	 * The first sequence number of this run if the previous run crashed, and otherwise 0.
	 */
	private final long firstAfterCrash;

	/** Guards the three fields below. */
	private final Mutex recording = new Mutex();

	private final Map<InboxEntry, JournalEvent> running = new IdentityHashMap<>();

	/**
	 * The messages whose handler is ending the process, as with {@code System.exit}. The
	 * journal keeps them as running, even if the call returns.
	 */
	private final Set<InboxEntry> exiting = Collections.newSetFromMap(new IdentityHashMap<>());

	private ByteBuffer unwritten = newChunk(1024);

	/** Guards the three fields below. Taken before {@link #recording}. */
	private final Mutex writing = new Mutex();

	private final JournalFiles files;

	private ByteBuffer spare = newChunk(1024);

	private boolean failing;

	/**
	 * Whether a flush was requested. The thread that has the write lock then writes again
	 * before it returns.
	 */
	private volatile boolean due;

	ProgressJournal(String session, JournalFiles files, Map<Subject, Integer> suspects, long nextSequence) {
		this.session = session;
		this.files = files;
		this.suspects = new ConcurrentHashMap<>(suspects);
		// An ordinary stop deletes the journal files, so existing files are taken as the
		// sign of a crash.
		this.firstAfterCrash = files.hasClosedFiles() ? nextSequence : 0;
		this.writing.run(this::beginFile);
	}

	/** Whether the last process crashed. */
	public boolean followsCrash() {
		return this.firstAfterCrash > 0;
	}

	/**
	 * Whether the last process crashed while this message was in its inbox. Only such a
	 * message can have caused the crash, since a handler gets a message only after it is
	 * stored.
	 */
	public boolean precedesCrash(InboxEntry entry) {
		return entry.sequence < this.firstAfterCrash;
	}

	/**
	 * Whether the journal is in the database that replicas share. Flushed entries then
	 * survive a crash only after {@link #awaitStored}.
	 */
	public boolean isShared() {
		return this.files.shared() != null;
	}

	/** See {@link SharedVolume#awaitRecent}. */
	public boolean awaitRecent(BooleanSupplier cancelled) {
		SharedVolume shared = this.files.shared();
		return shared == null || shared.awaitRecent(cancelled);
	}

	/** See {@link SharedVolume#awaitStored}. */
	public boolean awaitStored(BooleanSupplier cancelled) {
		SharedVolume shared = this.files.shared();
		return shared == null || shared.awaitStored(cancelled);
	}

	private static ByteBuffer newChunk(int capacity) {
		return ByteBuffer.allocate(capacity).position(JournalFiles.HEADER);
	}

	/** Whether a message was in a handler when a process crashed. */
	public boolean isSuspect(InboxEntry entry) {
		return !this.suspects.isEmpty() && this.suspects.containsKey(subject(entry));
	}

	/** How often a process has crashed while the message was the only running suspect. */
	public int crashes(InboxEntry entry) {
		return this.suspects.isEmpty() ? 0 : this.suspects.getOrDefault(subject(entry), 0);
	}

	private static Subject subject(InboxEntry entry) {
		return new Subject(entry.owner.number, entry.sequence);
	}

	/**
	 * Records that a handler is called with a message.
	 * @param alone whether a crash is counted against the message, normally because it is
	 * the only running suspect
	 */
	public void called(InboxEntry entry, boolean alone) {
		record(alone ? JournalEvent.CALLED_ALONE : JournalEvent.CALLED, entry);
	}

	public void returned(InboxEntry entry) {
		record(JournalEvent.RETURNED, entry);
	}

	/**
	 * Records that the handler of a message is ending the process, as with
	 * {@code System.exit}. The next start treats that as a crash. Since the cause is
	 * known, the crash counts against a suspect even if other suspects were running too.
	 */
	public void exits(InboxEntry entry) {
		this.recording.run(() -> {
			called(entry, isSuspect(entry));
			this.exiting.add(entry);
		});
	}

	/**
	 * Records a settlement. Call this method only after the settlement is queued for the
	 * next checkpoint. That checkpoint may delete the journal file, and must then include
	 * the settlement.
	 */
	public void finished(InboxEntry entry) {
		record(JournalEvent.FINISHED, entry);
		if (!this.suspects.isEmpty()) {
			this.suspects.remove(subject(entry));
		}
	}

	/**
	 * Records that replays leave a kept message out, if so. Call it before it is
	 * finished.
	 */
	public void noteIfLeftOut(InboxEntry entry, long keptFrom) {
		if (entry.leftOut != null && entry.sequence >= keptFrom) {
			this.recording.run(() -> add(JournalEvent.FINISHED, -entry.owner.number, entry.sequence));
		}
	}

	private void record(JournalEvent event, InboxEntry entry) {
		this.recording.lock();
		try {
			if (event != JournalEvent.FINISHED && !this.exiting.isEmpty() && this.exiting.contains(entry)) {
				return;
			}
			if (event == JournalEvent.RETURNED) {
				this.running.remove(entry);
			}
			else if (event != JournalEvent.FINISHED) {
				this.running.put(entry, event);
			}
			add(event, entry.owner.number, entry.sequence);
		}
		finally {
			this.recording.unlock();
		}
	}

	private void add(JournalEvent event, long queue, long sequence) {
		if (this.unwritten.remaining() < JournalEvent.ENTRY_BYTES) {
			this.unwritten = ByteBuffer.allocate(2 * this.unwritten.capacity()).put(this.unwritten.flip());
		}
		event.write(this.unwritten, queue, sequence);
	}

	/** Hands all recorded events to the operating system, without a sync. */
	public void flush() {
		this.writing.lock();
		writeAndUnlock();
		writeIfDue();
	}

	/**
	 * Flushes the journal without waiting for the write lock. If another thread has the
	 * lock, that thread flushes instead. Handler threads take the lock for each message,
	 * so waiting for it would delay the storing of new messages.
	 */
	public void flushWithoutQueueing() {
		this.due = true;
		writeIfDue();
	}

	private void writeIfDue() {
		while (this.due && this.writing.tryLock()) {
			this.due = false;
			writeAndUnlock();
		}
	}

	private void writeAndUnlock() {
		try {
			ByteBuffer chunk = takeUnwritten();
			if (chunk.position() > JournalFiles.HEADER) {
				this.files.write(chunk);
			}
			if (this.files.isOpen() && this.files.length() > MAX_FILE_BYTES) {
				this.files.close();
			}
		}
		catch (IOException ex) {
			failed(ex);
		}
		finally {
			this.writing.unlock();
		}
	}

	private ByteBuffer takeUnwritten() {
		this.recording.lock();
		try {
			ByteBuffer taken = this.unwritten;
			this.unwritten = this.spare.position(JournalFiles.HEADER);
			this.spare = taken;
			return taken;
		}
		finally {
			this.recording.unlock();
		}
	}

	/**
	 * Writes a checkpoint, and deletes the journal files that it makes unnecessary. Only
	 * for the thread of the inbox.
	 * @param checkpoint applies all settlements, and then stores the progress
	 */
	public void around(Checkpoint checkpoint) throws IOException {
		this.writing.run(() -> {
			// Begin no new file while closed files remain. They remain as long as
			// checkpoints fail, and more files would then only fill the disk.
			if (!this.files.hasClosedFiles() && (!this.files.isOpen() || this.files.length() > FILE_BYTES)) {
				beginFile();
			}
		});
		checkpoint.write();
		this.writing.lock();
		try {
			this.files.deleteClosedFiles();
		}
		finally {
			this.writing.unlock();
		}
	}

	private void beginFile() {
		try {
			this.files.beginFile();
		}
		catch (IOException ex) {
			failed(ex);
			return;
		}
		this.recording.run(this::restate);
		flush();
		this.failing &= !this.files.isOpen();
	}

	private void restate() {
		add(JournalEvent.RESTATED, 0, 0);
		this.suspects.forEach((subject, crashes) -> {
			add(JournalEvent.SUSPECTED, subject.queue(), subject.sequence());
			for (int i = 0; i < crashes; i++) {
				add(JournalEvent.CRASHED_ALONE, subject.queue(), subject.sequence());
			}
		});
		this.running.forEach((entry, event) -> add(event, entry.owner.number, entry.sequence));
	}

	private void failed(IOException failure) {
		// A journal in a database fails only when the replica loses its lease, which is
		// reported separately.
		if (!this.failing && !isShared()) {
			logger.warn("Session '{}': the journal of the inbox cannot be written ({}). Until it can, a crash repeats "
					+ "the work since the last checkpoint. Check the disk", this.session, failure.toString());
		}
		this.failing = true;
	}

	/**
	 * Ends the journal during the last checkpoint, so that the checkpoint deletes the
	 * journal's files. If a handler is ending the process, one file remains. That file
	 * lists only this handler's messages as running.
	 */
	public void conclude() {
		boolean exits = this.recording.get(() -> {
			this.running.keySet().retainAll(this.exiting);
			return !this.exiting.isEmpty();
		});
		this.writing.run(exits ? this::beginFile : this.files::close);
	}

	/** Closes the file. Later events are not written. */
	public void close() {
		this.writing.run(this.files::close);
	}

	/** Stores the progress of all queues. */
	public interface Checkpoint {

		void write() throws IOException;

	}

}
