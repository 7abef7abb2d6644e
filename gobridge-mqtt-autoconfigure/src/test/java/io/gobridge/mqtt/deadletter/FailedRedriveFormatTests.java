package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.HexFormat;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Pins the bytes of a failed redrive behind the metadata of a dead letter.
 */
class FailedRedriveFormatTests {

	private static final String METADATA = """
			01 00000001 73 ffffffff 00000001 74 ffffffff 01 00 00000000
			00000005 4c41544552 ffffffff ffffffff 00000000 0000000000000102 0000000000000304""";

	private static final String VERSION_1 = "01 0000000000000506 00000001 6d 00000001 45 00000002 c3a4 01";

	private static final FailedRedrive REDRIVE = new FailedRedrive(Instant.ofEpochMilli(0x506), "m", "E", "ä", true);

	@Test
	void itFollowsTheUnchangedMetadataEvenOfAnUnknownCode() {
		byte[] stored = bytes(METADATA + VERSION_1);
		assertThat(DeadLetterCodec.withRedrive("id", bytes(METADATA), REDRIVE)).isEqualTo(stored);
		assertThat(DeadLetterCodec.withRedrive("id", stored, REDRIVE)).as("replaced").isEqualTo(stored);
		assertThat(DeadLetterCodec.redrive("id", stored)).isEqualTo(REDRIVE);
		assertThat(DeadLetterCodec.metadata("id", stored)).isEqualTo(DeadLetterCodec.metadata("id", bytes(METADATA)));
	}

	@Test
	void aRecordWithoutOneOrWithALaterVersionHasNone() {
		assertThat(DeadLetterCodec.redrive("id", bytes(METADATA))).isNull();
		assertThat(DeadLetterCodec.redrive("id", bytes(METADATA + "02 ff"))).isNull();
	}

	private static byte[] bytes(String hex) {
		return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
	}

}
