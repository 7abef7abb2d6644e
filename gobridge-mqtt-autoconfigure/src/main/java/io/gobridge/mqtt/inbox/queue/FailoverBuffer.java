package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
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
 * The messages that a leader has stored last, in case its database loses them. It lasts
 * as long as the replica leads, and gives an inbox that is opened again what that lacks.
 * Thread-safe.
 */
public final class FailoverBuffer implements FailoverMemory.Buffer {

	private static final Logger logger = LoggerFactory.getLogger(FailoverBuffer.class);

	/** The heap that a message takes besides its value. */
	private static final int OVERHEAD = 80;

	/** About a second. */
	private static final int RENEWALS_PER_MARK = 4;

	private static final int MAX_MARKS = 1024;

	private final String session;

	private final FailoverMemory memory;

	private final Losses losses;

	private final SessionClock clock;

	private final Deque<Kept> kept = new ArrayDeque<>();

	/** Outlast their messages, so that a report can say when those were stored. */
	private final Deque<Mark> marks = new ArrayDeque<>();

	/** What the closed inbox has not stored, in order. */
	private final List<Unstored> unstored = new ArrayList<>();

	private @Nullable SharedVolume volume;

	private @Nullable RouteHistory history;

	private long bytes;

	/** The sequence number behind the last stored message. */
	private long end;

	/** The first sequence number that was not stored before this replica took over. */
	private long ownFrom = Long.MAX_VALUE;

	/** The sequence number behind the last message that it does not have. */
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
	 * Offers none while a recovery could need it, since the first session to recover
	 * stores at once all that has waited.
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

	/** The inbox is about to be closed and opened again. */
	public synchronized void beginRecovery() {
		this.recovering = true;
	}

	public synchronized boolean isRecovering() {
		return this.recovering;
	}

	/** Takes a message from an inbox that closes, if another may follow. */
	synchronized boolean takes(Unstored message) {
		return !this.closed && (this.recovering || message.intake instanceof Acknowledged)
				&& this.unstored.add(message);
	}

	/** The broker has taken those back, so storing them would double them. */
	public synchronized void leaveUnacknowledged() {
		Predicate<Unstored> hasCopy = (
				message) -> !(message.intake instanceof Acknowledged || message.intake instanceof Qos0Callback);
		List<Unstored> left = this.unstored.stream().filter(hasCopy).toList();
		this.unstored.removeIf(hasCopy);
		left.forEach((message) -> message.intake.refused());
	}

	/**
	 * An inbox has been read from the database.
	 * @param next the first sequence number that it lacks
	 * @return what it has to store before any new message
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
		// The renewals of the next tenure count from 0.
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

	/** The replica leads no longer, so nothing is stored again. May be called again. */
	public synchronized void close() {
		long surviving = (this.volume != null) ? this.volume.survivingRenewals() : Long.MAX_VALUE;
		// A renewal may have been under way, so only the one after it follows a frame.
		this.marks.stream()
			.filter((mark) -> mark.renewals + RENEWALS_PER_MARK + 1 > surviving)
			.findFirst()
			.ifPresent((first) -> logger.warn(
					"Session '{}': the database has lost commits, as in a failover, and this replica's tenure has "
							+ "ended before it could store them again.{}",
					this.session, withRemedy(report(first.sequence, this.end, "It may lack up to", "."))));
		this.unstored.forEach((message) -> message.intake.refused());
		this.unstored.clear();
		this.kept.clear();
		this.marks.clear();
		charge(-this.bytes);
		this.memory.remove(this);
		this.closed = true;
	}

	/** Counts and describes the messages from a sequence number on that it lacks too. */
	private String reportMissing(long from) {
		String earlier = "";
		if (from < this.ownFrom) {
			this.losses.add(Loss.FAILOVER, this.ownFrom - from, this.tookOver, this.tookOver);
			earlier = " It has no copy of " + (this.ownFrom - from)
					+ " acknowledged messages, which were stored before it took over at " + this.tookOver + ".";
		}
		return withRemedy(earlier + report(Math.max(from, this.ownFrom), this.evictedEnd,
				"inbox.failover-buffer had no room for", ", so raise it."));
	}

	private static String withRemedy(String report) {
		return report.isEmpty() ? "" : report + " " + Loss.FAILOVER.remedy();
	}

	/** Counts a range of sequence numbers as lost, and describes it. */
	private String report(long from, long to, String cause, String ending) {
		if (from >= to) {
			return "";
		}
		Instant first = storedAt(from);
		Instant last = storedAt(to - 1);
		this.losses.add(Loss.FAILOVER, to - from, first, last);
		return " " + cause + " " + (to - from) + " acknowledged messages, stored from about " + first + " to " + last
				+ ending;
	}

	private Instant storedAt(long sequence) {
		Instant time = this.marks.isEmpty() ? this.clock.now() : this.marks.getFirst().time;
		for (Mark mark : this.marks) {
			time = (mark.sequence <= sequence) ? mark.time : time;
		}
		return time;
	}

	private record Kept(long sequence, long receivedAt, List<QueueKey> keys, byte[] value, long arrival) {
	}

	/** The first message that was stored after some renewals of the lease. */
	private record Mark(long sequence, long renewals, Instant time) {
	}

	/** A message for the next inbox, with the keys of an earlier one. */
	record Unstored(MqttDelivery message, int[] identifiers, List<QueueKey> keys, IntakeCallback intake) {
	}

	/** The intake of a message that its source no longer has. */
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
