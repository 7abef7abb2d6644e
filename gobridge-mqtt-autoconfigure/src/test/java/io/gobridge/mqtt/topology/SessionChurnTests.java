package io.gobridge.mqtt.topology;

import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.sun.management.UnixOperatingSystemMXBean;
import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.MqttDeadLettersEndpointAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttHealthAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttObservationAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that sessions leak nothing over a long uptime: again and again, a provider adds a
 * new session, which publishes and handles a message, and removes it.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
@Timeout(1800)
class SessionChurnTests extends SiteFixture {

	private static final int ROUNDS = Integer.getInteger("churn.rounds", 60);

	@AutoClose
	private final MosquittoBroker mosquitto = MosquittoBroker.run();

	private final List<WeakReference<Object>> removed = new ArrayList<>();

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	@Override
	DataSource createDatabase() {
		PGSimpleDataSource database = (PGSimpleDataSource) DatabaseKind.POSTGRESQL.create();
		this.pool.setJdbcUrl(database.getUrl());
		this.pool.setUsername(database.getUser());
		this.pool.setPassword(database.getPassword());
		return this.pool;
	}

	@ParameterizedTest
	@CsvSource({ "resilient, embedded", "replicated, jdbc" })
	void removedSessionsLeaveNoThreadsDescriptorsMetersOrHeap(String preset, String outbox) {
		RunningTopology instance = start(
				with(preset, Observed.class).properties("management.endpoints.web.exposure.include=*"),
				"publish.outbox.store=" + outbox, "dead-letter.retention=30d", "jdbc.initialize-schema=always");
		// Log less, because the captured output would count as heap growth.
		LoggingSystem logging = instance.bean(LoggingSystem.class);
		logging.setLogLevel("io.gobridge", LogLevel.WARN);
		try {
			Usage before = churn(instance, "warm-", 30);
			Usage after = churn(instance, "site-", ROUNDS);
			System.out.println(preset + ", " + ROUNDS + " rounds: " + before + " before, " + after + " after");
			assertThat(after.meters()).isEqualTo(before.meters());
			// Allow some slack, because shared pools keep idle threads and connections
			// for a while.
			assertThat(after.threads()).isLessThanOrEqualTo(before.threads() + 10);
			assertThat(after.descriptors()).isLessThanOrEqualTo(before.descriptors() + 10);
			assertThat(after.heapKiB()).isLessThanOrEqualTo(before.heapKiB() + 3072);
		}
		finally {
			logging.setLogLevel("io.gobridge", null);
		}
	}

	private Usage churn(RunningTopology instance, String prefix, int rounds) {
		for (int round = 0; round < rounds; round++) {
			addAndRemove(instance, prefix + round);
		}
		await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
			assertThat(threads("gobridge-mqtt-" + prefix)).isEmpty();
			System.gc();
			assertThat(this.removed.stream().filter((part) -> !part.refersTo(null)).count()).isZero();
		});
		this.removed.clear();
		return new Usage(threads("").size(),
				((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount(),
				instance.bean(MeterRegistry.class).getMeters().size(),
				ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1024);
	}

	private void addAndRemove(RunningTopology instance, String name) {
		site(name, this.mosquitto.url());
		subscribed(instance, name);
		manager(instance).template(name).publishDurably("t/1", "1").stored().join();
		await().until(() -> this.handled.remove(name + ":1"));
		assertThat(instance.bean(MeterRegistry.class).getMeters())
			.anyMatch((meter) -> name.equals(meter.getId().getTag("session")));
		SessionEngine engine = instance.bean(SessionEngines.class).get(name);
		Stream.of(engine, engine.settings(), engine.router())
			.forEach((part) -> this.removed.add(new WeakReference<>(part)));
		this.sites.clear();
		instance.refresh().join();
		await().until(() -> sessions(instance).isEmpty());
	}

	private record Usage(int threads, long descriptors, int meters, long heapKiB) {
	}

	@ImportAutoConfiguration({ ObservationAutoConfiguration.class, MetricsAutoConfiguration.class,
			SimpleMetricsExportAutoConfiguration.class, CompositeMeterRegistryAutoConfiguration.class,
			MqttObservationAutoConfiguration.class, MqttMetricsAutoConfiguration.class,
			MqttHealthAutoConfiguration.class, MqttEndpointAutoConfiguration.class,
			MqttDeadLettersEndpointAutoConfiguration.class })
	static class Observed {

	}

}
