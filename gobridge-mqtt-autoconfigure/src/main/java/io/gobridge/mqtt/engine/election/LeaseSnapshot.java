package io.gobridge.mqtt.engine.election;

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
 * @param replicaName the name of this replica in the lease
 * @param broker the broker that this replica is configured for
 * @param leader the holder of the lease, or {@code null} if the lease is free or has run
 * out
 * @param leaderAge for how long the lease has had this leader, or has had no leader
 * @param sawLeader whether this process has ever seen a leader, or has led itself
 * @param brokerRow the latest broker row, which a former leader may have written
 * @param eligible whether this replica meets all conditions for leading that do not
 * concern the broker
 */
record LeaseSnapshot(String replicaName, BrokerName broker, @Nullable String leader, Duration leaderAge,
		boolean sawLeader, @Nullable BrokerRow brokerRow, boolean eligible) {

	/**
	 * The placeholder before the first read of the lease, and for an instance that is not
	 * a replica.
	 */
	static final LeaseSnapshot NONE = new LeaseSnapshot("", new BrokerName("", null), null, Duration.ZERO, false, null,
			false);

	/** The broker row if the current leader has written it, otherwise {@code null}. */
	@Nullable BrokerRow leadersRow() {
		return (this.brokerRow != null && this.brokerRow.holder().equals(this.leader)) ? this.brokerRow : null;
	}

	/** The broker row if it names this replica's broker, otherwise {@code null}. */
	@Nullable BrokerRow rowOfSameBroker() {
		return (this.brokerRow != null && this.broker.isSameBroker(this.brokerRow.broker())) ? this.brokerRow : null;
	}

	boolean leaderIs(Connection connection) {
		BrokerRow written = leadersRow();
		return written != null && written.connection() == connection;
	}

	boolean leaderHasOtherBroker() {
		return leadersRow() != null && rowOfSameBroker() == null;
	}

	/**
	 * Whether a standby must not probe the broker, because the leader's row shows that a
	 * {@link ClientIdProbe} might take over the leader's connection.
	 */
	boolean leaderForbidsProbes() {
		BrokerRow written = leadersRow();
		return written != null && !leaderHasOtherBroker() && (written.verdict() == Verdict.PENDING
				|| written.verdict().closes() || written.connection() == Connection.DIALLING);
	}

	/** Whether some replica has connected to this replica's addresses before. */
	boolean addressHasWorked() {
		return this.brokerRow != null && this.brokerRow.reached()
				&& this.brokerRow.broker().addresses().equals(this.broker.addresses());
	}

	boolean hasLasted(Duration time) {
		return this.leaderAge.compareTo(time) >= 0;
	}

}
