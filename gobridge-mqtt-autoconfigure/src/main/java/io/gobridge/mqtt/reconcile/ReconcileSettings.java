package io.gobridge.mqtt.reconcile;

import java.time.Duration;

import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.KeyPrefix;

/**
 * How the broker is asked for subscriptions.
 *
 * @param keys the name of the session, and how advice names its keys
 * @param durable whether the broker keeps the session between connections
 * @param timeout how long all answers to one reconciliation may take
 * @param maxFiltersPerPacket how many filters go into an UNSUBSCRIBE, and into a
 * SUBSCRIBE if the broker does not support subscription identifiers
 * @param unmatchedGrace how long deliveries of a removed filter are expected
 * @param orphanUnsubscribeTimeout how long removing the source of orphans may take,
 * including waiting
 * @param qosRecheckInterval how long to leave a lower QoS alone once it was accepted;
 * zero for the whole connection
 * @param emptying whether nothing is wanted any more: then a filter is only removed once
 * the broker has delivered all that waited for it, however long that takes
 * @param brokerType decides when a removed filter counts as drained
 */
public record ReconcileSettings(KeyPrefix keys, boolean durable, Duration timeout, int maxFiltersPerPacket,
		Duration unmatchedGrace, Duration orphanUnsubscribeTimeout, Duration qosRecheckInterval, boolean emptying,
		BrokerType brokerType) {

	private static final Duration SHORTEST_RECHECK = Duration.ofMinutes(1);

	public ReconcileSettings {
		InvalidSettingException.checkPositive("reconcile.timeout", timeout);
		InvalidSettingException.checkPositive("reconcile.orphan-unsubscribe-timeout", orphanUnsubscribeTimeout);
		if (maxFiltersPerPacket < 1) {
			throw new InvalidSettingException("reconcile.max-filters-per-packet", "is " + maxFiltersPerPacket,
					"Set it to 1 or more.");
		}
		if (!qosRecheckInterval.isZero() && qosRecheckInterval.compareTo(SHORTEST_RECHECK) < 0) {
			throw new InvalidSettingException("reconcile.qos-recheck-interval", "is " + qosRecheckInterval,
					"Set it to 1m or more, or to 0 to ask again on new connections only.");
		}
	}

	public String session() {
		return this.keys.session();
	}

}
