package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.IntakeCallback;
import io.gobridge.mqtt.inbox.queue.Qos0Callback;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterStatistics.Shed;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.session.ProblemKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores QoS 0 messages in the inbox, and reports the messages that have to be dropped.
 * The Receive Maximum does not limit QoS 0 messages, so they count against the heap
 * budget for QoS 0 until they are on disk. This class never blocks the connection's
 * reader, since a broker drops QoS 0 messages for a client that reads slowly. Only a
 * large message waits for room, before it gets here.
 */
final class Qos0Intake {

	private static final Logger logger = LoggerFactory.getLogger(Qos0Intake.class);

	/**
	 * The report of dropped messages ends when no message was dropped for this long, and
	 * the cause of the drops is gone.
	 */
	private static final Duration QUIET = Duration.ofSeconds(5);

	private final RouterContext context;

	private final Inbox inbox;

	private final InboundMemory.Account memory;

	private final DropReport full;

	private final DropReport behind;

	/**
	 * Guards the drop reports, so that ending a report cannot cancel a report that has
	 * just begun.
	 */
	private final Mutex lock = new Mutex();

	private boolean closed;

	Qos0Intake(RouterContext context, Inbox inbox) {
		this.context = context;
		this.inbox = inbox;
		this.memory = context.settings().memory().newAccount();
		this.full = new DropReport(Shed.INBOX_FULL, "the inbox has no room for them; they may fill four fifths of it",
				"Find the route with the backlog, make room on the volume, or raise " + context.keys().common()
						+ "inbox.max-size.",
				inbox::isFullForQos0);
		this.behind = new DropReport(Shed.INBOX_QUEUE_FULL,
				"they come faster than the inbox writes them, and their share of the heap is used up",
				"Check the disk, or raise the heap.", inbox::isBlocked);
	}

	void append(MqttDelivery message, int[] identifiers, List<QueueKey> keys, List<LongConsumer> arrivals) {
		int charge = this.memory.charge(message);
		if (charge == InboundMemory.Account.REFUSED) {
			arrivals.forEach((arrival) -> arrival.accept(IntakeCallback.NOT_STORED));
			this.behind.dropped();
		}
		else {
			this.inbox.append(message, identifiers, keys, new Charge(charge, arrivals));
		}
	}

	/** Ends the drop reports when the inbox closes. */
	void close() {
		this.lock.run(() -> {
			this.closed = true;
			this.full.end();
			this.behind.end();
		});
	}

	/**
	 * The callback of one message. It returns the message's bytes to the heap budget once
	 * the message is stored or dropped.
	 */
	private final class Charge implements Qos0Callback {

		private final int bytes;

		private final List<LongConsumer> arrivals;

		Charge(int bytes, List<LongConsumer> arrivals) {
			this.bytes = bytes;
			this.arrivals = arrivals;
		}

		@Override
		public void numbered(long sequence) {
			this.arrivals.forEach((arrival) -> arrival.accept(sequence));
		}

		@Override
		public void stored() {
			release();
		}

		@Override
		public void dropped() {
			release();
			Qos0Intake.this.full.dropped();
		}

		@Override
		public void refused() {
			release();
			Qos0Intake.this.context.statistics().shed(Shed.CLOSING);
		}

		private void release() {
			if (this.bytes != 0) {
				Qos0Intake.this.memory.release(this.bytes);
			}
		}

	}

	/** Reports the session as degraded while messages are dropped for one cause. */
	private final class DropReport {

		private final Shed cause;

		private final String problem;

		private final String remedy;

		private final BooleanSupplier persists;

		/**
		 * The messages dropped since the report began, or 0 if there is no report.
		 * Guarded by the lock.
		 */
		private long dropped;

		DropReport(Shed cause, String problem, String remedy, BooleanSupplier persists) {
			this.cause = cause;
			this.problem = "QoS 0 messages are dropped, because " + problem;
			this.remedy = remedy;
			this.persists = persists;
		}

		void dropped() {
			RouterContext context = Qos0Intake.this.context;
			Qos0Intake.this.lock.run(() -> {
				if (!Qos0Intake.this.closed && this.dropped++ == 0) {
					context.ports()
						.degradations()
						.begin(ProblemKind.INBOX_DROPPING, this.cause.tag(), this.problem, this.remedy);
					checkLater(this.dropped);
				}
			});
			context.statistics().shed(this.cause);
		}

		private void checkLater(long seen) {
			Qos0Intake.this.context.loop().schedule(() -> Qos0Intake.this.lock.run(() -> check(seen)), QUIET);
		}

		private void check(long seen) {
			if (this.dropped == 0 || (this.dropped == seen && !this.persists.getAsBoolean())) {
				end();
			}
			else {
				checkLater(this.dropped);
			}
		}

		private void end() {
			if (this.dropped > 0) {
				RouterContext context = Qos0Intake.this.context;
				logger.warn("Session '{}': {} QoS 0 messages were dropped on their way to the inbox ({})",
						context.settings().session(), this.dropped, this.cause.tag());
				context.ports().degradations().end(ProblemKind.INBOX_DROPPING, this.cause.tag());
				this.dropped = 0;
			}
		}

	}

}
