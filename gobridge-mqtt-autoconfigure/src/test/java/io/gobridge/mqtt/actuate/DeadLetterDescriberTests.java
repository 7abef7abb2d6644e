package io.gobridge.mqtt.actuate;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.UserProperties;
import org.junit.jupiter.api.Test;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;

import static org.assertj.core.api.Assertions.assertThat;

class DeadLetterDescriberTests {

	private final DeadLetter letter = DeadLetter
		.of(new StoredDelivery("t", "{\"pin\":\"s3cr3t\"}".getBytes(StandardCharsets.UTF_8), 1, false, false, null,
				null, null, null, false, UserProperties.empty(), List.of(), "default", Instant.EPOCH),
				DeadLetterCode.CONVERSION_FAILED, Instant.EPOCH)
		.exception(new IllegalArgumentException("Not a number", new NumberFormatException("For input s3cr3t")))
		.build();

	@Test
	void anInnerCauseDoesNotQuoteWhatASanitizerHidesInThePayload() {
		assertThat(describe(SanitizingFunction.sanitizeValue().ifKeyEquals("payload"))).contains("Not a number")
			.doesNotContain("s3cr3t");
		assertThat(describe(SanitizingFunction.sanitizeValue().ifKeyEquals("other"))).contains("For input s3cr3t");
	}

	private String describe(SanitizingFunction sanitizer) {
		return new DeadLetterDescriber(List.of(sanitizer)).describe(this.letter, null, true).toString();
	}

}
