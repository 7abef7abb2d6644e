package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.support.OrphanListener;
import io.gobridge.mqtt.runtime.SessionTimer;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.event.OrphanOutcome;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deals with the source of unwanted deliveries, once for each topic. On an ephemeral
 * session the subscription is removed: the filter that an identifier of the delivery
 * names, if this process knows it, else the exact topic. A filter is never guessed from a
 * topic. On a durable session, orphans are reported and nothing is removed: the broker's
 * session outlives this process, and only its history tells which of its filters are ours
 * to remove.
 * <p>
 * Reporting an orphan does not block. If too many are waiting, a topic is ignored until
 * it is delivered again. Records and counters may be read from any thread.
 */
public final class OrphanRemovals implements OrphanListener {

	private static final Logger logger = LoggerFactory.getLogger(OrphanRemovals.class);

	/** Every message may have a topic of its own. */
	private static final int MAX_TOPICS = 10_000;

	/** A single topic may have 65,535 bytes. */
	private static final int MAX_CHARACTERS = 2_000_000;

	private static final int MAX_QUEUED = 256;

	private static final int MAX_SHOWN = 100;

	private final ReconcilePorts ports;

	private final FilterBook book;

	/** Completes when the current reconciliation, if any, has ended. */
	private final Supplier<CompletableFuture<?>> reconciliation;

	/** By topic, all orphans that were dealt with or are waiting. */
	private final Map<String, Unwanted> known = new ConcurrentHashMap<>();

	private final BlockingQueue<Unwanted> queue = new ArrayBlockingQueue<>(MAX_QUEUED);

	private final AtomicLongArray counts = new AtomicLongArray(OrphanOutcome.values().length);

	private volatile List<Orphan> newest = List.of();

	/** Only used while reporting, which one thread does at a time. */
	private boolean warned;

	private int characters;

	private @Nullable ConnectionEpoch epoch;

	/** The pending or current removal; completes when it has ended. */
	private CompletableFuture<Void> current = CompletableFuture.completedFuture(null);

	private final SessionTimer timeout;

	OrphanRemovals(ReconcilePorts ports, FilterBook book, Supplier<CompletableFuture<?>> reconciliation) {
		this.ports = ports;
		this.book = book;
		this.reconciliation = reconciliation;
		this.timeout = new SessionTimer(ports.loop());
	}

	@Override
	public void orphaned(String topic, int[] subscriptionIdentifiers) {
		Unwanted before = this.known.get(topic);
		if (before != null) {
			if (before.outcome == OrphanOutcome.REMOVED) {
				before.outcome = OrphanOutcome.NOT_EFFECTIVE;
				this.ports.loop().execute(() -> decided(before, OrphanOutcome.NOT_EFFECTIVE, ""));
			}
		}
		else if (this.known.size() < MAX_TOPICS && this.characters < MAX_CHARACTERS) {
			Unwanted first = new Unwanted(topic, subscriptionIdentifiers);
			if (this.queue.offer(first)) {
				this.known.put(topic, first);
				this.characters += topic.length();
				this.ports.loop().execute(this::work);
			}
		}
		else if (!this.warned) {
			this.warned = true;
			logger.warn("Session '{}': the broker delivers on more than {} topics that nobody wants. Messages on "
					+ "further ones are dropped and counted only", this.ports.session(), this.known.size());
		}
	}

	/**
	 * A connection is up: deals with what was reported while there was no loop to do it.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void connected(ConnectionEpoch epoch) {
		this.epoch = epoch;
		work();
	}

	/**
	 * Completes when the pending or current removal, if any, has ended.
	 */
	CompletableFuture<Void> removal() {
		return this.current;
	}

	/**
	 * The session has stopped; removals under way are abandoned.
	 */
	void stopped() {
		this.timeout.cancel();
		this.current = CompletableFuture.completedFuture(null);
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void work() {
		if (this.ports.settings().durable()) {
			for (Unwanted next = this.queue.poll(); next != null; next = this.queue.poll()) {
				next.filter = this.book.unwanted(next.topic, next.subscriptionIdentifiers);
				decided(next, OrphanOutcome.REPORTED, "");
			}
		}
		else if (this.current.isDone() && !this.queue.isEmpty()) {
			List<Unwanted> topics = new ArrayList<>();
			this.queue.drainTo(topics, this.ports.settings().maxFiltersPerPacket());
			CompletableFuture<Void> removal = new CompletableFuture<>();
			this.current = removal;
			// Waiting for reconciliations and for the broker's answer share one time
			// limit.
			Duration bound = this.ports.settings().orphanUnsubscribeTimeout();
			this.timeout.set(() -> end(topics, OrphanOutcome.TIMEOUT, "not answered within " + bound), bound);
			// One exchange at a time: the broker may answer two in any order.
			this.reconciliation.get().thenRun(() -> this.ports.loop().execute(() -> ask(removal, topics)));
		}
	}

	private void ask(CompletableFuture<Void> removal, List<Unwanted> topics) {
		if (isOver(removal)) {
			return;
		}
		ConnectionEpoch epoch = this.epoch;
		if (epoch == null || epoch.isRetired()) {
			end(topics, OrphanOutcome.FAILED, "there is no connection");
			return;
		}
		List<Unwanted> asked = new ArrayList<>();
		for (Unwanted unwanted : topics) {
			if (this.book.coverage().covers(unwanted.topic)) {
				decided(unwanted, OrphanOutcome.COVERED, "");
			}
			else {
				unwanted.filter = this.book.unwanted(unwanted.topic, unwanted.subscriptionIdentifiers);
				asked.add(unwanted);
			}
		}
		if (asked.isEmpty()) {
			end(asked, OrphanOutcome.COVERED, "");
			return;
		}
		List<String> sources = asked.stream().map(Unwanted::source).distinct().toList();
		epoch.connection().unsubscribe(sources).whenComplete((ack, failure) -> this.ports.loop().execute(() -> {
			if (isOver(removal)) {
				return;
			}
			if (ack != null) {
				asked.forEach((unwanted) -> answered(unwanted, ack.reasonCode(sources.indexOf(unwanted.source()))));
			}
			end(asked, OrphanOutcome.FAILED, (failure != null) ? failure.toString() : "no answer");
		}));
	}

	/** Whether it has timed out, or the session was stopped. */
	private boolean isOver(CompletableFuture<Void> removal) {
		return removal != this.current || removal.isDone();
	}

	private void answered(Unwanted unwanted, int code) {
		if (unwanted.filter != null && ReasonCodes.isUnsubscribed(code)) {
			this.book.removed(unwanted.filter);
		}
		decided(unwanted, switch (code) {
			case ReasonCodes.SUCCESS -> OrphanOutcome.REMOVED;
			case ReasonCodes.NO_SUBSCRIPTION_EXISTED -> OrphanOutcome.NOT_SUBSCRIBED;
			default -> OrphanOutcome.FAILED;
		}, "the broker answers " + ReasonCodes.describe(code));
	}

	/**
	 * Ends a removal.
	 * @param outcome the outcome for topics that have none yet
	 */
	private void end(List<Unwanted> topics, OrphanOutcome outcome, String why) {
		topics.stream()
			.filter((unwanted) -> unwanted.outcome == null)
			.forEach((unwanted) -> decided(unwanted, outcome, why));
		this.timeout.cancel();
		this.current.complete(null);
		work();
	}

	private void decided(Unwanted unwanted, OrphanOutcome outcome, String why) {
		unwanted.outcome = outcome;
		this.counts.incrementAndGet(outcome.ordinal());
		if (outcome == OrphanOutcome.COVERED) {
			// A topic that is wanted again is not an orphan.
			return;
		}
		log(unwanted, outcome, why);
		Orphan orphan = new Orphan(unwanted.topic, (unwanted.filter != null) ? unwanted.filter.value() : null, outcome,
				this.ports.clock().now());
		Stream<Orphan> others = this.newest.stream().filter((other) -> !other.topic().equals(orphan.topic()));
		this.newest = Stream.concat(Stream.of(orphan), others).limit(MAX_SHOWN).toList();
		if (outcome != OrphanOutcome.NOT_EFFECTIVE) {
			this.ports.listener().orphanDetected(orphan);
		}
	}

	private void log(Unwanted unwanted, OrphanOutcome outcome, String why) {
		String session = this.ports.session();
		String topic = TopicNames.printable(unwanted.topic);
		String source = TopicNames.printable(unwanted.source());
		switch (outcome) {
			case REPORTED -> logger.info("Session '{}': the broker delivers on {}, which nobody wants{}", session,
					topic, (unwanted.filter != null) ? ", for '" + unwanted.filter + "'" : "");
			case REMOVED -> logger.debug("Session '{}': the broker has removed {}", session, source);
			case NOT_EFFECTIVE ->
				logger.warn("Session '{}': the broker has confirmed that the subscription behind {} is "
						+ "removed, and still delivers on it. Either it had this message buffered, or it removed nothing, "
						+ "as brokers do that confirm every UNSUBSCRIBE: then the topic comes from a wildcard or shared "
						+ "filter, which has to be removed by its exact name. An ephemeral session also ends with its "
						+ "connection. {}", session, topic, Runbook.ORPHAN_NOT_EFFECTIVE);
			case NOT_SUBSCRIBED -> {
				if (unwanted.filter != null) {
					logger.warn("Session '{}': the broker delivered on {} for '{}', which it says it does not have",
							session, topic, unwanted.filter);
				}
				else {
					logger.warn("Session '{}': the broker delivers on {}, which nobody wants, and has no subscription "
							+ "of that name, so nothing was removed: the messages come from a wildcard or shared "
							+ "filter. Remove that exact filter at the broker, or reconnect, as the session is "
							+ "ephemeral. Until then its messages are dropped and counted. {}", session, topic,
							Runbook.ORPHAN_NOT_EFFECTIVE);
				}
			}
			default -> logger.warn("Session '{}': the subscription behind {}, which nobody wants, was not removed: {}. "
					+ "It is not tried again", session, source, why);
		}
	}

	/**
	 * The latest hundred orphans, newest first.
	 */
	public List<Orphan> orphans() {
		return this.newest;
	}

	/**
	 * How many orphans had a given outcome. One whose removal had no effect counts as
	 * both.
	 */
	public long count(OrphanOutcome outcome) {
		return this.counts.get(outcome.ordinal());
	}

	/**
	 * A topic that the broker delivers although no route wants it.
	 */
	private static final class Unwanted {

		private final String topic;

		private final int[] subscriptionIdentifiers;

		/** The filter that the deliveries come from, if known. */
		private @Nullable TopicFilter filter;

		private volatile @Nullable OrphanOutcome outcome;

		Unwanted(String topic, int[] subscriptionIdentifiers) {
			this.topic = topic;
			this.subscriptionIdentifiers = subscriptionIdentifiers;
		}

		/** The filter to unsubscribe. */
		String source() {
			return (this.filter != null) ? this.filter.value() : this.topic;
		}

	}

}
