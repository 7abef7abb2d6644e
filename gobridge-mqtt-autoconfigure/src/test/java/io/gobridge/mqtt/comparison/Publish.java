package io.gobridge.mqtt.comparison;

/**
 * Publishes a message, and ignores the result.
 *
 * @param durable whether it goes through the outbox in the handler's database
 */
record Publish(String name, boolean durable) implements Step {

	@Override
	public void run(Call call, int message) {
		call.run.publisher.publish(call.run, new Effect(call.id, message, this.name), this.durable);
	}

	@Override
	public String toString() {
		return this.name + (this.durable ? " durably" : "");
	}

}
