package io.gobridge.mqtt.application.failures;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.failures.FleetEvents.Event;
import io.gobridge.mqtt.application.failures.MeterFleet.Kind;
import io.gobridge.mqtt.application.failures.MeterFleet.Reading;
import io.gobridge.mqtt.application.failures.MeterFleet.Setup;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a route tells bad devices from outages, with {@code preset=resilient},
 * Mosquitto and PostgreSQL. The scenarios, called events, take real time, so they run in
 * parallel. Delays are only logged, since the machine may be busy:
 * {@code FailureEventTests} bounds them on a simulated clock.
 */
@Tag("slow")
@Tag("promise")
@EnabledIfMosquitto
@EnabledIfPostgreSql
class FailureEventsOnMosquittoTests {

	private static final int BAD_METER = 7;

	@AutoClose
	private FleetEvents events;

	@BeforeEach
	void startBroker(@TempDir Path stores) {
		this.events = new FleetEvents(stores, Duration.ofMinutes(10));
	}

	/**
	 * Starts each scenario in its own application. The longest come first, and run while
	 * the other applications start.
	 */
	@TestFactory
	List<DynamicTest> events() throws MqttException {
		start("missing column, 2 meters send heartbeats", 50, (fleet) -> missingColumn(fleet, 2));
		start("missing column, 15 meters send heartbeats", 50, (fleet) -> missingColumn(fleet, 15));
		start("outage, a message in ten seconds", 50, (fleet) -> quietOutage(fleet, 10));
		start("outage, a message a second", 50, (fleet) -> quietOutage(fleet, 1));
		start("one topic, a meter breaks a foreign key", 50, (fleet) -> badMeterOnOneTopic(fleet, Kind.UNKNOWN_METER));
		start("one topic, a meter throws", 50, (fleet) -> badMeterOnOneTopic(fleet, Kind.IMPLAUSIBLE));
		start("one topic, outage", 50, (fleet) -> outageOnOneTopic(fleet, Kind.GOOD));
		start("one topic, outage beside a bad meter", 50, (fleet) -> outageOnOneTopic(fleet, Kind.IMPLAUSIBLE));
		start("50 bad of 1,000, quiet, scattered", 1000, (fleet) -> fiftyBadMeters(fleet, 20, 20, 1000));
		start("50 bad of 1,000, quiet, neighbors", 1000, (fleet) -> fiftyBadMeters(fleet, 1, 20, 1000));
		start("outage beside 10 broken meters", 50, (fleet) -> outageBesideBadMeters(fleet, 15));
		start("outage beside 10 meters that are still retried", 50, (fleet) -> outageBesideBadMeters(fleet, 2));
		start("one bad meter of two", 2, this::oneBadMeterOfTwo);
		start("one tenant's database is down", 50, this::tenantOutage);
		start("backlog of 10 meters, 10 % bad", 10, (fleet) -> backlog(fleet, 10));
		start("backlog of 10 meters, 1 % bad", 10, (fleet) -> backlog(fleet, 1));
		start("backlog of 200 meters, 10 % bad", 200, (fleet) -> backlog(fleet, 10));
		start("backlog of 200 meters, 1 % bad", 200, (fleet) -> backlog(fleet, 1));
		start("50 bad of 1,000, busy, scattered", 1000, (fleet) -> fiftyBadMeters(fleet, 20, 200, 3000));
		start("50 bad of 1,000, busy, neighbors", 1000, (fleet) -> fiftyBadMeters(fleet, 1, 200, 3000));
		return this.events.tests();
	}

	private void missingColumn(MeterFleet fleet, int idle) throws MqttException {
		fleet.kinds = (meter) -> (meter % 3 == 0 && meter / 3 < idle) ? Kind.HEARTBEAT : Kind.GOOD;
		fleet.publishTwentyASecond(3);
		fleet.awaitSettled();
		fleet.removeColumn();
		// Nine seconds of traffic must suffice to detect the outage, however long a busy
		// machine takes to handle it.
		fleet.publishTwentyASecond(9);
		fleet.awaitStatus("DEGRADED");
		Instant tenthSecond = Instant.now();
		fleet.publishTwentyASecond(66);
		int heartbeats = fleet.sent((reading) -> reading.kind() == Kind.HEARTBEAT).size();
		MeterFleet.patiently("the heartbeats").until(() -> fleet.heartbeats() == heartbeats);
		Instant end = fleet.restoreColumn();
		fleet.awaitOnlyBadGivenUp();
		assertThat(fleet.statusesBetween(tenthSecond, end)).containsExactly("DEGRADED");
	}

	private void quietOutage(MeterFleet fleet, int secondsApart) throws MqttException {
		fleet.publish(50, Duration.ZERO);
		fleet.awaitSettled();
		fleet.removeColumn();
		fleet.publish(70 / secondsApart, Duration.ofSeconds(secondsApart));
		fleet.awaitStatus("DEGRADED");
		fleet.restoreColumn();
		fleet.awaitSettled();
		assertThat(fleet.givenUp()).hasSizeLessThanOrEqualTo(4);
	}

	private void badMeterOnOneTopic(MeterFleet fleet, Kind bad) throws MqttException {
		fleet.topics = (meter) -> "all";
		fleet.kinds = (meter) -> (meter == BAD_METER) ? bad : Kind.GOOD;
		fleet.publishTwentyASecond(60);
		fleet.awaitOnlyBadGivenUp();
		assertThat(fleet.letters()).allMatch((letter) -> letter.metadata().attempts() == 4);
		// The retry delays of the bad messages must overlap. If they added up, the dead
		// letters would be RETRIES apart.
		List<Instant> times = fleet.letters().stream().map((letter) -> letter.metadata().failedAt()).toList();
		assertThat(Duration.between(times.get(0), times.get(times.size() - 1)))
			.isLessThan(MeterFleet.RETRIES.multipliedBy(times.size() - 1));
	}

	static void outageOnOneTopic(MeterFleet fleet, Kind ofOneMeter) throws MqttException {
		fleet.topics = (meter) -> "all";
		fleet.kinds = (meter) -> (meter == BAD_METER) ? ofOneMeter : Kind.GOOD;
		fleet.publishTwentyASecond(15);
		Instant start = fleet.removeColumn();
		fleet.publishTwentyASecond(42);
		Instant end = fleet.restoreColumn();
		fleet.awaitSettled();
		// The outage may cost one dead letter per RETRIES, plus one message whose retries
		// began earlier, plus the first eight messages, whose retry delays overlap.
		int limit = (int) Duration.between(start, end).dividedBy(MeterFleet.RETRIES) + 1 + 8;
		assertThat(fleet.letters().stream().map((letter) -> letter.metadata().failedAt()))
			.filteredOn((time) -> time.isAfter(start) && time.isBefore(end))
			.hasSizeBetween(1, limit);
		assertThat(fleet.givenUp()).filteredOn(fleet.sent(Reading::isGood)::contains).hasSizeLessThanOrEqualTo(limit);
	}

	private void fiftyBadMeters(MeterFleet fleet, int distance, int perSecond, int messages) throws MqttException {
		fleet.kinds = (meter) -> (meter % distance == 0 && meter / distance < 50) ? Kind.IMPLAUSIBLE : Kind.GOOD;
		for (int sent = 0; sent < messages; sent += MeterFleet.BURST) {
			fleet.publish(MeterFleet.BURST, Duration.ofSeconds(1).dividedBy(perSecond));
			awaitRowsInOrderOfPublishing(fleet, fleet.sent(Reading::isGood));
		}
		fleet.awaitOnlyBadGivenUp();
	}

	private void oneBadMeterOfTwo(MeterFleet fleet) throws MqttException {
		fleet.kinds = (meter) -> (meter == 0) ? Kind.IMPLAUSIBLE : Kind.GOOD;
		fleet.publish(100, Duration.ofMillis(100));
		fleet.awaitOnlyBadGivenUp();
	}

	private void outageBesideBadMeters(MeterFleet fleet, int secondsBefore) throws MqttException {
		fleet.kinds = (meter) -> (meter % 5 == 0) ? Kind.IMPLAUSIBLE : Kind.GOOD;
		fleet.publishTwentyASecond(secondsBefore);
		awaitRowsInOrderOfPublishing(fleet, fleet.sent(Reading::isGood));
		fleet.removeColumn();
		fleet.publishTwentyASecond(30);
		fleet.awaitStatus("DEGRADED");
		fleet.restoreColumn();
		fleet.awaitOnlyBadGivenUp();
	}

	private void backlog(MeterFleet fleet, int percent) throws MqttException {
		Random random = new Random(Long.getLong("fleet.seed", 1));
		fleet.kinds = (meter) -> (random.nextInt(100) < percent) ? Kind.IMPLAUSIBLE : Kind.GOOD;
		fleet.publishBacklog(4);
		fleet.awaitOnlyBadGivenUp();
	}

	private void tenantOutage(MeterFleet fleet) throws MqttException {
		try (PostgreSql database = PostgreSql.start(); HikariDataSource pool = MeterFleet.pool(database)) {
			// A short timeout, as the documentation advises for a database per tenant.
			pool.setConnectionTimeout(1000);
			JdbcTemplate sql = new JdbcTemplate(pool);
			MeterFleet.createTables(sql);
			fleet.addTenant(25, pool);
			fleet.topics = (meter) -> ((meter < 25) ? "acme/" : "bolt/") + meter;
			database.stop();
			fleet.markStart();
			fleet.publishTwentyASecond(30);
			List<Integer> served = fleet.sent((reading) -> reading.meter() < 25);
			MeterFleet.patiently("the other tenant")
				.untilAsserted(() -> assertThat(fleet.rows()).containsExactlyInAnyOrderElementsOf(served));
			assertThat(fleet.status()).isEqualTo("DEGRADED");
			database.startAgain();
			List<Integer> held = fleet.sent((reading) -> reading.meter() >= 25);
			fleet.awaitStatus("UP");
			MeterFleet.patiently("the held readings")
				.untilAsserted(() -> assertThat(MeterFleet.rows(sql)).containsExactlyInAnyOrderElementsOf(held));
			assertThat(fleet.givenUp()).isEmpty();
		}
	}

	/**
	 * Waits for the rows and checks their order. If the route had held back a good meter,
	 * other meters would have overtaken it.
	 */
	private static void awaitRowsInOrderOfPublishing(MeterFleet fleet, List<Integer> expected) {
		MeterFleet.patiently("the good readings").until(() -> fleet.rows().size() >= expected.size());
		assertThat(fleet.rows()).isEqualTo(expected);
	}

	private void start(String name, int meters, Event event) throws MqttException {
		this.events.start(name, Setup.of(meters), event);
	}

}
