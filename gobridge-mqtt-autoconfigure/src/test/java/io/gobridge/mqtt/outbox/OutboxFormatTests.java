package io.gobridge.mqtt.outbox;

import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Pins the stored bytes of an outbox message, which other versions read and write too.
 */
class OutboxFormatTests {

	private static final String FULL = """
			01 00000002 6964 0000000000000102 00000004 742fc3a4 02 01 01 00000000ffffffff
			00000001 63 00000001 72 00000002 0900
			00000003 00000001 62 00000001 31 00000001 61 00000004 f09f9880 00000001 62 00000000
			00000003 00ff80""";

	@Test
	void everyOptionalFieldPresent() {
		assertFormat(new OutboundPublish("t/ä", new byte[] { 0, -1, -128 }, 2, true, true, 4_294_967_295L, "c", "r",
				new byte[] { 9, 0 }, UserProperties.empty().and("b", "1").and("a", "\uD83D\uDE00").and("b", "")), FULL);
	}

	@Test
	void everyOptionalFieldAbsent() {
		assertFormat(
				new OutboundPublish("t", new byte[0], 1, false, false, null, null, null, null, UserProperties.empty()),
				"""
						01 00000002 6964 0000000000000102 00000001 74 01 00 00 ffffffffffffffff
						ffffffff ffffffff ffffffff 00000000 00000000""");
	}

	@Test
	void emptyFieldsDifferFromAbsentOnes() {
		assertFormat(
				new OutboundPublish("t", new byte[0], 1, true, false, 0L, "", "", new byte[0], UserProperties.empty()),
				"""
						01 00000002 6964 0000000000000102 00000001 74 01 01 00 0000000000000000
						00000000 00000000 00000000 00000000 00000000""");
	}

	@Test
	void propertiesMayBeMuchLargerThanThePayload() {
		assertFormat(
				new OutboundPublish("t", new byte[] { 7 }, 1, false, false, null, "c".repeat(0x1000), null, null,
						UserProperties.empty()),
				"01 00000002 6964 0000000000000102 00000001 74 01 00 00 ffffffffffffffff 00001000" + "63".repeat(0x1000)
						+ "ffffffff ffffffff 00000000 00000001 07");
	}

	@Test
	void aMessageThatIsCutAnywhereIsCorrupt() {
		byte[] whole = bytes(FULL);
		for (int length = 0; length < whole.length; length++) {
			byte[] cut = Arrays.copyOf(whole, length);
			assertThatExceptionOfType(StoreException.class).isThrownBy(() -> OutboxCodec.decode(cut, "here"))
				.satisfies((ex) -> assertThat(ex.getKind()).isEqualTo(StoreException.Kind.CORRUPT));
		}
	}

	private static void assertFormat(OutboundPublish publish, String hex) {
		OutboxRecord record = new OutboxRecord("id", Instant.ofEpochMilli(0x102), publish);
		assertThat(OutboxCodec.encode(record)).isEqualTo(bytes(hex));
		assertThat(OutboxCodec.decode(bytes(hex), "here")).usingRecursiveComparison().isEqualTo(record);
	}

	private static byte[] bytes(String hex) {
		return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
	}

}
