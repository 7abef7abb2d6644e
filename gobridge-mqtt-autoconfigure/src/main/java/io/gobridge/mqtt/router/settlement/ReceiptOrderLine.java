package io.gobridge.mqtt.router.settlement;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Releases acknowledgements in the order of receipt (MQTT 5, section 4.6): the head of
 * the line goes first. What is left to the broker is passed over: the order applies to
 * packets that are sent, and one that never is does not hold up the others.
 * <p>
 * A linked list with one producer, the wire thread. The thread that settles also
 * releases, unless another is already doing so, which then looks again: {@link #work}
 * counts the calls that the releasing thread has not seen yet. No thread ever waits for
 * another.
 */
final class ReceiptOrderLine extends SettlementLine {

	private final AtomicInteger work = new AtomicInteger();

	/** The last packet; written by the wire thread only. */
	private volatile Receipt tail;

	/** The last packet that was released; written by the releasing thread only. */
	private volatile Receipt released;

	ReceiptOrderLine(AcknowledgmentTracker connection, int qos) {
		super(connection, qos);
		Receipt anchor = new Receipt(connection.epoch(), 0, this, null);
		this.tail = anchor;
		this.released = anchor;
	}

	@Override
	void append(Receipt receipt) {
		Receipt last = this.tail;
		receipt.position = last.position + 1;
		this.tail = receipt;
		last.next = receipt;
	}

	@Override
	void done(Receipt receipt) {
		if (receipt.epoch.isRetired()) {
			// Nothing is sent any more. In line it would wait for those ahead of it,
			// which may never be settled.
			if (receipt.isSettled()) {
				this.connection.acknowledge(receipt, this.qos);
			}
			return;
		}
		if (this.work.getAndIncrement() != 0) {
			return;
		}
		int seen = 1;
		boolean finished = false;
		try {
			do {
				releaseDone();
				seen = this.work.addAndGet(-seen);
			}
			while (seen != 0);
			finished = true;
		}
		finally {
			if (!finished) {
				// An Error, such as a stack overflow in the thread that settled here: the
				// next one continues.
				this.work.set(0);
			}
		}
	}

	private void releaseDone() {
		Receipt next = after(this.released);
		while (next != null && next.isDone()) {
			// Counted before it is written: the broker answers an acknowledgement with
			// the next message at once, and must not seem to exceed our Receive Maximum.
			Receipt before = this.released;
			this.released = next;
			// A dead receipt in the old generation would otherwise keep all later ones
			// alive through young collections.
			before.next = before;
			release(next);
			next = after(next);
		}
	}

	/** Continues at the head if the given receipt has left the line meanwhile. */
	private @Nullable Receipt after(Receipt receipt) {
		Receipt from = receipt;
		Receipt next = from.next;
		while (next == from) {
			from = this.released;
			next = from.next;
		}
		return next;
	}

	@Override
	int unreleased() {
		return this.tail.position - this.released.position;
	}

	@Override
	@Nullable MqttDelivery oldest() {
		for (Receipt receipt = after(this.released); receipt != null; receipt = after(receipt)) {
			MqttDelivery delivery = receipt.delivery;
			if (delivery != null || !receipt.isDone()) {
				return delivery;
			}
		}
		return null;
	}

	@Override
	void forEachUnreleased(Consumer<Receipt> visitor) {
		for (Receipt receipt = after(this.released); receipt != null; receipt = after(receipt)) {
			visitor.accept(receipt);
		}
	}

}
