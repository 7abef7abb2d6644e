package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;

/**
 * One stored message.
 *
 * @param id identifies the message across all instances
 * @param storedAt when it was published, with millisecond precision
 * @param publish the message as it was published
 */
public record OutboxRecord(String id, Instant storedAt, OutboundPublish publish) {

	public OutboxRecord {
		storedAt = storedAt.truncatedTo(ChronoUnit.MILLIS);
	}

	/**
	 * The message as it has to be sent now: its expiry interval counts from when it was
	 * published (MQTT 5, section 3.3.2.3.3), even across restarts.
	 * @param age the time since it was stored
	 * @return the message, or {@code null} if it has expired
	 */
	@Nullable OutboundPublish publishAfter(Duration age) {
		Long expiry = this.publish.messageExpiry();
		if (expiry == null) {
			return this.publish;
		}
		// Setting the clock back must not extend its life.
		Duration waited = age.isNegative() ? Duration.ZERO : age;
		Duration left = Duration.ofSeconds(expiry).minus(waited);
		if (left.isNegative() || left.isZero()) {
			return null;
		}
		return this.publish.withMessageExpiry((left.getNano() > 0) ? left.getSeconds() + 1 : left.getSeconds());
	}

	@Override
	public String toString() {
		return "OutboxRecord[" + this.id + "]";
	}

}
