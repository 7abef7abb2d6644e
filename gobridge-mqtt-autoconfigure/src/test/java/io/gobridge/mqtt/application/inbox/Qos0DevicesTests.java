package io.gobridge.mqtt.application.inbox;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Shed;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Devices publish at QoS 0 to an application that sets only {@code preset=resilient}, and
 * every message becomes a row. By default the publisher waits for the application, so
 * that a busy machine does not make the broker drop messages. With
 * {@code -Dqos0.full=true} it sends at fixed rates: 11,000 messages in an outage of 45 s,
 * and 20,000 in two seconds.
 */
@Timeout(300)
@EnabledIfPostgreSql
@ParameterizedClass(name = "{0}")
@EnumSource(names = { "MOSQUITTO", "MOSQUITTO_311", "HIVEMQ" })
@Tag("slow")
class Qos0DevicesTests extends ReadingsFixture {

	private static final boolean FULL = Boolean.getBoolean("qos0.full");

	/**
	 * The default number of messages: more than a route could queue in memory for one
	 * topic.
	 */
	private static final int SMALL = 1400;

	/**
	 * After this many messages, the publisher sends a marker and waits until it is
	 * handled. Mosquitto and HiveMQ drop QoS 0 messages only when 1,000 wait for the
	 * socket.
	 */
	private static final int BETWEEN_MARKS = 200;

	/**
	 * The fixed length of a payload, so that it can be read from the end of its packet in
	 * both versions of MQTT.
	 */
	private static final int DIGITS = 5;

	@Test
	void nothingIsLostInADatabaseOutage() {
		int count = FULL ? 11_000 : SMALL;
		application(broker.url()).run((context) -> {
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
			database.stop();
			try {
				publish(context, count, Duration.ofSeconds(45), (number) -> 0);
			}
			finally {
				database.startAgain();
			}
			assertRows(context, IntStream.range(0, count).boxed().toList());
		});
	}

	@Test
	void nothingIsLostInABurst() {
		int count = FULL ? 20_000 : SMALL;
		application(broker.url()).run((context) -> {
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
			publishFasterThanHandled(context, count, (number) -> 0);
			assertRows(context, IntStream.range(0, count).boxed().toList());
		});
	}

	/**
	 * MQTT orders messages only within one QoS, so the expected order is taken from the
	 * recorded packets.
	 */
	@Test
	void burstOfADeviceThatMixesQos0And1() {
		int count = FULL ? 20_000 : SMALL;
		try (TcpTap tap = TcpTap.to(broker.port())) {
			application(tap.url()).run((context) -> {
				SessionAwait.awaitActive(context.getBean(MqttSession.class));
				publishFasterThanHandled(context, count, (number) -> (number % 25 == 0) ? 1 : 0);
				// The full run polls seldom: reading the recorded packets holds up the
				// TCP proxy, and a broker drops QoS 0 messages for a slow socket.
				await().pollDelay(Duration.ofSeconds(FULL ? 10 : 0))
					.pollInterval(Duration.ofMillis(FULL ? 2000 : 50))
					.untilAsserted(() -> assertThat(missing(arrivals(tap), count).stream()).as("not sent by the broker")
						.isEmpty());
				assertRows(context, arrivals(tap));
			});
		}
	}

	private static BitSet missing(List<Integer> numbers, int count) {
		BitSet missing = new BitSet();
		missing.set(0, count);
		numbers.forEach(missing::clear);
		return missing;
	}

	private static List<Integer> arrivals(TcpTap tap) {
		return tap.packets(TcpTap.Direction.TO_CLIENT)
			.stream()
			.filter((packet) -> packet.type() == PacketType.PUBLISH)
			.map((packet) -> new String(packet.body(), StandardCharsets.ISO_8859_1))
			.filter((body) -> body.contains("/readings"))
			.map((body) -> Integer.valueOf(body.substring(body.length() - DIGITS)))
			.toList();
	}

	private ApplicationContextRunner application(String url) {
		return connectedTo(url).withBean(DataSource.class, Qos0DevicesTests::pool)
			.withBean(Handlers.class)
			.withPropertyValues("gobridge.mqtt.preset=resilient");
	}

	private static DataSource pool() {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database.dataSource());
		if (!FULL) {
			// The default of 30 s would only make the test longer.
			pool.setConnectionTimeout(250);
		}
		return pool;
	}

	private void publishFasterThanHandled(ApplicationContext context, int count, IntUnaryOperator qos) {
		Handlers handlers = context.getBean(Handlers.class);
		handlers.gate = FULL ? handlers.gate : new CompletableFuture<>();
		try {
			publish(context, count, Duration.ofSeconds(2), qos);
		}
		finally {
			handlers.gate.complete(null);
		}
	}

	private void publish(ApplicationContext context, int count, Duration fullTime, IntUnaryOperator qos) {
		AtomicInteger marks = context.getBean(Handlers.class).marks;
		try (PlainClient device = PlainClient.connect(broker.port())) {
			List<CompletableFuture<?>> sent = new ArrayList<>();
			long start = System.nanoTime();
			for (int number = 0; number < count; number++) {
				sent.add(device.publishAsync(this.site + "/readings", qos.applyAsInt(number),
						("%0" + DIGITS + "d").formatted(number), false));
				if (FULL) {
					LockSupport.parkNanos(start + fullTime.toNanos() / count * number - System.nanoTime());
				}
				else if ((number + 1) % BETWEEN_MARKS == 0) {
					int before = marks.get();
					device.publish(this.site + "/marks", 0, "");
					await("the mark").until(() -> marks.get() > before);
				}
			}
			sent.forEach(CompletableFuture::join);
			// Ends with an acknowledged publish, so that the disconnect cannot overtake
			// the last QoS 0 messages.
			device.publish(this.site + "/marks", 1, "");
		}
	}

	private void assertRows(ApplicationContext context, List<Integer> expected) {
		RouterStatistics counts = context.getBean(SessionEngines.class).get("default").parts().router().statistics();
		assertThat(Stream.of(Shed.values()).mapToLong(counts::shedCount).sum()).as("dropped by the session").isZero();
		await().atMost(FULL ? 180 : 60, TimeUnit.SECONDS)
			.pollInterval(Duration.ofMillis(100))
			.untilAsserted(() -> assertThat(
					this.sql.queryForObject("select count(*) from reading where site = ?", Integer.class, this.site))
				.isGreaterThanOrEqualTo(expected.size()));
		assertThat(this.sql.queryForList("select number from reading where site = ? order by arrival", Integer.class,
				this.site))
			.isEqualTo(expected)
			.doesNotHaveDuplicates();
		assertThat(context.getBean(MqttRouteRegistry.class).routes()).allMatch((route) -> route.failed() == 0);
		SessionAwait.awaitActive(context.getBean(MqttSession.class));
	}

	static class Handlers {

		final AtomicInteger marks = new AtomicInteger();

		volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

		private final JdbcTemplate sql;

		Handlers(DataSource dataSource) {
			this.sql = new JdbcTemplate(dataSource);
		}

		@MqttRoute(id = "readings", topic = "{site}/readings")
		void store(@TopicVariable String site, String number) {
			this.gate.join();
			this.sql.update("insert into reading (site, number) values (?, ?)", site, Integer.valueOf(number));
		}

		@MqttRoute(id = "marks", topic = "${site}/marks")
		void mark() {
			this.marks.incrementAndGet();
		}

	}

}
