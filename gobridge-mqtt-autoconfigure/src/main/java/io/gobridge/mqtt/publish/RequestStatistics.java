package io.gobridge.mqtt.publish;

import java.util.Map;
import java.util.EnumMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/**
 * How the requests of one session ended. Thread-safe.
 */
public final class RequestStatistics {

	private final Map<RequestOutcome, LongAdder> requests = new EnumMap<>(RequestOutcome.class);

	private final Map<Reply, LongAdder> replies = new EnumMap<>(Reply.class);

	private final IntSupplier open;

	/** Those of a connection that has made requests in place of this one. */
	private volatile List<RequestStatistics> included = List.of();

	RequestStatistics(IntSupplier open) {
		this.open = open;
		for (RequestOutcome outcome : RequestOutcome.values()) {
			this.requests.put(outcome, new LongAdder());
		}
		for (Reply reply : Reply.values()) {
			this.replies.put(reply, new LongAdder());
		}
	}

	void include(RequestStatistics other) {
		this.included = List.of(other);
	}

	void ended(RequestOutcome outcome) {
		Objects.requireNonNull(this.requests.get(outcome)).increment();
	}

	void came(Reply reply) {
		Objects.requireNonNull(this.replies.get(reply)).increment();
	}

	/**
	 * How many requests ended with an outcome.
	 * @param outcome how they ended
	 * @return the number since the start
	 */
	public long count(RequestOutcome outcome) {
		return Objects.requireNonNull(this.requests.get(outcome)).sum()
				+ this.included.stream().mapToLong((other) -> other.count(outcome)).sum();
	}

	/**
	 * How many replies arrived.
	 * @param reply the kind of reply
	 * @return the number since the start
	 */
	public long count(Reply reply) {
		return Objects.requireNonNull(this.replies.get(reply)).sum()
				+ this.included.stream().mapToLong((other) -> other.count(reply)).sum();
	}

	/**
	 * How many requests are waiting for a reply, or to be sent.
	 * @return the number of open requests
	 */
	public int open() {
		return this.open.getAsInt() + this.included.stream().mapToInt(RequestStatistics::open).sum();
	}

	/**
	 * The request that a reply was for.
	 */
	public enum Reply {

		/** A request that was open. */
		TAKEN,

		/** A request of this process that had already ended, or a duplicate reply. */
		LATE,

		/** No request of this process. */
		FOREIGN

	}

}
