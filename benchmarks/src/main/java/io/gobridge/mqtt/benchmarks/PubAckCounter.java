package io.gobridge.mqtt.benchmarks;

/** Counts the PUBACK packets that an MQTT client writes to its sockets. */
final class PubAckCounter extends ObservedSockets {

	private static final int PUBACK = 0x40;

	private final SharedCounter count;

	PubAckCounter(SharedCounter count) {
		this.count = count;
	}

	@Override
	Observer observer() {
		return new Packets();
	}

	private final class Packets implements Observer {

		/**
		 * How many bits of the current packet's Remaining Length were read, or -1 outside
		 * that field.
		 */
		private int shift = -1;

		private int remaining;

		@Override
		public void sending(byte[] bytes, int from, int length) {
			int found = 0;
			for (int i = from; i < from + length; i++) {
				if (this.shift >= 0) {
					this.remaining |= (bytes[i] & 127) << this.shift;
					this.shift = (bytes[i] < 0) ? this.shift + 7 : -1;
				}
				else if (this.remaining > 0) {
					this.remaining--;
				}
				else {
					this.shift = 0;
					found += (bytes[i] == PUBACK) ? 1 : 0;
				}
			}
			PubAckCounter.this.count.add(found);
		}

	}

}
