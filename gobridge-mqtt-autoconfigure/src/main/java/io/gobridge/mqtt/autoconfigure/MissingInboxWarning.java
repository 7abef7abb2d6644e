package io.gobridge.mqtt.autoconfigure;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Warns once for each durable session that has routes but no inbox, unless the user has
 * explicitly chosen to do without an inbox. A session's first route may be registered
 * after the start, and on any thread.
 */
final class MissingInboxWarning implements SmartInitializingSingleton {

	private static final Logger logger = LoggerFactory.getLogger(MissingInboxWarning.class);

	/**
	 * The sessions without an inbox for which no warning has been logged yet, by name.
	 */
	private final Map<String, EngineSettings> unwarned = new ConcurrentHashMap<>();

	private final DefaultMqttRouteRegistry registry;

	MissingInboxWarning(SessionEngines engines, MqttProperties properties, DefaultMqttRouteRegistry registry) {
		this.registry = registry;
		engines.set().watch((engine) -> {
			SessionSettings session = engine.settings().session();
			if (session.mode().isDurable()
					&& PresetKeys.lacksInboxByDefault(properties.connectionOrCommon(session.name()))) {
				this.unwarned.put(session.name(), engine.settings());
			}
		}, (engine) -> this.unwarned.remove(engine.session().name()));
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.registry.watch((session, route) -> warn(session));
		this.unwarned.keySet()
			.stream()
			.filter((session) -> !this.registry.routes(session).isEmpty())
			.forEach(this::warn);
	}

	private void warn(String session) {
		EngineSettings settings = this.unwarned.remove(session);
		if (settings != null) {
			SessionMode mode = settings.session().mode();
			String prefix = settings.origin().keys().common();
			logger.warn("Session '{}' has routes but no inbox. While a handler is slow or its database is down, "
					+ "messages wait at the broker, which drops what exceeds its queue. {} {}preset=resilient for one "
					+ "instance with a volume, or preset=replicated for several with a database. To do without an "
					+ "inbox, set {}preset=none. See docs/production.md#which-preset", session,
					(mode == SessionMode.EXCLUSIVE) ? "Instead of session.mode=exclusive, set" : "Set", prefix, prefix);
		}
	}

}
