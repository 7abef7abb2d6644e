package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.inbox.InboxRouting;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Overdraft;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.RecoveryRequests;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the bytes of unsettled QoS 1 and QoS 2 messages. The Receive Maximum does not:
 * it counts messages, MQTT 3.1.1 has none, and Mosquitto 2.0 exceeds it by thousands when
 * it resumes a session.
 * <p>
 * At the bound, the reader waits as long as an inbox makes room by storing messages. A
 * reconnect would lose the QoS 0 messages that are published meanwhile.
 * <p>
 * Otherwise, a durable session leaves the first message over the bound, and all behind
 * it, to the broker, and reconnects when most of what it holds is handled. It keeps
 * reading, because a handler may wait for a packet further down the stream.
 * <p>
 * A reconnect would lose the messages of an ephemeral session, and may bring all retained
 * messages once more. For these the reader waits for room, for a limited time.
 * <p>
 * Among several sessions, a large message may need an {@link Overdraft}. The reader waits
 * for that as long as other sessions repay theirs.
 */
final class Surplus {

	private static final Logger logger = LoggerFactory.getLogger(Surplus.class);

	/** How often to check whether most has been handled. */
	static final Duration CHECK = Duration.ofMillis(50);

	/** How often a session that has borrowed memory returns what it no longer needs. */
	private static final Duration RETURN_INTERVAL = Duration.ofMillis(250);

	private static final long MAX_WAIT = Duration.ofSeconds(5).toNanos();

	private static final Duration POLL = Duration.ofMillis(2);

	/**
	 * The held bytes are added up again whenever this fraction of the bound has arrived.
	 */
	private static final int STEPS = 8;

	private final RouterSettings settings;

	private final SessionLoop loop;

	private final SessionClock clock;

	private final RecoveryRequests recovery;

	private final Supplier<@Nullable InboxRouting> inbox;

	private final AtomicBoolean paused = new AtomicBoolean();

	/** The held bytes and the credit. Changed under this monitor, like the next two. */
	private final MemoryBudget.Share memory;

	private final Overdraft.Account overdraft = Overdraft.UNACKNOWLEDGED.newAccount();

	/** That of the newest connection, until the session stops. */
	private @Nullable OfEpoch current;

	private boolean returning;

	Surplus(RouterSettings settings, SessionLoop loop, SessionClock clock, RecoveryRequests recovery,
			Supplier<@Nullable InboxRouting> inbox) {
		this.settings = settings;
		this.loop = loop;
		this.clock = clock;
		this.recovery = recovery;
		this.inbox = inbox;
		this.memory = settings.memory().unacknowledged().newShare();
	}

	boolean pollPaused() {
		return this.paused.getAndSet(false);
	}

	synchronized OfEpoch of(AcknowledgmentTracker owed) {
		OfEpoch epoch = new OfEpoch(owed);
		this.current = epoch;
		return epoch;
	}

	/** Returns all memory, since the timers end with the session. */
	synchronized void stop() {
		this.current = null;
		this.returning = false;
		this.memory.set(0);
		this.overdraft.lowerTo(0);
	}

	private void watchLoan() {
		boolean overdrawn = this.overdraft.held() > 0;
		if (!this.returning && (overdrawn || this.memory.hasLoan())) {
			this.returning = true;
			this.loop.schedule(this::returnUnused, overdrawn ? CHECK : RETURN_INTERVAL);
		}
	}

	/** The reader counts only when messages arrive, and none may follow a burst. */
	@RunsOn(RunsOn.Kind.SESSION)
	private synchronized void returnUnused() {
		this.returning = false;
		OfEpoch epoch = this.current;
		if (epoch != null) {
			epoch.creditRevoked = true;
			// Read first, since the message moves from here to the held bytes.
			long held = epoch.arriving;
			held += epoch.owed.epoch().isRetired() ? epoch.unstoredBytes()
					: epoch.heldBytes() + epoch.owed.settledBytes();
			this.memory.set(held);
			this.overdraft.lowerTo(held);
			watchLoan();
		}
	}

	/**
	 * The surplus of one connection. Its fields belong to the wire thread.
	 */
	final class OfEpoch {

		private final AcknowledgmentTracker owed;

		/** Bytes that may arrive before the held bytes are added up again. */
		private long credit;

		/** Set by the session's thread. */
		private volatile boolean creditRevoked;

		/**
		 * The weight of an admitted large message that is not among the held bytes yet.
		 */
		private volatile int arriving;

		/** Whether a message was left to the broker for lack of an overdraft. */
		private volatile boolean lacksOverdraft;

		private boolean exceeded;

		private boolean qos0Stalled;

		private boolean handlersStalled;

		private boolean storeStalled;

		private OfEpoch(AcknowledgmentTracker owed) {
			this.owed = owed;
		}

		/** Whether there is room for a message at QoS 1 or QoS 2. */
		@RunsOn(RunsOn.Kind.WIRE)
		boolean admits(MqttDelivery delivery) {
			if ((this.credit <= 0 || this.creditRevoked) && !findRoom(delivery)) {
				return false;
			}
			int weight = InboundMemory.weight(delivery);
			if (Overdraft.isLarge(weight) && Surplus.this.settings.memory().isShared()) {
				return admitsLarge(weight);
			}
			this.credit -= weight;
			return true;
		}

		private boolean admitsLarge(int weight) {
			this.credit = 0;
			long start = Surplus.this.clock.nanoTime();
			while (!charge(weight)) {
				if (this.owed.isEnding() || Overdraft.UNACKNOWLEDGED.isStalled(MAX_WAIT)) {
					this.lacksOverdraft = true;
					leaveRest();
					return false;
				}
				pause(start);
			}
			return true;
		}

		/**
		 * Charges a large message at once, so that other sessions do not count on the
		 * same room.
		 */
		private boolean charge(int weight) {
			synchronized (Surplus.this) {
				if (Surplus.this.current != this) {
					return true;
				}
				long held = heldBytes();
				Surplus.this.overdraft.lowerTo(held);
				if (!Overdraft.fits(weight, Surplus.this.memory.limit()) && !Surplus.this.overdraft.tryTake(weight)) {
					return false;
				}
				this.arriving = weight;
				Surplus.this.memory.set(held + weight);
				watchLoan();
				return true;
			}
		}

		/** The message that was admitted last now counts among the held bytes. */
		@RunsOn(RunsOn.Kind.WIRE)
		void dispatched() {
			if (this.arriving != 0) {
				this.arriving = 0;
			}
		}

		/**
		 * Waits until inboxes have stored enough QoS 0 messages to make room for a large
		 * one. A few of those fill the budget, so an ordinary burst would lose some.
		 */
		@RunsOn(RunsOn.Kind.WIRE)
		void awaitRoomForQos0(MqttDelivery delivery) {
			InboxRouting inbox = Overdraft.isLarge(delivery.payload().length) ? Surplus.this.inbox.get() : null;
			if (inbox != null) {
				int weight = InboundMemory.weight(delivery);
				BooleanSupplier room = () -> Surplus.this.settings.memory().hasRoomForQos0(weight) || inbox.isBlocked();
				this.qos0Stalled = !(this.qos0Stalled ? room.getAsBoolean() : await(room));
			}
		}

		private boolean findRoom(MqttDelivery delivery) {
			if (this.exceeded) {
				return false;
			}
			RouterSettings settings = Surplus.this.settings;
			boolean mayWait = !this.handlersStalled && (!settings.durable() || delivery.retained());
			boolean room = (mayWait ? await(this::renewCredit) : renewCredit()) || awaitInbox();
			this.handlersStalled = !room;
			if (!room) {
				leaveRest();
			}
			return room;
		}

		/** Leaves all further messages of a durable session to the broker. */
		private void leaveRest() {
			RouterSettings settings = Surplus.this.settings;
			if (settings.durable()) {
				this.exceeded = true;
				logger.warn(
						"Session '{}': {} unacknowledged messages (Receive Maximum: {}) hold about {} KiB, "
								+ "and no more is taken on this connection: the rest stays with the broker, and "
								+ "comes on a new connection when most of what is held has been handled. {}",
						settings.session(), this.owed.unreleased(), settings.receiveMaximum(), heldBytes() >> 10,
						Runbook.RECEIVE_MAXIMUM_EXCEEDED);
				watch(Surplus.this.clock.nanoTime());
			}
		}

		/**
		 * Returns whether the inbox has made room. A full inbox is not waited for: it
		 * needs the handlers, which may wait for a packet further down the stream.
		 */
		private boolean awaitInbox() {
			InboxRouting inbox = Surplus.this.inbox.get();
			if (inbox == null) {
				return false;
			}
			boolean progress;
			do {
				long before = inbox.unstoredBytes();
				await(() -> inbox.unstoredBytes() < before || inbox.isStored() || inbox.isBlocked());
				progress = inbox.unstoredBytes() < before;
			}
			while (!renewCredit() && progress);
			return this.credit > 0;
		}

		private long heldBytes() {
			return Math.max(this.owed.unsettledBytes(), unstoredBytes());
		}

		private long unstoredBytes() {
			InboxRouting inbox = Surplus.this.inbox.get();
			return (inbox != null) ? inbox.unstoredBytes() : 0;
		}

		private boolean renewCredit() {
			RouterSettings settings = Surplus.this.settings;
			MemoryBudget.Share memory = Surplus.this.memory;
			long beyondWindow = Math.min(settings.maxHeldBytes(), memory.limit());
			long limit = (settings.durable() && this.owed.unreleased() > settings.receiveMaximum()) ? beyondWindow
					: memory.limit();
			long held = heldBytes();
			// The credit grows with what is held, so that a quiet session borrows
			// nothing.
			long step = Math.min(beyondWindow / STEPS, Math.max(memory.floor() - held, held));
			this.credit = reserve(held, Math.min(limit - held, Math.max(1, step)));
			this.owed.compactSettled(Math.max(0, Math.min(limit, memory.floor()) - held - this.credit));
			return this.credit > 0;
		}

		private long reserve(long held, long wanted) {
			synchronized (Surplus.this) {
				this.creditRevoked = false;
				if (Surplus.this.current != this) {
					// This connection is ending, and nothing would return its loan.
					return wanted;
				}
				long granted = Surplus.this.memory.reserve(held, wanted);
				watchLoan();
				return granted;
			}
		}

		/** Paces the reader by the writing of dead letters, until that stalls once. */
		@RunsOn(RunsOn.Kind.WIRE)
		void awaitStored(BooleanSupplier stored) {
			this.storeStalled = this.storeStalled || !await(stored);
		}

		private boolean await(BooleanSupplier condition) {
			long start = Surplus.this.clock.nanoTime();
			while (!condition.getAsBoolean()) {
				if (this.owed.isEnding() || Surplus.this.clock.nanoTime() - start >= MAX_WAIT) {
					return false;
				}
				pause(start);
			}
			return true;
		}

		private void pause(long since) {
			Surplus.this.paused.set(true);
			LockSupport.parkNanos(Backoff.poll(POLL, Surplus.this.clock.nanoTime() - since).toNanos());
		}

		private void watch(long since) {
			Surplus.this.loop.schedule(() -> look(since), Backoff.poll(CHECK, Surplus.this.clock.nanoTime() - since));
		}

		@RunsOn(RunsOn.Kind.SESSION)
		private void look(long since) {
			if (this.owed.epoch().isRetired()) {
				return;
			}
			// A message that the inbox stores during the reconnect could come twice.
			if (unstoredBytes() > 0 || this.owed.unreleased() > Surplus.this.settings.receiveMaximum() / 2
					|| this.owed.unsettledBytes() > Surplus.this.memory.limit() / 2
					|| (this.lacksOverdraft && !Overdraft.UNACKNOWLEDGED.hasRoom())) {
				watch(since);
				return;
			}
			// Much has been handled since the previous one.
			Surplus.this.recovery.request(this.owed.epoch(), Duration.ZERO);
		}

	}

}
