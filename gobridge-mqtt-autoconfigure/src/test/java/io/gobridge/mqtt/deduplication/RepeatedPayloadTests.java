package io.gobridge.mqtt.deduplication;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests handlers that change their payload before they store it. Each call must get an
 * object of its own, whichever way the route repeats a message.
 */
@EnabledIfMosquitto
@Tag("slow")
class RepeatedPayloadTests {

	private static final int READINGS = 40;

	private static final List<String> ROUTES = List.of("batch", "keyed", "shared", "single");

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.pool);

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void rowsHaveTheRightValuesAfterAnOutageAndARefusedReading(boolean intercepted, @TempDir Path store) {
		this.pool.setDataSource(DatabaseKind.POSTGRESQL.createEmpty());
		this.jdbc.execute("create table reading (route text, id int check (id <> 14), energy float)");
		ApplicationContextRunner application = KeyedRoutes.application(this.pool)
			.withUserConfiguration(SharingApplication.Transactions.class)
			.withBean(Routes.class, () -> new Routes(this.jdbc))
			.withPropertyValues("gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.auto-startup=true",
					"gobridge.mqtt.preset=resilient", "gobridge.mqtt.store.path=" + store);
		(intercepted ? application.withBean(Interceptor.class) : application).run((context) -> {
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
			send(context.getBean(MqttRouteRegistry.class));
			await().atMost(Duration.ofMinutes(1))
				.until(() -> this.jdbc.queryForList("select id from reading").size(),
						(rows) -> rows == ROUTES.size() * (READINGS - 1));
			assertThat(this.jdbc.queryForList("select route, count(*) from reading where energy <> 5 group by route"))
				.isEmpty();
		});
	}

	/** Pauses the routes meanwhile, so that their batches and transactions are full. */
	private void send(MqttRouteRegistry registry) {
		ROUTES.forEach((route) -> registry.pause(route).join());
		try (TestClient meter = TestClient.connect(this.broker.port())) {
			for (int id = 1; id <= READINGS; id++) {
				meter.publish("meters/" + id, 1, "{\"id\":" + id + ",\"energy\":5000}");
			}
		}
		ROUTES.forEach((route) -> registry.resume(route).join());
	}

	static class Interceptor implements MqttHandlerInterceptor {

	}

	static class Routes {

		private final Map<String, Integer> outageCalls = new ConcurrentHashMap<>();

		private final JdbcTemplate jdbc;

		Routes(JdbcTemplate jdbc) {
			this.jdbc = jdbc;
		}

		@MqttRoute(id = "batch", topic = "meters/+", batchSize = "20")
		@Transactional
		void batch(List<ObjectNode> samples) {
			samples.forEach((sample) -> store("batch", sample));
		}

		@MqttRoute(id = "keyed", topic = "meters/+", batchSize = "20", deduplicateBy = "payload.id")
		void keyed(List<ObjectNode> samples) {
			samples.forEach((sample) -> store("keyed", sample));
		}

		@MqttRoute(id = "shared", topic = "meters/+", transactionSize = "20")
		void shared(ObjectNode sample) {
			store("shared", sample);
		}

		@MqttRoute(id = "single", topic = "meters/+")
		void single(ObjectNode sample) {
			store("single", sample);
		}

		private void store(String route, ObjectNode sample) {
			int id = sample.get("id").asInt();
			sample.put("energy", sample.get("energy").asDouble() / 1000);
			if (id == 30 && this.outageCalls.merge(route, 1, Integer::sum) <= 2) {
				throw new CannotGetJdbcConnectionException("The database is away");
			}
			this.jdbc.update("insert into reading values (?, ?, ?)", route, id, sample.get("energy").asDouble());
		}

	}

}
