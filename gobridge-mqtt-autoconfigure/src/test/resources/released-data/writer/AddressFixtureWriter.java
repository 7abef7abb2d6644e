package io.gobridge.mqtt.engine.inventory;

import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.ledger.LedgerIdentity;

/** Records the broker addresses of a history. Nothing connects to them. */
public final class AddressFixtureWriter {

	public static void write(DataSource database, LedgerIdentity identity) {
		new RecordedAddresses(new JdbcRecordStore(database)).record(identity, List.of("mqtts://a.example.org:8883", "wss://b.example.org/mqtt?tenant=a"));
	}

}
