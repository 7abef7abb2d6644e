package io.gobridge.mqtt.replica.lease;

import java.sql.SQLException;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.runtime.SessionClock;

import static org.assertj.core.api.Assertions.assertThat;

/** Leases that no thread renews, for the tests of other packages. */
public final class ManualLeases {

	private ManualLeases() {
	}

	/**
	 * Takes a lease in the database, without telling the leader that has it.
	 * @param after a number that the new lease number must also exceed
	 * @param holder the new leader's name, or {@code null} to derive it from the lease
	 * number
	 */
	public static Fence take(DataSource database, ReplicaIdentity identity, long after, String holder) {
		try (LeaseTable table = new LeaseTable(database, identity)) {
			LeaseRow row = table.read();
			long number = Math.max(row.number(), after) + 1;
			Fence fence = new Fence(identity.inbox(), number, (holder != null) ? holder : "replica " + number,
					row.firstBeatOfNext(), 0, 0);
			assertThat(table.take(row, fence)).isTrue();
			return fence;
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** A lease that counts as just renewed. Sends no statement. */
	public static Lease of(DataSource source, ReplicaIdentity identity, Fence fence, SessionClock clock) {
		return new Lease(source, identity, fence, clock, clock.nanoTime(), new ErasureGuard(clock), (renewal) -> {
		});
	}

	public static void renew(Lease lease) {
		try (StatementRunner runner = new StatementRunner(lease.dataSource(), Lease.DURATION,
				SharedConnections.Use.LEASE)) {
			Renewal.run(runner, List.of(lease), false);
		}
	}

	public static RequestPoll requestsOf(Lease lease) {
		return lease.requestPoll();
	}

}
