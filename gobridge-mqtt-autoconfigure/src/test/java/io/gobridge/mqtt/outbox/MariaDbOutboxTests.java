package io.gobridge.mqtt.outbox;

import java.util.concurrent.CompletionException;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@EnabledIfMariaDb
@Tag("slow")
class MariaDbOutboxTests extends JdbcOutboxContractTests {

	@AutoClose
	private static MariaDb server;

	private static DataSource dataSource;

	@BeforeAll
	static void start() {
		server = MariaDb.start();
		dataSource = server.dataSource();
		TestDatabase.create(dataSource, MariaDb.platform());
	}

	@Override
	DataSource dataSource() {
		return dataSource;
	}

	@Test
	void aTransactionThatOnlyReadsIsNamed() {
		JdbcTransactionManager manager = new JdbcTransactionManager(dataSource);
		// Have Spring enforce read-only, because MariaDB's driver, unlike MySQL's, does
		// not pass the flag to the server.
		manager.setEnforceReadOnly(!MariaDb.isMySql());
		TransactionTemplate reading = new TransactionTemplate(manager);
		reading.setReadOnly(true);
		assertThatExceptionOfType(CompletionException.class)
			.isThrownBy(() -> reading.executeWithoutResult((status) -> store("t")))
			.withCauseInstanceOf(StoreException.class)
			.withMessageContaining("readOnly = true");
	}

}
