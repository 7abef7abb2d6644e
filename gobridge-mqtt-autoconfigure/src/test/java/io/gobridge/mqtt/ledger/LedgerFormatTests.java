package io.gobridge.mqtt.ledger;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Pins the stored bytes of the embedded ledger, which other versions read and write too.
 */
class LedgerFormatTests {

	private static final LedgerIdentity IDENTITY = LedgerIdentity.of("tcp://localhost", "cliënt");

	@Test
	void theKeyOfAnIdentityIsUnchanged() {
		assertThat(IDENTITY.key()).isEqualTo("10468a09bb6d83f2011b8753dbaaa76888597aa5fa5c0b8a02cdce3fcf114288");
	}

	@Test
	void historyAndEntriesWithAndWithoutOptionalFields(@TempDir Path directory) {
		try (EmbeddedStore store = new EmbeddedStore(directory)) {
			SubscriptionLedger ledger = new EmbeddedSubscriptionLedger(store);
			List<LedgerEntry> entries = List.of(LedgerEntry.of(TopicFilter.of("bare")),
					new LedgerEntry(TopicFilter.of("full"), 0x102, FilterOrigin.REPLY));
			ledger.remember(IDENTITY, entries).join();
			assertThat(value(store, "/bare")).isEqualTo("0000000000");
			assertThat(value(store, "/full")).isEqualTo("0000010203");
			assertThat(value(store, "")).isEmpty();
			ledger.speaks(IDENTITY, LedgerHistory.MQTT_3_1_1).join();
			assertThat(value(store, "")).isEqualTo("04");
			LastSeen seen = new LastSeen(Instant.ofEpochMilli(0x304), 0xFFFF_FFFFL);
			ledger.seen(IDENTITY, seen).join();
			assertThat(value(store, "")).isEqualTo("000000000000030400000000ffffffff04");
			assertThat(ledger.read(IDENTITY).join())
				.contains(new LedgerHistory(entries, seen, LedgerHistory.MQTT_3_1_1));
			ledger.speaks(IDENTITY, LedgerHistory.MQTT_5).join();
			assertThat(value(store, "")).isEqualTo("000000000000030400000000ffffffff");
		}
	}

	@Test
	void forwardHasAnOriginOfItsOwn(@TempDir Path directory) {
		try (EmbeddedStore store = new EmbeddedStore(directory)) {
			SubscriptionLedger ledger = new EmbeddedSubscriptionLedger(store);
			LedgerEntry forward = LedgerEntry.of(TopicFilter.of("$gobridge/moved/1/" + "0".repeat(64)));
			ledger.remember(IDENTITY, List.of(forward)).join();
			assertThat(value(store, "/" + forward.filter().value())).isEqualTo("0000000004");
			assertThat(ledger.read(IDENTITY).join().orElseThrow().entries()).containsExactly(forward);
		}
	}

	private static String value(EmbeddedStore store, String suffix) {
		return store.call((transaction) -> HexFormat.of()
			.formatHex(Objects.requireNonNull(transaction.get("ledger", IDENTITY.key() + suffix))));
	}

}
