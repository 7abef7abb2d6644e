package io.gobridge.mqtt.benchmarks;

import java.util.Locale;

/**
 * The traffic of one measurement.
 *
 * @param payloadSize the bytes of a message
 * @param devices how many topics are used in turn
 * @param ahead how many messages may be sent and not yet done
 */
record Input(int payloadSize, int devices, int ahead) {

	Input withAhead(int ahead) {
		return new Input(this.payloadSize, this.devices, ahead);
	}

	@Override
	public String toString() {
		return String.format(Locale.ROOT, "%,d bytes, %,d topic(s), %,d at a time", this.payloadSize, this.devices,
				this.ahead);
	}

}
