package io.gobridge.mqtt.actuate;

import java.util.List;

import io.gobridge.mqtt.deadletter.CauseChain;
import org.junit.jupiter.api.Test;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;

import static org.assertj.core.api.Assertions.assertThat;

class MessageDescriberTests {

	@Test
	void innerCausesAreMaskedIfTheSanitizerCannotSeeTheMessage() {
		MessageDescriber describer = new MessageDescriber(
				List.of(SanitizingFunction.sanitizeValue().ifKeyEquals("payload")));
		Exception failure = new IllegalStateException("Cannot store", new NumberFormatException("s3cret"));

		assertThat(describer.causes(CauseChain.of(failure), true)).map((cause) -> cause.get("message"))
			.containsExactly("Cannot store", "******");
	}

}
