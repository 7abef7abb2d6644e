package io.gobridge.mqtt.autoconfigure;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.ApplicationParts;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.stores.DatabaseStores;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.autoconfigure.stores.StoreDatabase;
import io.gobridge.mqtt.autoconfigure.stores.UnpooledDataSource;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.engine.TrainingRun;
import io.gobridge.mqtt.engine.inventory.JdbcRecordStore;
import io.gobridge.mqtt.engine.inventory.LeftInboxCheck;
import io.gobridge.mqtt.engine.inventory.ProvidedData;
import io.gobridge.mqtt.engine.inventory.ReplicaImports;
import io.gobridge.mqtt.engine.inventory.StoreImporter;
import io.gobridge.mqtt.engine.inventory.StoreInventory;
import io.gobridge.mqtt.engine.inventory.UnclaimedInboxes;
import io.gobridge.mqtt.engine.inventory.UnclaimedRecordsReporter;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Imports and reports unclaimed records: stored records that no session reads, as after a
 * rename. The import normally runs after the schema migrations and before the sessions
 * start. A standby or a replica runs it when it takes over.
 */
@Configuration(proxyBeanMethods = false)
final class StoreInventoryConfiguration {

	static final String PROVIDED_DATA = "mqttProvidedData";

	/** The width of the database column that holds the application's name. */
	private static final int MAX_APPLICATION_NAME = 200;

	@Bean
	StoreInventory mqttStoreInventory(SessionStores mqttSessionStores, ObjectProvider<Retirements> retirements,
			Environment environment, ConfigurableBeanFactory beanFactory, SessionClock clock) {
		// Create the beans of the current and the retired (former) sessions first.
		// Creating a session assigns its stores, and the inventory needs to know these
		// assignments.
		SessionEngines engines = beanFactory.getBean(SessionBeans.ENGINES, SessionEngines.class);
		retirements.getIfAvailable();
		DatabaseStores stores = beanFactory.getBeanProvider(DatabaseStores.class).getIfAvailable();
		// Replicated sessions keep database connections open outside the pool. Reuse
		// these connections only if a replicated session is configured in the properties,
		// since a provided session can be removed at any time.
		DataSource shared = (stores != null && !engines.replicated().isEmpty()) ? stores.replicaConnections() : null;
		// In a native image, looking the class up by name may fail although Spring JDBC
		// is present. A DatabaseStores bean also proves that it is present.
		boolean jdbc = stores != null || ClassUtils.isPresent("org.springframework.jdbc.core.simple.JdbcClient",
				beanFactory.getBeanClassLoader());
		DataSource dataSource = jdbc ? beanFactory.getBeanProvider(DataSource.class).getIfUnique() : null;
		StoreDatabase database = jdbc ? beanFactory.getBeanProvider(StoreDatabase.class).getIfAvailable() : null;
		if (database == null || !database.isSeparate()) {
			return new StoreInventory(applicationName(environment), mqttSessionStores::assignments,
					mqttSessionStores.expected(), records(dataSource, shared, "database", clock), null);
		}
		return new StoreInventory(applicationName(environment), mqttSessionStores::assignments,
				mqttSessionStores.expected(), records(database.dataSource(), shared, "database of jdbc.url", clock),
				records(dataSource, null, "application's database", clock));
	}

	private static @Nullable JdbcRecordStore records(@Nullable DataSource dataSource, @Nullable DataSource shared,
			String name, SessionClock clock) {
		if (dataSource == null) {
			return null;
		}
		DataSource unpooled = UnpooledDataSource.of(dataSource, () -> {
		});
		return new JdbcRecordStore(dataSource, Objects.requireNonNullElse(shared, dataSource),
				Objects.requireNonNullElse(unpooled, dataSource), name, clock);
	}

	@Bean
	ReplicaImports mqttReplicaImports(StoreInventory mqttStoreInventory, SessionEngines mqttSessionEngines,
			MqttProperties properties, SessionClock clock) {
		return new ReplicaImports(mqttStoreInventory, mqttSessionEngines.configured().toList(), importFrom(properties),
				clock);
	}

	private static Function<String, List<String>> importFrom(MqttProperties properties) {
		return (session) -> properties.connection(session).getStore().getImportFrom();
	}

	@Bean
	UnclaimedRecordsReporter mqttUnclaimedRecordsReporter(StoreInventory mqttStoreInventory,
			ObjectProvider<DatabaseStores> database, SessionEngines mqttSessionEngines,
			ReplicaImports mqttReplicaImports, LeftInboxCheck mqttLeftInboxWatch, ProvidedData mqttProvidedData,
			SessionClock clock) {
		return new UnclaimedRecordsReporter(mqttStoreInventory, database.getIfAvailable() != null, mqttSessionEngines,
				mqttLeftInboxWatch, mqttProvidedData, mqttReplicaImports::areRunning, clock);
	}

	@Bean
	LeftInboxCheck mqttLeftInboxWatch(StoreInventory mqttStoreInventory, SessionEngines mqttSessionEngines,
			ApplicationParts mqttApplicationParts, SessionClock clock) {
		return new LeftInboxCheck(mqttStoreInventory, mqttSessionEngines, mqttApplicationParts.degradations(), clock);
	}

	@Bean(PROVIDED_DATA)
	ProvidedData mqttProvidedData(StoreInventory mqttStoreInventory, SessionEngines mqttSessionEngines,
			LeftInboxCheck mqttLeftInboxWatch, MqttProperties properties, SessionClock clock) {
		return new ProvidedData(mqttStoreInventory, mqttSessionEngines, mqttLeftInboxWatch,
				properties.getTopology().getRefreshInterval(), clock);
	}

	@Bean
	SmartInitializingSingleton mqttStoreImport(StoreInventory mqttStoreInventory,
			UnclaimedRecordsReporter mqttUnclaimedRecordsReporter, SessionEngines mqttSessionEngines,
			MqttProperties properties) {
		List<SessionEngine> configured = mqttSessionEngines.configured().toList();
		Function<String, List<String>> importFrom = importFrom(properties);
		Consumer<List<SessionEngine>> importer = (engines) -> {
			List<SessionEngine> importing = engines.stream()
				.filter((engine) -> !engine.settings().isReplicated()
						&& !importFrom.apply(engine.session().name()).isEmpty())
				.toList();
			importing.forEach((engine) -> engine.diskInbox().checkTarget());
			new UnclaimedInboxes(mqttStoreInventory, engines, configured, importFrom).importOrReport();
			for (SessionEngine engine : importing) {
				String session = engine.session().name();
				new StoreImporter(mqttStoreInventory, session).importFrom(importFrom.apply(session));
			}
		};
		return () -> {
			if (TrainingRun.isActive()) {
				return;
			}
			List<SessionEngine> now = new ArrayList<>();
			for (SessionEngine engine : configured) {
				if (!engine.takeover().defer(importer)) {
					now.add(engine);
				}
			}
			importer.accept(now);
			boolean imported = now.stream().anyMatch((engine) -> !importFrom.apply(engine.session().name()).isEmpty());
			// If the reporter is not started here, the first connection to a broker
			// starts it.
			if (now.size() == configured.size() && (imported || mqttSessionEngines.isAutoStartup())) {
				mqttUnclaimedRecordsReporter.start();
			}
			else if (mqttStoreInventory.hasProvider()) {
				mqttUnclaimedRecordsReporter.watch();
			}
		};
	}

	/**
	 * Returns the application name under which dead letters are stored, or an empty
	 * string if the application has no name.
	 */
	static String applicationName(Environment environment) {
		String name = environment.getProperty("spring.application.name", "");
		return name.substring(Math.max(0, name.length() - MAX_APPLICATION_NAME));
	}

}
