package io.gobridge.mqtt.router.settlement;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.support.BrokerQuirks;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouteActivity;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterPorts;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterSnapshot;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.session.AnnouncedLimits;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks and writes the acknowledgements that one connection owes the broker. Each
 * connection gets its own tracker, so nothing has to be cleared.
 * <p>
 * Each packet waits in a {@link SettlementLine}. When the packet's routes are done, the
 * packet is settled and then acknowledged. A packet that is not settled is left to the
 * broker, which redelivers it on the next connection. In this class, the window is our
 * Receive Maximum.
 * <p>
 * The tracker takes no lock of its own for each message. The monitor only orders the
 * changes of {@code intake}.
 */
public final class AcknowledgmentTracker {

	/**
	 * The least time between reconnects for redelivery, so that a failing handler causes
	 * no storm of reconnects.
	 */
	public static final Duration REDELIVERY_SPACING = Duration.ofSeconds(30);

	/**
	 * The least time between reconnects once half the window is occupied by messages that
	 * were left to the broker.
	 */
	public static final Duration FULL_SPACING = Duration.ofSeconds(1);

	private static final Logger logger = LoggerFactory.getLogger(AcknowledgmentTracker.class);

	private final ConnectionEpoch epoch;

	private final RouterSettings settings;

	private final int receiveMaximum;

	private final RouterStatistics statistics;

	private final RouterPorts ports;

	private final Qos2Exchanges exchanges;

	private final BooleanSupplier stopping;

	private final SettlementLine qos1;

	private final SettlementLine qos2;

	private final LeftBehind leftBehind;

	private final RetransmissionFilter retransmissions;

	private final InboundActivityMonitor monitor;

	/** How many threads are settling a packet or leaving it to the broker right now. */
	private final AtomicInteger releasing = new AtomicInteger();

	private final AtomicInteger refused = new AtomicInteger();

	private volatile Intake intake = Intake.OPEN;

	private volatile Window window = Window.OPEN;

	/**
	 * Creates the tracker of a new connection.
	 * @param stopping whether the whole session has stopped taking messages
	 */
	public AcknowledgmentTracker(RouterContext context, ConnectionEpoch epoch, Qos2Exchanges exchanges,
			BooleanSupplier stopping) {
		this.epoch = epoch;
		this.settings = context.settings();
		this.statistics = context.statistics();
		this.ports = context.ports();
		this.exchanges = exchanges;
		this.stopping = stopping;
		AnnouncedLimits announced = epoch.connection().announcedLimits();
		this.receiveMaximum = (announced != null) ? announced.receiveMaximum() : this.settings.receiveMaximum();
		this.monitor = new InboundActivityMonitor(this.receiveMaximum, context.clock());
		this.leftBehind = new LeftBehind(this.receiveMaximum, context.loop(), this.monitor, FULL_SPACING,
				() -> this.ports.recovery().request(epoch, FULL_SPACING));
		this.qos1 = line(1);
		this.qos2 = line(2);
		this.retransmissions = new RetransmissionFilter(epoch.connAck().protocol(), context.clock());
	}

	private SettlementLine line(int qos) {
		return (this.settings.ackOrder() == AckOrder.RECEIVED) ? new ReceiptOrderLine(this, qos)
				: new SettledOrderLine(this, qos);
	}

	public ConnectionEpoch epoch() {
		return this.epoch;
	}

	/** The Receive Maximum of the CONNECT, which a customizer may have changed. */
	public int receiveMaximum() {
		return this.receiveMaximum;
	}

	boolean isDurable() {
		return this.settings.durable();
	}

	LeftBehind leftBehind() {
		return this.leftBehind;
	}

	/** Counts a PUBLISH at QoS 1 or 2 as traffic. */
	@RunsOn(RunsOn.Kind.WIRE)
	public void arrived() {
		this.monitor.arrived();
	}

	@RunsOn(RunsOn.Kind.WIRE)
	public boolean isRetransmission(MqttDelivery delivery, int packetId) {
		return this.retransmissions.isRetransmission(delivery, packetId);
	}

	@RunsOn(RunsOn.Kind.WIRE)
	public Receipt addQos1(MqttDelivery delivery, int packetId) {
		return add(this.qos1, delivery, new Receipt(this.epoch, packetId, this.qos1, delivery));
	}

	/**
	 * Adds a QoS 2 packet. After a reconnect the broker resends it under the same packet
	 * identifier (MQTT 5, section 4.4). If the message's handler is running or has run,
	 * the resent packet gets only a PUBREC, and is not handled again.
	 * @param handler is called if the packet has to be handled. The call comes at once,
	 * or later if an earlier copy of the packet is left to the broker
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	public void addQos2(MqttDelivery delivery, int packetId, BiConsumer<MqttDelivery, Receipt> handler) {
		Qos2Exchange exchange = this.exchanges.of(packetId, delivery);
		Receipt receipt = add(this.qos2, delivery,
				new Qos2Receipt(this.epoch, packetId, this.qos2, delivery, exchange, handler));
		if (exchange.take(receipt)) {
			handler.accept(delivery, receipt);
		}
	}

	/**
	 * Adds a QoS 2 packet whose PUBREC carries an error. That ends the exchange, and no
	 * PUBREL follows (MQTT 5, section 4.3.3), so the packet identifier is not remembered.
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	public Receipt addRefused(PoisonMessage message) {
		this.exchanges.release(message.packetId());
		return add(this.qos2, message.delivery(), new PoisonReceipt(this.epoch, message, this.qos2));
	}

	/** Adds a packet that needs no handler, and settles it. */
	@RunsOn(RunsOn.Kind.WIRE)
	public void addSettled(MqttDelivery delivery, int packetId) {
		SettlementLine line = (delivery.qos() == 1) ? this.qos1 : this.qos2;
		if (delivery.qos() == 2) {
			this.exchanges.of(packetId, delivery).handled();
		}
		add(line, delivery, new Receipt(this.epoch, packetId, line, delivery)).settle();
	}

	private Receipt add(SettlementLine line, MqttDelivery delivery, Receipt receipt) {
		this.retransmissions.accepted(delivery, receipt.packetId);
		line.append(receipt);
		if (this.window == Window.FULL && isFull()) {
			this.window = Window.REFILLED;
		}
		return receipt;
	}

	/** Answers a PUBREL. */
	@RunsOn(RunsOn.Kind.WIRE)
	public void released(int packetId) {
		this.monitor.arrived();
		boolean known = this.exchanges.release(packetId);
		this.epoch.connection().pubComp(packetId, known ? 0 : ReasonCodes.PACKET_IDENTIFIER_NOT_FOUND);
	}

	/**
	 * Writes the acknowledgement of a settled packet, unless the connection has ended.
	 * Never throws, so that the caller still acknowledges the packets behind this packet.
	 */
	void acknowledge(Receipt receipt, int qos) {
		boolean written = false;
		if (this.epoch.isRetired()) {
			this.retransmissions.forget(receipt.packetId);
		}
		else {
			try {
				this.retransmissions.acknowledging(receipt.packetId);
				this.epoch.progress().acknowledged(receipt.packetId, receipt.repeated);
				written = (qos == 1) ? this.epoch.connection().pubAck(receipt.packetId, receipt.reasonCode())
						: this.epoch.connection().pubRec(receipt.packetId, receipt.reasonCode());
			}
			catch (Throwable ex) {
				unwritten(ex);
			}
		}
		SettlementResult result = written ? SettlementResult.WRITTEN : SettlementResult.STALE;
		if (receipt.finish(result)) {
			this.statistics.result(result);
		}
	}

	/**
	 * Closes the connection after an acknowledgement could not be written. Otherwise the
	 * broker would wait for the acknowledgement forever, since it redelivers only on a
	 * new connection.
	 */
	void unwritten(Throwable failure) {
		try {
			this.epoch.connection().close(Duration.ZERO, ReasonCodes.UNSPECIFIED_ERROR);
			logger.error("Session '{}': an acknowledgement could not be written. The connection ends, and what is not "
					+ "acknowledged is delivered again on the next one", this.settings.session(), failure);
		}
		catch (Throwable ex) {
			// The process is most likely out of memory. The error is ignored, so that the
			// caller continues with the next packets.
		}
	}

	/** Called for a packet that is never acknowledged on this connection. */
	void passedOver(Receipt receipt) {
		if (isEnding()) {
			this.retransmissions.forget(receipt.packetId);
		}
		else {
			this.retransmissions.compact(receipt.packetId);
		}
	}

	/**
	 * Asks for a new connection, on which the broker redelivers the messages that were
	 * left to it.
	 */
	public void requestRedelivery() {
		this.ports.recovery().request(this.epoch, REDELIVERY_SPACING);
	}

	public boolean hasLeftAny() {
		return this.leftBehind.isAny();
	}

	/**
	 * Called when a message is left to the broker because it exceeds our limits for
	 * unacknowledged messages.
	 */
	public synchronized void overflowed() {
		if (this.intake == Intake.OPEN) {
			this.intake = Intake.OVERFLOWED;
		}
	}

	/** Counts a message that is left to the broker on arrival, without being tracked. */
	@RunsOn(RunsOn.Kind.WIRE)
	public void refuse(int qos) {
		if (qos > 0) {
			this.refused.incrementAndGet();
		}
	}

	/**
	 * How many packets {@link #refuse} has counted. {@link #unsettled()} does not include
	 * them.
	 */
	public int refused() {
		return this.refused.get();
	}

	/** How many packets count against the window. */
	public int windowUsed() {
		return unsettled() + refused();
	}

	/** Describes {@link #windowUsed()} in words that complete "the window is". */
	public String windowUse() {
		int used = windowUsed();
		int likely = BrokerQuirks.likelyWindow(this.epoch.connAck(), this.receiveMaximum);
		int size = (used <= likely) ? likely : this.receiveMaximum;
		return Math.round(100.0 * used / size) + " % used (" + used + " of " + size + ")";
	}

	/** Called when the connection stops accepting deliveries. */
	public synchronized void quiesce() {
		this.intake = Intake.QUIESCED;
	}

	public boolean isQuiesced() {
		return this.intake == Intake.QUIESCED;
	}

	public boolean isEnding() {
		return isQuiesced() || this.epoch.isRetired() || this.stopping.getAsBoolean();
	}

	public long unsettledBytes() {
		return sum((receipt) -> {
			MqttDelivery delivery = receipt.delivery;
			return (delivery != null) ? InboundMemory.weight(delivery) : 0;
		});
	}

	/**
	 * The heap of the settled messages that are kept to recognize their retransmissions.
	 */
	public long settledBytes() {
		return this.exchanges.handledWeight()
				+ sum((receipt) -> receipt.isDone() ? this.retransmissions.weight(receipt.packetId) : 0);
	}

	/**
	 * If the settled messages occupy more heap than the limit, replaces them with their
	 * fingerprints.
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	public void compactSettled(long limit) {
		if (settledBytes() > limit) {
			this.exchanges.compactHandled();
			forEachUnreleased((receipt) -> {
				if (receipt.isDone()) {
					this.retransmissions.compact(receipt.packetId);
				}
			});
		}
	}

	private long sum(ToLongFunction<Receipt> bytes) {
		long[] total = { 0 };
		forEachUnreleased((receipt) -> total[0] += bytes.applyAsLong(receipt));
		return total[0];
	}

	/**
	 * Counts a stale settlement: a handler has ended after its packet was left to the
	 * broker.
	 */
	void tooLate(Receipt receipt) {
		this.statistics.result(SettlementResult.STALE);
		receipt.abandon();
	}

	/**
	 * Completes a future of the application on another thread. The future's callbacks may
	 * wait for a later acknowledgement. On the calling thread that could deadlock, since
	 * this thread may be the one that has to write that acknowledgement.
	 */
	void complete(CompletableFuture<SettlementResult> future, SettlementResult result) {
		this.ports.callers().execute(() -> future.complete(result));
	}

	/**
	 * How many packets have neither been acknowledged nor left to the broker.
	 */
	public int unreleased() {
		return this.qos1.unreleased() + this.qos2.unreleased();
	}

	/**
	 * Samples the traffic. A QoS 2 message occupies the broker's window until its PUBCOMP
	 * (MQTT 5, section 4.9), and a refused message until the connection ends.
	 */
	public InboundActivity activity() {
		int refused = (this.intake != Intake.OPEN) ? this.receiveMaximum : 0;
		return this.monitor.sample(refused + this.qos1.unreleased() + this.qos1.passedOver()
				+ Math.max(this.exchanges.onTheirWay(), this.qos2.unreleased() + this.qos2.passedOver()));
	}

	/**
	 * Counts a packet that is left to the broker before any handler has begun with it.
	 */
	void purged() {
		this.statistics.add(Event.STALE_PURGED);
	}

	/**
	 * Visits every packet that has neither been acknowledged nor left to the broker.
	 */
	public void forEachUnreleased(Consumer<Receipt> visitor) {
		this.qos1.forEachUnreleased(visitor);
		this.qos2.forEachUnreleased(visitor);
	}

	/** Leaves all unsettled packets to the broker, before we end the connection. */
	@RunsOn(RunsOn.Kind.SESSION)
	public void giveBack() {
		forEachUnreleased(Receipt::giveBack);
	}

	/** Ends all open settlements as {@code STALE} when the connection has ended. */
	@RunsOn(RunsOn.Kind.SESSION)
	public void retire() {
		forEachUnreleased((receipt) -> {
			this.retransmissions.forget(receipt.packetId);
			if (receipt.finish(SettlementResult.STALE)) {
				this.statistics.result(SettlementResult.STALE);
			}
			receipt.abandon();
		});
		this.exchanges.compact();
	}

	/**
	 * Called before a packet is settled or left to the broker. Either step may write
	 * acknowledgements.
	 */
	void beginRelease() {
		this.releasing.incrementAndGet();
	}

	void endRelease() {
		this.releasing.decrementAndGet();
	}

	/**
	 * Whether no unsettled packet has reached a handler, and no thread is about to write
	 * an acknowledgement. A DISCONNECT that is sent now therefore overtakes no
	 * acknowledgement.
	 */
	public boolean isIdle() {
		// A packet is first claimed by a handler, and then counted in "releasing" while
		// it is settled. The two conditions are checked in that order, so that a packet
		// which moves from one state to the other is not missed.
		return sum((receipt) -> receipt.isClaimed() ? 1 : 0) == 0 && this.releasing.get() == 0;
	}

	/**
	 * Adds this connection's unacknowledged messages to a snapshot.
	 * @param idle the snapshot of the router without a connection
	 */
	public RouterSnapshot snapshot(RouterSnapshot idle) {
		if (this.epoch.isRetired()) {
			return idle;
		}
		int unsettled = unsettled();
		return new RouterSnapshot(idle.pending(), idle.graceRemaining(), unsettled,
				RouteActivity.older(received(this.qos1), received(this.qos2)),
				(double) unsettled / this.receiveMaximum);
	}

	/** How many packets are unacknowledged, including those left to the broker. */
	public int unsettled() {
		return unreleased() + this.qos1.passedOver() + this.qos2.passedOver();
	}

	/**
	 * Returns a test for whether a packet that has just arrived may have filled the
	 * broker's own window, which can be smaller than ours. The signs are that no packet
	 * has followed, and that handlers are still working on other packets.
	 */
	public BooleanSupplier watchLastInWindow(Receipt last) {
		BooleanSupplier silent = this.monitor.watchSilence();
		return () -> silent.getAsBoolean() && sum((other) -> (other != last && other.isClaimed()) ? 1 : 0) > 0;
	}

	/** Whether our Receive Maximum is used up. */
	public boolean isFull() {
		return unsettled() >= this.receiveMaximum;
	}

	/**
	 * Whether the window counts as full. It does if our Receive Maximum is used up now.
	 * It also does if the window was full at the previous call, and an arrival has filled
	 * it again since. The second case matters under load, when each acknowledgement makes
	 * room for a moment.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	public boolean pollFull() {
		// A refilled window counts only while it is over half full. A batch or a burst
		// also fills the window repeatedly, but then the window empties in between.
		boolean full = isFull() || (this.window == Window.REFILLED && 2 * unsettled() > this.receiveMaximum);
		this.window = full ? Window.FULL : Window.OPEN;
		return full;
	}

	private static @Nullable Instant received(SettlementLine line) {
		MqttDelivery oldest = line.oldest();
		return (oldest != null) ? oldest.receivedAt() : null;
	}

	/**
	 * Which new messages are left to the broker: none, those beyond our limits, or all.
	 */
	private enum Intake {

		OPEN, OVERFLOWED, QUIESCED

	}

	/**
	 * The state of the window at the last {@link #pollFull()}, and whether an arrival has
	 * filled it again. To keep the normal path cheap, an arrival checks for a full window
	 * only in the state {@code FULL}.
	 */
	private enum Window {

		OPEN, FULL, REFILLED

	}

}
