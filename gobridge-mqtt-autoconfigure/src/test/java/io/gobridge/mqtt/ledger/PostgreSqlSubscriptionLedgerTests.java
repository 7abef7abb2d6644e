package io.gobridge.mqtt.ledger;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@EnabledIfPostgreSql
@Tag("slow")
class PostgreSqlSubscriptionLedgerTests extends DatabaseServerLedgerContractTests {

	private static PostgreSql server;

	@BeforeAll
	static void start() {
		server = PostgreSql.start();
		TestDatabase.create(server.dataSource(), "postgresql");
	}

	@AfterAll
	static void stop() {
		server.close();
	}

	@Override
	DataSource dataSource() {
		return server.dataSource();
	}

	@Override
	void stopServer() {
		server.stop();
	}

	@Override
	void restartServer() {
		server.startAgain();
	}

}
