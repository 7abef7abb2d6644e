package io.gobridge.mqtt.deadletter;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.ReleasedData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.core.io.ClassPathResource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Reads exception causes that were stored in format 1, and dead letters from releases
 * that stored no causes.
 */
@Tag("slow")
@Tag("promise")
class ReleasedCausesTests {

	@Test
	void causesOfFormat1AreReadFromADeadLetterAndAStoredRetry(@TempDir Path directory) throws IOException {
		try (InputStream file = new ClassPathResource("released-data/causes-1/gobridge.store").getInputStream()) {
			Files.copy(file, directory.resolve("gobridge.store"));
		}
		try (EmbeddedStore embedded = new EmbeddedStore(directory)) {
			DeadLetterStore store = new EmbeddedDeadLetterStore(embedded, 10, "gobridge.mqtt.");
			Instant later = Instant.parse("2027-01-01T00:00:00Z");
			StoredRetry retry = new EmbeddedRetryStore(embedded, "owner").take(later, later, later, 1)
				.join()
				.messages()
				.get(0);
			assertThat(List.of(store.find(retry.id()).orElseThrow(), retry.message())).allSatisfy((letter) -> {
				assertThat(letter.causes()).containsExactly(
						new DeadLetterCause("java.lang.IllegalStateException", "No valid Zähler",
								List.of("com.example.A.b(A.java:12)"), 0, false),
						new DeadLetterCause("java.lang.NumberFormatException", null, List.of(), 0, false));
				assertThat(letter.delivery().userProperties().first("unit")).isEqualTo("kWh");
				assertThat(letter.delivery().payload()).asString().isEqualTo("21,5");
			});
		}
	}

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#fifth")
	void causesThatAReleaseStoredAreReadable(ReleasedData data) {
		DeadLetterStore store = data.deadLetters();
		Instant later = ReleasedData.TIME.plusSeconds(3600);
		StoredRetry retry = data.retries("billing/caused").take(later, later, later, 1).join().messages().get(0);
		List<String> frames = IntStream.rangeClosed(1, 16).mapToObj("com.example.A.b(A.java:%d)"::formatted).toList();
		assertThat(List.of(store.find("caused").orElseThrow(), store.find("causedoutbound").orElseThrow(),
				retry.message()))
			.allSatisfy(
					(letter) -> assertThat(letter.causes()).containsExactly(
							new DeadLetterCause("io.gobridge.mqtt.route.MqttConversionException", "No valid Zähler",
									List.of(), 0, true),
							new DeadLetterCause("java.lang.NumberFormatException", null, frames, 84, false)));
	}

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.store.ReleasedData#fourth")
	void theDeadLettersOfEarlierReleasesHaveNoCauses(ReleasedData data) {
		DeadLetterStore store = data.deadLetters();
		assertThat(store.list(null, 100)).isNotEmpty()
			.allSatisfy((letter) -> assertThat(store.find(letter.id()).orElseThrow().causes()).isEmpty());
	}

}
