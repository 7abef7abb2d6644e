package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.router.dispatch.Naming;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RouteTable;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.settlement.Fingerprint;
import io.gobridge.mqtt.router.settlement.Receipt;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what the broker's subscription identifiers tell about a message that several
 * filters match. A message that does not name all of them is held: it is not acknowledged
 * until either a copy that names another one has come, or the broker has been silent for
 * a while although it could have sent one. Guarded by the lock of the dispatcher.
 */
final class NamingEvidence {

	/** How long a copy may take. */
	static final Duration PATIENCE = Duration.ofSeconds(1);

	/**
	 * This many messages without a copy prove it, whether or not there was room for one.
	 */
	private static final int MANY = 8;

	/** This many prove it at QoS 0, where a broker may drop a copy under load. */
	private static final int MANY_AT_QOS_0 = 3;

	private final SessionClock clock;

	private final Supplier<@Nullable AcknowledgmentTracker> connection;

	private final Duration backlog;

	private final int capacity;

	private final InboundMemory memory;

	/**
	 * Since when a copy for a subscription must come, by its identifier: what was queued
	 * before the broker had it has none.
	 */
	private final Map<Integer, Long> servedSince = new HashMap<>();

	private final Deque<Held> held = new ArrayDeque<>();

	/** The newest message that went to more routes than it names. */
	private @Nullable Held spread;

	private Naming naming = Naming.UNKNOWN;

	/** The broker has just begun the session, and had queued nothing before. */
	private boolean newSession;

	NamingEvidence(RouterSettings settings, SessionClock clock, Supplier<@Nullable AcknowledgmentTracker> connection) {
		this.connection = connection;
		this.clock = clock;
		this.memory = settings.memory();
		this.backlog = settings.unmatchedGrace();
		this.capacity = Math.max(settings.receiveMaximum(), MANY);
	}

	Naming naming() {
		return this.naming;
	}

	void reset() {
		this.held.clear();
		this.spread = null;
		this.servedSince.clear();
		this.naming = Naming.UNKNOWN;
	}

	/**
	 * A connection is up. If its session is new, it may be that of another broker.
	 */
	void connected(boolean sessionPresent) {
		this.newSession = !sessionPresent;
		if (!sessionPresent) {
			this.servedSince.clear();
			if (this.naming == Naming.COMPLETE) {
				this.naming = Naming.UNKNOWN;
			}
		}
	}

	/**
	 * The broker has answered for a subscription.
	 * @param asAsked whether it has granted what it was asked for
	 * @param before whether it may have had the subscription before
	 */
	void answered(WantedSubscription subscription, boolean asAsked, boolean before) {
		if (!asAsked) {
			this.servedSince.remove(subscription.identifier());
			return;
		}
		long now = this.clock.nanoTime();
		long since = (before || this.newSession) ? now : now + this.backlog.toNanos();
		this.servedSince.merge(subscription.identifier(), since, (one, other) -> (one - other < 0) ? one : other);
	}

	/**
	 * Whether a message proves that all filters are named: it names several, and all that
	 * it could, or it is the copy of one that has named another. If nothing has proven
	 * the contrary, this is never asked again.
	 */
	boolean isProofOfAll(RouteTable table, MqttDelivery delivery, int[] identifiers) {
		Held before = this.spread;
		return table.namesAll(delivery.topic(), identifiers)
				|| this.held.stream().anyMatch((earlier) -> earlier.isCopiedBy(delivery, identifiers))
				|| before != null && before.isCopiedBy(delivery, identifiers);
	}

	/**
	 * The subscriptions that a message should have named too, if it is not known whether
	 * a copy of it does. A message sent because of a new subscription is for that one
	 * alone.
	 * @return the subscriptions, empty if there is no doubt
	 */
	List<WantedSubscription> missed(RouteTable table, MqttDelivery delivery, int[] identifiers) {
		if (this.naming != Naming.UNKNOWN || delivery.retained() || !isServed(identifiers)) {
			return List.of();
		}
		return table.owed(delivery.topic(), identifiers)
			.stream()
			.filter((owed) -> isServed(owed.identifier()))
			.toList();
	}

	private boolean isServed(int... identifiers) {
		long now = this.clock.nanoTime();
		return Arrays.stream(identifiers).anyMatch((identifier) -> {
			Long since = this.servedSince.get(identifier);
			return since != null && now - since >= 0;
		});
	}

	/**
	 * Holds a message. The hold counts as one more that has to settle it.
	 * @param given the routes that have it
	 * @param missed the subscriptions that it does not name
	 */
	void hold(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers, List<RouteDispatch> given,
			List<WantedSubscription> missed) {
		if (isFull()) {
			this.held.remove().release();
		}
		Held message = new Held(delivery, receipt, identifiers, given, missed, this.clock.nanoTime());
		AcknowledgmentTracker epoch = this.connection.get();
		if (epoch != null && receipt != null) {
			message.lastInWindow = epoch.watchLastInWindow(receipt);
		}
		this.held.add(message);
	}

	boolean isFull() {
		// Unsettled messages count towards the window instead.
		return this.held.size() == this.capacity || this.held.size() >= MANY && this.held.stream()
			.filter((message) -> message.unsettled() == null)
			.mapToLong((message) -> InboundMemory.weight(message.delivery))
			.sum() >= this.memory.bufferLimit();
	}

	/** Whether somebody has to look again. */
	boolean isWaiting() {
		List<Held> singles = singles();
		return singles.size() >= MANY_AT_QOS_0 || singles.stream().anyMatch((single) -> single.receipt != null)
				|| this.held.stream().anyMatch((message) -> message.unsettled() != null);
	}

	/**
	 * The held messages that must have had a copy: anything delivered before may have
	 * been acknowledged by then.
	 */
	private List<Held> singles() {
		return this.held.stream().filter((message) -> !message.delivery.duplicate()).toList();
	}

	/**
	 * Whether the broker leaves filters out. A message that has waited long enough for a
	 * copy waits no longer, as the broker may have no room for the copy until it is
	 * acknowledged.
	 * @param room whether the broker could have sent more
	 */
	boolean isProofOfGap(boolean room) {
		List<Held> singles = singles();
		if (room && this.held.size() == 1 && singles.size() == 1 && singles.get(0).awaitsRoom()) {
			return false;
		}
		boolean proven = singles.size() >= MANY || room && singles.size() >= MANY_AT_QOS_0
				|| singles.stream().anyMatch((single) -> isOld(single) && single.isOverdue(room));
		if (!proven) {
			this.held.stream().filter(this::isOld).forEach(Held::release);
		}
		return proven;
	}

	private boolean isOld(Held message) {
		return this.clock.nanoTime() - message.since >= PATIENCE.toNanos();
	}

	/**
	 * Ends with a verdict.
	 * @return what was held, in order of arrival
	 */
	List<Held> decide(Naming naming) {
		this.naming = naming;
		this.spread = null;
		List<Held> all = new ArrayList<>(this.held);
		this.held.clear();
		return all;
	}

	/**
	 * A message has gone to more routes than it names: a copy of it would show that it
	 * should not have.
	 */
	void spread(MqttDelivery delivery, int[] identifiers) {
		this.spread = new Held(delivery, null, identifiers, List.of(), List.of(), 0);
	}

	/**
	 * The connection takes no more: what is held is left to the broker.
	 */
	void leave() {
		this.held.removeIf(Held::leave);
	}

	/**
	 * A connection has ended: what was not acknowledged comes again.
	 */
	void purge() {
		this.spread = null;
		this.held.removeIf(Held::isStale);
	}

	/**
	 * A message that does not name all filters.
	 */
	static final class Held {

		final MqttDelivery delivery;

		final int[] identifiers;

		/** The routes that have it. */
		final List<RouteDispatch> given;

		final List<WantedSubscription> missed;

		private final @Nullable Receipt receipt;

		private final long since;

		private boolean released;

		private BooleanSupplier lastInWindow = () -> false;

		private boolean awaitedRoom;

		Held(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers, List<RouteDispatch> given,
				List<WantedSubscription> missed, long since) {
			this.delivery = delivery;
			this.receipt = receipt;
			this.identifiers = identifiers;
			this.given = given;
			this.missed = missed;
			this.since = since;
		}

		/**
		 * What its further routes settle, or {@code null} if they need not.
		 */
		@Nullable Receipt unsettled() {
			return this.released ? null : this.receipt;
		}

		void release() {
			Receipt unsettled = unsettled();
			this.released = true;
			if (unsettled != null) {
				unsettled.settledByRoute();
			}
		}

		private boolean leave() {
			Receipt unsettled = unsettled();
			if (unsettled != null) {
				unsettled.leave();
			}
			return unsettled != null;
		}

		/** The broker sends it again. */
		boolean isLeft() {
			Receipt unsettled = unsettled();
			return unsettled != null && unsettled.isDone();
		}

		private boolean isStale() {
			return this.receipt != null && !this.receipt.isOwed() && !this.receipt.isAcknowledged();
		}

		/**
		 * Whether it may have taken the last place of a window smaller than ours, now or
		 * at the previous check. Its copy then follows once an older message is
		 * acknowledged.
		 */
		private boolean awaitsRoom() {
			boolean before = this.awaitedRoom;
			this.awaitedRoom = !this.released && this.lastInWindow.getAsBoolean();
			return before || this.awaitedRoom;
		}

		/**
		 * Whether a copy would have come by now.
		 */
		private boolean isOverdue(boolean room) {
			return this.receipt != null && (room || this.receipt.isAcknowledged());
		}

		private boolean isCopiedBy(MqttDelivery other, int[] named) {
			return this.delivery.topic().equals(other.topic())
					&& Arrays.equals(this.delivery.payload(), other.payload())
					&& Arrays.stream(named)
						.noneMatch((one) -> Arrays.stream(this.identifiers).anyMatch((id) -> id == one))
					&& Fingerprint.of(this.delivery).equals(Fingerprint.of(other));
		}

	}

}
