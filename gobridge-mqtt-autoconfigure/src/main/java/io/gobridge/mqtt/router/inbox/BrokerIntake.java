package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

import io.gobridge.mqtt.inbox.queue.IntakeCallback;
import io.gobridge.mqtt.router.settlement.Receipt;

/** What the broker is owed for a message, on behalf of some of its routes. */
final class BrokerIntake implements IntakeCallback {

	private final Receipt receipt;

	private final int routes;

	private final List<LongConsumer> arrivals;

	private final AtomicLong unstoredBytes;

	private int weight;

	/**
	 * Adds the message's weight to {@code unstoredBytes}, until the inbox is done with
	 * it.
	 */
	BrokerIntake(Receipt receipt, int routes, List<LongConsumer> arrivals, int weight, AtomicLong unstoredBytes) {
		this.receipt = receipt;
		this.routes = routes;
		this.arrivals = arrivals;
		this.weight = weight;
		this.unstoredBytes = unstoredBytes;
		unstoredBytes.addAndGet(weight);
	}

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
		this.unstoredBytes.addAndGet(-this.weight);
		// After a failover, the next inbox numbers the message again.
		this.weight = 0;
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
