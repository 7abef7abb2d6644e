package io.gobridge.mqtt.model;

import java.nio.ByteBuffer;
import java.time.Instant;

import io.gobridge.mqtt.message.BareDelivery;
import io.gobridge.mqtt.message.MqttDelivery;

/**
 * A simulated device's message in a {@link FleetRun}, and its state. The {@code key}
 * identifies the device.
 */
final class FleetMessage {

	final int number;

	final int key;

	final Kind kind;

	/**
	 * The time from which this message's wait is measured. {@code busyBefore} is the
	 * handler's total busy time at that moment.
	 */
	long since;

	long busyBefore;

	/**
	 * How many messages of the same device were ahead of this one at {@link #since}.
	 * {@code badAhead} counts the bad ones among them.
	 */
	int ahead;

	int badAhead;

	boolean failed;

	/** Whether a later message of the same device has succeeded or failed. */
	boolean passed;

	boolean ended;

	FleetMessage(int number, int key, Kind kind) {
		this.number = number;
		this.key = key;
		this.kind = kind;
	}

	MqttDelivery deliver(Instant now) {
		return new Delivery("s/" + this.key, ByteBuffer.allocate(4).putInt(this.number).array(), 1, false, now);
	}

	static int numberOf(MqttDelivery delivery) {
		return ByteBuffer.wrap(delivery.payload()).getInt();
	}

	@Override
	public String toString() {
		return this.kind + " s/" + this.key + "@" + this.number;
	}

	enum Kind {

		GOOD,

		/**
		 * The handler throws an exception from which the engine cannot tell a bad message
		 * from an outage.
		 */
		BAD,

		/** The handler throws an exception that is not retryable. */
		OWN_FAULT

	}

	private record Delivery(String topic, byte[] payload, int qos, boolean duplicate,
			Instant receivedAt) implements BareDelivery {

		@Override
		public String session() {
			return "model";
		}

	}

}
