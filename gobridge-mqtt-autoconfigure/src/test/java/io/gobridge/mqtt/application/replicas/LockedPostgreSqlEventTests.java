package io.gobridge.mqtt.application.replicas;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests writes that wait for a lock in PostgreSQL. */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
class LockedPostgreSqlEventTests extends BlockedWritesFixture {

	/**
	 * Takes the table lock that {@code VACUUM FULL} would take, on the inbox's table or
	 * on a handler's.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "GOBRIDGE_INBOX", "plain" })
	void aTableOfPostgreSqlIsLocked(String table) {
		try (Metering service = new Metering("blocked-table", MosquittoBroker.run())) {
			start(service, Metering.url(Metering.port(service.database)) + "?socketTimeout=30");
			try (Event event = Event.beginWithWaitingDevices("locked " + table, service)) {
				endure("locked " + table, service, event, "LOCK TABLE " + table);
				event.assertNothingLost();
			}
		}
	}

}
