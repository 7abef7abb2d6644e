package io.gobridge.mqtt.application.replicas;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.actuate.MqttMeters;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

/**
 * Tests that meters are added and removed as a topology provider adds and removes
 * sessions.
 */
@EnabledIfMosquitto
@Tag("slow")
class ProvidedMetersTests extends OperatedSitesFixture {

	private static List<String> meters(OperatedReplica instance, String site) {
		return instance.bean(MeterRegistry.class)
			.getMeters()
			.stream()
			.map((meter) -> meter.getId().getTag("session") + " " + meter.getId().getName())
			.filter((meter) -> meter.startsWith(site))
			.toList();
	}

	private static MqttTemplate template(OperatedReplica instance) {
		return instance.bean(MqttTopologyManager.class).template("north");
	}

	@Test
	void aRemovedSessionLeavesNoMeterAndGetsThemAllWhenItReturns() {
		OperatedReplica instance = start("gobridge.mqtt.dead-letter.retention=7d");
		add(instance, SessionState.ACTIVE, "south");
		List<String> others = meters(instance, "south");

		for (int round = 0; round < 2; round++) {
			add(instance, SessionState.ACTIVE, "north");
			template(instance).publish("north/1", "1").join();
			await().untilAsserted(() -> assertThat(meters(instance, "north"))
				.contains("north gobridge.mqtt.receive", "north gobridge.mqtt.route.state",
						"north gobridge.mqtt.dead.letters.expired")
				.anyMatch((meter) -> meter.endsWith(" gobridge.mqtt.publish")));
			remove(instance, "north");
			assertThat(meters(instance, "north")).isEmpty();
		}
		assertThat(meters(instance, "south")).hasSameSizeAs(others);
	}

	@Test
	void aPublishAfterTheRemovalOfItsSessionLeavesNoTimer() {
		OperatedReplica instance = start(RESILIENT);
		add(instance, SessionState.ACTIVE, "north");
		MqttTemplate kept = template(instance);
		remove(instance, "north");

		assertThatException().isThrownBy(() -> kept.publish("north/1", "1").join());

		assertThat(meters(instance, "north")).isEmpty();
	}

	@Test
	void metersFollowChangedKeysAndNewSessionsWithoutAScanOfTheRegistry() {
		OperatedReplica instance = start(RESILIENT);
		AtomicInteger scans = new AtomicInteger();
		MeterRegistry registry = new SimpleMeterRegistry() {

			@Override
			public List<Meter> getMeters() {
				scans.incrementAndGet();
				return super.getMeters();
			}

		};
		instance.bean(MqttMeters.class).bindTo(registry);
		scans.set(0);

		sites(instance).urls.put("north", "mqtt://127.0.0.1:" + Ports.free());
		add(instance, SessionState.ACTIVE, "south");
		add(instance, SessionState.ACTIVE, "north");
		remove(instance, "south");

		assertThat(scans).hasValue(0);
		assertThat(registry.get("gobridge.mqtt.session.state").tag("state", "active").gauge().value()).isOne();
		assertThat(registry.get("gobridge.mqtt.route.state").tag("state", "running").gauge().value()).isOne();
	}

}
