package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.Preset;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The page of all properties says what the metadata of the properties says.
 */
class PropertiesPageTests {

	private static final String PREFIX = "gobridge.mqtt.";

	private static final Map<String, String> RESILIENT = resilientPreset();

	private static final Map<String, String> REPLICATED = preset("preset-replicated.txt");

	private static final Map<String, Object> NONE = nonePreset();

	private static final String HEAD = """
			# Properties

			<!-- Generated from the configuration metadata. Do not edit; run in the root of the project:
			mvn -B -q -pl gobridge-mqtt-autoconfigure test -Dtest=PropertiesPageTests -Ddocs.write=true -->

			These properties configure the connection directly under `gobridge.mqtt`. A further connection has the same ones under
			`gobridge.mqtt.sessions.<name>`, except `enabled`, `json-mapper`, `keep-jvm-alive`, `lifecycle`, `max-busy-lanes`, `retired`, `routes` and `topology`. An unknown property or
			an unusable value fails the start. So does a bare number for a time under `reconnect` and `route.retry`, as `500` could
			mean milliseconds there; elsewhere it counts seconds.

			A *durable* session has `session.mode=persistent`.

			`routes.<id>` has the attributes of `@MqttRoute`: see [routes](../routes.md#overriding-attributes).
			`subscriptions` is a list with `subscriptions[0].filter` and `subscriptions[0].qos` (1). `on-failure` accepts `default` only
			on a route. `retired` is a list whose properties are in [end a session](../changes.md#retire-a-session). [Stores](../inbox.md#the-store-directory) and [dead letters](../dead-letters.md) explain `store`, `ledger`,
			`dead-letter` and `jdbc`, and [MQTT 3.1.1](../mqtt-3.1.1.md) what `session.protocol` changes.

			The table gives the default, and then that of another [preset](../production.md#which-preset) if it differs.

			| property | type | default | meaning |
			|---|---|---|---|
			""";

	private static final String TAIL = """

			## A setting has no effect

			An unknown property in a file fails the start. An unknown environment variable or system property is logged with the nearest known name. A property that was removed only logs a warning.

			- **Variables.** `session.keep-alive` is `GOBRIDGE_MQTT_SESSION_KEEPALIVE` or `…_KEEP_ALIVE`. A list is replaced whole, from index 0.
			- **Names.** `plantA`, `PLANTA` and `PLANT_A` all configure the session or route `plant-a`. A session keeps the spelling of its
			  file, so its client identifier stays. With variables alone, `PLANTA` is `planta`, and `PLANT_A` is `plant-a` unless there is a
			  session `plant`.
			- **YAML.** Quote text: unquoted, `0042` becomes `34` and `OFF` becomes `false`. The log names such properties. Quoting a client
			  identifier can change it, so [retire the old session](../changes.md#retire-a-session).
			- **Placeholders.** An unset `${NAME}` stays literal text, even in a password. The log names the property.
			- **Empty values.** An empty value, as from `${PRESET:}`, gives the property its default, or what a named session inherits. An empty
			  list has no elements, text such as a `password`, `group` or `payload` stays empty, and an empty `enabled` is `false`. An empty
			  `url`, `jdbc.url`, `client-id` of a durable session, `store.path` or `publish.outbox.name` fails the start,
			  since the default would lead elsewhere.
			- **Units.** Give each duration its unit, as in `30d`. The log names a number that looks like another unit.
			- **Refresh.** Properties are read at the start, but [credentials can rotate](../security.md#tokens-and-passwords).
			""";

	@Test
	void propertiesPageIsUpToDate() throws IOException {
		new GeneratedPage("docs/appendix/properties.md").isUpToDate(HEAD + rows() + TAIL);
	}

	private static String rows() throws IOException {
		JsonNode metadata = metadata();
		List<JsonNode> properties = new ArrayList<>();
		metadata.path("properties").forEach((property) -> {
			if (name(property).startsWith(PREFIX) && !property.has("deprecation")) {
				properties.add(property);
			}
		});
		assertThat(properties).isNotEmpty();
		return properties.stream()
			.sorted(Comparator.comparing(PropertiesPageTests::name))
			.map(PropertiesPageTests::row)
			.collect(Collectors.joining());
	}

	/**
	 * That of the engine: Spring Boot's modules have files of the same name.
	 */
	private static JsonNode metadata() throws IOException {
		URL classes = RunsOn.class.getProtectionDomain().getCodeSource().getLocation();
		try (InputStream file = URI.create(classes + "META-INF/spring-configuration-metadata.json")
			.toURL()
			.openStream()) {
			return JsonMapper.builder().build().readTree(file);
		}
	}

	private static String name(JsonNode property) {
		return property.path("name").asString();
	}

	private static String row(JsonNode property) {
		String description = property.path("description").asString("");
		assertThat(description).as("description of %s", name(property)).isNotBlank();
		return "| `%s` | %s | %s | %s |%n"
			.formatted(name(property), type(property.path("type").asString()), defaults(property), cell(description))
			.replace(System.lineSeparator(), "\n");
	}

	private static String defaults(JsonNode property) {
		String key = name(property).substring(PREFIX.length());
		List<String> defaults = new ArrayList<>(List.of(defaultValue(property.path("defaultValue"))));
		defaults.remove("");
		String resilient = RESILIENT.get(key);
		String replicated = REPLICATED.get(key);
		if (resilient != null) {
			assertThat(defaults).as("the default of %s", key).containsExactly("`" + resilient + "`");
			assertThat(replicated).as("%s with preset=replicated", key).isEqualTo(resilient);
			defaults.add("`" + NONE.get(key) + "` with `none`");
		}
		else if (replicated != null && !key.equals("inbox.route-window")) {
			// The preset's route window is only the smallest.
			defaults.add("`" + replicated + "` with `replicated`");
		}
		return String.join("; ", defaults);
	}

	/** Reads a preset's released keys, which PresetTests compares with the code. */
	private static Map<String, String> preset(String file) {
		return Snippet.read(Path.of("src/test/resources/baseline/1f792a52", file))
			.lines()
			.filter((line) -> !line.startsWith("#"))
			.map((line) -> line.split("=", 2))
			.collect(Collectors.toMap((pair) -> pair[0], (pair) -> pair[1]));
	}

	/** The resilient preset does not set the window, but gets it through its inbox. */
	private static Map<String, String> resilientPreset() {
		Class<?> mapper = ClassUtils.resolveClassName("io.gobridge.mqtt.autoconfigure.PropertiesMapper", null);
		Map<String, String> values = new HashMap<>(preset("preset.txt"));
		values.put("session.receive-maximum", String.valueOf(ReflectionTestUtils.getField(mapper, "WIDE_WINDOW")));
		return values;
	}

	private static Map<String, Object> nonePreset() {
		ConnectionProperties session = new ConnectionProperties();
		session.setPreset(Preset.NONE);
		PresetKeys keys = PresetKeys.of(session);
		return Map.of("inbox.enabled", keys.inbox(), "inbox.min-qos", keys.minQos(), "route.isolate-failures",
				keys.isolateFailures(), "route.http-outages", keys.httpOutages(), "store.on-locked",
				keys.onLocked().name().toLowerCase(Locale.ROOT), "session.receive-maximum",
				session.getSession().getReceiveMaximum());
	}

	private static String type(String type) {
		if (type.startsWith("java.util.List<")) {
			return "list of " + type(type.substring("java.util.List<".length(), type.length() - 1));
		}
		if (type.startsWith("java.util.Map<")) {
			return "map";
		}
		Class<?> resolved = ClassUtils.resolveClassName(type, null);
		if (!resolved.isEnum()) {
			return resolved.getPackageName().startsWith("io.gobridge") ? "object" : resolved.getSimpleName();
		}
		return Arrays.stream(resolved.getEnumConstants())
			.map((constant) -> "`" + ((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-') + "`")
			.collect(Collectors.joining(", "));
	}

	private static String defaultValue(JsonNode value) {
		if (value.isMissingNode()) {
			return "";
		}
		if (value.isArray()) {
			List<String> values = new ArrayList<>();
			value.forEach((element) -> values.add(element.asString()));
			return values.isEmpty() ? "" : "`" + String.join(", ", values) + "`";
		}
		return "`" + value.asString() + "`";
	}

	private static String cell(String text) {
		return text.replace("|", "\\|").replaceAll("\\s+", " ");
	}

}
