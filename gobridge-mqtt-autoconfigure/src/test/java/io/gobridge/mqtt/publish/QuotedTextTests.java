package io.gobridge.mqtt.publish;

import io.gobridge.mqtt.topic.TopicNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that error messages about publishes and about topics escape untrusted text in the
 * same way.
 */
class QuotedTextTests {

	private static final String EMOJI = Character.toString(0x1F600);

	@ParameterizedTest
	@ValueSource(strings = { "0000", "000A", "0085", "2028", "2029", "D83D", "DE00" })
	void anUnsafeCharacterIsEscaped(String code) {
		String text = "a" + (char) Integer.parseInt(code, 16) + "b";
		assertThat(PublishSyntax.quoted(text)).isEqualTo("a\\u" + code + "b");
		assertThat(TopicNames.printable(text)).isEqualTo("'a\\u" + code + "b'");
	}

	@Test
	void aSurrogatePairIsShown() {
		assertThat(PublishSyntax.quoted(EMOJI)).isEqualTo(EMOJI);
		assertThat(TopicNames.printable(EMOJI)).isEqualTo("'" + EMOJI + "'");
	}

	@Test
	void halfAPairAtTheEndOfTruncatedTextIsEscaped() {
		assertThat(TopicNames.printable("x".repeat(119) + EMOJI))
			.endsWith("x\\uD83D' (the first 120 of 121 characters)");
		assertThat(PublishSyntax.quoted("x".repeat(63) + EMOJI)).endsWith("x\\uD83D...");
	}

}
