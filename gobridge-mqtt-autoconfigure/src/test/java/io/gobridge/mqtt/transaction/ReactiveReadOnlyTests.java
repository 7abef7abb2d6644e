package io.gobridge.mqtt.transaction;

import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import reactor.core.publisher.Mono;

import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.awaitility.Awaitility.await;

/**
 * Tests reactive handlers whose writes PostgreSQL refuses as read-only (SQL state 25006).
 * That counts as an outage, unless the handler itself declares a read-only transaction.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(120)
@Tag("slow")
class ReactiveReadOnlyTests {

	@Test
	void aHandlerThatDeclaresItsTransactionReadOnlyMeetsNoOutage(@TempDir Path folder) {
		try (PostgreSql database = PostgreSql.start();
				MosquittoBroker broker = MosquittoBroker.run();
				TestClient peer = TestClient.connect(broker.port())) {
			new JdbcTemplate(database.dataSource()).execute("create table item (id int)");
			ConnectionFactory connections = ConnectionFactories.get("r2dbc:postgresql://app@127.0.0.1:"
					+ ((PGSimpleDataSource) database.dataSource()).getPortNumbers()[0] + "/postgres");
			TestApplication.runner()
				.withUserConfiguration(Transactions.class)
				.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.store.path=" + folder, "gobridge.mqtt.inbox.enabled=true",
						"gobridge.mqtt.route.retry.max-retries=0")
				.withBean(R2dbcTransactionManager.class, () -> new R2dbcTransactionManager(connections))
				.withBean(Routes.class, () -> new Routes(DatabaseClient.create(connections)))
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					DefaultMqttRouteRegistry routes = context.getBean(DefaultMqttRouteRegistry.class);
					awaitActive(session);
					peer.publish("own", 1, "1");
					await().until(() -> routes.find("single").snapshot().deadLettered() == 1
							&& routes.find("batch").snapshot().deadLettered() == 1);
					peer.publish("server", 1, "1");
					await().until(() -> session.state() == SessionState.DEGRADED);
				});
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement
	static class Transactions {

	}

	static class Routes {

		private final DatabaseClient client;

		Routes(DatabaseClient client) {
			this.client = client;
		}

		@MqttRoute(id = "single", topic = "own")
		@Transactional(readOnly = true)
		Mono<Void> store(String text) {
			return this.client.sql("insert into item values (1)").then();
		}

		@MqttRoute(id = "batch", topic = "own", batchTimeout = "10ms")
		@Transactional(readOnly = true)
		Mono<Void> storeAll(List<String> texts) {
			return store(texts.get(0));
		}

		@MqttRoute(id = "server", topic = "server")
		@Transactional
		Mono<Void> storeOnAReplica(String text) {
			return this.client.sql("set transaction read only").then().then(store(text));
		}

	}

}
