package io.gobridge.mqtt.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The broker that a lease or an outbox is used with. Internal.
 *
 * @param addresses the broker's addresses, normalized and sorted, without credentials or
 * a query
 * @param clusterId the value of {@code cluster-id}, or {@code null} if it is not set
 */
public record BrokerName(String addresses, @Nullable String clusterId) {

	/** Reads the columns {@code ADDRESSES} and {@code CLUSTER_ID}. */
	public static BrokerName of(ResultSet row) throws SQLException {
		return new BrokerName(JdbcText.read(row, "ADDRESSES"), JdbcText.readOptional(row, "CLUSTER_ID"));
	}

	/**
	 * Whether both names mean the same broker or cluster, as far as the settings tell. If
	 * one has no {@code cluster-id}, a common address decides, so that a deployment can
	 * add or remove that property.
	 */
	public boolean isSameBroker(BrokerName other) {
		if (this.clusterId != null && other.clusterId != null) {
			return this.clusterId.equals(other.clusterId);
		}
		return !Collections.disjoint(List.of(this.addresses.split(",")), List.of(other.addresses.split(",")));
	}

	@Override
	public String toString() {
		return (this.clusterId != null) ? this.addresses + " (cluster-id " + this.clusterId + ")" : this.addresses;
	}

}
