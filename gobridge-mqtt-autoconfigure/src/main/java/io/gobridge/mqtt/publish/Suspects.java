package io.gobridge.mqtt.publish;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.session.BrokerConnection;

/**
 * Finds a message that makes the broker close the connection each time it is sent. Some
 * brokers do that when a message exceeds a limit that they do not announce.
 * <p>
 * A message becomes a suspect when several connections have ended while it was
 * unanswered. But a bad network ends connections too. A further lost connection therefore
 * counts against a suspect only if the suspect was sent alone, after the broker had
 * answered a PINGREQ on that connection. One instance serves one connection, under the
 * lock of {@link OutboundMessages}.
 */
final class Suspects {

	/** A message that was unanswered on this many lost connections is a suspect. */
	static final int SUSPECT_AFTER = 2;

	private final Runnable resume;

	/** The suspects that were sent and still await the broker's final answer. */
	private final Set<PendingPublish> open = new HashSet<>();

	private @Nullable CompletableFuture<Void> ping;

	/** The suspect for which the PINGREQ was sent. */
	private @Nullable PendingPublish first;

	private @Nullable PendingPublish alone;

	private int answered;

	/**
	 * Creates the state of one connection.
	 * @param resume continues sending, without blocking, once the PINGREQ is answered
	 */
	Suspects(Runnable resume) {
		this.resume = resume;
	}

	/**
	 * Returns whether a message may be sent now. Before the connection's first suspect,
	 * this method sends a PINGREQ, and suspects wait for its answer.
	 * @param unanswered the number of unanswered PUBLISH packets on the connection
	 */
	boolean admits(PendingPublish pending, int unanswered, BrokerConnection connection) {
		if (!isSuspect(pending)) {
			return this.open.isEmpty();
		}
		// Suspects start one at a time, and each suspect that the broker answers allows
		// one more in flight. A flapping link can create thousands of suspects, and
		// sending all of them one by one would take longer than the network fault lasted.
		if (Math.max(unanswered, this.open.size()) > this.answered) {
			return false;
		}
		if (this.ping == null) {
			this.first = pending;
			pending.answerWait = null;
			this.ping = connection.ping();
			this.ping.thenRun(this.resume);
		}
		return this.ping.isDone();
	}

	/**
	 * Records that a PUBLISH was sent.
	 * @param unanswered the number of unanswered PUBLISH packets before it
	 */
	void sent(PendingPublish pending, int unanswered) {
		if (isSuspect(pending)) {
			this.first = null;
			this.alone = (unanswered == 0 && this.open.isEmpty()) ? pending : null;
			this.open.add(pending);
		}
	}

	/** Records the broker's final answer to a publish. */
	void answered(PendingPublish pending) {
		if (!this.open.isEmpty() && this.open.remove(pending)) {
			this.alone = null;

			this.answered++;
		}
	}

	/** Notes that the connection was lost while a message was unanswered. */
	void lostWith(PendingPublish pending) {
		if (!isSuspect(pending) || pending == this.alone) {
			pending.lostConnections++;
		}
	}

	/** Returns the suspect that waits for the answer to the PINGREQ, if any. */
	@Nullable PendingPublish awaitingPing() {
		return (this.ping != null && !this.ping.isDone()) ? this.first : null;
	}

	/** Whether a QoS 2 suspect was sent alone, and is unanswered. */
	boolean isQos2Alone() {
		return this.alone != null && this.alone.onWire && this.alone.qos() == 2;
	}

	private static boolean isSuspect(PendingPublish pending) {
		return pending.lostConnections >= SUSPECT_AFTER;
	}

}
