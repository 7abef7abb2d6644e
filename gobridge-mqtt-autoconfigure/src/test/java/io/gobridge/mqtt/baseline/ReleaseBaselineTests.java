package io.gobridge.mqtt.baseline;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compares this build's API, properties, endpoints and meters with the baseline of the
 * release. Additions pass, and so do the breaks that {@code breaks.txt} lists. No test
 * changes the baseline: this build's description goes to {@code target/baseline}, to be
 * committed when it is released.
 */
class ReleaseBaselineTests {

	private static final Path BASELINE = Path.of("src/test/resources/baseline/1f792a52");

	private static final Pattern DECLARED_TYPE = Pattern
		.compile("^(?!\\t)[^<]*?(?:class|interface|enum|record) ([A-Z]\\w*)");

	private static final Pattern METER_ON_PAGE = Pattern.compile("(?m)^\\| `(gobridge\\.[\\w.]+)`");

	@TempDir
	Path folder;

	@Test
	void apiIsCompatible() throws IOException {
		// Compiles gobridge-mqtt-test from its sources, since Maven builds that module
		// after this one. Its API cannot be checked there, since it lacks the optional
		// dependencies.
		try (URLClassLoader loader = Javac.compile(Path.of("../gobridge-mqtt-test/src/main/java"), this.folder,
				System.getProperty("java.class.path"))) {
			Set<String> types = publicApiTypes();
			List<String> breaks = breaks("api.txt", (baseline) -> {
				Set<String> released = ApiSurface.typesIn(baseline);
				types.addAll(released);
				return ApiSurface.offered(released, loader);
			});
			save("api.txt", ApiSurface.promised(types, loader));
			assertNone(breaks);
		}
	}

	@Test
	void keysMetersAndEndpointsAreCompatible() {
		ProbeApplication.run(this.folder, (application) -> {
			List<String> breaks = new ArrayList<>(compare("properties.txt", PropertySurface.of(application.context())));
			breaks.addAll(compare("endpoints.txt", EndpointSurface.of(application)));
			application.publish();
			Surface meters = MeterSurface.of(application.context().getBean(MeterRegistry.class));
			breaks.addAll(compare("meters.txt", meters));
			assertNone(breaks);
			assertThat(meters.subjects()).as("the probe must bring out every meter, or the next baseline lacks it")
				.containsAll(metersOnPage());
		});
	}

	@Test
	void everyIntendedBreakNamesItsUpgradeStep() throws IOException {
		List<String> unreleased = Files.readAllLines(Path.of("../CHANGELOG.md"))
			.stream()
			.takeWhile((line) -> !line.startsWith("## " + BASELINE.getFileName()))
			.toList();
		assertThat(intendedBreaks()).allSatisfy((entry) -> {
			assertThat(BASELINE.resolve(entry.file())).exists();
			assertThat(unreleased).contains("#### " + entry.step());
		});
	}

	private static List<String> compare(String file, Surface current) throws IOException {
		save(file, current);
		return breaks(file, (baseline) -> current);
	}

	private static List<String> breaks(String file, UnaryOperator<Surface> current) throws IOException {
		Surface baseline = Surface.read(BASELINE.resolve(file));
		assertThat(baseline.subjects()).as(file).isNotEmpty();
		List<String> found = baseline.breaksIn(current.apply(baseline));
		List<String> intended = intendedBreaks().stream()
			.filter((entry) -> entry.file().equals(file))
			.map(IntendedBreak::finding)
			.toList();
		return Stream
			.concat(found.stream().filter(not(intended::contains)),
					intended.stream().filter(not(found::contains)).map("listed, but not found: "::concat))
			.map((finding) -> file + " | " + finding)
			.toList();
	}

	private static List<IntendedBreak> intendedBreaks() throws IOException {
		return Files.readAllLines(BASELINE.resolveSibling("breaks.txt"))
			.stream()
			.filter((line) -> !line.isBlank() && !line.startsWith("#"))
			.map((line) -> line.split(" \\| "))
			.map((parts) -> new IntendedBreak(parts[0], parts[1], parts[2]))
			.toList();
	}

	private static void assertNone(List<String> breaks) {
		assertThat(breaks)
			.withFailMessage(() -> "These changes differ from the release. If users gain from one, list it in "
					+ "breaks.txt with its upgrade step. Do not edit the baseline.\n" + String.join("\n", breaks))
			.isEmpty();
	}

	private static void save(String file, Surface surface) throws IOException {
		Files.writeString(Files.createDirectories(Path.of("target/baseline")).resolve(file), surface.toString());
	}

	private static List<String> metersOnPage() throws IOException {
		return METER_ON_PAGE.matcher(Files.readString(Path.of("../docs/appendix/meters.md")))
			.results()
			.map((meter) -> meter.group(1))
			.toList();
	}

	private static Set<String> publicApiTypes() throws IOException {
		Set<String> types = new TreeSet<>();
		String packageName = null;
		for (String line : Files.readAllLines(Path.of("src/test/resources/public-api.txt"))) {
			Matcher type = DECLARED_TYPE.matcher(line);
			if (line.startsWith("## ")) {
				packageName = line.substring(3);
			}
			else if (packageName != null && type.find()) {
				types.add(packageName + "." + type.group(1));
			}
		}
		return types;
	}

	private record IntendedBreak(String file, String finding, String step) {
	}

}
