package io.gobridge.mqtt.router.support;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.TagValue;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

/**
 * What the router has counted since the process started. Each counter counts a delivery
 * at most once.
 */
public final class RouterStatistics {

	/**
	 * Stands in for the route of a dead letter that involved none.
	 */
	public static final String NO_ROUTE = "none";

	private final LongAdder[] events = adders(Event.values().length);

	private final LongAdder[] shed = adders(Shed.values().length);

	private final LongAdder[] poison = adders(Poison.values().length);

	private final ConcurrentMap<String, LongAdder[]> failures = new ConcurrentHashMap<>();

	private final ConcurrentMap<String, LongAdder[]> deadLetters = new ConcurrentHashMap<>();

	private final LongAdder[] results = adders(SettlementResult.values().length);

	private final Losses losses;

	private final AtomicReference<List<String>> damage = new AtomicReference<>(List.of());

	/** Creates counters that pass on whatever means a loss. */
	public RouterStatistics(Losses losses) {
		this.losses = losses;
	}

	/** When the last message arrived that a failover of the database may have lost. */
	public @Nullable Instant lastFailoverLoss() {
		return this.losses.all()
			.stream()
			.filter((tally) -> tally.count() > 0
					&& (tally.kind() == Loss.FAILOVER || tally.kind() == Loss.LEASE_WENT_BACK))
			.map(Losses.Tally::last)
			.max(Instant::compareTo)
			.orElse(null);
	}

	/** Counts a loss that has no counter here, and that the caller logs. */
	public void lost(Loss kind) {
		this.losses.add(kind);
	}

	/**
	 * Counts the damage that is new, although each inbox that is opened reports it all.
	 * @param evidence the names of the files that it has left behind
	 */
	public void damaged(List<String> evidence) {
		List<String> known = Objects.requireNonNull(this.damage.getAndSet(evidence));
		evidence.stream().filter((name) -> !known.contains(name)).forEach((name) -> lost(Loss.INBOX_DAMAGED));
	}

	private static LongAdder[] adders(int count) {
		LongAdder[] adders = new LongAdder[count];
		for (int i = 0; i < count; i++) {
			adders[i] = new LongAdder();
		}
		return adders;
	}

	public void add(Event event) {
		add(event, 1);
	}

	public void add(Event event, long count) {
		this.events[event.ordinal()].add(count);
		Loss loss = switch (event) {
			case OVERFLOW_DROPPED -> Loss.NO_ROOM;
			case COVERED_DROPPED -> Loss.NO_ROUTE;
			case UNMATCHED_DROPPED -> Loss.ORPHAN;
			case BUFFERED, STALE_PURGED, COVERED_RETAINED, LATE, STORE_FAILED -> null;
		};
		if (loss != null) {
			this.losses.add(loss, count);
		}
	}

	public void shed(Shed reason) {
		this.shed[reason.ordinal()].increment();
		Loss loss = switch (reason) {
			case LANE_FULL, PENDING_FULL, EVICTED -> Loss.NO_ROOM;
			case INBOX_FULL, INBOX_QUEUE_FULL -> Loss.INBOX_DROPPED;
			case CLOSING -> Loss.CLOSING;
		};
		if (loss == Loss.CLOSING) {
			this.losses.addAndLog(loss, null);
		}
		else {
			this.losses.add(loss);
		}
	}

	public void poison(Poison kind) {
		this.poison[kind.ordinal()].increment();
		this.losses.add(Loss.POISON);
	}

	public void result(SettlementResult result) {
		this.results[result.ordinal()].increment();
	}

	public void failed(String route, FailureOutcome outcome) {
		countFailure(route, outcome);
		if (outcome == FailureOutcome.DROPPED) {
			this.losses.add(Loss.FAILURE_DROPPED);
		}
	}

	/**
	 * Counts and logs a message that is dropped beyond the hourly limit of its topic.
	 * @param route the id of the route that has failed with it, or {@code null}
	 * @param topic the topic name
	 */
	public void overHourlyLimit(@Nullable String route, String topic) {
		if (route != null) {
			countFailure(route, FailureOutcome.DROPPED);
		}
		this.losses.addForTopic(Loss.FLOOD_DROPPED, TopicNames.printable(topic));
	}

	private void countFailure(String route, FailureOutcome outcome) {
		this.failures.computeIfAbsent(route, (id) -> adders(FailureOutcome.values().length))[outcome.ordinal()]
			.increment();
	}

	/**
	 * Forgets the counts of a route that is gone.
	 * @param route the id of the route
	 */
	public void forget(String route) {
		this.failures.remove(route);
		this.deadLetters.remove(route);
	}

	/**
	 * Counts a write of a dead letter.
	 * @param route the id of its route, or {@code null}
	 * @param outcome how the write ended
	 */
	public void deadLetter(@Nullable String route, DeadLetterOutcome outcome) {
		this.deadLetters.computeIfAbsent((route != null) ? route : NO_ROUTE,
				(id) -> adders(DeadLetterOutcome.values().length))[outcome.ordinal()]
			.increment();
	}

	/**
	 * Writes of dead letters.
	 * @param route the id of the route, or {@link #NO_ROUTE}
	 * @param outcome how they ended
	 * @return how many writes ended that way
	 */
	public long deadLetterCount(String route, DeadLetterOutcome outcome) {
		LongAdder[] adders = this.deadLetters.get(route);
		return (adders != null) ? adders[outcome.ordinal()].sum() : 0;
	}

	/**
	 * Deliveries that a route could not handle.
	 * @param route the id of the route
	 * @param outcome what became of them
	 * @return how many deliveries ended that way
	 */
	public long failureCount(String route, FailureOutcome outcome) {
		LongAdder[] adders = this.failures.get(route);
		return (adders != null) ? adders[outcome.ordinal()].sum() : 0;
	}

	/**
	 * What has happened to deliveries, each counted once.
	 * @param event what
	 * @return how often
	 */
	public long count(Event event) {
		return this.events[event.ordinal()].sum();
	}

	/**
	 * QoS 0 deliveries that were dropped because there was no room for them.
	 * @param reason why there was no room
	 * @return how many deliveries were dropped
	 */
	public long shedCount(Shed reason) {
		return this.shed[reason.ordinal()].sum();
	}

	/**
	 * Deliveries over our caps, acknowledged and dropped.
	 * @param kind which cap they were over
	 * @return how many deliveries were dropped
	 */
	public long poisonCount(Poison kind) {
		return this.poison[kind.ordinal()].sum();
	}

	/**
	 * Settlements by their result.
	 * @param result the result
	 * @return how many settlements had this result
	 */
	public long resultCount(SettlementResult result) {
		return this.results[result.ordinal()].sum();
	}

	/**
	 * What is counted without further distinction.
	 */
	public enum Event {

		/**
		 * Deliveries that no running route took and that waited within the grace window.
		 */
		BUFFERED,

		/**
		 * QoS 1 and QoS 2 deliveries that were given back to the broker because their
		 * connection had ended, or the session was stopping, before a handler began.
		 */
		STALE_PURGED,

		/**
		 * QoS 1 and QoS 2 deliveries that a broker sent beyond our Receive Maximum and
		 * that no route wanted yet: they were acknowledged and dropped.
		 */
		OVERFLOW_DROPPED,

		/**
		 * Deliveries that the application wants and that wait for a route past the grace
		 * window.
		 */
		COVERED_RETAINED,

		/**
		 * QoS 0 deliveries that the application wants and that were dropped past the
		 * grace window because there was no room to keep them.
		 */
		COVERED_DROPPED,

		/**
		 * Deliveries that the application does not want: acknowledged and dropped past
		 * the grace window.
		 */
		UNMATCHED_DROPPED,

		/**
		 * Deliveries that came after the removal of their filter was confirmed, because
		 * the broker completes what it had begun: acknowledged and dropped.
		 */
		LATE,

		/**
		 * Writes that a dead-letter store failed or refused, including those that
		 * succeeded when retried.
		 */
		STORE_FAILED;

	}

	/**
	 * What became of a delivery that a route could not handle.
	 */
	public enum FailureOutcome implements TagValue {

		/** Written to the dead-letter store, then acknowledged. */
		DEAD_LETTERED,

		/** Acknowledged and dropped. */
		DROPPED,

		/** Left to the broker, which delivers it again on a later connection. */
		REDELIVERED,

		/** Stored, acknowledged, and handled again later. */
		RETRY_LATER;

	}

	/**
	 * How the write of a dead letter ended.
	 */
	public enum DeadLetterOutcome implements TagValue {

		/** It is durable. */
		WRITTEN,

		/** The part that the store accepts is durable: the whole was too large. */
		SHORTENED,

		/** It is durable in the embedded store, because the configured one refuses it. */
		DIVERTED,

		/**
		 * It failed; a QoS 1 or QoS 2 message stays unacknowledged, and the write is
		 * retried.
		 */
		FAILED;

	}

	/**
	 * Why a QoS 0 delivery was dropped.
	 */
	public enum Shed implements TagValue {

		/** The lane of the route was full. */
		LANE_FULL,

		/** The pending buffer was full. */
		PENDING_FULL,

		/**
		 * It waited in the pending buffer and made room for a QoS 1 or QoS 2 delivery.
		 */
		EVICTED,

		/** The inbox had no room for QoS 0. */
		INBOX_FULL,

		/** The queue in front of the inbox's disk was full. */
		INBOX_QUEUE_FULL,

		/** The session was stopping. */
		CLOSING;

	}

}
