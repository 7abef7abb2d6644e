package io.gobridge.mqtt.application.inbox;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A route is blocked while more is published than the broker queues by default. With only
 * the inbox switched on, every confirmed message becomes a row.
 */
@Timeout(300)
@EnabledIfPostgreSql
@ParameterizedClass(name = "{0}")
@EnumSource(names = { "MOSQUITTO", "MOSQUITTO_311", "HIVEMQ" })
@Tag("slow")
@Tag("promise")
class InboxEventsTests extends ReadingsFixture {

	/**
	 * More messages than the broker keeps for a session without an inbox: 1,000 queued
	 * and 192 in flight.
	 */
	private static final int READINGS = 1600;

	private static final int BETWEEN_ALARMS = 200;

	private static final int DEVICES = 4;

	@Test
	void nothingIsLostWhileTheDatabaseIsDown() {
		survives((controls) -> database.stop(), (controls) -> database.startAgain());
	}

	@Test
	void nothingIsLostWhileTheHandlerIsSlowerThanTheTraffic() {
		survives((controls) -> controls.handlers.slow = true, (controls) -> controls.handlers.slow = false);
	}

	@Test
	void nothingIsLostWhileTheRouteIsPaused() {
		survives((controls) -> controls.routes.pause("readings").join(),
				(controls) -> controls.routes.resume("readings").join());
	}

	private void survives(Consumer<Controls> begin, Consumer<Controls> end) {
		connectedTo(broker.url()).withBean(DataSource.class, InboxEventsTests::pool)
			.withBean(Handlers.class)
			.withPropertyValues("gobridge.mqtt.inbox.enabled=true")
			.run((context) -> {
				Controls controls = new Controls(context.getBean(Handlers.class),
						context.getBean(MqttRouteRegistry.class));
				awaitActive(context);
				begin.accept(controls);
				try {
					publish(controls.handlers);
				}
				finally {
					end.accept(controls);
				}
				await().pollInterval(Duration.ofMillis(100))
					.until(() -> this.sql.queryForObject("select count(*) from reading where site = ?", Integer.class,
							this.site) >= READINGS);
				assertThat(controls.routes.routes()).allMatch((route) -> route.failed() == 0);
			});
		for (int device = 0; device < DEVICES; device++) {
			int own = device;
			assertThat(
					this.sql.queryForList("select number from reading where site = ? and device = ? order by arrival",
							Integer.class, this.site, device))
				.containsExactlyElementsOf(
						IntStream.range(0, READINGS).filter((number) -> number % DEVICES == own).boxed().toList());
		}
	}

	/**
	 * Publishes the readings in groups, each followed by an alarm that must reach its own
	 * route. Waiting for the alarm also throttles the publisher.
	 */
	private void publish(Handlers handlers) {
		try (PlainClient publisher = PlainClient.connect(broker.port())) {
			for (int from = 0; from < READINGS; from += BETWEEN_ALARMS) {
				List<? extends CompletableFuture<?>> confirmed = IntStream.range(from, from + BETWEEN_ALARMS)
					.mapToObj((number) -> publisher.publishAsync(this.site + "/readings/" + number % DEVICES, 1,
							Integer.toString(number), false))
					.toList();
				confirmed.forEach(CompletableFuture::join);
				int before = handlers.alarms;
				publisher.publish(this.site + "/alarms", 1, "fire");
				await("the alarm").until(() -> handlers.alarms > before);
			}
		}
	}

	private static DataSource pool() {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database.dataSource());
		// The default of 30 s would only make the test longer.
		pool.setConnectionTimeout(250);
		pool.setMaximumPoolSize(2);
		return pool;
	}

	record Controls(Handlers handlers, MqttRouteRegistry routes) {
	}

	static class Handlers {

		private final JdbcTemplate sql;

		volatile boolean slow;

		volatile int alarms;

		Handlers(DataSource dataSource) {
			this.sql = new JdbcTemplate(dataSource);
		}

		@MqttRoute(id = "readings", topic = "{site}/readings/{device}")
		void store(@TopicVariable String site, @TopicVariable int device, String number) {
			if (this.slow) {
				this.sql.execute("select pg_sleep(0.05)");
			}
			this.sql.update("insert into reading (site, device, number) values (?, ?, ?)", site, device,
					Integer.valueOf(number));
		}

		@MqttRoute(id = "alarms", topic = "${site}/alarms")
		void alarm(String text) {
			this.alarms++;
		}

	}

}
