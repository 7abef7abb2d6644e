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
	 * A limit that is halved after each rollback. The larger a transaction is, the more
	 * messages a rollback forces to be handled again.
	 */
	private int byFailures;

	/**
	 * How many messages are expected to fit into {@link #DURATION}. With a higher limit,
	 * the transaction would convert further messages and claim their de-duplication keys,
	 * but have no time to handle them.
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
	 * Keeps a limit between 2 and the maximum. A limit of 1 could never rise again, since
	 * only the commit of a shared transaction raises it.
	 */
	private int bounded(long size) {
		return (int) Math.min(this.maximum, Math.max(2, size));
	}

}
