package io.gobridge.mqtt.replica.lease;

import java.time.Instant;

/**
 * Renewals of a lease that this replica has seen, but that the database has since lost.
 * The times are from this replica's clock.
 *
 * @param first roughly when the replica saw the last renewal that the database still has,
 * or when it began to poll if it saw no such renewal
 * @param last when the replica saw the last lost renewal
 */
public record LostRenewals(Instant first, Instant last) {
}
