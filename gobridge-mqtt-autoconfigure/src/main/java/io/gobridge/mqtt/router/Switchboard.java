package io.gobridge.mqtt.router;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.router.RouterStatistics.Event;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands each delivery to its routes according to the current table. What the table alone
 * decides needs no lock; everything else is under the lock of the router.
 */
final class Switchboard {

	private static final Logger logger = LoggerFactory.getLogger(Router.class);

	private final String session;

	private final RouterStatistics statistics;

	private final UnmatchedDeliveries unmatched;

	private final NamingEvidence evidence;

	private final ReplyIntake replies;

	private final SessionLoop loop;

	/** Whether the broker could send more than is unacknowledged. */
	private final BooleanSupplier room;

	private final ReentrantLock lock;

	private volatile RouteTable table = RouteTable.empty();

	private volatile boolean quiesced;

	/** A check of what is held is scheduled. */
	private boolean looking;

	private boolean warned;

	Switchboard(String session, RouterStatistics statistics, UnmatchedDeliveries unmatched, NamingEvidence evidence,
			ReplyIntake replies, SessionLoop loop, BooleanSupplier room, ReentrantLock lock) {
		this.session = session;
		this.statistics = statistics;
		this.unmatched = unmatched;
		this.evidence = evidence;
		this.replies = replies;
		this.loop = loop;
		this.room = room;
		this.lock = lock;
	}

	void reset() {
		this.evidence.reset();
		this.looking = false;
		this.table = RouteTable.empty();
		this.quiesced = false;
	}

	/** Takes nothing from now on. */
	void quiesce() {
		this.quiesced = true;
	}

	boolean isQuiesced() {
		return this.quiesced;
	}

	RouteTable table() {
		return this.table;
	}

	/**
	 * While the old table is still in force, nobody else offers to the new routes, so
	 * that what waited stays ahead of what comes.
	 */
	void swap(RouteTable next) {
		handOver(next,
				this.unmatched.anyMatch((entry) -> next.isAnyPaused(next.takers(entry.delivery, entry.identifiers))));
		this.table = next;
	}

	/**
	 * What has waited for a route goes to it. What only paused routes want keeps waiting,
	 * unless a paused one gets something that a running one gets too: its lane must not
	 * hold that ahead of what is older.
	 * @param toPaused whether one does
	 */
	private void handOver(RouteTable to, boolean toPaused) {
		for (PendingBuffer.Entry entry : this.unmatched.takeIf((entry) -> !takers(to, entry, toPaused).isEmpty())) {
			place(to, entry.delivery, entry.receipt, entry.identifiers, takers(to, entry, toPaused));
		}
	}

	private static List<RouteDispatch> takers(RouteTable to, PendingBuffer.Entry entry, boolean toPaused) {
		return toPaused ? to.wanting(entry.delivery, entry.identifiers) : to.takers(entry.delivery, entry.identifiers);
	}

	/** Hands a delivery to its routes, or lets it wait for one. */
	void dispatch(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers) {
		boolean taken = this.replies.take(delivery);
		if (this.quiesced && !taken) {
			refuse(delivery.qos());
			return;
		}
		RouteTable table = this.table;
		List<RouteDispatch> routes = this.quiesced ? List.of() : table.certainTakers(delivery, identifiers);
		if (routes.isEmpty() && taken) {
			Receipt.settle(receipt);
		}
		else if (routes.isEmpty() || table.isAnyPaused(routes)) {
			decide(delivery, receipt, identifiers);
		}
		else {
			offer(delivery, receipt, identifiers, routes, 0);
		}
	}

	/** Leaves a message to the broker, or drops it at QoS 0. */
	void refuse(int qos) {
		if (qos == 0) {
			this.statistics.shed(RouterStatistics.Shed.CLOSING);
		}
		else {
			this.statistics.add(Event.STALE_PURGED);
		}
	}

	private void decide(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers) {
		// No lambda: it would cost one more object for each such message.
		this.lock.lock();
		try {
			// A route may have been registered since the look-up.
			if (this.table.isDoubtful(delivery.topic(), identifiers)
					&& this.evidence.isProofOfAll(this.table, delivery, identifiers)) {
				everyFilterIsNamed();
			}
			List<RouteDispatch> routes = this.table.takers(delivery, identifiers);
			if (routes.isEmpty()) {
				this.unmatched.take(new PendingBuffer.Entry(delivery, receipt, identifiers));
				return;
			}
			if (this.table.isAnyPaused(routes)) {
				handOver(this.table, true);
			}
			place(this.table, delivery, receipt, identifiers, routes);
		}
		finally {
			this.lock.unlock();
		}
	}

	private void place(RouteTable by, MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers,
			List<RouteDispatch> routes) {
		List<WantedSubscription> missed = this.evidence.missed(by, delivery, identifiers);
		offer(delivery, receipt, identifiers, routes, missed.isEmpty() ? 0 : 1);
		if (!missed.isEmpty()) {
			this.evidence.hold(delivery, receipt, identifiers, routes, missed);
			if (this.evidence.isFull()) {
				look();
			}
			lookLater();
		}
		else if (by.isDoubtful(delivery.topic(), identifiers)) {
			this.evidence.spread(delivery, identifiers);
		}
	}

	private void lookLater() {
		if (!this.looking && this.evidence.isWaiting()) {
			this.looking = true;
			this.loop.schedule(this::lookAgain, NamingEvidence.PATIENCE);
		}
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void lookAgain() {
		this.lock.lock();
		try {
			this.looking = false;
			if (!this.quiesced) {
				look();
				lookLater();
			}
		}
		finally {
			this.lock.unlock();
		}
	}

	private void look() {
		if (this.evidence.isProofOfGap(this.room.getAsBoolean())) {
			filtersAreLeftOut();
		}
	}

	private void everyFilterIsNamed() {
		if (this.evidence.naming() == Naming.PARTIAL) {
			logger.info("Session '{}': the broker names every filter of a message again, so each copy goes to the "
					+ "routes that it names", this.session);
		}
		this.evidence.decide(Naming.COMPLETE).forEach(NamingEvidence.Held::release);
		this.table = this.table.withNaming(Naming.COMPLETE);
	}

	private void filtersAreLeftOut() {
		RouteTable next = this.table.withNaming(Naming.PARTIAL);
		List<NamingEvidence.Held> held = this.evidence.decide(Naming.PARTIAL);
		if (!this.warned) {
			this.warned = true;
			NamingEvidence.Held first = held.get(0);
			logger.warn(
					"Session '{}': the broker sends one copy of a message that several filters match, "
							+ "and leaves some of them out: one on {} did not name {}. From now on such messages "
							+ "go to every route whose filter matches the topic. If the broker can be set to "
							+ "name all filters, or to send a copy for each, do so",
					this.session, TopicNames.printable(first.delivery.topic()),
					first.missed.stream().map((missed) -> "'" + missed.filter() + "'").toList());
		}
		// Ahead of what waited, and this ahead of what comes.
		held.forEach((message) -> deliverLate(next, message));
		swap(next);
	}

	private void deliverLate(RouteTable next, NamingEvidence.Held message) {
		if (message.isLeft()) {
			return;
		}
		List<RouteDispatch> routes = new ArrayList<>(
				withoutAskers(message.delivery, next.wanting(message.delivery, message.identifiers)));
		routes.removeAll(message.given);
		Receipt receipt = message.unsettled();
		if (receipt != null) {
			receipt.expectMore(routes.size());
		}
		int gone = RouteDispatch.offer(routes, message.delivery, receipt);
		for (int i = 0; receipt != null && i < gone; i++) {
			receipt.settledByRoute();
		}
		message.release();
	}

	private List<RouteDispatch> withoutAskers(MqttDelivery delivery, List<RouteDispatch> routes) {
		return this.replies.isReply(delivery)
				? routes.stream().filter((route) -> !this.replies.isWithheld(delivery, route.route().id())).toList()
				: routes;
	}

	private void offer(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers,
			List<RouteDispatch> matching, int others) {
		List<RouteDispatch> routes = withoutAskers(delivery, matching);
		if (routes.isEmpty() && others == 0) {
			Receipt.settle(receipt);
			return;
		}
		if (receipt != null) {
			receipt.expect(routes.size() + others);
		}
		int gone = RouteDispatch.offer(routes, delivery, receipt);
		if (gone > 0) {
			refused(delivery, receipt, identifiers, gone, routes.size());
		}
	}

	/**
	 * Routes have been stopped since the look-up: they were removed, or the session
	 * stops. If others have the delivery, these count as settled; otherwise it is treated
	 * like one that no route takes.
	 */
	private void refused(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers, int gone, int all) {
		if (gone < all) {
			for (int i = 0; receipt != null && i < gone; i++) {
				receipt.settledByRoute();
			}
		}
		else if (this.quiesced || this.lock.isHeldByCurrentThread()) {
			// Even if the current routes refuse it.
			refuse(delivery.qos());
			if (receipt != null) {
				receipt.leave();
			}
		}
		else {
			decide(delivery, receipt, identifiers);
		}
	}

	/**
	 * A connection is up.
	 */
	void connected(boolean sessionPresent) {
		this.evidence.connected(sessionPresent);
		this.table = this.table.withNaming(this.evidence.naming());
	}

	void answered(WantedSubscription subscription, boolean asAsked, boolean before) {
		this.evidence.answered(subscription, asAsked, before);
	}

	/**
	 * The connection takes no more.
	 */
	void leaveDoubtful() {
		this.evidence.leave();
	}

	/**
	 * A connection has ended.
	 */
	void purge() {
		this.unmatched.purge();
		this.evidence.purge();
	}

}
