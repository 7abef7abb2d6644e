package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.function.LongConsumer;

import io.gobridge.mqtt.inbox.queue.IntakeCallback;
import io.gobridge.mqtt.router.settlement.Receipt;

/** What the broker is owed for a message, on behalf of some of its routes. */
record BrokerIntake(Receipt receipt, int routes, List<LongConsumer> arrivals) implements IntakeCallback {

	@Override
	public boolean isStale() {
		return this.receipt.isStale();
	}

	@Override
	public boolean claim() {
		return !this.receipt.isStale() && this.receipt.claim();
	}

	@Override
	public void numbered(long sequence) {
		this.arrivals.forEach((arrival) -> arrival.accept(sequence));
	}

	@Override
	public void stored() {
		for (int i = 0; i < this.routes; i++) {
			this.receipt.settledByRoute();
		}
	}

	@Override
	public void refused() {
		this.receipt.leave();
	}

}
