package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.io.UrlResource;

/**
 * Explains a key below {@code gobridge.mqtt} that does not exist. Runs before Spring
 * Boot's own analyzer, which shows the value, even if it belongs to a mistyped password
 * key.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class UnknownKeyFailureAnalyzer extends AbstractFailureAnalyzer<UnboundConfigurationPropertiesException> {

	private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("gobridge.mqtt");

	private static final ConfigurationPropertyName SESSIONS = ROOT.append("sessions");

	private static final ConfigurationPropertyName ROUTES = ROOT.append("routes");

	@Override
	protected @Nullable FailureAnalysis analyze(Throwable rootFailure, UnboundConfigurationPropertiesException cause) {
		StringBuilder description = new StringBuilder();
		StringBuilder action = new StringBuilder();
		Set<String> keys = keys();
		for (ConfigurationProperty property : cause.getUnboundProperties()) {
			ConfigurationPropertyName name = property.getName();
			if (!ROOT.isAncestorOf(name)) {
				return null;
			}
			description.append("There is no key '").append(name).append('\'');
			if (property.getOrigin() != null) {
				description.append(" (").append(property.getOrigin()).append(')');
			}
			description.append(System.lineSeparator());
			if (ROUTES.isAncestorOf(name)) {
				action.append(
						"A route has the attributes of @MqttRoute but id and topics, in kebab case, and retry. An id "
								+ "with a dot goes into brackets: gobridge.mqtt.routes[temperatures.reading].qos.")
					.append(System.lineSeparator());
				continue;
			}
			String nearest = nearest(name, keys);
			action.append((nearest != null) ? "Did you mean '" + nearest + "'?" : "Remove '" + name + "'.")
				.append(System.lineSeparator());
		}
		action.append("All keys are in the page docs/appendix/properties.md and in the configuration metadata.");
		return new FailureAnalysis(description.toString().strip(), action.toString(), cause);
	}

	private static @Nullable String nearest(ConfigurationPropertyName name, Set<String> keys) {
		int sessionElements = SESSIONS.getNumberOfElements() + 1;
		// A named session has the same keys as the root.
		boolean ofSession = SESSIONS.isAncestorOf(name) && name.getNumberOfElements() > sessionElements;
		ConfigurationPropertyName prefix = ofSession ? name.chop(sessionElements) : ROOT;
		String key = name.toString().substring(prefix.toString().length());
		int tolerated = Math.max(2, key.length() / 4);
		return keys.stream()
			.filter((known) -> EditDistance.between(known, key) <= tolerated)
			.min(Comparator.comparingInt((known) -> EditDistance.between(known, key)))
			.map((known) -> prefix + known)
			.orElse(null);
	}

	/**
	 * All keys without the root, from the configuration metadata.
	 */
	private static Set<String> keys() {
		Set<String> keys = new TreeSet<>();
		try {
			Enumeration<URL> files = UnknownKeyFailureAnalyzer.class.getClassLoader()
				.getResources("META-INF/spring-configuration-metadata.json");
			for (URL file : Collections.list(files)) {
				String json = new UrlResource(file).getContentAsString(StandardCharsets.UTF_8);
				if (json.contains(ROOT + ".")) {
					names(json).stream()
						.filter((name) -> name.startsWith(ROOT + "."))
						.forEach((name) -> keys.add(name.substring(ROOT.toString().length())));
				}
			}
		}
		catch (IOException | RuntimeException ex) {
			// Then there are fewer suggestions; the failure itself is still explained.
		}
		return keys;
	}

	private static List<String> names(String json) {
		List<String> names = new ArrayList<>();
		if (JsonParserFactory.getJsonParser().parseMap(json).get("properties") instanceof List<?> properties) {
			for (Object property : properties) {
				if (property instanceof Map<?, ?> values && values.get("name") instanceof String name) {
					names.add(name);
				}
			}
		}
		return names;
	}

}
