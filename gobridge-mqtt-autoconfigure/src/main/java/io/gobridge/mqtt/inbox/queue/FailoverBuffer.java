package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Predicate;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.SharedVolume;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps in memory the messages that the leading replica has stored last, in case the
 * database loses them in a failover. In the recovery that follows, the inbox is closed
 * and reopened, and stores the missing messages again. The buffer lasts as long as the
 * replica leads. Thread-safe.
 * <p>
 * During a recovery, the buffers of all sessions can exceed their shared memory limit by
 * a quarter.
 * <p>
 * A failover can break the order of messages: a handler call that is running at the time
 * may commit before the earlier messages are handled again. That can happen only if the
 * call's database connection survives the failover, as with PgBouncer, or if the failover
 * takes less than about two seconds.
 */
public final class FailoverBuffer implements FailoverMemory.Buffer {

	private static final Logger logger = LoggerFactory.getLogger(FailoverBuffer.class);

	/** The heap that a message takes besides its encoded bytes. */
	private static final int OVERHEAD = 80;

	/**
	 * A new {@link Mark} is added after this many renewals of the lease, that is, about
	 * once a second.
	 */
	private static final int RENEWALS_PER_MARK = 4;

	private static final int MAX_MARKS = 1024;

	private final String session;

	private final FailoverMemory memory;

	private final Losses losses;

	private final SessionClock clock;

	private final Deque<Kept> kept = new ArrayDeque<>();

	/**
	 * Samples of when messages were stored. A sample is kept when its message is evicted,
	 * so that a report of lost messages can say when they were stored.
	 */
	private final Deque<Mark> marks = new ArrayDeque<>();

	/** The messages that the closed inbox had not stored yet, in order. */
	private final List<Unstored> unstored = new ArrayList<>();

	private @Nullable SharedVolume volume;

	private @Nullable RouteHistory history;

	private long bytes;

	/** The sequence number after the last stored message. */
	private long end;

	/**
	 * The first sequence number that this replica has stored. Lower numbers are from
	 * earlier leaders.
	 */
	private long ownFrom = Long.MAX_VALUE;

	/**
	 * The sequence number from which the buffer has every message. Earlier messages were
	 * evicted, or never buffered.
	 */
	private long evictedEnd = Long.MAX_VALUE;

	private final Instant tookOver;

	private boolean recovering;

	private boolean closed;

	public FailoverBuffer(String session, FailoverMemory memory, Losses losses, SessionClock clock) {
		this.session = session;
		this.memory = memory;
		this.losses = losses;
		this.clock = clock;
		this.tookOver = clock.now();
	}

	void stored(long sequence, long receivedAt, List<QueueKey> keys, byte[] value) {
		keep(sequence, receivedAt, keys, value);
		this.memory.makeRoom(this);
	}

	private synchronized void keep(long sequence, long receivedAt, List<QueueKey> keys, byte[] value) {
		if (this.closed) {
			return;
		}
		long renewals = (this.volume != null) ? this.volume.renewals() : 0;
		if (this.marks.isEmpty() || renewals >= this.marks.getLast().renewals + RENEWALS_PER_MARK) {
			this.marks.add(new Mark(sequence, renewals, this.clock.now()));
			if (this.marks.size() > MAX_MARKS) {
				this.marks.removeFirst();
			}
		}
		this.end = sequence + 1;
		this.kept.add(new Kept(sequence, receivedAt, keys, value, this.memory.nextArrival()));
		charge(OVERHEAD + value.length);
	}

	private void charge(long weight) {
		this.bytes += weight;
		this.memory.charge(weight);
	}

	/**
	 * Returns empty while a recovery could need this buffer, so that other sessions
	 * cannot evict its messages. The first session to recover stores a burst of messages.
	 * Under the shared memory limit, that burst would otherwise evict messages that the
	 * other sessions still need.
	 */
	@Override
	public synchronized OptionalLong oldestBeyond(long floor) {
		boolean needed = this.recovering || (this.volume != null && !this.volume.isLeased());
		return (this.bytes > floor && !needed) ? OptionalLong.of(this.kept.getFirst().arrival) : OptionalLong.empty();
	}

	@Override
	public synchronized boolean evictOldest(long floor) {
		Kept oldest = (this.bytes > floor) ? this.kept.pollFirst() : null;
		if (oldest != null) {
			charge(-(OVERHEAD + oldest.value.length));
			this.evictedEnd = oldest.sequence + 1;
		}
		return oldest != null;
	}

	/** Called when the inbox is about to be closed and reopened after a failover. */
	public synchronized void beginRecovery() {
		this.recovering = true;
	}

	public synchronized boolean isRecovering() {
		return this.recovering;
	}

	/**
	 * Keeps a message that the closing inbox has not stored, so that the reopened inbox
	 * can store it. Until this buffer is closed, a message is kept during a recovery, or
	 * if it was already acknowledged. Returns whether the message was kept.
	 */
	synchronized boolean takes(Unstored message) {
		return !this.closed && (this.recovering || message.intake instanceof Acknowledged)
				&& this.unstored.add(message);
	}

	/**
	 * Refuses the unstored messages that the broker will send again, since storing them
	 * would create duplicates.
	 */
	public synchronized void leaveUnacknowledged() {
		Predicate<Unstored> hasCopy = (
				message) -> !(message.intake instanceof Acknowledged || message.intake instanceof Qos0Callback);
		List<Unstored> left = this.unstored.stream().filter(hasCopy).toList();
		this.unstored.removeIf(hasCopy);
		left.forEach((message) -> message.intake.refused());
	}

	/**
	 * Called when an inbox has been opened from the database.
	 * @param next the first sequence number that the inbox lacks
	 * @return the messages that the inbox has to store before any new message
	 */
	synchronized List<Unstored> opened(@Nullable SharedVolume volume, RouteHistory history, long next) {
		if (this.history != null) {
			history.restore(this.history);
		}
		this.history = history;
		if (!this.closed) {
			this.memory.add(this);
		}
		Deque<Unstored> lacking = new ArrayDeque<>(this.unstored);
		while (!this.kept.isEmpty() && this.kept.getLast().sequence >= next) {
			Kept last = this.kept.removeLast();
			charge(-(OVERHEAD + last.value.length));
			MqttDelivery message = MessageCodec.decode(last.value, this.session, last.receivedAt, true);
			lacking.addFirst(new Unstored(message,
					message.subscriptionIdentifiers().stream().mapToInt(Integer::intValue).toArray(), last.keys,
					new Acknowledged(this.losses)));
		}
		if (this.recovering) {
			logger.warn(
					"Session '{}': the database has lost its last commits, as in a failover. This replica stores {} "
							+ "acknowledged messages again, and its routes continue from the progress that the "
							+ "database has kept.{}",
					this.session, lacking.stream().filter((message) -> message.intake instanceof Acknowledged).count(),
					reportMissing(next));
		}
		// The new lease counts its renewals from 0, so the counts in the older marks
		// cannot be compared with it. Mark them as older than any renewal.
		List<Mark> earlier = this.marks.stream().filter((mark) -> mark.sequence < next).toList();
		this.marks.clear();
		earlier.forEach((mark) -> this.marks.add(new Mark(mark.sequence, Long.MIN_VALUE, mark.time)));
		this.unstored.clear();
		this.recovering = false;
		this.volume = volume;
		this.end = next;
		this.ownFrom = Math.min(this.ownFrom, next);
		this.evictedEnd = Math.min(this.evictedEnd, next);
		return List.copyOf(lacking);
	}

	/**
	 * Empties the buffer when the replica stops leading, and reports messages that a
	 * failover may have lost. May be called again.
	 */
	public synchronized void close() {
		long surviving = (this.volume != null) ? this.volume.survivingRenewals() : Long.MAX_VALUE;
		// Find the first mark whose messages may be lost. A message is safe if the
		// database has kept a lease renewal that was written after the message. A mark
		// covers the messages that were stored during RENEWALS_PER_MARK renewals. One
		// more renewal is required, since a renewal may already have been under way when
		// a message was stored.
		this.marks.stream()
			.filter((mark) -> mark.renewals + RENEWALS_PER_MARK + 1 > surviving)
			.findFirst()
			.map((first) -> range(first.sequence, this.end))
			.ifPresent((lost) -> Objects.requireNonNull(this.volume)
				.unlessErased(() -> logger.warn(
						"Session '{}': the database has lost commits, as in a failover, and this replica's tenure has "
								+ "ended before it could store them again.{}",
						this.session, withRemedy(report(lost, "It may lack up to", ".")))));
		this.unstored.forEach((message) -> message.intake.refused());
		this.unstored.clear();
		this.kept.clear();
		this.marks.clear();
		charge(-this.bytes);
		this.memory.remove(this);
		this.closed = true;
	}

	/**
	 * Records as lost the messages from the given sequence number on that neither the
	 * database nor this buffer has. Returns a text about them for the log.
	 */
	private String reportMissing(long from) {
		String earlier = "";
		if (from < this.ownFrom) {
			this.losses.add(Loss.FAILOVER, this.ownFrom - from, this.tookOver, this.tookOver);
			earlier = " It has no copy of " + (this.ownFrom - from)
					+ " acknowledged messages, which were stored before it took over at " + this.tookOver + ".";
		}
		return withRemedy(earlier + report(range(Math.max(from, this.ownFrom), this.evictedEnd),
				"inbox.failover-buffer had no room for", ", so raise it."));
	}

	private static String withRemedy(String report) {
		return report.isEmpty() ? "" : report + " " + Loss.FAILOVER.remedy();
	}

	/**
	 * Records the messages of a range as lost, and returns a sentence about them for the
	 * log.
	 */
	private String report(Range lost, String cause, String ending) {
		if (lost.messages <= 0) {
			return "";
		}
		this.losses.add(Loss.FAILOVER, lost.messages, lost.first, lost.last);
		return " " + cause + " " + lost.messages + " acknowledged messages, stored from about " + lost.first + " to "
				+ lost.last + ending;
	}

	private Range range(long from, long to) {
		return new Range(to - from, storedAt(from), storedAt(to - 1));
	}

	private Instant storedAt(long sequence) {
		Instant time = this.marks.isEmpty() ? this.clock.now() : this.marks.getFirst().time;
		for (Mark mark : this.marks) {
			time = (mark.sequence <= sequence) ? mark.time : time;
		}
		return time;
	}

	private record Range(long messages, Instant first, Instant last) {
	}

	private record Kept(long sequence, long receivedAt, List<QueueKey> keys, byte[] value, long arrival) {
	}

	/**
	 * A sample of one stored message: its sequence number, the number of lease renewals
	 * so far, and the time.
	 */
	private record Mark(long sequence, long renewals, Instant time) {
	}

	/**
	 * A message that the reopened inbox has to store, with the keys of the queues to
	 * which it belonged in the closed inbox.
	 */
	record Unstored(MqttDelivery message, int[] identifiers, List<QueueKey> keys, IntakeCallback intake) {
	}

	/**
	 * The callback of a message that was already acknowledged to the broker, and so is
	 * lost if it is refused.
	 */
	record Acknowledged(Losses losses) implements IntakeCallback {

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
		}

		@Override
		public void refused() {
			this.losses.addAndLog(Loss.FAILOVER, null);
		}

	}

}
