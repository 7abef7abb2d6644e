package io.gobridge.mqtt.autoconfigure;

import java.sql.Connection;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.ReplicaKeys;
import io.gobridge.mqtt.deduplication.JdbcDeduplication;
import io.gobridge.mqtt.engine.OldestArrival;
import io.gobridge.mqtt.engine.ProvidedBacklogs;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.ExpiryHold;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Configures the store of de-duplication keys. The bean is created with the first route
 * that de-duplicates, so that other applications need neither its table nor a database.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({ SingleConnectionDataSource.class, PlatformTransactionManager.class })
@ImportRuntimeHints(JdbcDeduplication.Hints.class)
final class DeduplicationConfiguration {

	@Bean
	@Lazy
	@DependsOnDatabaseInitialization
	JdbcDeduplication mqttDeduplication(ConfigurableListableBeanFactory beanFactory, Environment environment,
			MqttProperties properties, MqttSessionNames mqttSessionNames, SessionClock clock) {
		// All sessions share one table. It is created if any session's
		// jdbc.initialize-schema allows that.
		List<DatabaseInitializationMode> modes = mqttSessionNames.withCommonKeys()
			.stream()
			.map((session) -> properties.connectionOrCommon(session).getJdbc().getInitializeSchema())
			.toList();
		Predicate<Connection> creates = (connection) -> modes.contains(DatabaseInitializationMode.ALWAYS)
				|| (modes.contains(DatabaseInitializationMode.EMBEDDED) && isEmbedded(connection));
		return new JdbcDeduplication(beanFactory, environment.getProperty("spring.application.name", ""),
				(session) -> properties.connectionOrCommon(session).getRoute().getDeduplicationRetention(),
				(session) -> properties.connectionOrCommon(session).getRoute().getDeduplicationKeys(),
				(session) -> ReplicaKeys.of(properties.connectionOrCommon(session)).transactionIdleTimeout(), creates,
				clock, oldestWaiting(beanFactory, clock));
	}

	/**
	 * Supplies the arrival time of the oldest unhandled message. The de-duplication keys
	 * that this message may need must not be deleted yet. The supplier uses the session
	 * engines only if they already exist, and never triggers their creation, because
	 * routes are registered before the engines are created.
	 */
	private static Supplier<@Nullable ExpiryHold> oldestWaiting(ConfigurableListableBeanFactory beanFactory,
			SessionClock clock) {
		OldestArrival oldest = new OldestArrival(clock);
		return () -> beanFactory.containsSingleton(SessionBeans.ENGINES)
				&& beanFactory.containsSingleton(StoreInventoryConfiguration.PROVIDED_DATA)
						? oldest.find(beanFactory.getBean(SessionBeans.ENGINES, SessionEngines.class),
								beanFactory.getBean(StoreInventoryConfiguration.PROVIDED_DATA, ProvidedBacklogs.class))
						: ExpiryHold.ofAll("the sessions do not exist yet. Check what delays the application's start");
	}

	private static boolean isEmbedded(Connection connection) {
		return ClassUtils.isPresent("org.springframework.boot.jdbc.EmbeddedDatabaseConnection",
				DeduplicationConfiguration.class.getClassLoader())
				&& EmbeddedDatabaseConnection.isEmbedded(new SingleConnectionDataSource(connection, true));
	}

}
