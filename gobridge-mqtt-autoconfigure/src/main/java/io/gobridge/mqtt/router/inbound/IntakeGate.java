package io.gobridge.mqtt.router.inbound;

import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.PoisonMessage;

/**
 * Refuses the QoS 1 and QoS 2 messages of one connection once this gate is closed. The
 * thread that closes the gate can ask whether the reader thread is still processing a
 * message that entered earlier. Without that check, such a message could be stored too
 * late to be acknowledged, and would be handled twice.
 */
final class IntakeGate implements InboundFlow.OfEpoch {

	private final InboundPacketHandler packets;

	private final BooleanSupplier closed;

	/**
	 * The reader sets this flag before it reads {@link #closed}. So either the reader
	 * sees that the gate is closed, or the closing thread sees this flag.
	 */
	private volatile boolean passing;

	IntakeGate(InboundPacketHandler packets, BooleanSupplier closed) {
		this.packets = packets;
		this.closed = closed;
	}

	/**
	 * Whether the reader thread may still be processing a QoS 1 or 2 message that has
	 * entered the gate.
	 */
	boolean isPassing() {
		return this.passing;
	}

	@Override
	public void accept(MqttDelivery delivery, int packetId, int[] subscriptionIdentifiers) {
		try {
			if (enter(delivery.qos())) {
				this.packets.accept(delivery, packetId, subscriptionIdentifiers);
			}
		}
		finally {
			this.passing = false;
		}
	}

	@Override
	public void poison(PoisonMessage message) {
		try {
			if (enter(message.delivery().qos())) {
				this.packets.poison(message);
			}
		}
		finally {
			this.passing = false;
		}
	}

	private boolean enter(int qos) {
		if (qos == 0) {
			return true;
		}
		this.passing = true;
		if (this.closed.getAsBoolean()) {
			this.packets.refuse(qos);
			return false;
		}
		return true;
	}

	@Override
	public void released(int packetId) {
		this.packets.released(packetId);
	}

	@Override
	public void quiesce() {
		this.packets.quiesce();
	}

	@Override
	public void giveBack() {
		this.packets.giveBack();
	}

	@Override
	public void retired() {
		this.packets.retired();
	}

}
