package io.gobridge.mqtt.router.dispatch;

import java.time.Duration;

/**
 * Adapts how many messages go into the next {@link SharedTransaction}, a database
 * transaction for several handler calls. The limit falls below the configured maximum
 * only to avoid wasted work. Used by one thread at a time.
 */
final class TransactionLimit {

	/**
	 * How long after its first handler call a transaction may still begin further calls.
	 */
	static final Duration DURATION = Duration.ofMillis(50);

	private final int maximum;

	/**
	 * A limit that each rollback halves, since a rollback repeats all messages before the
	 * failed message.
	 */
	private int byFailures;

	/**
	 * How many messages are expected to fit into {@link #DURATION}. Further messages
	 * would be converted, and their de-duplication keys claimed, to no effect.
	 */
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

	/**
	 * Adjusts the limit after a commit, given how long the handler calls took in total.
	 */
	void committed(int messages, long nanos) {
		this.byFailures = bounded(this.byFailures + 1L + this.byFailures / 8);
		this.byTime = bounded(1 + messages * DURATION.toNanos() / Math.max(1, nanos));
	}

	void rolledBack() {
		this.byFailures = bounded(this.byFailures / 2);
	}

	/**
	 * Keeps a limit between 2 and the maximum. At 1, no shared transaction would follow
	 * to raise it again.
	 */
	private int bounded(long size) {
		return (int) Math.min(this.maximum, Math.max(2, size));
	}

}
