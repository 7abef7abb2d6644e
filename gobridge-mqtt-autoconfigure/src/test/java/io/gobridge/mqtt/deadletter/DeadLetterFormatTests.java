package io.gobridge.mqtt.deadletter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Pins the stored bytes of dead letters and retries, which other versions read and write
 * too.
 */
class DeadLetterFormatTests {

	private static final Instant RECEIVED = Instant.ofEpochMilli(0x102);

	private static final Instant FAILED = Instant.ofEpochMilli(0x304);

	private static final DeadLetter BARE = new DeadLetter(
			new DeadLetterMetadata("id", "s", null, "t", null, 1, false, 0, DeadLetterCode.REJECTED, null, null, 0,
					RECEIVED, FAILED, DeadLetterDirection.IN),
			new StoredDelivery("t", new byte[0], 1, false, false, null, null, null, null, false, UserProperties.empty(),
					List.of(), "s", RECEIVED));

	@Test
	void everyOptionalFieldPresent() {
		DeadLetter deadLetter = new DeadLetter(
				new DeadLetterMetadata("id", "s", "r", "t/ä", "#", 2, true, 9, DeadLetterCode.REJECTED, "E", "m", 4,
						RECEIVED, FAILED, DeadLetterDirection.OUT),
				new StoredDelivery("t/ä", new byte[] { 0, -1, -128 }, 2, true, true, "c", "r", new byte[] { 9, 0 },
						Duration.ofSeconds(1), true,
						UserProperties.empty().and("b", "1").and("a", "\uD83D\uDE00").and("b", ""),
						List.of(1, 268_435_455), "s", RECEIVED));
		assertFormat(deadLetter, """
				02 00000001 73 00000001 72 00000004 742fc3a4 00000001 23 02 01 00000009
				00000008 52454a4543544544 00000001 45 00000001 6d 00000004 0000000000000102 0000000000000304""", """
				01 01 01 00000001 63 00000001 72 00000002 0900 00000000000003e8 00000002 00000001 0fffffff
				00000003 00000001 62 00000001 31 00000001 61 00000004 f09f9880 00000001 62 00000000""", "00ff80");
	}

	@Test
	void everyOptionalFieldAbsent() {
		assertFormat(BARE, """
				01 00000001 73 ffffffff 00000001 74 ffffffff 01 00 00000000
				00000008 52454a4543544544 ffffffff ffffffff 00000000 0000000000000102 0000000000000304""",
				"01 00 00 ffffffff ffffffff ffffffff ffffffffffffffff 00000000 00000000", "");
	}

	@Test
	void emptyFieldsDifferFromAbsentOnes() {
		DeadLetter deadLetter = new DeadLetter(
				new DeadLetterMetadata("id", "s", "", "t", "", 1, false, 0, DeadLetterCode.REJECTED, "", "", 0,
						RECEIVED, FAILED, DeadLetterDirection.IN),
				new StoredDelivery("t", new byte[0], 1, false, true, "", "", new byte[0], Duration.ZERO, false,
						UserProperties.empty(), List.of(), "s", RECEIVED));
		assertFormat(deadLetter, """
				01 00000001 73 00000000 00000001 74 00000000 01 00 00000000
				00000008 52454a4543544544 00000000 00000000 00000000 0000000000000102 0000000000000304""",
				"01 01 00 00000000 00000000 00000000 0000000000000000 00000000 00000000", "");
	}

	@Test
	void causesFollowThePropertiesAndThoseOfALaterVersionAreIgnored() {
		String properties = "01 00 00 ffffffff ffffffff ffffffff ffffffffffffffff 00000000 00000000";
		assertFormat(
				new DeadLetter(BARE.metadata(), BARE.delivery(),
						List.of(new DeadLetterCause("E", "m", List.of("a", "b"), 31, true),
								new DeadLetterCause("F", null, List.of(), 0, false))),
				"""
						01 00000001 73 ffffffff 00000001 74 ffffffff 01 00 00000000
						00000008 52454a4543544544 ffffffff ffffffff 00000000 0000000000000102 0000000000000304""",
				properties + """
						01 00000002
						00000001 45 00000001 6d 01 0000001f 00000002 00000001 61 00000001 62
						00000001 46 ffffffff 00 00000000 00000000""", "");
		assertThat(DeadLetterCodec.deadLetter(BARE.metadata(), bytes(properties + "02 ff"), new byte[0]))
			.usingRecursiveComparison()
			.isEqualTo(BARE);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void theNumberOfAReplayFollowsTheCauses(boolean caused) throws IOException {
		byte[] stored = bytes(new ClassPathResource(
				"released-data/replayed-letter-1/" + (caused ? "with" : "without") + "-causes.hex")
			.getContentAsString(StandardCharsets.US_ASCII));
		DeadLetter replayed = new DeadLetter(BARE.metadata(), StoredDelivery.of(BARE.delivery()).replayedBy(0x506),
				caused ? List.of(new DeadLetterCause("F", null, List.of(), 0, false)) : List.of());
		assertThat(DeadLetterCodec.encode(replayed)).isEqualTo(stored);
		assertThat(DeadLetterCodec.decode("id", stored)).usingRecursiveComparison().isEqualTo(replayed);

		stored[stored.length - 1 - Long.BYTES] = 2;
		assertThat(Replayable.replayOf(DeadLetterCodec.decode("id", stored).delivery())).as("a later version")
			.isEqualTo(Replayable.NO_REPLAY);
	}

	@Test
	void theNumberOfAReplayOutlastsEveryChangeOfItsDeadLetter() {
		DeadLetter letter = DeadLetter
			.of(StoredDelivery.of(DeadLetterFixture.full()).replayedBy(7), DeadLetterCode.REJECTED, FAILED)
			.build()
			.reassign("other", "route")
			.corrected(new Correction(new byte[1000], false))
			.failedAgain(DeadLetterCode.HANDLER_FAILED, new IllegalStateException("x".repeat(1000)), null, FAILED);
		assertThat(Stream.iterate(letter, Objects::nonNull, DeadLetter::smaller)).hasSizeGreaterThan(3)
			.extracting((each) -> DeadLetterCodec.decode("id", DeadLetterCodec.encode(each)).delivery())
			.extracting(Replayable::replayOf)
			.containsOnly(7L);
	}

	@Test
	void laterVersionsAndCutRecordsAreRefused() {
		assertThatIllegalStateException().isThrownBy(() -> DeadLetterCodec.metadata("id", bytes("03")))
			.withMessageContaining("unknown version 3");
		assertThatIllegalStateException()
			.isThrownBy(() -> DeadLetterCodec.deadLetter(BARE.metadata(), bytes("02"), new byte[0]))
			.withMessageContaining("unknown version 2");
		assertThatExceptionOfType(UncheckedIOException.class)
			.isThrownBy(() -> DeadLetterCodec.metadata("id", bytes("01 00000005 73")));
		assertThatExceptionOfType(UncheckedIOException.class)
			.isThrownBy(() -> DeadLetterCodec.metadata("id", bytes("01 ffffffff")));
	}

	@Test
	void scheduleOfARetry(@TempDir Path directory) {
		try (EmbeddedStore store = new EmbeddedStore(directory)) {
			RetryStore retries = new EmbeddedRetryStore(store, "owner");
			retries.add(BARE, RECEIVED).join();
			assertThat(value(store, "retry:owner")).isEqualTo(bytes("0000000000000102 00000000 00000000"));
			assertThat(value(store, "retry-message:owner")).isEqualTo(DeadLetterCodec.encode(BARE));
			retries.take(RECEIVED, RECEIVED, FAILED, 1).join();
			StoredRetry taken = retries.take(RECEIVED, RECEIVED, FAILED, 1).join().messages().get(0);
			retries.failed(taken, BARE, FAILED).join();
			assertThat(value(store, "retry:owner")).isEqualTo(bytes("0000000000000304 00000001 00000002"));
		}
	}

	private static byte @Nullable [] value(EmbeddedStore store, String table) {
		return store.<byte @Nullable []>call((transaction) -> transaction.get(table, "id"));
	}

	private static void assertFormat(DeadLetter deadLetter, String metadata, String properties, String payload) {
		String message = withLength(properties) + payload;
		String whole = withLength(metadata) + message;
		assertThat(DeadLetterCodec.metadata(deadLetter.metadata())).isEqualTo(bytes(metadata));
		assertThat(DeadLetterCodec.properties(deadLetter)).isEqualTo(bytes(properties));
		assertThat(DeadLetterCodec.message(deadLetter)).isEqualTo(bytes(message));
		assertThat(DeadLetterCodec.encode(deadLetter)).isEqualTo(bytes(whole));
		assertThat(DeadLetterCodec.decode("id", bytes(whole))).usingRecursiveComparison().isEqualTo(deadLetter);
	}

	private static String withLength(String hex) {
		return "%08x".formatted(bytes(hex).length) + hex;
	}

	private static byte[] bytes(String hex) {
		return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
	}

}
