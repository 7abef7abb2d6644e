package io.gobridge.mqtt.application.failures;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.properties.Preset;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Devices flood a route with bad messages while healthy devices keep sending, through a
 * stock Mosquitto and across a deployment. The dead-letter store and the inbox are so
 * small that the flood could fill them in seconds. {@code -Dflood.full=true} floods for
 * two minutes, without waiting for the application.
 */
@Tag("slow")
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(400)
class FloodOnMosquittoTests {

	private static final Logger logger = LoggerFactory.getLogger(FloodOnMosquittoTests.class);

	private static final boolean FULL = Boolean.getBoolean("flood.full");

	private static final int SECONDS_A_PROCESS = FULL ? 60 : 7;

	private static final int BAD_A_SECOND = 300;

	private static final int HEALTHY = 20;

	private static final String LIMIT = "gobridge.mqtt.dead-letter.hourly-limit-per-topic=20";

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient devices = TestClient.connect(this.broker.port());

	private final Queue<Integer> handled = new ConcurrentLinkedQueue<>();

	private final List<Flooded> instances = new CopyOnWriteArrayList<>();

	private final Deque<AutoCloseable> resources = new ArrayDeque<>(List.of(this.devices, this.broker));

	private volatile boolean floods = true;

	private volatile int good;

	private volatile int bad;

	private DataSource database;

	@TempDir
	private Path store;

	@AfterEach
	void close() throws Exception {
		this.floods = false;
		for (AutoCloseable resource : this.resources) {
			resource.close();
		}
	}

	@ParameterizedTest
	@CsvSource({ "RESILIENT,1", "RESILIENT,10", "REPLICATED,1", "REPLICATED,10" })
	void noGoodMessageIsLost(Preset preset, int flooders) {
		Flooded first = start(preset, LIMIT).active();
		CompletableFuture<Void> flood = CompletableFuture.runAsync(() -> flood(flooders),
				(task) -> new Thread(task, "devices").start());
		awaitFlood();
		Flooded second = start(preset, LIMIT);
		first.context.close();
		second.active();
		awaitFlood();
		this.floods = false;
		flood.join();
		MqttDeadLetters letters = second.context.getBean(MqttDeadLetters.class);
		MeterFleet.patiently("every message").untilAsserted(() -> {
			assertThat(this.handled.size()).isEqualTo(this.good);
			assertThat(letters.count() + first.dropped() + second.dropped()).isEqualTo(this.bad);
		});
		assertThat(this.handled).doesNotHaveDuplicates();
		assertThat(letters.count()).isBetween(2L * 20 * flooders, 999L);
		assertThat(second.describe().path("losses")).singleElement().satisfies((loss) -> {
			assertThat(loss.path("kind").asString()).isEqualTo("FLOOD_DROPPED");
			IntStream.range(0, flooders)
				.forEach((flooder) -> assertThat(loss.path("problem").asString()).contains("'meters/bad/" + flooder));
		});
		second.active();
		logger.info("Flood with {} and {} devices: {} good messages, {} bad, {} dead letters", preset, flooders,
				this.good, this.bad, letters.count());
	}

	@ParameterizedTest
	@EnumSource(names = { "RESILIENT", "REPLICATED" })
	void aPayloadClassThatNoMessageFitsLosesNothing(Preset preset) {
		Flooded instance = start(preset, LIMIT).active();
		IntStream.range(0, 500).forEach((i) -> this.devices.publish("meters/" + i % 5, 1, "{\"number\": \"one\"}"));
		MeterFleet.patiently("every message").until(() -> instance.route.snapshot().failed() == 500);
		assertThat(instance.dropped()).isZero();
		MeterFleet.patiently("the store").until(() -> instance.context.getBean(MqttDeadLetters.class).count() == 500);
	}

	@Test
	void aFullStoreNamesTheFloodingTopicAndTheLimitToSetEvenAfterARestart() {
		String small = "gobridge.mqtt.dead-letter.max-records=50";
		Flooded first = start(Preset.RESILIENT, small).active();
		IntStream.range(0, 70).forEach((i) -> this.devices.publish("meters/" + ((i < 45) ? "bad" : i), 1, "{"));
		awaitFullStore(first, "'meters/bad', with 45 of 50");
		MeterFleet.patiently("every message").until(() -> first.route.snapshot().deadLettered() == 70);
		first.context.close();
		Flooded second = start(Preset.RESILIENT, small);
		awaitFullStore(second, "'meters/bad', with 45 of 50");
		assertThat(second.describe().path("losses")).isEmpty();
	}

	@Test
	void aFullDatabaseNamesTheFloodingTopicAndTheLimitToSet() {
		Flooded instance = start(Preset.REPLICATED).active();
		IntStream.range(0, 5).forEach((i) -> this.devices.publish("meters/bad", 1, "{"));
		MeterFleet.patiently("the store").until(() -> instance.context.getBean(MqttDeadLetters.class).count() == 5);
		// A trigger raises the error of a full tablespace, since a test cannot afford to
		// fill the disk.
		new JdbcTemplate(this.database).execute(
				"""
						create function no_space() returns trigger language plpgsql as
							$$ begin raise disk_full; end $$;
						create trigger no_space before insert on gobridge_dead_letter for each row execute function no_space()""");
		this.devices.publish("meters/1", 1, "{");
		awaitFullStore(instance, "'meters/bad', with 5 of 5");
		assertThat(instance.describe().path("degraded").toString()).contains("has no space left");
	}

	private static void awaitFullStore(Flooded instance, String topic) {
		MeterFleet.patiently("the problem")
			.untilAsserted(() -> assertThat(instance.describe().path("degraded").toString()).contains(topic,
					"set gobridge.mqtt.dead-letter.hourly-limit-per-topic"));
	}

	private void awaitFlood() {
		int end = this.bad + SECONDS_A_PROCESS * BAD_A_SECOND;
		MeterFleet.patiently("the flood").until(() -> this.bad >= end);
	}

	/**
	 * Sends bad messages until the test ends the flood. Meanwhile, each healthy device
	 * sends once a second.
	 */
	private void flood(int flooders) {
		long due = System.nanoTime();
		for (int step = 0; this.floods; step++) {
			if (FULL || brokerHasRoom()) {
				send("meters/bad/" + this.bad++ % flooders, "{\"number\": -1}");
			}
			if (step % (BAD_A_SECOND / HEALTHY) == 0) {
				send("meters/good/" + this.good % HEALTHY, "{\"number\": " + this.good++ + "}");
			}
			due += TimeUnit.SECONDS.toNanos(1) / BAD_A_SECOND;
			LockSupport.parkNanos(due - System.nanoTime());
		}
	}

	private void send(String topic, String payload) {
		this.devices.publishAsync(topic, 1, payload.getBytes(StandardCharsets.UTF_8), (plain) -> {
		});
	}

	/**
	 * Whether the application keeps up with the flood. Without this check, a slow test
	 * machine alone could overflow the broker's queue.
	 */
	private boolean brokerHasRoom() {
		long settled = this.instances.stream()
			.map((instance) -> instance.route.snapshot())
			.mapToLong((route) -> route.handled() + route.failed())
			.sum();
		return this.good + this.bad - settled < MeterFleet.BURST;
	}

	private Flooded start(Preset preset, String... properties) {
		boolean replicated = preset == Preset.REPLICATED;
		if (replicated && this.database == null) {
			PostgreSql server = PostgreSql.start();
			HikariDataSource pool = MeterFleet.pool(server);
			this.resources.push(server);
			this.resources.push(pool);
			this.database = pool;
		}
		ConfigurableApplicationContext context = TestApplication
			.of(MeterFleet.Application.class, JacksonAutoConfiguration.class)
			.beans((beans) -> {
				beans.registerBean(Route.class, () -> new Route(this.handled));
				if (replicated) {
					beans.getBeanFactory().registerSingleton("dataSource", this.database);
				}
			})
			.properties("gobridge.mqtt.dead-letter.max-records=1000", "gobridge.mqtt.inbox.max-size=4MB",
					"management.endpoints.web.exposure.include=mqtt")
			.properties(properties)
			.properties("gobridge.mqtt.preset=" + preset, "gobridge.mqtt.client-id=flooded",
					"gobridge.mqtt.url=" + this.broker.url(),
					replicated ? "gobridge.mqtt.jdbc.initialize-schema=always"
							: "gobridge.mqtt.store.path=" + this.store)
			.start()
			.context();
		this.resources.push(context);
		Flooded instance = new Flooded(context, context.getBean(DefaultMqttRouteRegistry.class).find("readings"),
				context.getBean(SessionEngines.class).get("default").parts().losses());
		this.instances.add(instance);
		return instance;
	}

	private record Flooded(ConfigurableApplicationContext context, RouteRegistration route, Losses losses) {

		Flooded active() {
			SessionAwait.awaitActive(this.context.getBean(MqttSession.class));
			return this;
		}

		long dropped() {
			return this.losses.all().stream().mapToLong(Losses.Tally::count).sum();
		}

		JsonNode describe() {
			return JsonMapper.shared().valueToTree(this.context.getBean(MqttEndpoint.class).session("default"));
		}

	}

	record Reading(int number) {
	}

	record Route(Queue<Integer> handled) {

		@MqttRoute(id = "readings", topic = "meters/#")
		void store(Reading reading) {
			if (reading.number() < 0) {
				throw new IllegalStateException("The reading is implausible");
			}
			this.handled.add(reading.number());
		}

	}

}
