package io.gobridge.mqtt.comparison;

import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/**
 * Tests that a generated handler means in a route what it means in plain Spring. Each
 * seed is one case, and also chooses its platform.
 */
@EnabledIfMosquitto
@Tag("slow")
class PlainSpringComparisonTests {

	private static final int FIRST_CASES = 300;

	private static final int SHOWN = Integer.getInteger("comparison.shown", 10);

	@ParameterizedTest
	@EnumSource
	@Tag("promise")
	void theFirstCasesMatchPlainSpring(Platform platform) {
		compare(platform, 1, FIRST_CASES);
	}

	@ParameterizedTest
	@EnumSource
	void furtherCasesMatchPlainSpring(Platform platform) {
		compare(platform, Long.getLong("comparison.seed", FIRST_CASES + 1),
				Integer.getInteger("comparison.cases", 1500));
	}

	private static void compare(Platform platform, long firstSeed, int count) {
		List<Case> cases = LongStream.range(firstSeed, firstSeed + count)
			.mapToObj(CaseGenerator::generate)
			.filter((subject) -> subject.platform() == platform)
			.toList();
		assumeFalse(cases.isEmpty(), "No seed has this platform");
		List<String> differences;
		try (Comparison comparison = new Comparison(platform)) {
			// Engine, drivers and Hibernate would log each of the intended failures.
			Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
			Level level = log.getLevel();
			log.setLevel((count > 1) ? Level.OFF : level);
			try {
				differences = comparison.differences(cases);
			}
			finally {
				log.setLevel(level);
			}
		}
		List<String> shortest = differences.stream().sorted(Comparator.comparing(String::length)).limit(SHOWN).toList();
		assertThat(differences.size()).withFailMessage("""
				%d of %d cases differ from plain Spring. To repeat one with its log, add
				-Dtest='PlainSpringComparisonTests#further*' -Dcomparison.cases=1 -Dcomparison.seed=<seed>

				%s""", differences.size(), cases.size(), String.join("\n\n", shortest)).isZero();
	}

}
