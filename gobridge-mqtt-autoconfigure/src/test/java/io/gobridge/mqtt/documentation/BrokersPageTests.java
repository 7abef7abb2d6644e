package io.gobridge.mqtt.documentation;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.Difference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The table of differences says what the tests expect of each broker.
 */
class BrokersPageTests {

	private static final String PAGE = "docs/brokers.md";

	private static final String DIFFERENCES = "docs/appendix/broker-differences.md";

	private static final String BEGIN = "<!-- Generated: run BrokersPageTests with -Ddocs.write=true -->\n";

	private static final String END = "<!-- End of what is generated -->\n";

	/** The tests of the matrix have not run on EMQX. */
	private static final List<BrokerKind> BROKERS = Stream.of(BrokerKind.values())
		.filter((kind) -> kind != BrokerKind.EMQX)
		.toList();

	@Test
	void differencesAreThoseThatTheTestsExpect() throws Exception {
		String page = Snippet.read(Snippet.ROOT.resolve(DIFFERENCES));
		int begin = page.indexOf(BEGIN) + BEGIN.length();
		String rows = Arrays.stream(Difference.values()).map(BrokersPageTests::row).collect(Collectors.joining());
		new GeneratedPage(DIFFERENCES).isUpToDate(page.substring(0, begin) + """

				| Behaviour | MQTT 5 | Brokers | Response of the session |
				|---|---|---|---|
				""" + rows + "\n" + page.substring(page.indexOf(END)));
	}

	private static String row(Difference difference) {
		String who = BROKERS.stream()
			.filter((kind) -> kind.has(difference))
			.filter((kind) -> kind != BrokerKind.MOSQUITTO_311 || !BrokerKind.MOSQUITTO.has(difference))
			.map((kind) -> kind.product().replaceAll(" [0-9.]+$", ""))
			.distinct()
			.collect(Collectors.joining(", "));
		return "| %s | %s | %s | %s |\n".formatted(difference.what(), difference.rule(), who, difference.answer());
	}

	@ParameterizedTest
	@EnumSource(Difference.class)
	void anAnswerHasATest(Difference difference) throws ClassNotFoundException {
		String test = difference.test();
		assertThat(test == null).isEqualTo(difference.answer().startsWith("nothing"));
		if (test != null) {
			String[] parts = test.split("#");
			assertThat(Class.forName("io.gobridge.mqtt." + parts[0]).getDeclaredMethods()).extracting("name")
				.contains(parts[1]);
		}
	}

	@ParameterizedTest
	@EnumSource(BrokerKind.class)
	void everyBrokerIsOnThePage(BrokerKind kind) {
		assertThat(Snippet.read(Snippet.ROOT.resolve(PAGE))).contains(kind.product());
	}

}
