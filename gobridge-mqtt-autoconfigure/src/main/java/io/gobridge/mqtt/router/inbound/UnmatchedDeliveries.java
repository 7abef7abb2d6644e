package io.gobridge.mqtt.router.inbound;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.failure.FailureLog;
import io.gobridge.mqtt.router.inbox.InboxRouting;
import io.gobridge.mqtt.router.settlement.Receipt;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterPorts;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.router.support.WaitingTopic;
import io.gobridge.mqtt.session.PacketIdentifiers;
import org.jspecify.annotations.Nullable;

/**
 * Deliveries that no running route takes. What the application wants waits,
 * unacknowledged, however long its route takes to appear. What it does not want waits as
 * long as the grace window is open, and is then acknowledged, dropped and counted: it
 * would hold up everything behind it forever. Guarded by the lock of the dispatcher.
 */
final class UnmatchedDeliveries {

	private final RouterSettings settings;

	private final RouterStatistics statistics;

	private final GraceWindow grace;

	private final RouterPorts ports;

	private final @Nullable DisplacedDeadLetters displaced;

	private final FailureLog log;

	private final UnmatchedLog lines;

	private final PendingBuffer pending;

	private final DroppedFilters dropped = new DroppedFilters();

	private Coverage coverage = Coverage.unknown();

	private long displacedSettled;

	private @Nullable InboxRouting inbox;

	UnmatchedDeliveries(RouterContext context, GraceWindow grace, @Nullable DisplacedDeadLetters displaced,
			FailureLog log) {
		this.settings = context.settings();
		this.pending = new PendingBuffer(this.settings.memory().newAccount());
		this.statistics = context.statistics();
		this.grace = grace;
		this.ports = context.ports();
		this.displaced = displaced;
		this.log = log;
		this.lines = new UnmatchedLog(context);
	}

	/** See {@link DroppedFilters#planned}. */
	void planned(Collection<RouteRegistration> before, SubscriptionPlan plan) {
		this.dropped.planned(before, plan);
	}

	/** Sets where deliveries wait instead of in memory. */
	void waitIn(@Nullable InboxRouting inbox) {
		this.inbox = inbox;
	}

	/**
	 * A delivery that no running route takes has come.
	 * @param paused whether it is for paused routes that do not get it through the inbox
	 */
	void take(PendingBuffer.Entry entry, boolean paused) {
		if (this.coverage.covers(entry.topic())) {
			if (paused || !holdInInbox(entry, true)) {
				hold(entry, PacketIdentifiers.LAST);
			}
		}
		else if (this.ports.replies().ignore(entry.delivery)) {
			Receipt.settle(entry.receipt);
		}
		else if (isDisplaced(entry)) {
			hold(entry, PacketIdentifiers.LAST);
			giveUp(entry, displacedBy(entry));
		}
		else if (this.grace.isOpen() && !this.coverage.isRemoved(entry.topic()) && displacedBy(entry) == null) {
			if (paused || !holdInInbox(entry, false)) {
				hold(entry, uncoveredLimit(entry));
			}
		}
		else {
			drop(entry);
		}
	}

	/** Returns whether a delivery without a route is wanted, and waits in the inbox. */
	boolean holdWantedInInbox(PendingBuffer.Entry entry) {
		return this.coverage.covers(entry.topic()) && holdInInbox(entry, true);
	}

	private boolean holdInInbox(PendingBuffer.Entry entry, boolean covered) {
		if (this.inbox == null || !this.inbox.holds(entry.delivery.qos())) {
			return false;
		}
		List<String> filters = covered ? this.coverage.coveredBy(entry.topic()) : null;
		this.inbox.hold(entry.delivery, entry.receipt, entry.identifiers, filters);
		if (this.grace.isOpen()) {
			this.statistics.add(Event.BUFFERED);
		}
		else if (filters != null) {
			this.lines.waitsInInbox(filters, entry.topic());
		}
		return true;
	}

	/** Counts and reports an orphan that was acknowledged when it entered the inbox. */
	void droppedFromInbox(MqttDelivery orphan) {
		drop(new PendingBuffer.Entry(orphan, null,
				orphan.subscriptionIdentifiers().stream().mapToInt(Integer::intValue).toArray()));
	}

	int sizeInInbox() {
		return (this.inbox != null) ? (int) this.inbox.waitingCount() : 0;
	}

	private boolean isDisplaced(PendingBuffer.Entry entry) {
		return entry.receipt != null && displacedBy(entry) != null;
	}

	private @Nullable String displacedBy(PendingBuffer.Entry entry) {
		String filter = this.coverage.displacedBy(entry.topic(), entry.identifiers);
		if (filter == null && this.displaced != null && !this.coverage.covers(entry.topic())) {
			filter = this.dropped.matching(entry.topic());
		}
		return (filter == null && this.settings.emptying() && !this.grace.isOpen()) ? "#" : filter;
	}

	/**
	 * How many deliveries may wait before one that nothing wants yet is too many. For a
	 * new session, our Receive Maximum; a resumed one brings back what the broker had
	 * kept, which may be more.
	 */
	private int uncoveredLimit(PendingBuffer.Entry entry) {
		return (entry.receipt != null && entry.receipt.isOfPresentSession()) ? PacketIdentifiers.LAST
				: this.settings.receiveMaximum();
	}

	private void hold(PendingBuffer.Entry entry, int limit) {
		if (this.pending.size() >= this.settings.receiveMaximum() && !makeRoom(entry, limit)) {
			return;
		}
		if (!this.pending.add(entry)) {
			refuse(entry);
			return;
		}
		if (this.grace.isOpen()) {
			this.statistics.add(Event.BUFFERED);
		}
		else if (!isDisplaced(entry)) {
			retain(entry);
		}
	}

	/**
	 * QoS 0 gives way to QoS 1 and QoS 2, and to nothing else.
	 */
	private boolean makeRoom(PendingBuffer.Entry entry, int limit) {
		if (entry.receipt == null) {
			refuse(entry);
			return false;
		}
		PendingBuffer.Entry evicted = this.pending.evict();
		if (evicted != null) {
			evicted(evicted);
			return true;
		}
		if (this.pending.size() >= limit) {
			overflow(entry, entry.receipt);
			return false;
		}
		return true;
	}

	private void evicted(PendingBuffer.Entry entry) {
		if (entry.isRetained()) {
			coveredDropped(entry);
		}
		else {
			shed(entry, RouterStatistics.Shed.EVICTED);
		}
	}

	private void refuse(PendingBuffer.Entry entry) {
		if (this.grace.isOpen()) {
			shed(entry, RouterStatistics.Shed.PENDING_FULL);
		}
		else {
			coveredDropped(entry);
		}
	}

	private void shed(PendingBuffer.Entry entry, RouterStatistics.Shed reason) {
		this.statistics.shed(reason);
		this.log.shedWaiting(entry.topic(), this.pending.size() + ((reason == RouterStatistics.Shed.EVICTED) ? 1 : 0));
	}

	private void coveredDropped(PendingBuffer.Entry entry) {
		this.statistics.add(Event.COVERED_DROPPED);
		this.lines.noRoom(entry.topic());
	}

	/**
	 * The broker has exceeded our Receive Maximum with messages that nothing wants yet;
	 * unacknowledged, they would stall everything behind them for good.
	 */
	private void overflow(PendingBuffer.Entry entry, Receipt receipt) {
		this.statistics.add(Event.OVERFLOW_DROPPED);
		this.lines.overflow(entry.topic());
		receipt.settle();
	}

	private void retain(PendingBuffer.Entry entry) {
		if (!this.pending.retain(entry)) {
			return;
		}
		this.statistics.add(Event.COVERED_RETAINED);
		this.lines.waits(this.coverage.coveredBy(entry.topic()), entry.topic());
	}

	/**
	 * Ends a delivery that the application does not want. If its filter was removed a
	 * moment ago, the broker only completes what it had begun; otherwise there is a
	 * subscription that should not be there.
	 */
	private void drop(PendingBuffer.Entry entry) {
		// A QoS 0 message of a filter that is being removed is late too: nobody was
		// promised that it would be kept.
		boolean late = this.coverage.isRemoved(entry.topic()) || displacedBy(entry) != null;
		if (late) {
			this.statistics.add(Event.LATE);
		}
		else {
			this.statistics.add(Event.UNMATCHED_DROPPED);
			this.lines.unwanted(entry.topic());
		}
		Receipt.settle(entry.receipt);
		if (!late) {
			this.ports.orphans().orphaned(entry.topic(), entry.identifiers);
		}
	}

	/**
	 * The grace window has ended: what is wanted keeps waiting, the rest is settled.
	 */
	void graceOver() {
		dropIf((entry) -> !this.coverage.covers(entry.topic()));
		this.pending.forEach((entry) -> {
			if (!entry.isStale() && this.coverage.covers(entry.topic())) {
				retain(entry);
			}
		});
		giveUpDisplaced();
	}

	/**
	 * What is wanted has changed. What lost its coverage through that is settled at once;
	 * what never had any is settled when the grace window ends.
	 */
	void coverage(Coverage next) {
		Coverage previous = this.coverage;
		this.coverage = next;
		boolean known = previous != Coverage.unknown();
		if (known) {
			loseCoverage(previous);
		}
		dropIf((entry) -> !next.covers(entry.topic()) && (!this.grace.isOpen() || next.isRemoved(entry.topic())
				|| (known && previous.covers(entry.topic()))));
		giveUpDisplaced();
	}

	/**
	 * What came before its filter was removed was wanted, and must not be mistaken for
	 * something that came too late.
	 */
	private void loseCoverage(Coverage previous) {
		List<PendingBuffer.Entry> lost = new ArrayList<>();
		this.pending.forEach((entry) -> {
			if (!entry.isStale() && !this.coverage.covers(entry.topic()) && this.coverage.isRemoved(entry.topic())
					&& previous.covers(entry.topic()) && !isDisplaced(entry)) {
				lost.add(entry);
			}
		});
		for (PendingBuffer.Entry entry : lost) {
			List<String> filters = previous.coveredBy(entry.topic());
			if (entry.receipt == null || !giveUp(entry, filters.isEmpty() ? null : filters.get(0))) {
				this.pending.remove(entry);
				dropWanted(entry, entry.receipt, filters);
			}
		}
	}

	private void dropWanted(PendingBuffer.Entry entry, @Nullable Receipt receipt, List<String> filters) {
		this.statistics.add(Event.COVERED_DROPPED);
		this.lines.unregistered(filters, entry.topic());
		if (receipt != null) {
			receipt.settle();
		}
	}

	/**
	 * Deliveries of a filter that is being removed, such as one of an older installation,
	 * are handed over before they are acknowledged, or stay.
	 */
	private void giveUpDisplaced() {
		List<PendingBuffer.Entry> displaced = new ArrayList<>();
		this.pending.forEach((entry) -> {
			if (!entry.isStale() && !this.coverage.covers(entry.topic()) && isDisplaced(entry)) {
				displaced.add(entry);
			}
		});
		displaced.forEach((entry) -> giveUp(entry, displacedBy(entry)));
	}

	/** Returns {@code false} without a dead-letter store. */
	private boolean giveUp(PendingBuffer.Entry entry, @Nullable String filter) {
		if (this.displaced != null) {
			this.displaced.giveUp(entry, filter);
		}
		return this.displaced != null;
	}

	/** The dead letter of a delivery is durable. */
	void givenUp(PendingBuffer.Entry entry) {
		// If it is gone, its connection has ended, or a route has it now.
		if (this.pending.remove(entry) && entry.receipt != null) {
			this.displacedSettled++;
			entry.receipt.settle();
		}
	}

	/**
	 * The topics of deliveries that come from filters being removed.
	 */
	List<String> displacedTopics() {
		Set<String> topics = new LinkedHashSet<>();
		this.pending.forEach((entry) -> {
			if (!this.coverage.covers(entry.topic()) && isDisplaced(entry)) {
				topics.add(entry.topic());
			}
		});
		return List.copyOf(topics);
	}

	long displacedSettled() {
		return this.displacedSettled;
	}

	private void dropIf(Predicate<PendingBuffer.Entry> condition) {
		// A stale one is no longer ours to acknowledge; it is purged when its connection
		// is retired.
		this.pending
			.takeIf((entry) -> !entry.isStale() && !isDisplaced(entry) && !entry.isGivenUp() && condition.test(entry))
			.forEach(this::drop);
	}

	/**
	 * Takes out what a route can have now, in order of arrival.
	 */
	List<PendingBuffer.Entry> takeIf(Predicate<PendingBuffer.Entry> matched) {
		return this.pending.takeIf(matched);
	}

	boolean anyMatch(Predicate<PendingBuffer.Entry> condition) {
		return this.pending.anyMatch(condition);
	}

	/**
	 * A connection has ended: its deliveries are given back to the broker.
	 */
	void purge() {
		int displaced = 0;
		for (PendingBuffer.Entry entry : this.pending.takeIf(PendingBuffer.Entry::isStale)) {
			if (entry.receipt != null && entry.receipt.purge()) {
				this.statistics.add(Event.STALE_PURGED);
				displaced += (entry.isGivenUp() || isDisplaced(entry)) ? 1 : 0;
			}
		}
		if (displaced > 0) {
			this.lines.notKeptInTime(displaced);
		}
	}

	int size() {
		return this.pending.size();
	}

	/**
	 * How many QoS 1 and QoS 2 deliveries wait past the grace window. May be read without
	 * the lock.
	 */
	int backlog() {
		return this.pending.backlog();
	}

	/**
	 * What waits, by topic, the oldest first.
	 */
	List<WaitingTopic> waiting(int limit) {
		Map<String, WaitingTopic> topics = new LinkedHashMap<>();
		this.pending.forEach((entry) -> {
			WaitingTopic known = topics.get(entry.topic());
			if (known != null) {
				topics.put(entry.topic(), known.oneMore());
			}
			else if (topics.size() < limit) {
				topics.put(entry.topic(), first(entry.delivery));
			}
		});
		InboxRouting inbox = this.inbox;
		return Stream.concat(topics.values().stream(), (inbox != null) ? inbox.waiting().stream() : Stream.empty())
			.limit(limit)
			.toList();
	}

	private WaitingTopic first(MqttDelivery delivery) {
		return new WaitingTopic(delivery.topic(), 1, delivery.receivedAt(), this.coverage.coveredBy(delivery.topic()));
	}

}
