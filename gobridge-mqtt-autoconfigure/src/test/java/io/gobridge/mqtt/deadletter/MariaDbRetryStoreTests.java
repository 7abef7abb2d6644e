package io.gobridge.mqtt.deadletter;

import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import org.springframework.core.task.SimpleAsyncTaskExecutor;

@EnabledIfMariaDb
@Tag("slow")
class MariaDbRetryStoreTests extends RetryStoreContractTests {

	@AutoClose
	private static MariaDb server;

	@BeforeAll
	static void start() {
		server = MariaDb.start();
		TestDatabase.create(server.dataSource(), MariaDb.platform());
	}

	@Override
	RetryStore open() {
		TestDatabase.clear(server.dataSource());
		return reopen("one");
	}

	@Override
	RetryStore reopen(String owner) {
		return new JdbcRetryStore(new JdbcStore(server.dataSource(), new SimpleAsyncTaskExecutor()), owner);
	}

}
