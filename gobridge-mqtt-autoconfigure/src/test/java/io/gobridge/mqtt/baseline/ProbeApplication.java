package io.gobridge.mqtt.baseline;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.gobridge.mqtt.broker.KeptSession;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.web.server.context.ServerPortInfoApplicationContextInitializer;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.util.function.ThrowingConsumer;

import static org.awaitility.Awaitility.await;

/**
 * An application that uses only the public API, so that it also runs on a release. One
 * session begins with an unknown history; the other is exclusive and has its subscription
 * refused.
 */
record ProbeApplication(ApplicationContext context, ScriptedBroker broker) {

	static void run(Path store, ThrowingConsumer<ProbeApplication> action) {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(new KeptSession());
				ScriptedBroker refusing = ScriptedBroker.run().respondWith(ProbeApplication::refuseSubscriptions)) {
			new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new)
				.withUserConfiguration(Beans.class)
				.withInitializer(new ServerPortInfoApplicationContextInitializer())
				.withPropertyValues("server.port=0", "server.address=127.0.0.1", "spring.application.name=probe",
						"management.endpoints.web.exposure.include=health,mqtt,mqttdeadletters",
						// Off by default from Boot 4.2 on, for all observations.
						"management.metrics.observations.include-active-long-task-timer=true",
						"management.endpoint.health.show-details=always", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.store.path=" + store, "gobridge.mqtt.route.retry.max-retries=0",
						"gobridge.mqtt.reconnect.initial-delay=50ms", "gobridge.mqtt.router.unmatched-grace=300ms",
						"gobridge.mqtt.sessions.exclusive.url=" + refusing.url(),
						"gobridge.mqtt.sessions.exclusive.client-id=exclusive",
						"gobridge.mqtt.sessions.exclusive.ledger.store=jdbc",
						"gobridge.mqtt.sessions.exclusive.dead-letter.store=none",
						"gobridge.mqtt.sessions.exclusive.session.mode=exclusive")
				.run((context) -> action.acceptWithException(new ProbeApplication(context, broker)));
		}
	}

	private static Optional<byte[]> refuseSubscriptions(ReceivedPacket packet) {
		return (packet.type() == PacketType.SUBSCRIBE)
				? Optional.of(Packets.suback(packet.subscribe().packetId(), 0x87))
				: Responder.standard().answer(packet);
	}

	URI actuator() {
		return URI.create(
				"http://127.0.0.1:" + this.context.getEnvironment().getProperty("local.server.port") + "/actuator/");
	}

	void deliverTwoFailingMessages() {
		List<ScriptedConnection> connections = this.broker.connections();
		for (int id = 1; id <= 2; id++) {
			connections.get(connections.size() - 1)
				.send(Packets.publish("probe/a")
					.qos(1, id)
					.payload("message " + id)
					.with(Property.CONTENT_TYPE, "text/plain")
					.with(Property.RESPONSE_TOPIC, "replies")
					.with(Property.CORRELATION_DATA, new byte[] { 1 })
					.with(Property.MESSAGE_EXPIRY_INTERVAL, 3600L)
					.userProperty("name", "value")
					.build());
		}
	}

	void repairHandler() {
		this.context.getBean(Beans.class).repaired = true;
	}

	/** The timers of publishes exist only after the first one. */
	void publish() {
		this.context.getBean("exclusiveMqttTemplate", MqttOperations.class)
			.publish("out", "message", PublishOptions.defaults().mutate().qos(0).build())
			.join();
		await().until(() -> this.context.getBean(MeterRegistry.class).find("gobridge.mqtt.publish").timer() != null);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Beans {

		private volatile boolean repaired;

		@Bean
		EmbeddedDatabase dataSource() {
			return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
				.generateUniqueName(true)
				.addScript("org/springframework/integration/jdbc/schema-h2.sql")
				.build();
		}

		@Bean
		DefaultLockRepository lockRepository(EmbeddedDatabase dataSource) {
			return new DefaultLockRepository(dataSource);
		}

		@Bean
		JdbcLockRegistry lockRegistry(DefaultLockRepository lockRepository) {
			return new JdbcLockRegistry(lockRepository);
		}

		@MqttRoute(id = "probe", topic = "probe/#", session = "default")
		@MqttRoute(id = "refused", topic = "refused/#", session = "exclusive")
		void handle(String payload) {
			if (!this.repaired) {
				throw new IllegalStateException("Not repaired yet");
			}
		}

	}

}
