package io.gobridge.mqtt.router.settlement;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * The unacknowledged packets of one QoS of one epoch, and the order in which their
 * acknowledgements are sent. Packets are appended by the wire thread and settled by any
 * thread.
 */
abstract class SettlementLine {

	final AcknowledgmentTracker connection;

	final int qos;

	private final AtomicInteger passedOver = new AtomicInteger();

	SettlementLine(AcknowledgmentTracker connection, int qos) {
		this.connection = connection;
		this.qos = qos;
	}

	/**
	 * Appends a packet.
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	abstract void append(Receipt receipt);

	/**
	 * A packet of this line has been settled, or is left to the broker and not waited
	 * for: releases every acknowledgement that may be sent now.
	 * @param receipt the packet, reported once
	 */
	abstract void done(Receipt receipt);

	/** Acknowledges a packet whose turn has come, or passes over one that was left. */
	final void release(Receipt receipt) {
		if (receipt.isSettled()) {
			this.connection.acknowledge(receipt, this.qos);
		}
		else {
			this.passedOver.incrementAndGet();
			this.connection.passedOver(receipt);
		}
	}

	/**
	 * How many packets have been appended and neither acknowledged nor left.
	 */
	abstract int unreleased();

	/**
	 * How many of those that the line has passed are left to the broker and take up room
	 * in our Receive Maximum.
	 */
	final int passedOver() {
		return this.passedOver.get();
	}

	/**
	 * The delivery that has waited longest, or {@code null}.
	 */
	abstract @Nullable MqttDelivery oldest();

	/**
	 * Visits every packet that has not been released, in order of receipt.
	 */
	abstract void forEachUnreleased(Consumer<Receipt> visitor);

}
