package io.gobridge.mqtt.application.stores;

import java.util.Map;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.stores.MqttSchemaInitializer;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.engine.inventory.JdbcRecordStore;
import io.gobridge.mqtt.engine.inventory.RecordStore;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the owning application of dead letters and subscription records is still
 * read from data of schema versions 3 and 4.
 */
@Tag("slow")
@Tag("promise")
class ReleasedOwnersTests {

	@ParameterizedTest
	@EnumSource
	void ownersOfDeadLettersAndHistoriesAreRead(DatabaseKind kind) {
		DataSource database = kind.createAsOf("0fc4182");
		String migration = "io/gobridge/mqtt/store/jdbc/migration/" + kind.platform() + "/R__gobridge_";
		new ResourceDatabasePopulator(false, false, "UTF-8", kind.released("0fc4182/data"),
				new ClassPathResource(migration + "003.sql"), new ClassPathResource(migration + "004.sql"),
				new ClassPathResource("released-data/schema-4/owners.sql"))
			.execute(database);
		new MqttSchemaInitializer(database, DatabaseInitializationMode.ALWAYS).initializeDatabase();

		JdbcStore store = new JdbcStore(database, Runnable::run);
		assertThat(new JdbcDeadLetterStore(store, () -> 0, "billing", true).find("bare")).isPresent();
		assertThat(new JdbcDeadLetterStore(store, () -> 0, "orders", true).find("bare")).isEmpty();
		RecordStore records = new JdbcRecordStore(database);
		assertThat(records.clientIds("billing")).isEqualTo(Map
			.of(new LedgerIdentity("191da19b02dfc9bac4ff5138cea0b9cf444436af110f8b30c9a56f618d0355b0"), "billing-1"));
	}

}
