package io.gobridge.mqtt.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Kotlin tests must be tagged as slow, or CI would never run them: the quick build does
 * not compile Kotlin, and the Maven profile {@code remaining} runs only tagged tests.
 */
class KotlinTagTests {

	private static final Pattern UNTAGGED = Pattern.compile("(?m)(?<!@Tag\\(\"slow\"\\)\n)^(\\w+ )*class \\w+Tests\\b");

	@Test
	void everyKotlinTestClassIsTaggedAsSlow() throws IOException {
		try (Stream<Path> files = Files.walk(Path.of("src/test/kotlin"))) {
			assertThat(files.filter(Files::isRegularFile)).isNotEmpty()
				.allSatisfy((file) -> assertThat(Files.readString(file).replace("\r", ""))
					.as("%s needs @Tag(\"slow\") on the line before each test class, and no smoke test", file)
					.doesNotContainPattern(UNTAGGED)
					.doesNotContain("@Tag(\"smoke\")"));
		}
	}

}
