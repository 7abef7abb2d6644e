package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreDirectory;

/**
 * An inbox that no session has open, such as that of a renamed session. Its methods wait
 * for the disk, and throw {@link io.gobridge.mqtt.store.StoreException} if it is in use
 * or cannot be read.
 */
public final class ClosedInbox implements AutoCloseable {

	private static final int FRAME_BYTES = 1 << 20;

	private final InboxLog log;

	private final InboxHealth health;

	/** Opens and locks it. */
	public ClosedInbox(InboxSettings settings) {
		StoreDirectory directory = StoreDirectory.lock(settings.directory(),
				SessionSettings.prefix(settings.session()));
		this.health = new InboxHealth(settings, directory, new Degradations(settings.session(), SessionClock.SYSTEM));
		this.log = InboxRecovery.open(directory, settings.maxSize(), this.health);
	}

	/** How many unfinished messages it holds, once for each of their routes. */
	public long backlog() {
		return this.log.queues.values().stream().mapToLong((queue) -> queue.backlog).sum();
	}

	/**
	 * Appends its backlog to another inbox, even beyond the maximum size. A segment is
	 * deleted after its copy is durable, so a crash repeats at most that one.
	 */
	public void moveTo(ClosedInbox target) {
		try {
			for (Segment segment : List.copyOf(this.log.segments.values())) {
				copy(segment, target.log);
				target.log.checkpoint(false);
				this.log.remove(segment);
				this.log.checkpoint(true);
			}
			this.health.moveEvidenceTo(target.log.directory.path());
		}
		catch (IOException ex) {
			throw target.log.directory.explain("written", ex);
		}
	}

	private void copy(Segment segment, InboxLog target) throws IOException {
		List<InboxRecord> records = new ArrayList<>();
		List<byte[]> values = new ArrayList<>();
		long[] bytes = { 0 };
		boolean intact = segment.scan(this.log, (record) -> {
			List<InboxQueue> queues = record.unfinished();
			byte[] value = queues.isEmpty() ? null : segment.value(record);
			segment.damaged |= value == null && !queues.isEmpty();
			if (value != null) {
				records.add(InboxRecord.of(target.nextSequence++, record.receivedAt(),
						queues.stream().map((queue) -> target.appendingTo(queue.address)).toList(), value));
				values.add(value);
				bytes[0] += record.size();
			}
			if (bytes[0] >= FRAME_BYTES) {
				flush(records, values, target);
				bytes[0] = 0;
			}
		});
		flush(records, values, target);
		if (!intact || segment.damaged) {
			this.health.damaged(segment.path, "a part is unreadable");
		}
	}

	private static void flush(List<InboxRecord> records, List<byte[]> values, InboxLog target) throws IOException {
		if (!records.isEmpty()) {
			target.append(records, values);
			records.clear();
			values.clear();
		}
	}

	@Override
	public void close() {
		this.log.close();
	}

}
