package io.gobridge.mqtt.router.dispatch;

import java.time.Duration;

/**
 * How many messages a lane offers to its next shared transaction. Below the maximum, it
 * only avoids wasted work. Used by one thread at a time.
 */
final class TransactionLimit {

	/** No call begins later than this after the first one of its transaction. */
	static final Duration DURATION = Duration.ofMillis(50);

	private final int maximum;

	/** Shrinks with each rollback, since that repeats the messages before the bad one. */
	private int byFailures;

	/** Messages that do not fit in time are converted and claimed to no effect. */
	private int byTime;

	TransactionLimit(int maximum) {
		this.maximum = maximum;
		this.byFailures = maximum;
		this.byTime = maximum;
	}

	int maximum() {
		return this.maximum;
	}

	int next() {
		return Math.min(this.byFailures, this.byTime);
	}

	/** A transaction has committed, whose calls took so many nanoseconds. */
	void committed(int messages, long nanos) {
		this.byFailures = bounded(this.byFailures + 1L + this.byFailures / 8);
		this.byTime = bounded(1 + messages * DURATION.toNanos() / Math.max(1, nanos));
	}

	void rolledBack() {
		this.byFailures = bounded(this.byFailures / 2);
	}

	/** With one message, no shared transaction would follow to raise the limit. */
	private int bounded(long size) {
		return (int) Math.min(this.maximum, Math.max(2, size));
	}

}
