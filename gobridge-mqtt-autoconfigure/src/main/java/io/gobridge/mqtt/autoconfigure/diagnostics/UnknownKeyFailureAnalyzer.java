package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.List;

import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Explains a key below {@code gobridge.mqtt} that does not exist. Runs before Spring
 * Boot's own analyzer, which shows the value, even if it belongs to a mistyped password
 * key.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class UnknownKeyFailureAnalyzer extends AbstractFailureAnalyzer<UnboundConfigurationPropertiesException> {

	private static final ConfigurationPropertyName ROUTES = KnownKeys.ROOT.append("routes");

	@Override
	protected @Nullable FailureAnalysis analyze(Throwable rootFailure, UnboundConfigurationPropertiesException cause) {
		StringBuilder description = new StringBuilder();
		StringBuilder action = new StringBuilder();
		for (ConfigurationProperty property : cause.getUnboundProperties()) {
			ConfigurationPropertyName name = property.getName();
			if (!KnownKeys.ROOT.isAncestorOf(name)) {
				return null;
			}
			description.append("There is no key '").append(name).append('\'');
			if (property.getOrigin() != null) {
				description.append(" (").append(property.getOrigin()).append(')');
			}
			description.append(System.lineSeparator());
			action.append(advice(name)).append(System.lineSeparator());
		}
		action.append("All keys are in the page docs/appendix/properties.md and in the configuration metadata.");
		return new FailureAnalysis(description.toString().strip(), action.toString(), cause);
	}

	private static String advice(ConfigurationPropertyName name) {
		List<String> nearest = NearestKey.to(name, false, List.of());
		if (nearest.stream()
			.map((key) -> ConfigurationPropertyName.adapt(key, '.'))
			.anyMatch((key) -> key.equals(name) || (name.isLastElementIndexed() && key.isParentOf(name)))
				&& name.hasIndexedElement()) {
			return "Number the list of '" + name + "' from 0 without gaps, in one source: a list is replaced whole.";
		}
		String question = nearest.isEmpty() ? "" : "Did you mean '" + String.join("' or '", nearest) + "'?";
		if (ROUTES.isAncestorOf(name)) {
			return ("A route has the attributes of @MqttRoute but id and topics, in kebab case, and retry. An id "
					+ "with a dot goes into brackets: gobridge.mqtt.routes[temperatures.reading].qos. " + question)
				.strip();
		}
		return question.isEmpty() ? "Remove '" + name + "'." : question;
	}

}
