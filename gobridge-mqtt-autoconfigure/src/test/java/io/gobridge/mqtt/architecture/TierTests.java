package io.gobridge.mqtt.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.tagexpression.TagExpression;
import org.xml.sax.InputSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Fails if a test of any module is run by neither {@code .ci/run} nor {@code .ci/full}.
 */
class TierTests {

	private static final Path ROOT = Path.of("..");

	private static final List<String> TAGS = List.of("slow", "smoke", "promise", "chaos", "matrix");

	private static final Pattern TAG = Pattern.compile("@Tag\\(\"([^\"]*)\"\\)");

	private static final Pattern TEST = Pattern
		.compile("(?m)^\\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b");

	private static final Pattern BASE_CLASS = Pattern.compile("(?m)^(public )?(abstract class|interface) ");

	private static final Pattern SWITCH = Pattern
		.compile("@EnabledIfSystemProperty\\(named = \"([^\"]*)\",\\s+matches = \"([^\"]*)\"");

	private static final Map<Path, String> sources = new TreeMap<>();

	private static String scripts;

	@BeforeAll
	static void readSources() throws IOException, XPathExpressionException {
		scripts = Stream.of(".ci/run", ".ci/full")
			.flatMap((script) -> read(ROOT.resolve(script)).lines())
			.filter((line) -> !line.strip().startsWith("#"))
			.collect(Collectors.joining("\n"));
		for (String module : fromPom("modules").strip().split("\\s+")) {
			for (String language : List.of("java", "kotlin")) {
				Path tests = ROOT.resolve(module).resolve("src/test").resolve(language);
				if (Files.isDirectory(tests)) {
					try (Stream<Path> files = Files.walk(tests)) {
						files.filter(Files::isRegularFile).forEach((file) -> sources.put(file, read(file)));
					}
				}
			}
		}
		assertThat(sources).isNotEmpty();
	}

	@Test
	void everyCombinationOfTagsIsRunByExactlyOneStep() throws XPathExpressionException {
		Map<String, TagExpression> excluded = new TreeMap<>(Map.of("quick", excludedBy("")));
		for (String profile : profilesOfSteps()) {
			if (!"further".equals(property(profile, "test.brokers"))) {
				excluded.put(profile, excludedBy(profile));
			}
		}
		assertThat(combinations()).allSatisfy((tags) -> assertThat(excluded.keySet()).as("the steps that run %s", tags)
			.filteredOn((step) -> !excluded.get(step).evaluate(tags))
			.hasSize(1));
	}

	@Test
	void aStepRunsEveryMatrixOnItsFurtherBrokers() throws XPathExpressionException {
		assertThat(profilesOfSteps()).contains("other-brokers");
		assertThat(property("other-brokers", "test.brokers")).isEqualTo("further");
		assertThat(combinations()).filteredOn((tags) -> tags.contains(TestTag.create("matrix")))
			.noneMatch(excludedBy("other-brokers")::evaluate);
	}

	@Test
	void everyTagIsOneThatTheStepsKnow() {
		sources.forEach((file, text) -> assertThat(TAG.matcher(text).results().map((tag) -> tag.group(1)))
			.as("the tags in %s", file)
			.isSubsetOf(TAGS));
	}

	@Test
	void everyClassWithTestsHasANameThatSurefireFinds() {
		assertThat(sources.keySet()).as("classes with tests, whose names must end in Tests")
			.filteredOn((file) -> TEST.matcher(sources.get(file)).find())
			.filteredOn((file) -> !BASE_CLASS.matcher(sources.get(file)).find())
			.allSatisfy((file) -> assertThat(file.toString()).matches(".*Tests\\.(java|kt)"));
	}

	@Test
	void aStepSetsEverySwitchThatEnablesATest() {
		sources.forEach((file, text) -> SWITCH.matcher(text)
			.results()
			.map((match) -> "-D" + match.group(1) + "=" + match.group(2))
			.forEach((option) -> assertThat(scripts.contains(option))
				.as("a step passes %s, which %s needs", option, file)
				.isTrue()));
	}

	@Test
	void noKotlinTestIsLeftToAStepThatDoesNotCompileKotlin() {
		assertThat(sources.keySet()).filteredOn((file) -> file.toString().endsWith(".kt"))
			.isNotEmpty()
			.noneMatch((file) -> sources.get(file).contains("@Tag(\"promise\")"));
	}

	/**
	 * Returns the Maven profiles by which the CI scripts select tests. In
	 * {@code -Pfull,other}, the second profile decides.
	 */
	private static List<String> profilesOfSteps() throws XPathExpressionException {
		List<String> profiles = new ArrayList<>();
		for (String profile : Pattern.compile(" -P(?:full,)?([\\w-]+)")
			.matcher(scripts)
			.results()
			.map((match) -> match.group(1))
			.toList()) {
			if (!property(profile, "test.excluded").isEmpty()) {
				profiles.add(profile);
			}
		}
		return profiles;
	}

	private static List<Set<TestTag>> combinations() {
		return IntStream.range(0, 1 << TAGS.size())
			.mapToObj((bits) -> IntStream.range(0, TAGS.size())
				.filter((index) -> (bits & (1 << index)) != 0)
				.mapToObj((index) -> TestTag.create(TAGS.get(index)))
				.collect(Collectors.toSet()))
			.toList();
	}

	private static TagExpression excludedBy(String profile) throws XPathExpressionException {
		return TagExpression.parseFrom(property(profile, "test.excluded"))
			.tagExpressionOrThrow(IllegalStateException::new);
	}

	private static String property(String profile, String name) throws XPathExpressionException {
		String parent = profile.isEmpty() ? "" : "profiles/*[*[local-name()='id']='" + profile + "']/";
		return fromPom(parent + "properties/" + name);
	}

	/**
	 * Returns the text at an XPath in the root POM, relative to its {@code project}
	 * element.
	 */
	private static String fromPom(String path) throws XPathExpressionException {
		String withoutNamespace = path.replaceAll("(^|/)([\\w.]+)", "$1*[local-name()='$2']");
		return XPathFactory.newInstance()
			.newXPath()
			.evaluate("/*/" + withoutNamespace, new InputSource(ROOT.resolve("pom.xml").toUri().toString()));
	}

	private static String read(Path file) {
		try {
			return Files.readString(file);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
