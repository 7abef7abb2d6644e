package io.gobridge.mqtt.autoconfigure;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.Preset;
import io.gobridge.mqtt.autoconfigure.properties.ReplicaKeys;
import io.gobridge.mqtt.autoconfigure.properties.SessionInheritance;
import io.gobridge.mqtt.autoconfigure.stores.SocketTimeout;
import io.gobridge.mqtt.session.SessionSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.env.Environment;

/**
 * Warns of database settings that fail silently. Never quotes a URL, which may hold a
 * password.
 */
record DatabaseWarnings(List<String> sessions, MqttProperties properties, Environment environment,
		ObjectProvider<DataSource> dataSource) implements SmartInitializingSingleton {

	private static final Logger logger = LoggerFactory.getLogger(DatabaseWarnings.class);

	@Override
	public void afterSingletonsInstantiated() {
		boolean preset = this.sessions.stream().anyMatch((name) -> keys(name).getPreset() != Preset.NONE);
		if (preset) {
			this.dataSource.ifUnique((pool) -> SocketTimeout.missingIn(pool)
				.forEach((timeout) -> warn("The application's DataSource", "a handler", timeout)));
		}
		Set<String> checked = new HashSet<>();
		for (String session : this.sessions) {
			String url = keys(session).getJdbc().getUrl();
			if (url == null || url.isBlank() || !checked.add(url)) {
				continue;
			}
			String prefix = SessionSettings.prefix(session);
			String key = SessionInheritance.written(prefix + "jdbc.url", this.environment);
			if (!isUsed(url)) {
				logger.warn("{} has no effect, because no inbox, ledger or dead-letter store is in that database; an "
						+ "outbox and de-duplication keys are always in the application's. Remove it, or set "
						+ "{}preset=replicated, ledger.store=jdbc or dead-letter.store=jdbc", key, prefix);
			}
			else if (preset) {
				SocketTimeout.missingIn(url).forEach((timeout) -> warn(key, "a dead letter", timeout));
			}
		}
	}

	private boolean isUsed(String url) {
		return this.sessions.stream()
			.map(this::keys)
			.anyMatch((keys) -> Objects.equals(keys.getJdbc().getUrl(), url) && ReplicaKeys.of(keys).usesDatabase());
	}

	private ConnectionProperties keys(String session) {
		return this.properties.connection(session);
	}

	private static void warn(String pool, String waiter, SocketTimeout timeout) {
		logger.warn("{} has no socket timeout. If a connection goes silent, as after a failover, {} waits forever. "
				+ "Add {} to the URL, or more if a statement takes longer. See docs/databases.md#database-outages",
				pool, waiter, timeout.example());
	}

}
