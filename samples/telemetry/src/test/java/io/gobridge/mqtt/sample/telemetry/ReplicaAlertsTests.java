package io.gobridge.mqtt.sample.telemetry;

import java.io.IOException;
import java.nio.file.Path;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.test.EmbeddedHiveMq;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

import static io.gobridge.mqtt.sample.telemetry.ConsolePage.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the manual's alert rules in a Prometheus that scrapes two replicas. */
@EnabledIfPrometheus
@Tag("slow")
class ReplicaAlertsTests {

	private static final String CONFIRMED = "gobridge_mqtt_session_lease_confirmed";

	static {
		// H2 reads this property once per JVM. Later tests in this JVM need it, since the
		// sample's database refuses to start without it.
		System.setProperty("h2.bindAddress", "127.0.0.1");
	}

	@Test
	void aStandbyAndAHandoverRaiseNoAlertButNoLeaderDoes() throws IOException {
		try (EmbeddedHiveMq broker = new EmbeddedHiveMq(0)) {
			broker.start();
			try (ConfigurableApplicationContext first = replica(broker);
					ConfigurableApplicationContext second = replica(broker);
					Prometheus prometheus = new Prometheus(Path.of("../../docs/operations/alerts.yml"), port(first),
							port(second))) {
				awaitLease(prometheus, first, 1);
				awaitLease(prometheus, second, 0);
				first.getBean(MqttSession.class).stop();
				awaitLease(prometheus, second, 1);
				first.getBean(MqttSession.class).start();
				await().until(() -> !prometheus
					.query("gobridge_mqtt_session_state{state=\"standby\", %s} == 1".formatted(instance(first)))
					.isEmpty());

				first.getBean(MqttSession.class).stop();
				second.getBean(MqttSession.class).stop();
				await().until(() -> !prometheus.query("ALERTS{alertname=\"MqttNoLeader\"}").isEmpty());
				// ALERTS also includes pending alerts. They count as raised here, since
				// most alerts would take longer to fire than this test runs.
				assertThat(prometheus.query("last_over_time(ALERTS{alertname!=\"MqttNoLeader\"}[1h])")).isEmpty();
			}
		}
	}

	private static void awaitLease(Prometheus prometheus, ConfigurableApplicationContext replica, int value) {
		await().ignoreExceptions()
			.until(() -> !prometheus.query("%s{%s} == %d".formatted(CONFIRMED, instance(replica), value)).isEmpty());
	}

	private static String instance(ConfigurableApplicationContext replica) {
		return "instance=\"127.0.0.1:%d\"".formatted(port(replica));
	}

	private static int port(ConfigurableApplicationContext replica) {
		return replica.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
	}

	private static ConfigurableApplicationContext replica(EmbeddedHiveMq broker) {
		return SpringApplication.run(Replica.class, "--server.port=0", "--gobridge.mqtt.preset=replicated",
				"--gobridge.mqtt.url=" + broker.url(), "--spring.sql.init.mode=never",
				"--spring.datasource.url=jdbc:h2:mem:alerts;DB_CLOSE_DELAY=-1");
	}

	/**
	 * The replicas' application. It is not a {@code @Component}, so the sample's
	 * component scan ignores it.
	 */
	@EnableAutoConfiguration
	static class Replica {

		@MqttRoute(id = "readings", topic = "sensors/#")
		void ignore(String reading) {
		}

	}

}
