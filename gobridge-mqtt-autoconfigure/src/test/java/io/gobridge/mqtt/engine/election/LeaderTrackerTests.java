package io.gobridge.mqtt.engine.election;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.replica.lease.BrokerTable;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.BrokerName;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests how often a standby reads its leader's broker row. */
class LeaderTrackerTests {

	private static final String ADDRESS = "tcp://localhost:1883";

	@Test
	void aStandbyWithoutASecondConnectionSeldomReadsTheRowOfADisconnectedLeader() throws SQLException {
		AtomicLong now = new AtomicLong();
		SessionClock clock = mock();
		given(clock.nanoTime()).will((call) -> now.get());
		BrokerName broker = new BrokerName(ADDRESS, null);
		AtomicInteger reads = new AtomicInteger();
		BrokerTable table = mock();
		given(table.read()).will((call) -> {
			reads.incrementAndGet();
			return new BrokerRow("leader", broker, true, Connection.DISCONNECTED, Verdict.PENDING);
		});
		SessionSettings session = SessionSettings.builder("north")
			.clientId("north")
			.addresses(List.of(ADDRESS))
			.build();

		ElectionCoordinator coordinator = new ElectionCoordinator(session, null, providedStandby(), clock);
		LeaderTracker tracker = new LeaderTracker(coordinator, table, "standby", broker);
		for (int second = 0; second < 300; second++) {
			now.addAndGet(Duration.ofSeconds(1).toNanos());
			tracker.leaseRead("leader", true, (writes) -> true);
		}

		// Ten growing pauses, and then one or two reads a minute.
		assertThat(reads).hasValueBetween(10, 21);
	}

	private static SessionPort providedStandby() {
		SessionSnapshot snapshot = mock();
		given(snapshot.state()).willReturn(SessionState.STANDBY);
		Degradations degradations = mock();
		given(degradations.keys()).willReturn(KeyPrefix.ofProvided("site"));
		SessionPort port = mock();
		given(port.isProvided()).willReturn(true);
		given(port.role()).willReturn(ReplicaRole.STANDBY);
		given(port.session()).willReturn(snapshot);
		given(port.degradations()).willReturn(degradations);
		return port;
	}

}
