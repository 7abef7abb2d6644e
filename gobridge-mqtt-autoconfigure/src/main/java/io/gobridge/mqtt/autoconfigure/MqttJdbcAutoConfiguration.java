package io.gobridge.mqtt.autoconfigure;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.JdbcProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.ReplicaKeys;
import io.gobridge.mqtt.autoconfigure.stores.JdbcStores;
import io.gobridge.mqtt.autoconfigure.stores.MqttSchemaInitializer;
import io.gobridge.mqtt.autoconfigure.stores.OnDatabaseStoreCondition;
import io.gobridge.mqtt.autoconfigure.stores.OnSeparateDatabaseCondition;
import io.gobridge.mqtt.autoconfigure.stores.StoreDatabase;
import io.gobridge.mqtt.engine.OutboxStorage;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcSchemaHints;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Auto-configuration of the stores in a database, if a session asks for one. No
 * DataSource bean is made here.
 */
@AutoConfiguration(before = GoBridgeMqttAutoConfiguration.class,
		afterName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
@ConditionalOnBooleanProperty(name = "gobridge.mqtt.enabled", matchIfMissing = true)
@ConditionalOnClass({ JdbcClient.class, DataSource.class })
@Conditional({ OnDatabaseStoreCondition.class, MqttJdbcAutoConfiguration.OnAnyDatabaseCondition.class })
@EnableConfigurationProperties(MqttProperties.class)
@ImportRuntimeHints(JdbcSchemaHints.class)
public final class MqttJdbcAutoConfiguration {

	MqttJdbcAutoConfiguration() {
	}

	@Bean
	StoreDatabase mqttStoreDatabase(ObjectProvider<DataSource> dataSource, MqttProperties properties) {
		Map<String, JdbcProperties> keys = new LinkedHashMap<>();
		sessions(properties, (session) -> ReplicaKeys.of(session).usesDatabase())
			.forEach((name, session) -> keys.put(name, session.getJdbc()));
		return StoreDatabase.of(keys, dataSource.getIfUnique());
	}

	/**
	 * The parameters do not use the initializers' type, which only exists with Boot's
	 * JDBC support.
	 */
	@Bean
	JdbcStores mqttJdbcStores(StoreDatabase mqttStoreDatabase, ObjectProvider<DataSource> dataSource,
			Environment environment, ConfigurableListableBeanFactory beanFactory,
			@Qualifier("mqttSchemaInitializer") ObjectProvider<Runnable> schema,
			@Qualifier("mqttOutboxSchemaInitializer") ObjectProvider<Runnable> outboxSchema,
			ObjectProvider<SessionClock> clock) {
		// A provider does not make the context close this bean before the DataSource.
		for (String name : beanFactory.getBeanNamesForType(DataSource.class)) {
			beanFactory.registerDependentBean(name, "mqttJdbcStores");
		}
		Runnable nothing = () -> {
		};
		return new JdbcStores(mqttStoreDatabase.dataSource(), schema.getIfAvailable(() -> nothing),
				dataSource.getIfUnique(), outboxSchema.getIfAvailable(() -> nothing),
				StoreInventoryConfiguration.applicationName(environment),
				// An application that excludes the main auto-configuration has no clock.
				clock.getIfAvailable(() -> SessionClock.SYSTEM));
	}

	private static Map<String, ConnectionProperties> sessions(MqttProperties properties,
			Predicate<ConnectionProperties> condition) {
		Map<String, ConnectionProperties> sessions = new LinkedHashMap<>(Map.of(MqttSessionNames.DEFAULT, properties));
		sessions.putAll(properties.getSessions());
		sessions.values().removeIf(condition.negate());
		return sessions;
	}

	/**
	 * Creates the tables by Boot's conventions, if its JDBC support is present.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(DataSourceScriptDatabaseInitializer.class)
	static class SchemaConfiguration {

		@Bean
		@ConditionalOnMissingBean
		MqttSchemaInitializer mqttSchemaInitializer(StoreDatabase mqttStoreDatabase, MqttProperties properties) {
			return new MqttSchemaInitializer(mqttStoreDatabase.dataSource(),
					mode(properties, (session) -> ReplicaKeys.of(session).usesDatabase()
							|| (hasOutbox(session) && !mqttStoreDatabase.isSeparate())));
		}

		/** An outbox is in the application's database, even if the rest is not. */
		@Bean
		@ConditionalOnSingleCandidate(DataSource.class)
		@Conditional(OnSeparateDatabaseCondition.class)
		MqttSchemaInitializer mqttOutboxSchemaInitializer(DataSource dataSource, MqttProperties properties) {
			return new MqttSchemaInitializer(dataSource, mode(properties, SchemaConfiguration::hasOutbox));
		}

		private static boolean hasOutbox(ConnectionProperties session) {
			return session.getPublish().getOutbox().getStore() == OutboxStorage.JDBC;
		}

		/**
		 * The sessions share the tables: they are created if any of them wants that.
		 * Returns {@code null} if no session uses them.
		 */
		private static @Nullable DatabaseInitializationMode mode(MqttProperties properties,
				Predicate<ConnectionProperties> users) {
			return sessions(properties, users).values()
				.stream()
				.map((connection) -> connection.getJdbc().getInitializeSchema())
				.min(Comparator.comparing(List.of(DatabaseInitializationMode.ALWAYS,
						DatabaseInitializationMode.EMBEDDED, DatabaseInitializationMode.NEVER)::indexOf))
				.orElse(null);
		}

	}

	static final class OnAnyDatabaseCondition extends AnyNestedCondition {

		OnAnyDatabaseCondition() {
			super(ConfigurationPhase.REGISTER_BEAN);
		}

		@ConditionalOnSingleCandidate(DataSource.class)
		static final class OfApplication {

		}

		@Conditional(OnSeparateDatabaseCondition.class)
		static final class Separate {

		}

	}

}
