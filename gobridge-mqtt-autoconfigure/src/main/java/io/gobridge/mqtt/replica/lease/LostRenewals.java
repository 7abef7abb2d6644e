package io.gobridge.mqtt.replica.lease;

import java.time.Instant;

/**
 * Renewals of a lease that this replica has seen, and the database no longer has. The
 * times are from this replica's clock.
 *
 * @param first about when the replica saw the last surviving renewal, or began to poll
 * @param last when the replica saw the last lost renewal
 */
public record LostRenewals(Instant first, Instant last) {
}
