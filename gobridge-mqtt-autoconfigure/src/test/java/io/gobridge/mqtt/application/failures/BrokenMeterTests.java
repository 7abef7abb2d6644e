package io.gobridge.mqtt.application.failures;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.application.memory.SmallHeap;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a device whose messages always fail does not hold up other devices, with
 * only {@code preset=resilient} set.
 */
@Tag("slow")
@Tag("promise")
@Timeout(600)
@EnabledIfMosquitto
class BrokenMeterTests {

	private static final int READINGS = 40;

	/** How many readings the broken meter sends in a row. */
	private static final int FLOOD = Integer.getInteger("isolation.flood", 2000);

	/** How many messages are sent at once: fewer than the broker's queue limit. */
	private static final int BURST = 500;

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@TempDir
	private Path store;

	@Test
	@EnabledIfPostgreSql
	void oneOfTwoMetersBreaksAForeignKey() {
		try (PostgreSql database = PostgreSql.shared(); PlainClient meters = PlainClient.connect(this.broker.port())) {
			JdbcTemplate sql = new JdbcTemplate(database.dataSource());
			sql.execute("""
					create table meter (id text primary key);
					create table reading (arrival serial, meter text references meter, number int);
					insert into meter values ('known')""");
			try (RunningApplication running = application().sources(Readings.class)
				.bean(DataSource.class, pool(database))
				.start()) {
				ApplicationContext context = running.awaitActive().context();
				// The pause makes sure that the first good reading is there before
				// the first bad reading has used up its retries.
				MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
				routes.pause("readings").join();
				publishBoth(meters, 0);
				await().until(() -> context.getBean(SessionEngines.class).get("default").router().backlog() == 2);
				routes.resume("readings").join();
				IntStream.range(1, READINGS).forEach((number) -> publishBoth(meters, number));
				await().pollInterval(Duration.ofMillis(100))
					.untilAsserted(
							() -> assertThat(sql.queryForList("select number from reading order by arrival", int.class))
								.isEqualTo(IntStream.range(0, READINGS).boxed().toList()));
				await().pollInterval(Duration.ofMillis(100))
					.until(() -> route(context).path("deadLettered").asInt() == READINGS);
				assertThat(context.getBean(MqttSession.class).state()).isEqualTo(SessionState.ACTIVE);
				// One call for each reading, plus three retries of the first bad
				// reading only.
				assertThat(context.getBean(Readings.class).calls).isEqualTo(2 * READINGS + 3);
			}
		}
	}

	@Test
	void aFloodFromABrokenMeterFitsASmallHeap() {
		TestApplication application = application().sources(Flood.class);
		try (ChildProcess child = application.fork(SmallHeap.jvm().options("-Disolation.flood=" + FLOOD))) {
			child.say(Integer.toString(this.broker.port()));
			assertThat(child.line()).isEqualTo("passed");
		}
	}

	private static void publishBoth(PlainClient meters, int number) {
		meters.publish("meters/unknown", 1, Integer.toString(number));
		meters.publish("meters/known", 1, Integer.toString(number));
	}

	private TestApplication application() {
		return TestApplication.of(Observed.class, SimpleMeterRegistry.class)
			.mqtt("preset=resilient", "client-id=meters", "url=" + this.broker.url(), "store.path=" + this.store)
			.properties("management.endpoints.web.exposure.include=mqtt");
	}

	private static DataSource pool(PostgreSql database) {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database.dataSource());
		return pool;
	}

	private static JsonNode route(ApplicationContext context) {
		return JsonMapper.shared().valueToTree(context.getBean(MqttEndpoint.class).session("default")).at("/routes/0");
	}

	@ImportAutoConfiguration({ GoBridgeMqttAutoConfiguration.class, MqttMetricsAutoConfiguration.class,
			MqttEndpointAutoConfiguration.class, EndpointAutoConfiguration.class, MetricsAutoConfiguration.class })
	static class Observed {

	}

	static class Readings {

		private final JdbcTemplate sql;

		volatile int calls;

		Readings(DataSource dataSource) {
			this.sql = new JdbcTemplate(dataSource);
		}

		@MqttRoute(id = "readings", topic = "meters/{meter}")
		void store(@TopicVariable String meter, int number) {
			this.calls++;
			this.sql.update("insert into reading (meter, number) values (?, ?)", meter, number);
		}

	}

	/**
	 * The application that floods itself with bad readings, in a child process with a
	 * small heap.
	 */
	static class Flood implements ChildApplication.Answers {

		private volatile int good;

		@Override
		public Object answer(RunningApplication application, String port) {
			Awaitility.setDefaultTimeout(Duration.ofMinutes(2));
			application.awaitActive();
			send(Integer.parseInt(port));
			assertShown(application.context());
			application.close();
			return "passed";
		}

		@MqttRoute(id = "readings", topic = "meters/{meter}")
		void store(@TopicVariable String meter, String reading) {
			if (meter.equals("broken")) {
				throw new NullPointerException("Cannot read " + reading);
			}
			this.good++;
		}

		/**
		 * Sends the bad readings in bursts. After each burst, a good reading has to reach
		 * the handler.
		 */
		private void send(int port) {
			String reading = "secret".repeat(300);
			try (PlainClient meters = PlainClient.connect(port)) {
				for (int burst = 1; burst <= FLOOD / BURST; burst++) {
					IntStream.range(0, BURST)
						.mapToObj((i) -> meters.publishAsync("meters/broken", 1, reading, false))
						.toList()
						.forEach(CompletableFuture::join);
					meters.publish("meters/good", 1, reading);
					int expected = burst;
					await().until(() -> this.good == expected);
				}
			}
		}

		private static void assertShown(ApplicationContext context) {
			await().atMost(Duration.ofMinutes(2).plusMillis(3L * FLOOD)).untilAsserted(() -> {
				JsonNode route = route(context);
				assertThat(route.toString()).doesNotContain("secret");
				assertThat(route.path("deadLettered").asInt()).isEqualTo(FLOOD);
				assertThat(route.path("heldKeyCount").asInt()).isZero();
				assertThat(context.getBean(MeterRegistry.class).get("gobridge.mqtt.route.held").gauge().value())
					.isZero();
			});
		}

	}

}
