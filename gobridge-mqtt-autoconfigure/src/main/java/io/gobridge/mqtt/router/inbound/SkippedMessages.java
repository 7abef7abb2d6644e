package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.session.PacketIdentifiers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches, by reconnecting, the messages that Mosquitto counts as sent but has never
 * written to the socket. Mosquitto discards a packet if {@code max_queued_messages} other
 * packets wait for the socket, which can happen with a large Receive Maximum. The message
 * stays in the session, and comes only on the next connection.
 * <p>
 * Such a message leaves a gap in the packet identifiers. So does a message that a full
 * queue has dropped for good. Only a reconnect shows whether the broker still has the
 * message. See docs/adr/0025-a-wide-window-takes-bursts.md.
 * <p>
 * A session has one instance, whose monitor also guards the state of its connections.
 */
final class SkippedMessages {

	/** Mosquitto's default for {@code max_queued_messages}. */
	static final int PACKET_QUEUE = 1000;

	/**
	 * How long the gaps must stay unchanged before a reconnect, so that the session does
	 * not reconnect in the middle of a burst.
	 */
	static final Duration CALM = Duration.ofSeconds(1);

	/**
	 * For how many times {@link #CALM} a reconnect waits for the count of the gaps, which
	 * the next connection cannot finish. Heavy traffic can keep a count from ending.
	 */
	static final int COUNT_PATIENCE = 60;

	private static final Logger logger = LoggerFactory.getLogger(SkippedMessages.class);

	private final RouterContext context;

	private final BooleanSupplier repeatsRetained;

	private final LogLimit log;

	/** The skipped identifiers whose messages the broker may still have. */
	private final BitSet skipped = new BitSet();

	/**
	 * How many messages are missing. They are reported as dropped unless a later
	 * connection brings them.
	 */
	private int doubtfulDrops;

	private boolean reconnectRequested;

	/**
	 * Creates the record of a session.
	 * @param repeatsRetained whether a route gets its retained messages on every
	 * connection
	 */
	SkippedMessages(RouterContext context, BooleanSupplier repeatsRetained, LogLimit log) {
		this.context = context;
		this.repeatsRetained = repeatsRetained;
		this.log = log;
	}

	/** Whether a gap on this connection can lead to a reconnect. */
	boolean canFetch(AcknowledgmentTracker tracker) {
		return this.context.settings().durable() && tracker.receiveMaximum() > PACKET_QUEUE;
	}

	/**
	 * Begins to watch a connection.
	 * @param drops gets the number of messages that are certainly dropped
	 */
	synchronized OfEpoch of(AcknowledgmentTracker tracker, IntConsumer drops) {
		if (!tracker.epoch().isResumed()) {
			// This connection does not continue the broker's session where this process
			// left it. Another process may have received the missing messages meanwhile,
			// so the earlier gaps are forgotten.
			this.skipped.clear();
			this.doubtfulDrops = 0;
			this.reconnectRequested = false;
		}
		OfEpoch epoch = new OfEpoch(tracker, drops, this.reconnectRequested);
		this.reconnectRequested = false;
		return epoch;
	}

	/** The arrivals on one connection. */
	final class OfEpoch {

		private final AcknowledgmentTracker tracker;

		private final IntConsumer drops;

		/**
		 * Whether the session has reconnected in order to fetch skipped messages, and
		 * none of them has arrived yet.
		 */
		private boolean fruitless;

		/**
		 * Whether only redeliveries have arrived so far. On a resumed session, the broker
		 * first resends the messages that it counts as sent.
		 */
		private boolean repeating = true;

		private long qos0Messages;

		private long numberedMessages;

		private int lastId;

		private boolean gapsChanged;

		/** The new messages with a skipped identifier since the last check. */
		private int lateMessages;

		private boolean watching;

		/** Whether a count of this connection's gaps is under way. */
		private BooleanSupplier counting = () -> false;

		/** For how many more checks a reconnect waits for that count. */
		private int patience = COUNT_PATIENCE;

		private OfEpoch(AcknowledgmentTracker tracker, IntConsumer drops, boolean fetching) {
			this.tracker = tracker;
			this.drops = drops;
			this.fruitless = fetching;
		}

		/** Makes a reconnect wait while a count is under way. */
		void awaitCount(BooleanSupplier counting) {
			synchronized (SkippedMessages.this) {
				this.counting = counting;
			}
		}

		/** Notes a PUBLISH, whose packet identifier is 0 at QoS 0. */
		@RunsOn(RunsOn.Kind.WIRE)
		void arrived(MqttDelivery delivery, int packetId) {
			synchronized (SkippedMessages.this) {
				boolean mayFollowDiscards = mayHaveDiscarded();
				if (packetId == 0) {
					this.qos0Messages++;
				}
				else {
					this.numberedMessages++;
					note(packetId, delivery.duplicate(), mayFollowDiscards);
				}
				if (this.repeating && !delivery.duplicate()) {
					this.repeating = false;
					if (!mayFollowDiscards || this.fruitless) {
						// The broker has redelivered all messages that it had, so the
						// remaining gaps are drops.
						SkippedMessages.this.skipped.clear();
						gapFound(0);
					}
				}
				if (!this.watching && canFetch(this.tracker) && mayHaveDiscarded()
						&& !SkippedMessages.this.skipped.isEmpty()) {
					this.watching = true;
					checkLater();
				}
			}
		}

		/**
		 * Whether so many packets may have waited for the socket at once that Mosquitto
		 * discarded some.
		 */
		private boolean mayHaveDiscarded() {
			return SkippedMessages.this.context.settings().durable() && this.qos0Messages
					+ Math.min(this.numberedMessages, this.tracker.receiveMaximum()) > PACKET_QUEUE;
		}

		private void note(int packetId, boolean duplicate, boolean mayFollowDiscards) {
			BitSet skipped = SkippedMessages.this.skipped;
			if (skipped.get(packetId)) {
				skipped.clear(packetId);
				if (!duplicate) {
					// The message was not discarded. It was overtaken by a newer message,
					// or is a live one after the identifiers have wrapped. Live messages
					// may never pause, so only a burst of them delays the reconnect.
					this.gapsChanged |= ++this.lateMessages >= PACKET_QUEUE;
					return;
				}
				this.gapsChanged = true;
				this.fruitless = false;
				SkippedMessages.this.doubtfulDrops = Math.max(0, SkippedMessages.this.doubtfulDrops - 1);
			}
			int expected = PacketIdentifiers.after(this.lastId);
			if (mayFollowDiscards && this.lastId != 0 && packetId != expected) {
				boolean wraps = packetId < expected;
				skipped.set(expected, wraps ? PacketIdentifiers.LAST + 1 : packetId);
				skipped.set(1, wraps ? packetId : 1);
				this.gapsChanged = true;
			}
			this.lastId = packetId;
		}

		/**
		 * Counts messages that will not come on this connection. They are reported as
		 * dropped once no later connection can bring them.
		 */
		void gapFound(int messages) {
			synchronized (SkippedMessages.this) {
				int total = SkippedMessages.this.doubtfulDrops + messages;
				// The broker counts a discarded message as sent, so a reconnect brings
				// one window of them at most.
				int doubtful = SkippedMessages.this.skipped.isEmpty() ? 0
						: Math.min(total, this.tracker.receiveMaximum());
				SkippedMessages.this.doubtfulDrops = doubtful;
				if (total > doubtful) {
					SkippedMessages.this.context.loop().execute(() -> this.drops.accept(total - doubtful));
				}
			}
		}

		private void checkLater() {
			this.gapsChanged = false;
			this.lateMessages = 0;
			SkippedMessages.this.context.loop().schedule(this::check, CALM);
		}

		@RunsOn(RunsOn.Kind.SESSION)
		private void check() {
			// The session does not reconnect if a route would then get all retained
			// messages again. That burst would make the broker skip messages again, and
			// so cause the next reconnect.
			boolean reconnects = !SkippedMessages.this.repeatsRetained.getAsBoolean();
			int count;
			synchronized (SkippedMessages.this) {
				count = SkippedMessages.this.skipped.cardinality();
				if (count == 0 || this.tracker.isEnding()) {
					this.watching = false;
					return;
				}
				// Waits while many messages are unacknowledged: a reconnect would resend
				// them first, and fill the packet queue again.
				if (this.gapsChanged || this.tracker.windowUsed() >= PACKET_QUEUE
						|| (this.counting.getAsBoolean() && this.patience-- > 0)) {
					checkLater();
					return;
				}
				SkippedMessages.this.reconnectRequested = reconnects;
			}
			RouterContext context = SkippedMessages.this.context;
			SkippedMessages.this.log.logFirst(SkippedMessages.class, () -> logger.warn(
					"Session '{}': the broker has skipped up to {} messages, as Mosquitto does when a burst outruns the "
							+ "connection. {} Raise max_queued_messages. See docs/brokers.md#mosquitto",
					context.settings().session(), count,
					reconnects
							? "The session reconnects to fetch those that the broker still has. Messages that "
									+ "are published during the reconnect can be lost."
							: "They can come only on the next connection, which the session does not make by itself "
									+ "while a route has retainHandling SEND."));
			if (reconnects) {
				context.ports().recovery().request(this.tracker.epoch(), Duration.ZERO);
			}
		}

	}

}
