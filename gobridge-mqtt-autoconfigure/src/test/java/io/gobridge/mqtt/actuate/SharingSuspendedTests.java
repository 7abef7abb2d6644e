package io.gobridge.mqtt.actuate;

import java.nio.file.Path;
import java.time.Duration;

import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.DatabaseKind;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * An operator sees that a route has stopped handling several messages in one transaction,
 * and why.
 */
@Tag("slow")
class SharingSuspendedTests {

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run().autoRespond();

	@Test
	void theEndpointAndAMeterShowThatSharingIsSuspended(@TempDir Path folder) {
		JdbcTransactionManager manager = new JdbcTransactionManager(DatabaseKind.H2.createEmpty());
		TestApplication
			.runner(MqttEndpointAutoConfiguration.class, MetricsAutoConfiguration.class,
					MqttMetricsAutoConfiguration.class)
			.withBean(SimpleMeterRegistry.class)
			.withBean(JdbcTransactionManager.class, () -> manager)
			.withBean(Readings.class, () -> new Readings(new TransactionTemplate(manager)))
			.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.preset=none", "gobridge.mqtt.store.path=" + folder,
					"management.endpoints.web.exposure.include=mqtt")
			.run((context) -> {
				awaitActive(context);
				assertThat(suspended(context)).isNull();
				assertThat(meter(context)).isZero();

				ScriptedConnection connection = this.broker.connections().get(0);
				connection.send(Packets.publish("readings").qos(1, 1).payload("1").build());
				await().until(() -> connection.packets(PacketType.PUBACK).size() == 1);

				SessionDescription.SharingSuspended suspended = suspended(context);
				assertThat(suspended.cause()).isEqualTo("CAUGHT_ERROR");
				assertThat(suspended.explanation()).contains("savepoint");
				assertThat(Duration.between(suspended.since(), suspended.until())).hasMinutes(1);
				assertThat(meter(context)).isOne();
			});
	}

	private static SessionDescription.SharingSuspended suspended(ApplicationContext context) {
		SessionDescription session = (SessionDescription) context.getBean(MqttEndpoint.class).session("default");
		return session.routes().get(0).sharingSuspended();
	}

	private static double meter(ApplicationContext context) {
		return context.getBean(SimpleMeterRegistry.class)
			.get("gobridge.mqtt.route.sharing.suspended")
			.tag("route", "readings")
			.gauge()
			.value();
	}

	record Readings(TransactionTemplate service) {

		@MqttRoute(id = "readings", topic = "readings", transactionSize = "10")
		void store(String reading) {
			this.service.executeWithoutResult((status) -> status.setRollbackOnly());
		}

	}

}
