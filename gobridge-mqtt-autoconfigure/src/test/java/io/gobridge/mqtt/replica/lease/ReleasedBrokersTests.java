package io.gobridge.mqtt.replica.lease;

import java.sql.SQLException;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.OutboxBroker;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.BrokerName;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.Releases;
import io.gobridge.mqtt.store.StoreRule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Checks that the broker rows written by earlier releases can still be read. The tests do
 * not connect to the recorded addresses.
 */
@Tag("slow")
@Tag("promise")
class ReleasedBrokersTests {

	@ParameterizedTest
	@MethodSource("brokers")
	void theBrokersThatAReleaseRecordedForALeaseAndAnOutboxAreRead(String release, DatabaseKind kind, int port,
			String holder) throws SQLException {
		DataSource database = kind.createAsOf(release);
		new ResourceDatabasePopulator(kind.released(release + "/brokers")).execute(database);
		String address = "tcp://127.0.0.1:" + port;

		assertThat(new BrokerTable(database, new ReplicaIdentity("meters", "fleet")).read())
			.isEqualTo(new BrokerRow("replica (" + holder + ")", new BrokerName(address, "north"), true,
					BrokerRow.Connection.CONNECTED, BrokerRow.Verdict.COEXISTS));

		JdbcOutbox outbox = new JdbcOutbox(new JdbcStore(database, Runnable::run), "commands", 9, "",
				SessionClock.SYSTEM);
		outbox.sendsTo(new OutboxBroker("commands", new StoreRule("default", "", false,
				new BrokerName(address, "south"), StoreRule.Declaration.NONE, true)));
		// The lease stands for a running replica of the recorded broker.
		assertThat(new JdbcOutbox(new JdbcStore(database, Runnable::run), "commands", 9, "", SessionClock.SYSTEM).hold()
			.join()).isTrue();
		assertThatThrownBy(outbox.hold()::join)
			.hasMessageContaining("belongs to the broker " + address + " (cluster-id north)");
	}

	static Stream<Arguments> brokers() {
		return Releases.rows("2658347e, H2, 10222, f7782ca8", "2658347e, POSTGRESQL, 10224, be5f234f",
				"2658347e, MARIADB, 10225, 0ec48714", "5448114b, H2, 10397, debab394",
				"5448114b, POSTGRESQL, 10399, 46ae0522", "5448114b, MARIADB, 10400, 3cc415b1",
				"1113f8de, H2, 10358, 88db00ec", "1113f8de, POSTGRESQL, 10360, 87fe6cc0",
				"1113f8de, MARIADB, 10361, 9c9bdd53", "36cca5e2, H2, 10049, ba086073",
				"36cca5e2, POSTGRESQL, 10051, 6c6bba01", "36cca5e2, MARIADB, 10052, ea6e2efa",
				"cf3a79a6, H2, 10440, 89b1af77", "cf3a79a6, POSTGRESQL, 10442, 566ff2ad",
				"cf3a79a6, MARIADB, 10443, 2b2d573d", "1f792a52, H2, 10893, fa788591",
				"1f792a52, POSTGRESQL, 10895, a181e7f5", "1f792a52, MARIADB, 10896, fef91c3b");
	}

}
