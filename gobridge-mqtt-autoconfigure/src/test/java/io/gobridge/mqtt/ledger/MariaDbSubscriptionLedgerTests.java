package io.gobridge.mqtt.ledger;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@EnabledIfMariaDb
@Tag("slow")
class MariaDbSubscriptionLedgerTests extends DatabaseServerLedgerContractTests {

	@AutoClose
	private static MariaDb server;

	@BeforeAll
	static void start() {
		server = MariaDb.start();
		TestDatabase.create(server.dataSource(), MariaDb.platform());
	}

	@Override
	String platform() {
		return MariaDb.platform();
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
