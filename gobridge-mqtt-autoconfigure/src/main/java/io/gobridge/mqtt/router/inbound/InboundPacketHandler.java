package io.gobridge.mqtt.router.inbound;

import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.failure.PoisonMessages;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.settlement.Receipt;
import io.gobridge.mqtt.router.support.BrokerQuirks;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.ReplyIntake;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.traffic.ArrivalLog;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;

/**
 * Receives the packets of one connection. It filters out retransmissions and messages
 * over the memory limit, and passes the rest to the tracker and the dispatcher.
 * <p>
 * A reply here is the answer to a request that the application has sent.
 */
final class InboundPacketHandler implements InboundFlow.OfEpoch {

	private static final int[] NO_IDENTIFIERS = {};

	private final AcknowledgmentTracker tracker;

	private final InboundMessageDispatcher dispatcher;

	private final Surplus.OfEpoch surplus;

	private final PoisonMessages poisons;

	private final ScaleInDrain scaleIn;

	private final Consumer<AcknowledgmentTracker> ended;

	private final ReplyIntake replies;

	private final @Nullable BrokerDropCheck drops;

	private final InboundMemory memory;

	private final boolean durable;

	private final boolean rewritesDots;

	InboundPacketHandler(RouterContext context, AcknowledgmentTracker tracker, InboundMessageDispatcher dispatcher,
			Surplus surplus, PoisonMessages poisons, ScaleInDrain scaleIn, Consumer<AcknowledgmentTracker> ended,
			@Nullable BrokerDropCheck drops) {
		this.drops = drops;
		this.ended = ended;
		this.tracker = tracker;
		this.dispatcher = dispatcher;
		this.surplus = surplus.of(tracker);
		this.poisons = poisons;
		this.scaleIn = scaleIn;
		this.replies = context.ports().replies();
		this.memory = context.settings().memory();
		this.durable = context.settings().durable();
		this.rewritesDots = BrokerQuirks.rewritesDots(tracker.epoch().connAck());
	}

	ConnectionEpoch epoch() {
		return this.tracker.epoch();
	}

	/**
	 * Accepts packets even beyond our Receive Maximum. HiveMQ CE exceeds the Receive
	 * Maximum by a few messages under load, and several times over when it resumes a
	 * session with a backlog. Acknowledging and dropping such packets would lose them. In
	 * a durable session, packets beyond our limits on unacknowledged messages stay
	 * unacknowledged, so that the broker redelivers them.
	 */
	@Override
	@RunsOn(RunsOn.Kind.WIRE)
	public void accept(MqttDelivery received, int packetId, int[] named) {
		try {
			take(received, packetId, named);
		}
		finally {
			this.surplus.dispatched();
			watchForDrops(received, packetId);
		}
	}

	private void watchForDrops(MqttDelivery delivery, int packetId) {
		if (this.drops != null) {
			this.drops.arrived(delivery, packetId);
		}
	}

	private void take(MqttDelivery received, int packetId, int[] named) {
		MqttDelivery delivery = this.dispatcher.restoreTopic(received, this.rewritesDots);
		// Ignores the Subscription Identifiers if RabbitMQ has turned the topic's dots
		// into slashes. They are incomplete then: RabbitMQ sends only one copy, and omits
		// the identifiers of filters that contain dots.
		int[] identifiers = (delivery == received) ? named : NO_IDENTIFIERS;
		if (ArrivalLog.isEnabled()) {
			ArrivalLog.arrived(delivery,
					this.dispatcher.table()
						.wanting(delivery, identifiers)
						.stream()
						.map((to) -> to.route().id())
						.toList());
		}
		this.scaleIn.arrived(delivery);
		if (this.tracker.isQuiesced()) {
			// The connection is closing, but a reply is still passed to its request. The
			// close waits for running handlers, and a handler may be waiting for this
			// reply.
			this.replies.take(delivery);
			this.tracker.refuse(delivery.qos());
			this.dispatcher.storeOrRefuse(delivery, identifiers);
		}
		else if (delivery.qos() == 0) {
			this.surplus.awaitRoomForQos0(delivery);
			this.dispatcher.dispatch(delivery, null, identifiers);
		}
		else if (admit(delivery, packetId, null)) {
			if (delivery.qos() == 1) {
				this.dispatcher.dispatch(delivery, this.tracker.addQos1(delivery, packetId), identifiers);
			}
			else {
				this.tracker.addQos2(delivery, packetId,
						(copy, receipt) -> this.dispatcher.dispatch(copy, receipt, identifiers));
			}
			this.tracker.arrived();
			this.dispatcher.accepted();
		}
	}

	/**
	 * Deals with retransmissions and with messages over the memory limit.
	 * @return whether the caller has to process the message
	 */
	private boolean admit(MqttDelivery delivery, int packetId, @Nullable PoisonMessage poison) {
		if (this.tracker.isRetransmission(delivery, packetId)) {
			return false;
		}
		if (this.surplus.admits(delivery)) {
			return true;
		}
		// Even at the memory limit, a reply is passed to its request. Memory is freed
		// only when handlers finish, and a handler may be waiting for this reply.
		boolean reply = poison == null && this.replies.take(delivery);
		if (this.durable) {
			this.tracker.overflowed();
			refuse(delivery.qos());
			return false;
		}
		if (!reply) {
			this.tracker.arrived();
			int size = (poison != null) ? poison.payloadSize() : delivery.payload().length;
			this.surplus.awaitStored(this.poisons.overflow(delivery, size)::isDone);
			this.tracker.addSettled(delivery, packetId);
		}
		return reply;
	}

	@Override
	@RunsOn(RunsOn.Kind.WIRE)
	public void poison(PoisonMessage message) {
		try {
			takePoison(message);
		}
		finally {
			this.surplus.dispatched();
			watchForDrops(message.delivery(), message.packetId());
		}
	}

	private void takePoison(PoisonMessage message) {
		MqttDelivery delivery = message.delivery();
		if (ArrivalLog.isEnabled()) {
			ArrivalLog.refused(delivery, message.payloadSize(), message.problem());
		}
		this.dispatcher.table()
			.matching(delivery.topic())
			.forEach((route) -> route.traffic().refused(delivery, message.payloadSize()));
		this.scaleIn.arrived(delivery);
		if (delivery.qos() > 0) {
			this.tracker.arrived();
		}
		if (this.tracker.isQuiesced()) {
			refuse(delivery.qos());
		}
		else if (delivery.qos() == 0 || message.packetId() == 0) {
			this.poisons.drop(message);
		}
		else if (admit(delivery, message.packetId(), message)) {
			if (delivery.qos() == 1) {
				// The PUBACK gets no error reason code, since Azure Event Grid would end
				// the connection.
				giveUp(this.tracker.addQos1(delivery, message.packetId()), message);
			}
			else if (ReasonCodes.isError(message.reasonCode())) {
				giveUp(this.tracker.addRefused(message), message);
			}
			else {
				// Tracked as a QoS 2 exchange, since the message may come again on the
				// next connection while its dead letter is being written.
				this.tracker.addQos2(delivery, message.packetId(), (copy, receipt) -> giveUp(receipt, message));
			}
			// Waits for the dead letters to be stored. Otherwise a burst of poison
			// messages would arrive faster than the disk stores them. The session would
			// reach the memory limit, and have to reconnect.
			this.surplus.awaitStored(() -> this.poisons.inboxBytes() <= this.memory.bufferLimit());
		}
	}

	/** Leaves a message to the broker without tracking it, or drops it at QoS 0. */
	void refuse(int qos) {
		this.tracker.refuse(qos);
		this.dispatcher.refuse(qos);
	}

	private void giveUp(Receipt receipt, PoisonMessage message) {
		if (!receipt.claim()) {
			return;
		}
		this.poisons.giveUp(message, receipt::isOwed).whenComplete((done, failure) -> {
			if (failure == null) {
				receipt.settle();
			}
			else {
				receipt.leave();
			}
		});
	}

	@Override
	public void released(int packetId) {
		this.tracker.released(packetId);
		if (this.drops != null) {
			this.drops.released();
		}
	}

	@Override
	public void quiesce() {
		this.tracker.quiesce();
		this.dispatcher.leaveDoubtful();
	}

	@Override
	public void giveBack() {
		this.tracker.giveBack();
	}

	@Override
	public void retired() {
		this.ended.accept(this.tracker);
		this.dispatcher.retired(this.tracker);
		this.tracker.retire();
	}

}
