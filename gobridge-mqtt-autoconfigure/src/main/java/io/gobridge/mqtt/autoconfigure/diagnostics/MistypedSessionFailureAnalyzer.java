package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.gobridge.mqtt.autoconfigure.properties.ConfiguredKey;
import io.gobridge.mqtt.autoconfigure.properties.EntryName;
import io.gobridge.mqtt.autoconfigure.properties.MapEntries;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * Explains the failure of a session that has no {@code url} and appears only in
 * environment variables. The usual cause is a mistyped session name in a variable.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MistypedSessionFailureAnalyzer extends AbstractFailureAnalyzer<MqttConfigurationException> {

	private final @Nullable Environment environment;

	MistypedSessionFailureAnalyzer(@Nullable Environment environment) {
		this.environment = environment;
	}

	@Override
	protected @Nullable FailureAnalysis analyze(Throwable rootFailure, MqttConfigurationException cause) {
		if (this.environment == null || !cause.key().endsWith(".url") || !cause.reason().equals("is empty")) {
			return null;
		}
		for (MapEntries map : MapEntries.of(this.environment)) {
			for (EntryName session : map.names()) {
				if (map.prefix().endsWith(MapEntries.SESSIONS)
						&& cause.key().equals(SessionSettings.prefix(session.text()) + "url")) {
					return explain(map, session, cause);
				}
			}
		}
		return null;
	}

	private static @Nullable FailureAnalysis explain(MapEntries map, EntryName session,
			MqttConfigurationException cause) {
		String prefix = map.prefix() + session + ".";
		Set<String> variables = new TreeSet<>();
		for (Map.Entry<ConfiguredKey, List<String>> key : map.meanings().entrySet()) {
			if (key.getValue().stream().anyMatch((meaning) -> meaning.startsWith(prefix))) {
				if (!key.getKey().isVariable() || key.getValue().contains(prefix + "url")) {
					return null;
				}
				variables.add(key.getKey().written());
			}
		}
		List<String> others = map.names()
			.stream()
			.filter((name) -> !name.equals(session))
			.map(EntryName::text)
			.toList();
		return new FailureAnalysis(
				"The property '" + cause.key() + "' cannot be used: it is empty. The session '" + session.text()
						+ "' exists only because of " + String.join(", ", variables) + ".",
				"Correct the session's name there" + (others.isEmpty() ? "" : " to one of " + others)
						+ ", or give it a url.",
				cause);
	}

}
