package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.session.BrokerConnection;

/**
 * Decides whether the broker's answer to the oldest publish is overdue, and why. The
 * publish counts as ignored only if the broker has answered a packet that was sent later.
 * Otherwise the link is taken to be slow or silent.
 * <p>
 * Time is measured by counting the checks, one a second, instead of reading the clock. A
 * pause of this process is therefore not blamed on the broker. Guarded by the lock of
 * {@link OutboundMessages}.
 */
final class AnswerWait {

	/**
	 * The slowest link speed that is assumed. Sockets and proxies buffer megabytes, and
	 * do not show when they have sent them. So the time that a message needs at this
	 * speed does not count as silence.
	 */
	private static final int MIN_BYTES_PER_SECOND = 16 * 1024;

	/** Limits how far the timeout grows for a message that times out again and again. */
	private static final int MAX_DOUBLINGS = 5;

	private final PendingPublish pending;

	private final Duration timeout;

	private @Nullable CompletableFuture<Void> ping;

	private int seconds;

	private int silentSeconds;

	private boolean laterPacketAnswered;

	AnswerWait(PendingPublish pending, Duration timeout) {
		this.pending = pending;
		this.timeout = timeout;
	}

	/**
	 * Counts another second of waiting. After half of the timeout, sends a PINGREQ to
	 * find out whether the broker still responds.
	 * @param moved whether bytes have arrived, or were written ahead of the PINGREQ
	 * @param overtaken whether the broker has answered a later publish
	 */
	Verdict tick(BrokerConnection connection, boolean moved, boolean overtaken) {
		this.seconds++;
		this.silentSeconds = moved ? 0 : this.silentSeconds + 1;
		if (this.laterPacketAnswered) {
			return isTimeout(this.seconds) ? Verdict.IGNORED : Verdict.WAITING;
		}
		// When a later packet is answered, wait one more check before judging. A broker
		// that was paused reads both packets at once, and may answer the later packet
		// while it is still storing the message.
		this.laterPacketAnswered = overtaken || (this.ping != null && this.ping.isDone());
		if (this.laterPacketAnswered) {
			return Verdict.WAITING;
		}
		if (this.ping == null && isTimeout(2L * this.seconds)) {
			this.ping = connection.ping();
			return Verdict.WAITING;
		}
		return isTimeout(this.silentSeconds - secondsToSend(this.pending)) ? Verdict.SILENT : Verdict.WAITING;
	}

	static long secondsToSend(PendingPublish pending) {
		return pending.bytes / MIN_BYTES_PER_SECOND;
	}

	private boolean isTimeout(long elapsedSeconds) {
		long adjusted = elapsedSeconds >> Math.min(this.pending.timeouts, MAX_DOUBLINGS);
		return !this.timeout.isZero() && Duration.ofSeconds(adjusted).compareTo(this.timeout) >= 0;
	}

	int seconds() {
		return this.seconds;
	}

	boolean isLaterPacketAnswered() {
		return this.laterPacketAnswered;
	}

	enum Verdict {

		/** The answer may still come. */
		WAITING,

		/** The broker has read the message, and has not answered it in time. */
		IGNORED,

		/**
		 * For the whole timeout, no bytes have arrived, and none that were queued before
		 * the PINGREQ have been written.
		 */
		SILENT

	}

}
