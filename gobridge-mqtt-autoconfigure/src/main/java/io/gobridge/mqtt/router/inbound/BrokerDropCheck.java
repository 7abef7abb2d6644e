package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.settlement.Receipt;
import io.gobridge.mqtt.router.support.BrokerQuirks;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.AnnouncedLimits;
import io.gobridge.mqtt.session.BrokerConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the packet identifiers of one connection to Mosquitto. Mosquitto numbers its
 * messages consecutively, so a gap shows that messages were not delivered.
 * {@link SkippedMessages} fetches the messages that the broker still has, and this class
 * reports the rest as dropped.
 * <p>
 * {@link IdentifierGaps} finds the gaps. Before a gap is reported, a check confirms that
 * the missing messages are not merely queued. The check waits until all received messages
 * are acknowledged, and then for two PINGREQ round trips. Checks run on the session's
 * thread, one at a time.
 * <p>
 * These drops are not reported:
 * <ul>
 * <li>Drops during a downtime that began with 20 or more unacknowledged messages, or in
 * the middle of a QoS 2 delivery.</li>
 * <li>Drops for which no single connection receives both an older and a newer
 * message.</li>
 * <li>Drops on a connection that has reached the memory bound, or on which a route has
 * asked for a redelivery.</li>
 * <li>The whole laps of 65,535 identifiers within a single gap, and so all of a gap that
 * has just that size.</li>
 * <li>Any drop over MQTT 3.1.1, or if a customizer sets a Maximum Packet Size.</li>
 * </ul>
 */
final class BrokerDropCheck {

	/**
	 * How often a check polls for the acknowledgements. The interval affects no result.
	 */
	static final Duration PERIOD = Duration.ofMillis(100);

	private static final Logger logger = LoggerFactory.getLogger("io.gobridge.mqtt.router.inbound.BrokerDropWatch");

	private final RouterContext context;

	private final AcknowledgmentTracker tracker;

	private final BrokerConnection connection;

	private final IdentifierGaps gaps;

	private final SkippedMessages.OfEpoch skipped;

	private final boolean counts;

	private final Losses losses;

	private final LogLimit log;

	/**
	 * Whether a check is scheduled or running. The flag stays set for good once
	 * {@link #canCheck} returns {@code false}.
	 */
	private final AtomicBoolean busy = new AtomicBoolean();

	private BrokerDropCheck(RouterContext context, AcknowledgmentTracker tracker, SkippedMessages skipped,
			Losses losses, boolean counts) {
		this.context = context;
		this.tracker = tracker;
		this.connection = tracker.epoch().connection();
		this.gaps = new IdentifierGaps(tracker.receiveMaximum());
		this.losses = losses;
		this.counts = counts;
		this.log = new LogLimit(context.clock(), context.loop()::scheduleAtLatestOnClose);
		this.skipped = skipped.of(tracker, this::report);
		this.skipped.awaitCount(() -> this.busy.get() && canCheck());
	}

	/**
	 * Creates the instance for a connection. Returns {@code null} if there is nothing to
	 * count or fetch. Also returns {@code null} over MQTT 3.1.1 and with a Maximum Packet
	 * Size, since Mosquitto then skips identifiers for other reasons too.
	 * @param counts whether the user has said that the broker is Mosquitto. Only then are
	 * drops counted. If the CONNACK merely looks like Mosquitto's, skipped messages are
	 * fetched, but no loss is reported
	 */
	static @Nullable BrokerDropCheck of(RouterContext context, AcknowledgmentTracker tracker, SkippedMessages skipped,
			Losses losses, boolean counts) {
		boolean needed = counts
				|| (skipped.canFetch(tracker) && BrokerQuirks.looksLikeMosquitto(tracker.epoch().connAck()));
		AnnouncedLimits limits = tracker.epoch().connection().announcedLimits();
		return (needed && limits != null && limits.maximumPacketSize() == null)
				? new BrokerDropCheck(context, tracker, skipped, losses, counts) : null;
	}

	/**
	 * Notes a PUBLISH. The tracker must already have the packet, so that a check waits
	 * for its acknowledgement.
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	void arrived(MqttDelivery delivery, int packetId) {
		this.skipped.arrived(delivery, packetId);
		if (this.counts && delivery.qos() > 0 && this.gaps.arrived(packetId, delivery.duplicate())) {
			scheduleCheck();
		}
	}

	@RunsOn(RunsOn.Kind.WIRE)
	void released() {
		if (this.counts && this.gaps.released()) {
			scheduleCheck();
		}
	}

	private void scheduleCheck() {
		if (this.busy.compareAndSet(false, true)) {
			this.context.loop().schedule(this::beginCheck, PERIOD);
		}
	}

	private void beginCheck() {
		this.gaps.beginCheck();
		Deque<Receipt> open = new ArrayDeque<>();
		this.tracker.forEachUnreleased(open::add);
		awaitAcknowledgements(open);
	}

	private void awaitAcknowledgements(Deque<Receipt> open) {
		while (!open.isEmpty() && open.element().isAcknowledged()) {
			open.remove();
		}
		if (open.isEmpty()) {
			// Two round trips, since a QoS 2 message leaves the broker's window only with
			// its PUBCOMP.
			afterRoundTrip(() -> afterRoundTrip(this::endCheck));
		}
		else if (canCheck()) {
			this.context.loop().schedule(() -> awaitAcknowledgements(open), PERIOD);
		}
	}

	private void afterRoundTrip(Runnable next) {
		if (!canCheck()) {
			return;
		}
		CompletableFuture<Void> answer = this.connection.ping();
		if (answer.isDone()) {
			// A closing connection completes the ping without sending it. That is not a
			// round trip, so the ping is tried again later.
			this.context.loop().schedule(() -> afterRoundTrip(next), PERIOD);
		}
		else {
			answer.thenRunAsync(next, this.context.loop());
		}
	}

	private void endCheck() {
		if (!canCheck()) {
			return;
		}
		this.skipped.gapFound(this.gaps.endCheck());
		this.busy.set(false);
		if (this.gaps.needsCheck()) {
			scheduleCheck();
		}
	}

	/**
	 * Whether the connection is open and will acknowledge all its messages. A message
	 * that stays unacknowledged may keep other messages in the broker's queue.
	 */
	private boolean canCheck() {
		return !this.connection.isOver() && !this.tracker.isEnding() && !this.tracker.hasLeftAny()
				&& this.tracker.refused() == 0;
	}

	private void report(int dropped) {
		this.losses.add(Loss.BROKER_DROPPED, dropped);
		this.log.log(Loss.BROKER_DROPPED, (first) -> warn(), (omitted) -> warn());
	}

	private void warn() {
		Loss kind = Loss.BROKER_DROPPED;
		logger.warn("Session '{}': {}. That is the total of this process. {}", this.context.settings().session(),
				kind.problem(this.losses.count(kind)), kind.remedy());
	}

}
