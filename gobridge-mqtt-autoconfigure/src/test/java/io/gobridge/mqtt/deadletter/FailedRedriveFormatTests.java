package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Pins the stored forms of a failed redrive.
 */
class FailedRedriveFormatTests {

	private static final String METADATA = """
			01 00000001 73 ffffffff 00000001 74 ffffffff 01 00 00000000
			00000005 4c41544552 ffffffff ffffffff 00000000 0000000000000102 0000000000000304""";

	private static final String VERSION_1 = "01 0000000000000506 00000001 6d 00000001 45 00000002 c3a4 01";

	private static final FailedRedrive REDRIVE = new FailedRedrive(Instant.ofEpochMilli(0x506), "m", "E", "ä", true);

	@Test
	void aRedriveIsAppendedToTheUnchangedMetadataEvenOfAnUnknownCode() {
		byte[] stored = bytes(METADATA + VERSION_1);
		assertThat(DeadLetterCodec.withRedrive("id", bytes(METADATA), REDRIVE)).isEqualTo(stored);
		assertThat(DeadLetterCodec.withRedrive("id", stored, REDRIVE)).as("replaced").isEqualTo(stored);
		assertThat(DeadLetterCodec.redrive("id", stored)).isEqualTo(REDRIVE);
		assertThat(DeadLetterCodec.metadata("id", stored)).isEqualTo(DeadLetterCodec.metadata("id", bytes(METADATA)));
	}

	@Test
	void aMissingRedriveOrOneOfALaterVersionIsReadAsNull() {
		assertThat(DeadLetterCodec.redrive("id", bytes(METADATA))).isNull();
		assertThat(DeadLetterCodec.redrive("id", bytes(METADATA + "02 ff"))).isNull();
	}

	@Test
	void aRedriveIsReadFromTheColumnsOfSchemaVersion5() {
		DataSource database = DatabaseKind.H2.create();
		DeadLetterStore store = new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), System::nanoTime, "",
				true);
		DeadLetter letter = DeadLetterFixture.letter(1);
		store.write(letter).join();
		new JdbcTemplate(database).update("""
				UPDATE GOBRIDGE_DEAD_LETTER SET REDRIVE_AT = 1286, REDRIVE_MESSAGE = 'm', REDRIVE_EXCEPTION_CLASS = 'E',
				REDRIVE_EXCEPTION_MESSAGE = 'ä', REDRIVE_VALUE_FREE = TRUE""");
		assertThat(store.lastRedrives(List.of(letter.id()))).containsEntry(letter.id(), REDRIVE);
	}

	private static byte[] bytes(String hex) {
		return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
	}

}
