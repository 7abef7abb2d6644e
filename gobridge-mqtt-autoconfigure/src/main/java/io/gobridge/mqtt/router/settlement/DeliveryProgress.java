package io.gobridge.mqtt.router.settlement;

import org.jspecify.annotations.Nullable;

/**
 * The state and attempt counts of a message on one route. This object refers to neither
 * payload nor exception, so it can stay in memory while the message waits on disk. The
 * next delivery of the message uses the same object. A handler can therefore still settle
 * the message with the acknowledgment of an earlier delivery.
 * <p>
 * The route's thread, the application's threads and an operator race to change the state.
 * A move that {@link DeliveryState} does not allow is therefore not an error: it means
 * that the caller has lost the race. The monitor guards the moves, and no other lock is
 * taken under it. The counts need no lock, since attempts run one after the other.
 */
public final class DeliveryProgress {

	private final boolean repeated;

	private volatile DeliveryState state = DeliveryState.QUEUED;

	private int attempts;

	private int probes;

	private boolean retried;

	private @Nullable Object heldWith;

	private volatile boolean failsLate;

	/** Begins the progress of a message that is delivered for the first time. */
	public DeliveryProgress() {
		this(0, false);
	}

	/**
	 * Begins the progress of a message that was delivered before.
	 * @param attempts how many earlier attempts count
	 * @param repeated whether this is a redelivery, which is flagged as a duplicate
	 */
	public DeliveryProgress(int attempts, boolean repeated) {
		this.attempts = attempts;
		this.repeated = repeated;
	}

	public DeliveryState state() {
		return this.state;
	}

	/**
	 * Changes the state if the move is allowed, and returns whether the state has
	 * changed.
	 */
	public synchronized boolean moveTo(DeliveryState next) {
		boolean allowed = this.state.leadsTo(next);
		if (allowed) {
			this.state = next;
		}
		return allowed;
	}

	/** Like {@link #moveTo}, but only if the current state is {@code from}. */
	public synchronized boolean move(DeliveryState from, DeliveryState next) {
		return this.state == from && moveTo(next);
	}

	/** Withdraws the message from its route, unless it is settled or being settled. */
	public synchronized boolean revoke() {
		return (this.state.isOpen() || this.state == DeliveryState.LEFT) && moveTo(DeliveryState.WITHDRAWN);
	}

	public void beginAttempt() {
		this.retried |= this.attempts > 0;
		this.attempts++;
		moveTo(DeliveryState.RUNNING);
	}

	/**
	 * Uncounts an attempt that was made in a failed transaction of several messages,
	 * since another message may have caused the failure.
	 */
	public void undoAttempt() {
		this.attempts--;
		this.retried = true;
		moveTo(DeliveryState.QUEUED);
	}

	/** Whether an earlier attempt may have committed, although it has failed. */
	public boolean isRetried() {
		return this.retried;
	}

	public int attempts() {
		return this.attempts;
	}

	/**
	 * Counts a probe, an attempt during an outage, of a message that waits in memory.
	 * Returns the probe's number.
	 */
	public int countProbe() {
		return ++this.probes;
	}

	/** How many attempts {@link #countProbe} has counted. They use up no retry. */
	public int probes() {
		return this.probes;
	}

	public void failedLate() {
		this.failsLate = true;
	}

	/** Whether the message's handler has reported a failure after returning. */
	public boolean failsLate() {
		return this.failsLate;
	}

	public boolean isRepeated() {
		return this.repeated;
	}

	/** The failure history of the message, or {@code null} if it has none. */
	public @Nullable Object heldWith() {
		return this.heldWith;
	}

	public void heldWith(Object state) {
		this.heldWith = state;
	}

	/**
	 * Whether nothing has been recorded yet, so that a message that waits on disk need
	 * not keep this object.
	 */
	public boolean isBlank() {
		return this.attempts == 0 && !this.retried && this.heldWith == null && !this.repeated && this.state.isOpen();
	}

}
