package io.gobridge.mqtt.engine.inventory;

import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.store.ReleasedData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Reads the broker addresses that an earlier release recorded for a session's
 * subscription history.
 */
@Tag("slow")
@Tag("promise")
class ReleasedAddressesTests {

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#sixthInDatabases")
	void recordedAddressesAreFoundByTheirLedgerIdentity(ReleasedData data) {
		RecordedAddresses addresses = new RecordedAddresses(new JdbcRecordStore(data.database()));
		assertThat(addresses.of(LedgerIdentity.of(ReleasedData.BROKER, "billing")))
			.isEqualTo("mqtts://a.example.org:8883,wss://b.example.org/mqtt?...");
		assertThat(addresses.of(LedgerIdentity.of(ReleasedData.BROKER, "empty"))).isNull();
	}

}
