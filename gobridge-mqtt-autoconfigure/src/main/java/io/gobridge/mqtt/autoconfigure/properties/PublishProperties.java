package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import io.gobridge.mqtt.publish.OverflowPolicy;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.unit.DataSize;

/**
 * How a session publishes.
 */
public final class PublishProperties {

	/**
	 * Default timeout of a publish. Seconds if no unit is given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration timeout = Duration.ofSeconds(30);

	/**
	 * Maximum number of messages that wait to be sent.
	 */
	private int bufferSize = 1000;

	/**
	 * Maximum total size of the messages that wait to be sent. If not set, an eighth of
	 * the maximum heap divided by the number of sessions, or shared by them if there is a
	 * topology provider. The same limit applies to replies that wait for the callbacks of
	 * requests.
	 */
	private @Nullable DataSize bufferMemory;

	/**
	 * Maximum number of messages sent per second, evenly spaced. 0 for no limit.
	 */
	private int rateLimit = 0;

	/**
	 * How long the broker may leave a message unanswered before the session reconnects
	 * and resends it. The session waits longer while data is ahead of the answer. 0 for
	 * no limit. Seconds if no unit is given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration ackTimeout = Duration.ofSeconds(10);

	/**
	 * What happens to a publish when the buffer is full, or buffer-memory bytes wait for
	 * the embedded outbox.
	 */
	private OverflowPolicy onOverflow = OverflowPolicy.WAIT;

	/**
	 * Topic for replies to requests, unless the broker provides one. '{clientId}' stands
	 * for the client identifier, '{instance}' for a random value in an ephemeral session
	 * and 0 in a durable one.
	 */
	private String replyTopic = "{clientId}/replies/{instance}";

	/**
	 * Whether the template publishes over a second connection, so that a standby can
	 * publish too. Its client identifier is that of the session with a random suffix.
	 */
	private @Nullable Boolean ownConnection;

	@NestedConfigurationProperty
	private final OutboxProperties outbox = new OutboxProperties();

	public OutboxProperties getOutbox() {
		return this.outbox;
	}

	public Duration getTimeout() {
		return this.timeout;
	}

	public void setTimeout(Duration timeout) {
		this.timeout = timeout;
	}

	public int getBufferSize() {
		return this.bufferSize;
	}

	public void setBufferSize(int bufferSize) {
		this.bufferSize = bufferSize;
	}

	public @Nullable DataSize getBufferMemory() {
		return this.bufferMemory;
	}

	public void setBufferMemory(@Nullable DataSize bufferMemory) {
		this.bufferMemory = bufferMemory;
	}

	public int getRateLimit() {
		return this.rateLimit;
	}

	public void setRateLimit(int rateLimit) {
		this.rateLimit = rateLimit;
	}

	public Duration getAckTimeout() {
		return this.ackTimeout;
	}

	public void setAckTimeout(Duration ackTimeout) {
		this.ackTimeout = ackTimeout;
	}

	public String getReplyTopic() {
		return this.replyTopic;
	}

	public void setReplyTopic(String replyTopic) {
		this.replyTopic = replyTopic;
	}

	public OverflowPolicy getOnOverflow() {
		return this.onOverflow;
	}

	public void setOnOverflow(OverflowPolicy onOverflow) {
		this.onOverflow = onOverflow;
	}

	public @Nullable Boolean getOwnConnection() {
		return this.ownConnection;
	}

	public void setOwnConnection(@Nullable Boolean ownConnection) {
		this.ownConnection = ownConnection;
	}

}
