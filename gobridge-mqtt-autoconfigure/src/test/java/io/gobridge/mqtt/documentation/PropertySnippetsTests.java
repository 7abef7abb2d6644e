package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.autoconfigure.properties.BareZero;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * All configuration in the documentation can be used as it stands: keys exist, and values
 * have the form that their keys want.
 */
class PropertySnippetsTests {

	private static final String PREFIX = "gobridge.mqtt";

	private static final Pattern MENTIONED = Pattern.compile("`(gobridge\\.mqtt\\.[a-z0-9.-]*[a-z0-9])[^a-z0-9.{-]");

	private static final Class<?> PROPERTIES = ClassUtils
		.resolveClassName("io.gobridge.mqtt.autoconfigure.properties.MqttProperties", null);

	/** All keys on the class path with their types, those of Spring Boot too. */
	private static final Map<String, String> keys = new HashMap<>();

	@BeforeAll
	static void readMetadata() throws IOException {
		for (URL file : Collections.list(PropertySnippetsTests.class.getClassLoader()
			.getResources("META-INF/spring-configuration-metadata.json"))) {
			try (InputStream in = file.openStream()) {
				JsonNode properties = JsonMapper.builder().build().readTree(in).path("properties");
				properties.forEach((key) -> keys.put(key.path("name").asString(), key.path("type").asString("")));
			}
		}
	}

	@ParameterizedTest
	@MethodSource
	void configurationCanBeUsed(Snippet snippet) throws IOException {
		StandardEnvironment environment = new StandardEnvironment();
		environment.getPropertySources().forEach((source) -> environment.getPropertySources().remove(source.getName()));
		load(snippet).forEach(environment.getPropertySources()::addLast);
		Binder.get(environment)
			.bind(PREFIX, Bindable.of(PROPERTIES),
					new BareZero().apply(new NoUnboundElementsBindHandler(BindHandler.DEFAULT)));
		for (PropertySource<?> source : environment.getPropertySources()) {
			assertThat(((EnumerablePropertySource<?>) source).getPropertyNames())
				.filteredOn((key) -> !key.startsWith(PREFIX))
				.allMatch(PropertySnippetsTests::isKnown);
		}
	}

	static List<Snippet> configurationCanBeUsed() {
		// Docker Compose, Kubernetes, Liquibase and Prometheus have YAML of their own.
		return Snippet.of("properties", "yaml")
			.stream()
			.filter((snippet) -> !snippet.text().startsWith("services:") && !snippet.text().contains("apiVersion:"))
			.filter((snippet) -> !snippet.text().startsWith("databaseChangeLog:")
					&& !snippet.text().startsWith("groups:"))
			.toList();
	}

	@Test
	void keysThatTheTextNamesExist() {
		String meters = Snippet.read(Snippet.ROOT.resolve("docs/appendix/meters.md"));
		Map<String, Set<String>> unknown = new TreeMap<>();
		Snippet.pages().forEach((page) -> {
			Matcher matcher = MENTIONED.matcher(Snippet.read(page));
			while (matcher.find()) {
				String name = matcher.group(1);
				if (!isKnown(name) && keys.keySet().stream().noneMatch((key) -> key.startsWith(name + "."))
						&& !meters.contains("`" + name + "`")) {
					unknown.computeIfAbsent(page.toString(), (key) -> new TreeSet<>()).add(name);
				}
			}
		});
		assertThat(unknown).isEmpty();
	}

	private static boolean isKnown(String key) {
		String name = key.replaceAll("\\[\\d+]", "");
		return keys.containsKey(name) || keys.entrySet()
			.stream()
			.anyMatch((known) -> name.startsWith(known.getKey() + ".") && known.getValue().startsWith("java.util."));
	}

	private static List<PropertySource<?>> load(Snippet snippet) throws IOException {
		ByteArrayResource resource = new ByteArrayResource(snippet.text().getBytes(StandardCharsets.UTF_8));
		return "yaml".equals(snippet.language()) ? new YamlPropertySourceLoader().load(snippet.toString(), resource)
				: new PropertiesPropertySourceLoader().load(snippet.toString(), resource);
	}

}
