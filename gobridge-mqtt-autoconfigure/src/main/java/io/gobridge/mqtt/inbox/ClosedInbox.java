package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.inbox.log.InboxHealth;
import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.inbox.log.LogRecovery;
import io.gobridge.mqtt.inbox.log.OwnerTable;
import io.gobridge.mqtt.inbox.log.ScrubRound;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.queue.InboxQueue;
import io.gobridge.mqtt.inbox.queue.JournalReplay;
import io.gobridge.mqtt.inbox.queue.QueueBacklog;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.QueueTable;
import io.gobridge.mqtt.inbox.queue.Retention;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.store.StoreDirectory;

/**
 * An inbox that no session has open, such as that of a renamed session. Its methods wait
 * for the disk, and throw {@link io.gobridge.mqtt.store.StoreException} if the inbox is
 * in use or cannot be read.
 */
public final class ClosedInbox implements AutoCloseable {

	private static final int FRAME_BYTES = 1 << 20;

	private final StoreDirectory directory;

	private final QueueTable queues = new QueueTable();

	private final InboxLog<InboxQueue> log;

	private final InboxHealth health;

	/** Opens the inbox and locks its directory. */
	public ClosedInbox(KeyPrefix keys, InboxSettings settings) {
		this.directory = StoreDirectory.lock(settings.directory(), keys.common());
		this.directory.readErrors().waitWith(settings.sleeper());
		Degradations problems = new Degradations(settings.session(), SessionClock.SYSTEM);
		problems.useKeys(keys);
		this.health = new InboxHealth(settings.session(), settings.maxSize(), this.directory, problems,
				settings.damage());
		this.log = LogRecovery.open(this.directory, settings.maxSize(), this.queues, this.health);
		JournalReplay.apply(this.log, this.queues, settings.session());
	}

	/**
	 * How many unfinished messages the inbox holds. A message counts once for each of its
	 * routes.
	 */
	public long backlog() {
		return this.queues.backlogs().stream().mapToLong(QueueBacklog::messages).sum();
	}

	/** The arrival time of the oldest message that may still reach a handler. */
	public Optional<Instant> oldestArrival() {
		return QueueBacklog.oldestArrival(this.queues.backlogs());
	}

	/**
	 * When a {@link #scrub} may have something to remove; {@link Instant#MAX} if never.
	 */
	public Instant scrubDue() {
		Duration retention = this.queues.kept().lastRetention();
		if (!this.log.stale().unscrubbed().isEmpty()) {
			return Instant.EPOCH;
		}
		return this.log.segments()
			.values()
			.stream()
			.filter(this.log::keeps)
			.findFirst()
			.map((oldest) -> (retention != null) ? Instant.ofEpochMilli(oldest.earliest()).plus(retention) : null)
			.orElse(Instant.MAX);
	}

	/**
	 * Removes the bytes that a running inbox would remove: those of expired, discarded
	 * and given-up messages. The backlog stays, and so do the handled messages of a
	 * retention that is unknown.
	 * @param ago tells the arrival time of a message of an age
	 * @param wanted asked before each rewrite, so that a session can have its inbox back
	 */
	public void scrub(Function<Duration, Instant> ago, BooleanSupplier wanted) {
		Duration retention = this.queues.kept().lastRetention();
		try {
			if (retention != null) {
				Retention expiry = new Retention(this.log, this.queues, retention, ago, false, () -> {
				});
				while (wanted.getAsBoolean() && expiry.advance()) {
					this.log.checkpoint(true);
				}
			}
			ScrubRound<InboxQueue> round = new ScrubRound<>(this.log);
			this.log.checkpoint(true);
			while (round.hasNext() && wanted.getAsBoolean()) {
				round.advance();
				this.log.checkpoint(true);
			}
			if (!round.hasNext()) {
				// No route finishes a record here, so further rounds would find nothing.
				this.log.stale().clear();
			}
			// The other checkpoint file must not list the deleted segments either.
			this.log.markDirty();
			this.log.checkpoint(true);
			DrainedMark.clear(this.log.path());
			if (!this.queues.hasBacklog() && this.log.segments().values().stream().anyMatch(this.log::keeps)) {
				DrainedMark.set(this.log.path(), this.log.segments().lastKey());
			}
		}
		catch (IOException ex) {
			throw this.directory.explain("written", ex);
		}
	}

	/**
	 * Appends the backlog to another inbox, even beyond that inbox's maximum size. Each
	 * segment file is deleted once its copy is durable, so a crash duplicates at most one
	 * segment. Messages that an operator has discarded are left out.
	 */
	public void moveTo(ClosedInbox target) {
		UnaryOperator<QueueKey> keys = target.queues.history().append(this.queues.history());
		target.queues.orders().takeOver(this.queues.orders());
		// Give the copies higher sequence numbers than any record of this inbox.
		// Operators use these numbers as message ids, so an id that was noted earlier
		// must not name a different message afterwards.
		target.log.neverUse(this.log.nextSequence() - 1);
		if (this.queues.keptFrom() != OwnerTable.KEEPS_NONE) {
			// A running replay holds only records that are kept.
			target.queues.kept().begin(target.log.nextSequence());
		}
		target.queues.kept().interrupt();
		this.queues.kept().interrupt();
		this.log.space().deleteReserveFile();
		Qos0Mark mark = new Qos0Mark(this.directory.path());
		if (mark.isSet()) {
			new Qos0Mark(target.directory.path()).set(true);
		}
		try {
			// Store the merged route history before any record, since the records' keys
			// refer to it.
			target.log.markDirty();
			target.log.checkpoint(false);
			for (Segment<InboxQueue> segment : List.copyOf(this.log.segments().values())) {
				copy(segment, target, keys);
				target.log.checkpoint(false);
				this.log.remove(segment);
				this.log.checkpoint(true);
			}
			if (!this.queues.orders().all().isEmpty()) {
				this.queues.orders().clear();
				this.log.markDirty();
				this.log.checkpoint(true);
			}
			mark.set(false);
			moveEvidenceTo(target);
		}
		catch (IOException ex) {
			throw target.directory.explain("written", ex);
		}
	}

	private void moveEvidenceTo(ClosedInbox target) throws IOException {
		if (this.directory.shared() == null && target.directory.shared() == null) {
			this.health.moveEvidenceTo(target.directory.path());
			return;
		}
		// Copy the damaged files, since no file can be renamed into or out of a database.
		for (Path file : this.health.listEvidence()) {
			Path copy = target.directory.path().resolve("imported-" + file.getFileName());
			Files.deleteIfExists(copy);
			this.directory.copy(file, copy);
			target.directory.sync();
			Files.delete(file);
		}
	}

	/**
	 * Records that another inbox is lost, so that the session that opens this inbox
	 * reports the loss.
	 */
	public void reportLossOf(Path inbox) {
		try {
			this.health.lost(inbox);
		}
		catch (IOException ex) {
			throw this.directory.explain("written", ex);
		}
	}

	private void copy(Segment<InboxQueue> segment, ClosedInbox target, UnaryOperator<QueueKey> keys)
			throws IOException {
		List<InboxRecord<InboxQueue>> records = new ArrayList<>();
		List<byte[]> values = new ArrayList<>();
		long[] bytes = { 0 };
		boolean intact = segment.scan(this.queues, (record) -> {
			List<InboxQueue> queues = record.unfinishedOwners();
			byte[] value = queues.isEmpty() ? null : segment.value(record);
			if (value != null) {
				queues.removeIf((queue) -> this.queues.orders().discards(queue, record, value));
			}
			if (value != null && !queues.isEmpty()) {
				records.add(target.log.newRecord(record.receivedAt(),
						queues.stream().map((queue) -> target.queues.appendingTo(keys.apply(queue.key()))).toList(),
						value));
				values.add(value);
				bytes[0] += record.size();
			}
			else if (!queues.isEmpty()) {
				this.log.markDamaged(segment);
			}
			if (bytes[0] >= FRAME_BYTES) {
				target.flush(records, values);
				bytes[0] = 0;
			}
		});
		target.flush(records, values);
		if (!intact || segment.isDamaged()) {
			this.health.damaged(segment.path, "a part is unreadable");
		}
	}

	private void flush(List<InboxRecord<InboxQueue>> records, List<byte[]> values) throws IOException {
		if (!records.isEmpty()) {
			this.log.append(records, values);
			records.clear();
			values.clear();
		}
	}

	@Override
	public void close() {
		this.log.close();
	}

}
