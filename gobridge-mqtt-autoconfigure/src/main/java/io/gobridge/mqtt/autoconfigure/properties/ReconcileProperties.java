package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.springframework.boot.convert.DurationUnit;

/**
 * How the broker is asked for subscriptions.
 */
public final class ReconcileProperties {

	/**
	 * Time within which the broker must answer all packets of a reconciliation. Seconds
	 * if no unit is given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration timeout = Duration.ofSeconds(30);

	/**
	 * Maximum number of topic filters in an UNSUBSCRIBE packet, and in a SUBSCRIBE packet
	 * if the broker has no subscription identifiers.
	 */
	private int maxFiltersPerPacket = 8;

	/**
	 * How long an ephemeral session waits for the broker when it removes a subscription
	 * that nothing wants. Seconds if no unit is given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration orphanUnsubscribeTimeout = Duration.ofSeconds(10);

	/**
	 * How often to ask again for the wanted QoS after the broker has granted a lower one.
	 * At least 1m, or 0 to ask on new connections only. Seconds if no unit is given.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration qosRecheckInterval = Duration.ofHours(1);

	public Duration getTimeout() {
		return this.timeout;
	}

	public void setTimeout(Duration timeout) {
		this.timeout = timeout;
	}

	public int getMaxFiltersPerPacket() {
		return this.maxFiltersPerPacket;
	}

	public void setMaxFiltersPerPacket(int maxFiltersPerPacket) {
		this.maxFiltersPerPacket = maxFiltersPerPacket;
	}

	public Duration getOrphanUnsubscribeTimeout() {
		return this.orphanUnsubscribeTimeout;
	}

	public void setOrphanUnsubscribeTimeout(Duration orphanUnsubscribeTimeout) {
		this.orphanUnsubscribeTimeout = orphanUnsubscribeTimeout;
	}

	public Duration getQosRecheckInterval() {
		return this.qosRecheckInterval;
	}

	public void setQosRecheckInterval(Duration qosRecheckInterval) {
		this.qosRecheckInterval = qosRecheckInterval;
	}

}
