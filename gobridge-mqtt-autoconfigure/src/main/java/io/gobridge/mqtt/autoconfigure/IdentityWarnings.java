package io.gobridge.mqtt.autoconfigure;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.properties.ClientIdentifier;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.runtime.HostName;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Warns of a client identifier that will differ in the next container, because it is
 * random or contains the host name. Messages that wait under the old identifier would be
 * lost. Nobody would notice, since the old and the new instance both report good health.
 */
record IdentityWarnings(Environment environment) {

	private static final Logger logger = LoggerFactory.getLogger(IdentityWarnings.class);

	void check(EngineSettings settings, ConnectionProperties properties) {
		SessionSettings session = settings.session();
		String prefix = SessionSettings.prefix(session.name());
		String clientId = LogText.escaped(session.clientId());
		if (session.mode().isDurable() && !properties.isAssertStableIdentity() && hasHostName(session.clientId())) {
			logger.warn("Session '{}': the client id '{}' contains the host name. Where that changes, as in a "
					+ "Deployment, each new instance leaves a session behind, whose messages nobody gets. For several "
					+ "instances, set {}preset=replicated and one client-id for all. If the host name stays the same, "
					+ "as in a StatefulSet, set {}assert-stable-identity=true", session.name(), clientId, prefix,
					prefix);
		}
		String key = (properties.getClientId() != null) ? prefix + "client-id" : "spring.application.name";
		if (ClientIdentifier.isRandom(properties) || hasRandomPlaceholder(key)) {
			warnOfRandom(settings, clientId, prefix);
		}
	}

	private static void warnOfRandom(EngineSettings settings, String clientId, String prefix) {
		SessionSettings session = settings.session();
		if (settings.isReplicated()) {
			logger
				.warn("Session '{}': the client id '{}' is random, but it names the lease and the inbox that replicas "
						+ "share. So each replica leads and handles every message, and a restart leaves its backlog "
						+ "behind. Set {}client-id to one fixed name for all replicas", session.name(), clientId,
						prefix);
		}
		else if (settings.router().inbox().enabled()) {
			logger.warn("Session '{}': the client id '{}' is random, and its inbox is in {}. Acknowledged messages are "
					+ "lost unless the next instance gets that directory, and the broker keeps none for it. For "
					+ "instances without a volume, set {}preset=replicated and one client-id for all, without a suffix "
					+ "or session.mode", session.name(), clientId, settings.stores().path(), prefix);
		}
		else if (session.mode().isDurable()) {
			logger.warn("Session '{}': the client id '{}' is random, so each restart leaves a session behind, whose "
					+ "messages nobody gets. Set a fixed {}client-id. If those messages may be lost, set "
					+ "session.mode=ephemeral", session.name(), clientId, prefix);
		}
	}

	/**
	 * Whether the client identifier contains the host name. A host name that equals the
	 * application's name is ignored, since the identifier may well be derived from the
	 * application's name.
	 */
	private boolean hasHostName(String clientId) {
		String application = this.environment.getProperty("spring.application.name", "");
		return hostNames().map((host) -> host.strip().split("\\.", 2)[0])
			.filter((host) -> !host.isEmpty() && !host.equals("localhost") && !host.equalsIgnoreCase(application))
			.anyMatch((host) -> Pattern.compile("(?i)(?<!\\p{Alnum})" + Pattern.quote(host) + "(?!\\p{Alnum})")
				.matcher(clientId)
				.find());
	}

	private Stream<String> hostNames() {
		return Stream.of(this.environment.getProperty("HOSTNAME", ""), this.environment.getProperty("COMPUTERNAME", ""),
				HostName.ofKernel());
	}

	private boolean hasRandomPlaceholder(String name) {
		ConfigurationPropertyName key = ConfigurationPropertyName.adapt(name, '.');
		for (ConfigurationPropertySource source : ConfigurationPropertySources.get(this.environment)) {
			ConfigurationProperty property = source.getConfigurationProperty(key);
			if (property != null) {
				return resolvesToRandom(property.getValue().toString());
			}
		}
		return false;
	}

	/**
	 * Whether a value uses a {@code random.*} placeholder, directly or through other
	 * properties.
	 */
	private boolean resolvesToRandom(String text) {
		List<String> used = new ArrayList<>();
		new PropertyPlaceholderHelper("${", "}", ":", '\\', true).replacePlaceholders(text, (name) -> {
			used.add(name);
			return unresolved(name);
		});
		return used.stream().anyMatch((name) -> name.startsWith("random."));
	}

	/** Returns the raw value of a property, without resolving the placeholders in it. */
	private @Nullable String unresolved(String placeholder) {
		if (this.environment instanceof ConfigurableEnvironment configurable) {
			for (PropertySource<?> source : configurable.getPropertySources()) {
				Object value = source.getProperty(placeholder);
				if (value != null) {
					return value.toString();
				}
			}
		}
		return null;
	}

}
