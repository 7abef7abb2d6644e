package io.gobridge.mqtt.replica.lease;

import java.sql.Connection;
import java.sql.SQLException;

import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.OutboxBroker;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.BrokerName;
import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDbUser;
import io.gobridge.mqtt.store.StoreRule;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Checks that a refused connection is not mistaken for a missing table, although
 * databases report some refusals with the same SQL state.
 */
@EnabledIfMariaDb
@Tag("slow")
class RefusedConnectionTests {

	@AutoClose
	private final MariaDbUser user = new MariaDbUser();

	@Test
	void theLimitOfConnectionsSaysNothingOfTheSchema() throws SQLException {
		this.user.limitConnections(1);
		try (Connection only = this.user.dataSource().getConnection()) {
			assertThat(only.isValid(0)).isTrue();
			assertNoVerdict("max_connections");
		}
		this.user.limitConnections(0);
		assertRecovery();
	}

	@Test
	void aDatabaseThatTheUserMayNotOpenSaysNothingOfTheSchema() throws SQLException {
		this.user.allowDatabase(false);
		assertNoVerdict("privilege to connect");
		this.user.allowDatabase(true);
		assertRecovery();
	}

	private BrokerTable brokers() {
		return new BrokerTable(this.user.dataSource(), new ReplicaIdentity("meters", "fleet"));
	}

	private JdbcOutbox outbox() {
		JdbcOutbox outbox = new JdbcOutbox(new JdbcStore(this.user.dataSource(), Runnable::run), "commands", 9, "",
				SessionClock.SYSTEM);
		outbox.sendsTo(new OutboxBroker("commands", new StoreRule("default", "", false,
				new BrokerName("tcp://broker", null), StoreRule.Declaration.NONE, true)));
		return outbox;
	}

	private void assertNoVerdict(String remedy) {
		assertThatExceptionOfType(SQLException.class).isThrownBy(brokers()::read);
		assertThatThrownBy(outbox().hold()::join).hasMessageContaining(remedy)
			.satisfies((failure) -> assertThat(JdbcFailures.isMissingOrForbidden(JdbcFailures.sqlException(failure)))
				.isFalse());
	}

	private void assertRecovery() throws SQLException {
		assertThat(brokers().read()).isNull();
		assertThat(outbox().hold().join()).isTrue();
		assertThat(new JdbcTemplate(this.user.dataSource()).queryForList("SELECT OUTBOX FROM GOBRIDGE_OUTBOX_BROKER"))
			.hasSize(1);
	}

}
