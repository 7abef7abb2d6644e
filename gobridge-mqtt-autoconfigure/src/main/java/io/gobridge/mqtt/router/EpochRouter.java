package io.gobridge.mqtt.router;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.router.RouterStatistics.Event;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one connection has delivered, and which acknowledgements we still owe the broker
 * for it. A new connection gets a new object, so that nothing has to be cleared.
 */
final class EpochRouter implements InboundFlow.OfEpoch {

	private static final Logger logger = LoggerFactory.getLogger(EpochRouter.class);

	/**
	 * How soon another reconnect may follow for messages that take up half the window.
	 */
	static final Duration FULL_SPACING = Duration.ofSeconds(1);

	private static final int[] NO_IDENTIFIERS = {};

	private final Router router;

	private final boolean rewritesDots;

	private final ConnectionEpoch epoch;

	private final RouterSettings settings;

	private final RouterStatistics statistics;

	private final Qos2Exchanges exchanges;

	private final Executor callers;

	private final SettlementLine qos1;

	private final SettlementLine qos2;

	private final LeftBehind leftBehind;

	private final Surplus.OfEpoch surplus;

	private final PoisonMessages poisons;

	private final RetransmissionFilter retransmissions;

	private final ReplyIntake replies;

	private final InboundActivityMonitor monitor;

	/** Whether messages beyond our bounds were left to the broker. */
	private volatile boolean overflowed;

	private volatile boolean quiesced;

	EpochRouter(Router router, ConnectionEpoch epoch, RouterSettings settings, RouterStatistics statistics,
			Qos2Exchanges exchanges, Surplus surplus, PoisonMessages poisons, RouterPorts ports, SessionClock clock,
			InboundActivityMonitor monitor) {
		this.monitor = monitor;
		this.rewritesDots = BrokerQuirks.rewritesDots(epoch.connAck());
		this.router = router;
		this.epoch = epoch;
		this.settings = settings;
		this.statistics = statistics;
		this.exchanges = exchanges;
		this.callers = ports.callers();
		this.leftBehind = new LeftBehind(settings.receiveMaximum(), router.loop(), monitor,
				() -> ports.recovery().request(epoch, FULL_SPACING));
		this.qos1 = settings.ackOrder().line(this, 1);
		this.qos2 = settings.ackOrder().line(this, 2);
		this.surplus = surplus.of(this);
		this.poisons = poisons;
		this.retransmissions = new RetransmissionFilter(epoch.connAck().protocol(), clock);
		this.replies = ports.replies();
	}

	ConnectionEpoch epoch() {
		return this.epoch;
	}

	LeftBehind leftBehind() {
		return this.leftBehind;
	}

	/**
	 * Writes the acknowledgement of a settled packet, unless the connection has ended.
	 * Never throws, or the thread that releases the line would not get to those behind
	 * it.
	 */
	void acknowledge(Receipt receipt, int qos) {
		boolean written = false;
		if (this.epoch.isRetired()) {
			this.retransmissions.forget(receipt.packetId);
		}
		else {
			try {
				this.retransmissions.acknowledging(receipt.packetId);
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
	 * The broker waits for an acknowledgement that does not come: on a new connection it
	 * delivers the message again.
	 */
	void unwritten(Throwable failure) {
		try {
			this.epoch.connection().close(Duration.ZERO, ReasonCodes.UNSPECIFIED_ERROR);
			logger.error("Session '{}': an acknowledgement could not be written. The connection ends, and what is not "
					+ "acknowledged is delivered again on the next one", this.settings.session(), failure);
		}
		catch (Throwable ex) {
			// Out of memory, most likely. The line continues, for what it is worth.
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

	boolean isEnding() {
		return this.quiesced || this.epoch.isRetired() || this.router.switchboard().isQuiesced();
	}

	long unsettledBytes() {
		return sum((receipt) -> {
			MqttDelivery delivery = receipt.delivery;
			return (delivery != null) ? InboundMemory.weight(delivery) : 0;
		});
	}

	/** Keeps only fingerprints of settled messages if they occupy more than a limit. */
	@RunsOn(RunsOn.Kind.WIRE)
	void compactSettled(long limit) {
		if (this.exchanges.handledWeight()
				+ sum((receipt) -> receipt.isDone() ? this.retransmissions.weight(receipt.packetId) : 0) > limit) {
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

	/** A handler has ended after its packet was given back. */
	void tooLate(Receipt receipt) {
		this.statistics.result(SettlementResult.STALE);
		receipt.abandon();
	}

	/**
	 * Completes a future of the application. Its callbacks may do anything, even wait for
	 * another acknowledgement, which the calling thread may be about to write.
	 */
	void complete(CompletableFuture<SettlementResult> future, SettlementResult result) {
		try {
			this.callers.execute(() -> future.complete(result));
		}
		catch (RejectedExecutionException ex) {
			// The threads of the session have ended before it.
			future.completeAsync(() -> result);
		}
	}

	/**
	 * Takes packets even beyond our Receive Maximum: HiveMQ CE exceeds it by a few
	 * messages under load, and several times when it resumes a session with a backlog.
	 * Acknowledging and dropping a surplus that a route wants would lose it; if it
	 * becomes too much, it is left to the broker.
	 */
	@Override
	@RunsOn(RunsOn.Kind.WIRE)
	public void accept(MqttDelivery received, int packetId, int[] identifiers) {
		MqttDelivery delivery = this.router.restoreTopic(received, this.rewritesDots);
		// RabbitMQ sends one copy, and omits the identifier of a filter with dots.
		int[] subscriptionIdentifiers = (delivery == received) ? identifiers : NO_IDENTIFIERS;
		if (this.quiesced) {
			// The reconnect waits for handlers, which may wait for this reply.
			this.replies.take(delivery);
			this.router.switchboard().refuse(delivery.qos());
			return;
		}
		if (delivery.qos() == 0) {
			this.router.switchboard().dispatch(delivery, null, subscriptionIdentifiers);
			return;
		}
		if (!admit(delivery, packetId, null)) {
			return;
		}
		if (delivery.qos() == 1) {
			Receipt receipt = new Receipt(this.epoch, packetId, this.qos1, delivery);
			this.qos1.append(receipt);
			this.router.switchboard().dispatch(delivery, receipt, subscriptionIdentifiers);
		}
		else {
			acceptQos2(delivery, packetId, subscriptionIdentifiers);
		}
		this.monitor.arrived();
		this.router.accepted();
	}

	/**
	 * Deals with retransmissions and with messages over the memory limit.
	 * @return whether the caller has to process the message
	 */
	private boolean admit(MqttDelivery delivery, int packetId, @Nullable PoisonMessage poison) {
		if (this.retransmissions.isRetransmission(delivery, packetId)) {
			return false;
		}
		boolean admitted = this.surplus.admits(delivery);
		// The handlers that have to make room may be waiting for this reply.
		boolean reply = !admitted && poison == null && this.replies.take(delivery);
		if (!admitted && this.settings.durable()) {
			this.overflowed = true;
			this.router.switchboard().refuse(delivery.qos());
			return false;
		}
		this.retransmissions.accepted(delivery, packetId);
		if (admitted || reply) {
			return true;
		}
		this.monitor.arrived();
		this.surplus.awaitStored(
				this.poisons.overflow(delivery, (poison != null) ? poison.payloadSize() : delivery.payload().length));
		SettlementLine line = (delivery.qos() == 1) ? this.qos1 : this.qos2;
		if (delivery.qos() == 2) {
			this.exchanges.of(packetId, delivery).handled();
		}
		Receipt receipt = new Receipt(this.epoch, packetId, line, delivery);
		line.append(receipt);
		receipt.settle();
		return false;
	}

	/**
	 * A PUBLISH that a broker sends again after a reconnect carries the packet identifier
	 * of the first one (MQTT 5, section 4.4). While its handler runs, or once it has run,
	 * only the PUBREC is owed again.
	 */
	private void acceptQos2(MqttDelivery delivery, int packetId, int[] subscriptionIdentifiers) {
		Qos2Exchange exchange = this.exchanges.of(packetId, delivery);
		Receipt receipt = new Qos2Receipt(this.epoch, packetId, this.qos2, delivery, exchange,
				(left, of) -> left(left, of, subscriptionIdentifiers));
		this.qos2.append(receipt);
		if (exchange.take(receipt)) {
			this.router.switchboard().dispatch(delivery, receipt, subscriptionIdentifiers);
		}
	}

	private void left(Receipt receipt, Qos2Exchange exchange, int[] subscriptionIdentifiers) {
		Receipt joined = exchange.left(receipt);
		MqttDelivery delivery = (joined != null) ? joined.delivery : null;
		// Not if its own connection has ended too: nobody would take it to a route, or
		// drop it. The broker delivers it again.
		if (joined != null && delivery != null && !joined.purge() && !joined.isPurged()) {
			this.router.switchboard().dispatch(delivery, joined, subscriptionIdentifiers);
		}
	}

	/**
	 * How many packets have neither been acknowledged nor left to the broker.
	 */
	int unreleased() {
		return this.qos1.unreleased() + this.qos2.unreleased();
	}

	/**
	 * Samples the traffic. A QoS 2 message occupies the broker's window until its PUBCOMP
	 * (MQTT 5, section 4.9), and a refused one until the connection ends.
	 */
	InboundActivity activity() {
		int refused = (this.quiesced || this.overflowed) ? this.settings.receiveMaximum() : 0;
		return this.monitor.sample(refused + this.qos1.unreleased() + this.qos1.passedOver()
				+ Math.max(this.exchanges.onTheirWay(), this.qos2.unreleased() + this.qos2.passedOver()));
	}

	@Override
	@RunsOn(RunsOn.Kind.WIRE)
	public void poison(PoisonMessage message) {
		int qos = message.delivery().qos();
		if (qos > 0) {
			this.monitor.arrived();
		}
		if (this.quiesced) {
			this.router.switchboard().refuse(qos);
		}
		else if (qos == 0 || message.packetId() == 0) {
			this.poisons.drop(message);
		}
		else if (!admit(message.delivery(), message.packetId(), message)) {
			return;
		}
		else if (qos == 1) {
			// No failure code: Azure Event Grid would end the connection.
			Receipt receipt = new Receipt(this.epoch, message.packetId(), this.qos1, message.delivery());
			this.qos1.append(receipt);
			giveUp(receipt, message);
		}
		else {
			poisonQos2(message);
		}
	}

	/**
	 * A PUBREC with an error ends the exchange, and no PUBREL follows (MQTT 5, section
	 * 4.3.3), so nothing is remembered of it. Otherwise it is treated like any other
	 * message: it may come again on the next connection while its dead letter is being
	 * written.
	 */
	private void poisonQos2(PoisonMessage message) {
		if (ReasonCodes.isError(message.reasonCode())) {
			this.exchanges.release(message.packetId());
			Receipt receipt = new PoisonReceipt(this.epoch, message, this.qos2);
			this.qos2.append(receipt);
			giveUp(receipt, message);
			return;
		}
		Qos2Exchange exchange = this.exchanges.of(message.packetId(), message.delivery());
		Receipt receipt = new Qos2Receipt(this.epoch, message.packetId(), this.qos2, message.delivery(), exchange,
				(left, of) -> {
					Receipt joined = of.left(left);
					if (joined != null && !joined.purge()) {
						giveUp(joined, message);
					}
				});
		this.qos2.append(receipt);
		if (exchange.take(receipt)) {
			giveUp(receipt, message);
		}
	}

	private void giveUp(Receipt receipt, PoisonMessage message) {
		if (!receipt.claim()) {
			return;
		}
		this.poisons.giveUp(message, () -> !receipt.epoch.isRetired()).whenComplete((done, failure) -> {
			if (failure == null) {
				receipt.settle();
			}
			else {
				receipt.leave();
			}
		});
	}

	@Override
	@RunsOn(RunsOn.Kind.WIRE)
	public void released(int packetId) {
		this.monitor.arrived();
		boolean known = this.exchanges.release(packetId);
		this.epoch.connection().pubComp(packetId, known ? 0 : ReasonCodes.PACKET_IDENTIFIER_NOT_FOUND);
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void quiesce() {
		this.quiesced = true;
		this.router.quiesced();
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void giveBack() {
		forEachUnreleased(Receipt::giveBack);
	}

	/** A packet goes back to the broker before any handler has begun with it. */
	void purged() {
		this.statistics.add(Event.STALE_PURGED);
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void retired() {
		this.router.retired(this);
		forEachUnreleased(this::retire);
		this.exchanges.compact();
	}

	private void retire(Receipt receipt) {
		this.retransmissions.forget(receipt.packetId);
		if (receipt.finish(SettlementResult.STALE)) {
			this.statistics.result(SettlementResult.STALE);
		}
		receipt.abandon();
	}

	/**
	 * Visits every packet that has neither been acknowledged nor left to the broker.
	 */
	void forEachUnreleased(Consumer<Receipt> visitor) {
		this.qos1.forEachUnreleased(visitor);
		this.qos2.forEachUnreleased(visitor);
	}

	/**
	 * Whether no handler has begun with a packet that is not settled yet.
	 */
	boolean isIdle() {
		Busy busy = new Busy();
		forEachUnreleased(busy::look);
		return !busy.found;
	}

	/**
	 * Adds what this connection has delivered.
	 * @param idle the router without any connection
	 */
	RouterSnapshot snapshot(RouterSnapshot idle) {
		if (this.epoch.isRetired()) {
			return idle;
		}
		int unsettled = unsettled();
		return new RouterSnapshot(idle.pending(), idle.graceRemaining(), unsettled,
				older(received(this.qos1), received(this.qos2)), (double) unsettled / this.settings.receiveMaximum());
	}

	private int unsettled() {
		return unreleased() + this.qos1.passedOver() + this.qos2.passedOver();
	}

	/**
	 * Returns a test for whether a packet that has just arrived may have filled a window
	 * smaller than ours: nothing has followed it, and handlers hold others.
	 */
	BooleanSupplier watchLastInWindow(Receipt last) {
		BooleanSupplier silent = this.monitor.watchSilence();
		return () -> silent.getAsBoolean() && sum((other) -> (other != last && other.isClaimed()) ? 1 : 0) > 0;
	}

	/** Whether our Receive Maximum is used up. */
	boolean isFull() {
		return unsettled() >= this.settings.receiveMaximum();
	}

	private static @Nullable Instant received(SettlementLine line) {
		MqttDelivery oldest = line.oldest();
		return (oldest != null) ? oldest.receivedAt() : null;
	}

	static @Nullable Instant older(@Nullable Instant one, @Nullable Instant other) {
		if (one == null || other == null) {
			return (one != null) ? one : other;
		}
		return one.isBefore(other) ? one : other;
	}

	private static final class Busy {

		private boolean found;

		void look(Receipt receipt) {
			this.found |= receipt.isClaimed();
		}

	}

}
