package io.gobridge.mqtt.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Rules about sources that byte code does not show.
 */
class SourceRulesTests {

	private static final Pattern CLOCK_READING = Pattern
		.compile("Thread\\.sleep\\(|Instant\\.now\\(|System\\.nanoTime\\(|System\\.currentTimeMillis\\(");

	@ParameterizedTest
	@ValueSource(strings = "src/main/java")
	void everyPackageIsNullMarked(String root) {
		assertThat(sources(root).stream().map((source) -> source.resolveSibling("package-info.java")).distinct())
			.allSatisfy((info) -> assertThat(info).content().contains("@NullMarked"));
	}

	@ParameterizedTest
	@ValueSource(strings = "src/main/java")
	void timeIsInjected(String root) {
		assertThat(sources(root)).filteredOn((source) -> !source.endsWith("SessionClock.java"))
			.allSatisfy(
					(source) -> assertThat(lines(source)).as(source.toString()).noneMatch(CLOCK_READING.asPredicate()));
	}

	@ParameterizedTest
	@ValueSource(strings = "src/test/java")
	void testsDoNotSleep(String root) {
		assertThat(sources(root)).filteredOn((source) -> !source.endsWith("SourceRulesTests.java"))
			.allSatisfy((source) -> assertThat(lines(source)).as(source.toString())
				.noneMatch((line) -> line.contains("Thread.sleep(") || line.contains("@Disabled")));
	}

	@ParameterizedTest
	@CsvSource(delimiter = ';', textBlock = """
			new SpringApplication\\w*\\(|SpringApplication\\.run; TestApplication
			"java\\.home"; ChildJvm
			new Router\\(; TestRouter
			""")
	void onlyTheHarnessStartsApplicationsJvmsAndRouters(String call, String place) {
		Pattern pattern = Pattern.compile(call);
		assertThat(sources("src/test/java"))
			.filteredOn((source) -> lines(source).stream().anyMatch(pattern.asPredicate()))
			.extracting((source) -> source.getFileName().toString())
			.containsExactly(place + ".java");
	}

	/** Names of drivers, and of databases within a sentence, may be anywhere. */
	@ParameterizedTest
	@CsvSource(delimiter = ';', textBlock = """
			getDatabase(Product|Major|Minor); Database
			(?i)(?<!DriverName\\(\\).startsWith\\()"(postgres(ql)?|mariadb|mysql|h2)"; Database
			(?i)\\bis(postgres(ql)?|mariadb|mysql|innodb|h2)\\b; Database
			\\bDatabaseDriver\\.; MqttSchemaInitializer
			getErrorCode\\(\\) [!=]=|(contains|switch) ?\\(\\w+\\.getErrorCode; OutageTable
			""")
	void databasesAreToldApartInOnePlace(String question, String place) {
		Pattern pattern = Pattern.compile(question);
		assertThat(Stream.of("src/main/java", "../gobridge-mqtt-test/src/main/java")
			.flatMap((root) -> sources(root).stream())
			.filter((source) -> !source.endsWith(place + ".java"))
			.filter((source) -> pattern.matcher(String.join("\n", lines(source))).find())).isEmpty();
	}

	private static List<Path> sources(String root) {
		try (Stream<Path> files = Files.walk(Path.of(root))) {
			List<Path> sources = files.filter((file) -> file.toString().endsWith(".java")).toList();
			assertThat(sources).isNotEmpty();
			return sources;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static List<String> lines(Path source) {
		try {
			return Files.readAllLines(source);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
