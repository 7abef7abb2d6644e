package io.gobridge.mqtt.autoconfigure;

import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.properties.ClientIdentifier;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.runtime.HostName;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.SessionSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * Warns of a client identifier that the next container will not have, where messages wait
 * under it. Nothing else shows that loss: both instances are healthy.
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
		if (settings.router().inbox().enabled() && !settings.isReplicated()
				&& (ClientIdentifier.isRandom(properties) || hasRandomPlaceholder(prefix))) {
			logger.warn("Session '{}': the client id '{}' is random, and its inbox is in {}. Acknowledged messages are "
					+ "lost unless the next instance gets that directory, and the broker keeps none for it. For "
					+ "instances without a volume, set {}preset=replicated and one client-id for all, without a suffix "
					+ "or session.mode", session.name(), clientId, settings.stores().path(), prefix);
		}
	}

	/** A host that is named after its application says nothing about the identifier. */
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

	private boolean hasRandomPlaceholder(String prefix) {
		ConfigurationPropertyName key = ConfigurationPropertyName.adapt(prefix + "client-id", '.');
		for (ConfigurationPropertySource source : ConfigurationPropertySources.get(this.environment)) {
			ConfigurationProperty property = source.getConfigurationProperty(key);
			if (property != null) {
				return property.getValue().toString().contains("${random.");
			}
		}
		return false;
	}

}
