package io.gobridge.mqtt.replica.lease;

import java.sql.SQLException;
import java.time.Duration;

import javax.sql.DataSource;

import io.gobridge.mqtt.harness.ShortLeases;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a holder and its successor agree on a lease's length, real or short. */
class LeaseLengthTests {

	private final DataSource database = DatabaseKind.H2.create();

	private volatile long millis;

	@ParameterizedTest
	@CsvSource({ "false, 2250, 3000", "true, 750, 1000" })
	void aLeaderStopsBeforeItsStandbyMayTakeOver(boolean shortened, long trusted, long length) throws SQLException {
		SessionClock clock = clock(shortened);
		ReplicaIdentity identity = new ReplicaIdentity("meters", "test");
		try (SharedConnections source = new SharedConnections(this.database)) {
			Lease leader = ManualLeases.of(source, identity, ManualLeases.take(source, identity, 0, "leader"), clock);
			LeaseCandidate standby = new LeaseCandidate(source, identity, clock);
			for (; this.millis <= length; this.millis += 125) {
				standby.look(() -> {
				});
				assertThat(leader.isConfirmed()).isEqualTo(this.millis < trusted);
				assertThat(standby.isFree()).isEqualTo(this.millis == length);
			}
		}
	}

	@ParameterizedTest
	@CsvSource({ "false, 12000", "true, 4000" })
	void anOutboxIsTakenOverWhenItsSendersLeaseEnds(boolean shortened, long length) {
		JdbcStore store = new JdbcStore(this.database, Runnable::run);
		JdbcOutbox sender = new JdbcOutbox(store, "outbox", 1, "", clock(shortened));
		JdbcOutbox successor = new JdbcOutbox(store, "outbox", 1, "", clock(shortened));
		assertThat(sender.hold().join()).isTrue();
		assertThat(sender.lease()).hasMillis(length);
		for (; this.millis <= length; this.millis += 500) {
			assertThat(successor.hold().join()).isEqualTo(this.millis == length);
		}
	}

	private SessionClock clock(boolean shortened) {
		return new ShortLeases() {

			@Override
			public long nanoTime() {
				return Duration.ofMillis(LeaseLengthTests.this.millis).toNanos();
			}

			@Override
			public Duration leaseTime(Duration usual) {
				return shortened ? super.leaseTime(usual) : SYSTEM.leaseTime(usual);
			}

		};
	}

}
