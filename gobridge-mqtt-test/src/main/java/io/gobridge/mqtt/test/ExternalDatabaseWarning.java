package io.gobridge.mqtt.test;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.stores.StoreDatabase;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.OutboxStorage;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Warns if a test keeps messages in a database that the real application may use too.
 * Unlike a directory, a database cannot be replaced by a temporary one.
 */
record ExternalDatabaseWarning(BeanFactory beans) implements SmartInitializingSingleton {

	private static final Logger logger = LoggerFactory.getLogger(ExternalDatabaseWarning.class);

	@Override
	public void afterSingletonsInstantiated() {
		this.beans.getBeanProvider(StoreDatabase.class).ifAvailable(this::check);
	}

	private void check(StoreDatabase database) {
		SessionEngines engines = this.beans.getBean(SessionEngines.class);
		List<EngineSettings> sessions = Stream
			.concat(engines.all().stream().map(SessionEngine::settings), Stream.ofNullable(engines.blueprint()))
			.toList();
		List<String> stores = new ArrayList<>();
		boolean external = isExternal(database.dataSource());
		if (external && sessions.stream().anyMatch(EngineSettings::isReplicated)) {
			stores.add("inbox");
		}
		if (external
				&& sessions.stream().anyMatch((session) -> session.stores().deadLetters() == DeadLetterStorage.JDBC)) {
			stores.add("dead letters");
		}
		// The outbox is always in the application's own database, even if the other
		// stores have a separate one.
		if (sessions.stream().anyMatch((session) -> session.outbox().store() == OutboxStorage.JDBC)
				&& (database.isSeparate() ? isExternal(this.beans.getBean(DataSource.class)) : external)) {
			stores.add("outbox");
		}
		if (!stores.isEmpty()) {
			logger.warn("This test with @EmbeddedMqttBroker keeps its {} in an external database. "
					+ "If the real application uses that database too, the test can consume its stored retries and "
					+ "outbox messages. Set spring.datasource.url and any gobridge.mqtt.jdbc.url to a database for "
					+ "tests, such as H2 in memory. Ignore this if it already is one", String.join(" and ", stores));
		}
	}

	private static boolean isExternal(DataSource dataSource) {
		try (Connection connection = dataSource.getConnection()) {
			return !String.valueOf(connection.getMetaData().getURL()).contains(":h2:mem:");
		}
		catch (SQLException | RuntimeException ex) {
			// An unreachable database must be external, since an in-memory database is
			// never down.
			return true;
		}
	}

}
