package io.gobridge.mqtt.application.replicas;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.MariaDb;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests writes that wait for a lock in MariaDB. */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
class LockedMariaDbEventTests extends BlockedWritesFixture {

	@ParameterizedTest
	@ValueSource(strings = { "SELECT * FROM GOBRIDGE_SESSION_LEASE FOR UPDATE", "FLUSH TABLES WITH READ LOCK" })
	void mariaDbIsLocked(String lock) {
		assumeTrue(MariaDb.isInstalled(), "MariaDB is not installed");
		try (MariaDb server = MariaDb.startWith();
				RestoredMariaDb database = new RestoredMariaDb(server);
				Metering service = new Metering("blocked-mariadb", MosquittoBroker.run(), database)) {
			start(service, database.url() + "&socketTimeout=30000");
			try (Event event = Event.beginWithWaitingDevices(lock, service)) {
				endure(lock, service, event, lock);
				assertNothingLostOnMariaDb(service, event);
			}
		}
	}

}
