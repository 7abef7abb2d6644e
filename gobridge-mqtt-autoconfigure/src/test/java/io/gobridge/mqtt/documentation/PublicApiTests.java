package io.gobridge.mqtt.documentation;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.documentation.PublicSources.Declaration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What other people's code can see of this project is explained, and what it may rely on
 * does not change unnoticed.
 */
class PublicApiTests {

	/**
	 * What applications name, implement or catch. All that these mention is part of the
	 * API as well.
	 */
	private static final String ENTRANCES = """
			MqttRoute MqttRoutes MqttHandler TopicVariable UserProperty
			MqttRouteRegistry MqttRouteDefinition MqttFailureHandler MqttBatchException PayloadFormat MqttMessageHeaders
			MqttHandlerInterceptor MqttTopologyProvider MqttTopologyManager
			MqttDelivery Acknowledgment DeliveryContext RunsOn TopicNames
			MqttTemplate MqttOperations MqttPublishException MqttRequestException
			MqttSession MqttCredentialsProvider MqttAuthenticator ReasonCodes
			MqttConnectionDetails MqttConnectionOptionsCustomizer MqttSessionCustomizer
			MqttReceiveObservationConvention MqttPublishObservationConvention
			DeadLetterStore MqttDeadLetters SubscriptionLedger
			Mqtt MqttRouteMessageProducer MqttTemplateMessageHandler MqttSessionClientManager
			MqttReceiveObservation MqttPublishObservation
			ConflictingDemandsException ConnectionClosedException CustomizerFailedException DuplicateRouteException
			InvalidOutboundMessageException InvalidRouteException InvalidSettingException InvalidTopicFilterException
			InvalidTopicNameException InvalidTopicTemplateException MigrationRequiredException MqttConversionException
			PayloadValidationException RedriveException SessionConnectException StoreException UnknownHistoryException
			MqttDeduplicationException UnknownRouteException UnknownSessionException
			EmbeddedMqttBroker MqttTestBroker EmbeddedHiveMq MqttTest AutoConfigureMqttRouteTester MqttRouteTester
			""";

	/** What the constructor of a bean mentions that only the starter makes. */
	private static final Set<String> ENGINE = Set.of("OutboundMessages", "RequestFlow", "DurablePublishing",
			"PublishObservations");

	private static final Pattern INTERNAL = Pattern.compile("\\bInternal\\b");

	private static final int MAX_LINE = 160;

	private static final Pattern TYPE_NAME = Pattern.compile("\\b[A-Z]\\w+(\\.[A-Z]\\w+)*");

	private static final String HEAD = """
			# Public API

			<!-- Generated from the sources. Do not edit; run in the root of the project:
			mvn -B -q -pl gobridge-mqtt-autoconfigure test -Dtest=PublicApiTests -Ddocs.write=true -->

			What your code may rely on. Everything else that is `public` is so for the other packages of the engine, and can
			change with any version. What a change here means is in [versions](../versions.md#compatibility).
			""";

	private static List<Declaration> declarations = List.of();

	private static Set<String> internalPackages = Set.of();

	@BeforeAll
	static void readSources() throws IOException {
		declarations = PublicSources.read();
		internalPackages = declarations.stream()
			.map(Declaration::packageName)
			.distinct()
			.filter(PublicApiTests::isInternal)
			.collect(Collectors.toSet());
	}

	private static boolean isInternal(String name) {
		Path info = Path.of("src/main/java", name.replace('.', '/'), "package-info.java");
		return Files.exists(info) && Snippet.read(info).contains(" Internal");
	}

	@Test
	void whatIsPublicIsExplained() {
		assertThat(declarations).hasSizeGreaterThan(1000)
			.filteredOn((declaration) -> !declaration.isExplained()
					&& !internalPackages.contains(declaration.packageName()))
			.extracting((declaration) -> declaration.type() + ": " + declaration.signature())
			.isEmpty();
	}

	@Test
	void exactlyThePackagesWithoutApiSayThatTheyAreInternal() {
		Set<String> api = reachable();
		assertThat(declarations.stream().collect(Collectors.groupingBy(Declaration::packageName)))
			.allSatisfy((name, members) -> assertThat(isInternal(name)).as("%s says that it is internal", name)
				.isEqualTo(members.stream().noneMatch((member) -> api.contains(member.type()))));
	}

	@Test
	void otherPublicTypesInAPackageWithApiSayThatTheyAreInternal() throws IOException {
		Set<String> api = reachable();
		Set<String> released = releasedTypes();
		List<String> exempt = Files.readAllLines(Path.of("../.ci/lint/exempt.txt"));
		assertThat(declarations.stream()
			.filter((type) -> type.isType() && !type.type().contains("."))
			.filter((type) -> !internalPackages.contains(type.packageName()))
			.filter((type) -> !api.contains(type.type()) && !released.contains(type.packageName() + "." + type.type()))
			.filter((type) -> exempt.stream()
				.noneMatch((line) -> line.startsWith("gobridge-") && line.endsWith("/main " + type.type() + ".java"))))
			.isNotEmpty()
			.filteredOn((type) -> !INTERNAL.matcher(String.valueOf(type.comment())).find())
			.extracting(Declaration::type)
			.as("public types whose Javadoc must say 'Internal'")
			.isEmpty();
	}

	/** The types that a release has promised, some of which the API page omits. */
	private static Set<String> releasedTypes() throws IOException {
		try (Stream<Path> files = Files.walk(Path.of("src/test/resources/baseline"))) {
			return files.filter((file) -> file.endsWith("api.txt"))
				.flatMap((file) -> Snippet.read(file).lines())
				.map((line) -> line.split("[ #<]", 2)[0].replace("~", "io.gobridge.mqtt."))
				.collect(Collectors.toSet());
		}
	}

	@Test
	void internalPackagesAreLeftOutOfTheJavadoc() throws IOException {
		Matcher excluded = Pattern.compile("<excludePackageNames>(.*)</").matcher(Snippet.read(Path.of("../pom.xml")));
		assertThat(excluded.find()).isTrue();
		Path root = Path.of("src/main/java");
		try (Stream<Path> folders = Files.walk(root)) {
			assertThat(folders.map((folder) -> root.relativize(folder).toString().replace(File.separatorChar, '.'))
				.filter(PublicApiTests::isInternal)).containsExactlyInAnyOrder(excluded.group(1).split(":"));
		}
	}

	@Test
	void apiPageIsUpToDate() throws IOException {
		Set<String> api = reachable();
		StringBuilder page = new StringBuilder(HEAD);
		declarations.stream()
			.filter((declaration) -> api.contains(declaration.type()))
			.collect(Collectors.groupingBy(Declaration::packageName, TreeMap::new, Collectors.toList()))
			.forEach((name, members) -> {
				page.append("\n## ").append(name).append("\n\n```text");
				members.forEach((member) -> page.append(member.isType() ? "\n\n" : "\n\t").append(shown(member)));
				page.append("\n```\n");
			});
		new GeneratedPage("docs/appendix/api.md").isUpToDate(page.toString().replace("```text\n\n", "```text\n"));
	}

	/**
	 * A record with many components has one on each line, so that a diff shows which has
	 * changed.
	 */
	private static String shown(Declaration declaration) {
		String signature = declaration.signature();
		return (declaration.isType() && signature.length() > MAX_LINE) ? signature.replace(", ", ",\n\t\t") : signature;
	}

	/** The entrances, the events, and what their signatures lead to. */
	private static Set<String> reachable() {
		Map<String, List<Declaration>> types = declarations.stream().collect(Collectors.groupingBy(Declaration::type));
		Deque<String> found = new ArrayDeque<>(List.of(ENTRANCES.trim().split("\\s+")));
		assertThat(types.keySet()).containsAll(found);
		types.forEach((type, members) -> {
			if (members.get(0).packageName().endsWith(".event")) {
				found.add(type);
			}
		});
		Set<String> api = new HashSet<>();
		while (!found.isEmpty()) {
			String type = found.remove();
			if (!ENGINE.contains(type) && types.containsKey(type) && api.add(type)) {
				types.keySet().stream().filter((nested) -> nested.startsWith(type + ".")).forEach(found::add);
				for (Declaration declaration : types.getOrDefault(type, List.of())) {
					TYPE_NAME.matcher(declaration.signature()).results().map(MatchResult::group).forEach(found::add);
				}
			}
		}
		return api;
	}

}
