package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.List;

import io.gobridge.mqtt.autoconfigure.properties.ConfiguredKey;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
import io.gobridge.mqtt.autoconfigure.properties.SessionInheritance;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * Warns about keys that only the session {@code default} would use, if the application
 * has no such session. All sessions are then named or provided sessions, which do not
 * inherit these keys.
 */
public final class MissingDefaultSession {

	private static final Logger logger = LoggerFactory.getLogger(MissingDefaultSession.class);

	private MissingDefaultSession() {
	}

	public static void warnOfItsKeys(Environment environment, List<String> sessions) {
		Iterable<ConfigurationPropertySource> sources = ConfigurationPropertySources.get(environment);
		List<ConfiguredKey> own = ConfiguredKey.below(KnownKeys.ROOT, sources)
			.stream()
			.filter((key) -> isNotInherited(key) && !key.value().toString().isEmpty())
			.toList();
		for (ConfiguredKey key : Placeholders.unreferenced(own, sources)) {
			logger.warn(
					"{} has no effect: without gobridge.mqtt.url there is no session 'default', and {} do not "
							+ "inherit it. Set it under gobridge.mqtt.sessions.<name>{}",
					key.written(), sessions.isEmpty() ? "provided sessions" : sessions,
					sessions.isEmpty() ? ", or in the provider's map" : "");
		}
	}

	private static boolean isNotInherited(ConfiguredKey key) {
		String found = KnownKeys.of(ConnectionProperties.class)
			.find(KnownKeys.words(key.name(), KnownKeys.ROOT.getNumberOfElements()));
		return found != null && !SessionInheritance.isInherited(KnownKeys.ROOT.append(found));
	}

}
