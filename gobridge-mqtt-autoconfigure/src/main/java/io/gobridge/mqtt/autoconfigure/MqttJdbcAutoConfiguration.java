package io.gobridge.mqtt.autoconfigure;

import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.stores.JdbcStores;
import io.gobridge.mqtt.autoconfigure.stores.MqttSchemaInitializer;
import io.gobridge.mqtt.autoconfigure.stores.OnDatabaseStoreCondition;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.LedgerStorage;
import io.gobridge.mqtt.engine.OutboxStorage;
import io.gobridge.mqtt.store.JdbcSchemaHints;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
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
 * Auto-configuration of ledger and dead letters in the application's own database, if a
 * session asks for it. No DataSource is made here.
 */
@AutoConfiguration(before = GoBridgeMqttAutoConfiguration.class,
		afterName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
@ConditionalOnBooleanProperty(name = "gobridge.mqtt.enabled", matchIfMissing = true)
@ConditionalOnClass({ JdbcClient.class, DataSource.class })
@ConditionalOnSingleCandidate(DataSource.class)
@Conditional(OnDatabaseStoreCondition.class)
@ImportRuntimeHints(JdbcSchemaHints.class)
public final class MqttJdbcAutoConfiguration {

	MqttJdbcAutoConfiguration() {
	}

	/**
	 * The parameter does not use the initializer's type, which only exists with Boot's
	 * JDBC support.
	 */
	@Bean
	JdbcStores mqttJdbcStores(DataSource dataSource, Environment environment,
			@Qualifier("mqttSchemaInitializer") ObjectProvider<Runnable> schema) {
		return new JdbcStores(dataSource, schema.getIfAvailable(() -> () -> {
		}), StoreInventoryConfiguration.applicationName(environment));
	}

	/**
	 * Creates the tables by Boot's conventions, if its JDBC support is present.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(DataSourceScriptDatabaseInitializer.class)
	@EnableConfigurationProperties(MqttProperties.class)
	static class SchemaConfiguration {

		@Bean
		@ConditionalOnMissingBean
		MqttSchemaInitializer mqttSchemaInitializer(DataSource dataSource, MqttProperties properties) {
			return new MqttSchemaInitializer(dataSource, mode(properties));
		}

		/**
		 * The sessions share the tables: they are created if any of them wants that.
		 */
		private static DatabaseInitializationMode mode(MqttProperties properties) {
			List<ConnectionProperties> connections = new ArrayList<>(properties.getSessions().values());
			connections.add(properties);
			List<DatabaseInitializationMode> modes = connections.stream()
				.filter(SchemaConfiguration::usesDatabase)
				.map((connection) -> connection.getJdbc().getInitializeSchema())
				.toList();
			if (modes.contains(DatabaseInitializationMode.ALWAYS)) {
				return DatabaseInitializationMode.ALWAYS;
			}
			return modes.contains(DatabaseInitializationMode.EMBEDDED) ? DatabaseInitializationMode.EMBEDDED
					: DatabaseInitializationMode.NEVER;
		}

		private static boolean usesDatabase(ConnectionProperties connection) {
			return connection.getLedger().getStore() == LedgerStorage.JDBC
					|| connection.getDeadLetter().getStore() == DeadLetterStorage.JDBC
					|| connection.getPublish().getOutbox().getStore() == OutboxStorage.JDBC;
		}

	}

}
