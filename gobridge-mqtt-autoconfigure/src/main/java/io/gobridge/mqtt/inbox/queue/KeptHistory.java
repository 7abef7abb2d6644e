package io.gobridge.mqtt.inbox.queue;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;

/**
 * What replays have to know besides the {@link KeptMessages} themselves, such as the gaps
 * between them. It is stored at the end of each checkpoint.
 */
final class KeptHistory {

	private static final int FORMAT = 1;

	final ReplayGaps gaps = new ReplayGaps();

	final ReplayRounds rounds = new ReplayRounds();

	final Adoptions adoptions = new Adoptions();

	/** The redriven messages whose records have yet to be found. */
	final List<Redriven> redriven = new ArrayList<>();

	/** The retention in milliseconds that the inbox last ran with, or negative. */
	long period = -1;

	private final BacklogOrderBook orders;

	/**
	 * From this sequence number on, a message that has expired unhandled has a note.
	 * Earlier ones were kept without the history.
	 */
	private long expiriesNotedFrom = Long.MAX_VALUE;

	KeptHistory(BacklogOrderBook orders) {
		this.orders = orders;
	}

	/**
	 * Continues the history in a new run of the inbox.
	 * @param sequence the run's first sequence number
	 * @param before the last millisecond before the run
	 * @param crashed whether the last run may not have stored which messages it has begun
	 */
	void resume(long sequence, long before, boolean crashed) {
		if (crashed || this.gaps.common() == ReplayGaps.OPEN) {
			this.rounds.begins(ReplayRounds.ALL_ROUTES, before + 1);
		}
		this.gaps.close(before);
		this.expiriesNotedFrom = Math.min(this.expiriesNotedFrom, sequence);
	}

	/** Whether a record without a note was handled, and has not expired unhandled. */
	boolean notesExpiry(long sequence) {
		return sequence >= this.expiriesNotedFrom;
	}

	/** Writes the end of a checkpoint, which releases without a history do not read. */
	void write(FieldWriter checkpoint) {
		this.gaps.write(checkpoint.writeInt(FORMAT).writeLong(this.period).writeLong(this.expiriesNotedFrom));
		this.rounds.write(checkpoint, this.gaps.common());
		checkpoint.writeInt(this.redriven.size());
		this.redriven.forEach((message) -> message.write(checkpoint));
		this.orders.writeSparing(checkpoint);
		this.adoptions.write(checkpoint, this.gaps.common());
	}

	/** Without a history that it can read, the inbox has a gap until it is opened. */
	void read(FieldReader checkpoint) {
		if (checkpoint.hasRemaining() && checkpoint.readInt() == FORMAT) {
			this.period = checkpoint.readLong();
			this.expiriesNotedFrom = checkpoint.readLong();
			this.gaps.read(checkpoint);
			this.rounds.read(checkpoint);
			for (int count = checkpoint.readInt(); count > 0; count--) {
				this.redriven.add(Redriven.read(checkpoint));
			}
			this.orders.readSparing(checkpoint);
			this.adoptions.read(checkpoint);
			this.orders.all()
				.forEach((order) -> this.rounds.selectionOf(order.startedAt().toEpochMilli())
					.filter((selection) -> order.action() == BacklogOrder.Action.REPLAY)
					.ifPresent(order::restore));
		}
	}

}
