package io.gobridge.mqtt.actuate;

import java.util.stream.Stream;

import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class FilterDifferenceTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			a/+/c          | /a/b/c   | 1 | the topic begins with a slash
			/a/#           | a/b      | 1 | the filter begins with a slash
			a/b/c          | a//b/c   | 2 | the topic has a slash too many
			a/+/c          | a/b/c/   | 4 | a trailing slash begins a further level
			a/+            | a/b/c    | 3 | The filter ends after level 2, but the topic continues with 'c'
			a/+            | a        | 2 | The topic ends after level 1, but the filter continues with '+'
			a/b/#          | a        | 2 | the filter continues with 'b'
			a/+/c          | a/b/C    | 3 | topics are case-sensitive
			a/b            | "a/b "   | 2 | spaces count
			+/load         | $SYS/load | 1 | no wildcard matches a first level that begins with $
			"#"            | $SYS/load | 1 | no wildcard matches a first level that begins with $
			$share/g/a/+/c | a/b/d    | 3 | Level 3 of the topic is 'd', but the filter has 'c'
			""")
	void namesTheFirstLevelThatDiffers(String filter, String topic, int level, String ending) {
		assertThat(TopicFilter.of(filter).matches(topic)).isFalse();
		FilterDifference difference = FilterDifference.of(TopicFilter.of(filter), topic);

		assertThat(difference.level()).isEqualTo(level);
		assertThat(difference.explanation()).endsWith(ending);
	}

	@Test
	void theFilterThatWasMeantIsClosestAlthoughAllDifferAtOnce() {
		assertThat(Stream.of("doors/+", "sensors/+/humidity", "sensors/+/temperature")
			.map((filter) -> FilterDifference.of(TopicFilter.of(filter), "/sensors/roof/Temperature"))
			.sorted(FilterDifference.CLOSEST_FIRST)
			.map((difference) -> difference.filter().value()))
			.containsExactly("sensors/+/temperature", "sensors/+/humidity", "doors/+");
	}

}
