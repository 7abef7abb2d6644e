package io.gobridge.mqtt.engine.second;

import java.time.Duration;

import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.store.BrokerName;
import org.jspecify.annotations.Nullable;

/**
 * A standby's view of the election, after it has read the lease and the
 * {@link BrokerRow}, in which a leader records its broker and the state of its
 * connection.
 *
 * @param self the name of this replica in the lease
 * @param broker the broker that this replica is configured for
 * @param leader the holder of the lease, or {@code null} if the lease is free or has run
 * out
 * @param age for how long {@code leader} has been the same
 * @param sawLeader whether the lease has had a leader in the life of this process
 * @param row what the latest leader that records its broker has written
 * @param tableMissing whether the table of broker rows is missing or forbidden
 * @param eligible whether nothing but the broker keeps this replica from leading
 * @param replicaName the name of this replica in the lease
 * @param leaderAge for how long {@code leader} has been the same
 * @param brokerRow the latest broker row, which a former leader may have written
 */
record Look(String self, BrokerName broker, @Nullable String leader, Duration age, boolean sawLeader,
		@Nullable BrokerRow row, boolean tableMissing, boolean eligible) {

	/**
	 * The placeholder before the first read of the lease, and for an instance that is no
	 * replica.
	 */
	static final Look NONE = new Look("", new BrokerName("", null), null, Duration.ZERO, false, null, false, false);

	/** The broker row if the current leader has written it, otherwise {@code null}. */
	@Nullable BrokerRow leadersRow() {
		return (this.row != null && this.row.holder().equals(this.leader)) ? this.row : null;
	}

	/** The broker row if it names this replica's broker, otherwise {@code null}. */
	@Nullable BrokerRow rowOfSameBroker() {
		return (this.row != null && this.broker.isSameBroker(this.row.broker())) ? this.row : null;
	}

	boolean leaderIs(Connection connection) {
		BrokerRow written = leadersRow();
		return written != null && written.connection() == connection;
	}

	boolean leaderHasOtherBroker() {
		return leadersRow() != null && rowOfSameBroker() == null;
	}

	/** Whether a probe might end the connection of the leader, according to its row. */
	boolean leaderForbidsProbes() {
		BrokerRow written = leadersRow();
		return written != null && !leaderHasOtherBroker() && (written.verdict() == Verdict.PENDING
				|| written.verdict().closes() || written.connection() == Connection.DIALLING);
	}

	/** Whether some replica has connected to this replica's addresses before. */
	boolean addressHasWorked() {
		return this.row != null && this.row.reached() && this.row.broker().addresses().equals(this.broker.addresses());
	}

	boolean hasLasted(Duration time) {
		return this.age.compareTo(time) >= 0;
	}

}
