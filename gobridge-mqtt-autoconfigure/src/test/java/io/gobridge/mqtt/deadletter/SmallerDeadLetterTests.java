package io.gobridge.mqtt.deadletter;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.UserProperties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class SmallerDeadLetterTests {

	/**
	 * Shrinking a dead letter must come to an end, or a store that refuses every size
	 * would be retried forever.
	 */
	@ParameterizedTest
	@CsvSource({ "x, 200", "x, 201", "x, 3000", "\uD83D\uDE00, 101", "a\uD83D\uDE00, 300" })
	void eachStepLeavesLessUntilNothingIsLeft(String letters, int times) {
		DeadLetter letter = DeadLetter
			.of(new StoredDelivery("t", new byte[4000], 1, false, false, "text/plain", null, null, null, false,
					UserProperties.empty(), List.of(), "default", Instant.EPOCH), DeadLetterCode.HANDLER_FAILED,
					Instant.EPOCH)
			.exception(new IllegalStateException(letters.repeat(times)))
			.build();

		List<DeadLetter> steps = Stream.iterate(letter, Objects::nonNull, DeadLetter::smaller).limit(100).toList();

		assertThat(steps).hasSizeLessThan(20);
		DeadLetter last = steps.get(steps.size() - 1);
		assertThat(last.delivery().payload()).isEmpty();
		assertThat(last.metadata().exceptionMessage()).hasSizeBetween(198, 200)
			.matches((text) -> StandardCharsets.UTF_8.newEncoder().canEncode(text));
	}

}
