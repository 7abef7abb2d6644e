package io.gobridge.mqtt.publish;

import java.time.Duration;

import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;

/**
 * How a session publishes.
 *
 * @param timeout how long a publish may take unless its options say otherwise
 * @param bufferSize how many messages may wait to be sent
 * @param onOverflow what happens to a caller when that many are waiting
 * @param birth the message to publish first on each connection, or {@code null}
 * @param bufferMemory how many bytes may wait to be sent
 * @param rateLimit how many messages are sent per second at most, 0 for no limit
 * @param ackTimeout how long the broker may leave a message unanswered before the session
 * reconnects, zero for no limit
 */
public record PublishSettings(Duration timeout, int bufferSize, OverflowPolicy onOverflow,
		@Nullable OutboundPublish birth, MemoryBudget bufferMemory, int rateLimit, Duration ackTimeout) {

	/** An eighth of the maximum heap. */
	public static final long DEFAULT_BUFFER_MEMORY = Runtime.getRuntime().maxMemory() / 8;

	/** The defaults: 30 s, 1000 messages, wait. */
	public static final PublishSettings DEFAULT = new PublishSettings(Duration.ofSeconds(30), 1000,
			OverflowPolicy.WAIT);

	public PublishSettings {
		InvalidSettingException.checkPositive("publish.timeout", timeout);
		if (bufferSize < 1) {
			throw new InvalidSettingException("publish.buffer-size", "is " + bufferSize, "Set it to 1 or more.");
		}
		if (bufferMemory.evenPart() < 1) {
			throw new InvalidSettingException("publish.buffer-memory", "is " + bufferMemory.evenPart() + " bytes",
					"Set it to a positive size, such as 32MB.");
		}
		if (rateLimit < 0) {
			throw new InvalidSettingException("publish.rate-limit", "is " + rateLimit,
					"Set it to the number of messages per second, or to 0 for no limit.");
		}
		if (ackTimeout.isNegative()) {
			throw new InvalidSettingException("publish.ack-timeout", "is negative",
					"Set it to a duration such as 10s, or to 0 for no limit.");
		}
	}

	/** Creates settings whose memory limit is the session's own. */
	public PublishSettings(Duration timeout, int bufferSize, OverflowPolicy onOverflow, @Nullable OutboundPublish birth,
			long bufferMemory, int rateLimit, Duration ackTimeout) {
		this(timeout, bufferSize, onOverflow, birth, MemoryBudget.fixed(bufferMemory), rateLimit, ackTimeout);
	}

	/**
	 * Creates settings with the default memory limit and acknowledgement timeout, and no
	 * rate limit.
	 * @param timeout how long a publish may take unless its options say otherwise
	 * @param bufferSize how many messages may wait to be sent
	 * @param onOverflow what happens to a caller when that many are waiting
	 * @param birth the message to publish first on each connection, or {@code null}
	 */
	public PublishSettings(Duration timeout, int bufferSize, OverflowPolicy onOverflow,
			@Nullable OutboundPublish birth) {
		this(timeout, bufferSize, onOverflow, birth, DEFAULT_BUFFER_MEMORY, 0, Duration.ofSeconds(10));
	}

	/**
	 * Creates settings without a birth message.
	 * @param timeout how long a publish may take unless its options say otherwise
	 * @param bufferSize how many messages may wait to be sent
	 * @param onOverflow what happens to a caller when that many are waiting
	 */
	public PublishSettings(Duration timeout, int bufferSize, OverflowPolicy onOverflow) {
		this(timeout, bufferSize, onOverflow, null);
	}

	/**
	 * How long a publish may take.
	 * @param timeout the timeout of its options, or {@code null}
	 */
	long nanos(@Nullable Duration timeout) {
		Duration bound = (timeout != null) ? timeout : this.timeout;
		return (bound.toDays() < 36500) ? bound.toNanos() : PendingPublish.NO_DEADLINE;
	}

}
