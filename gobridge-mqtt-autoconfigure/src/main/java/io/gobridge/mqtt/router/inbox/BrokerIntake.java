package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

import io.gobridge.mqtt.inbox.queue.IntakeCallback;
import io.gobridge.mqtt.router.settlement.Receipt;

/**
 * The inbox's callback for a QoS 1 or 2 message. Once the message is stored, this
 * callback settles the {@link Receipt} on behalf of each route that reads the message
 * from the inbox. The message can then be acknowledged to the broker.
 */
final class BrokerIntake implements IntakeCallback {

	private final Receipt receipt;

	private final int routes;

	private final List<LongConsumer> arrivals;

	private final AtomicLong unstoredBytes;

	private int weight;

	/**
	 * Adds the message's heap size to {@code unstoredBytes}, until the inbox has stored,
	 * refused or dropped the message.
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
		// Subtracts the weight only once. After a database failover, the reopened inbox
		// calls this method again.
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
