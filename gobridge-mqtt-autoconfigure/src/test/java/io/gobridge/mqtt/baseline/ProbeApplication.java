package io.gobridge.mqtt.baseline;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

import io.gobridge.mqtt.broker.KeptSession;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.web.server.context.ServerPortInfoApplicationContextInitializer;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.util.function.ThrowingConsumer;

import static org.awaitility.Awaitility.await;

/**
 * An application that exercises the properties, endpoints and meters that are compared
 * with earlier releases. It uses only the public API, so that it also runs on those
 * releases.
 * <p>
 * Of its sessions, one resumes a broker session with unknown subscriptions, one is
 * exclusive and has its subscription refused, one has an inbox, one is replicated, and
 * one has a Receive Maximum of 1. A provider declares two more, one of which is refused.
 */
record ProbeApplication(ApplicationContext context, ScriptedBroker broker, ScriptedBroker inboxBroker,
		ScriptedBroker replicaBroker, ScriptedBroker narrowBroker) {

	private static final int BACKLOG = 40;

	static void run(Path store, ThrowingConsumer<ProbeApplication> action) {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(new KeptSession());
				ScriptedBroker refusing = ScriptedBroker.run().respondWith(ProbeApplication::refuseSubscriptions);
				ScriptedBroker inbox = ScriptedBroker.run().autoRespond();
				ScriptedBroker replica = ScriptedBroker.run().autoRespond();
				ScriptedBroker narrow = ScriptedBroker.run().autoRespond();
				ScriptedBroker provided = ScriptedBroker.run().autoRespond()) {
			new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new)
				.withUserConfiguration(Beans.class)
				.withInitializer(new ServerPortInfoApplicationContextInitializer())
				.withPropertyValues("server.port=0", "server.address=127.0.0.1", "spring.application.name=probe",
						"management.endpoints.web.exposure.include=health,mqtt,mqttdeadletters,mqttconsole",
						// From Spring Boot 4.2 on, observations have no long task timers
						// by default.
						"management.metrics.observations.include-active-long-task-timer=true",
						"management.endpoint.health.show-details=always", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.preset=none", "gobridge.mqtt.store.path=" + store,
						"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.reconnect.initial-delay=50ms",
						"gobridge.mqtt.router.unmatched-grace=300ms",
						"gobridge.mqtt.sessions.exclusive.url=" + refusing.url(),
						"gobridge.mqtt.sessions.exclusive.client-id=exclusive",
						"gobridge.mqtt.sessions.exclusive.ledger.store=jdbc",
						"gobridge.mqtt.sessions.exclusive.dead-letter.store=none",
						"gobridge.mqtt.sessions.exclusive.session.mode=exclusive",
						"gobridge.mqtt.sessions.inbox.url=" + inbox.url(),
						"gobridge.mqtt.sessions.inbox.inbox.enabled=true",
						"gobridge.mqtt.sessions.inbox.inbox.retention=1h",
						"gobridge.mqtt.sessions.replica.url=" + replica.url(),
						"gobridge.mqtt.sessions.replica.preset=replicated",
						"gobridge.mqtt.sessions.replica.dead-letter.store=none",
						"gobridge.mqtt.sessions.narrow.url=" + narrow.url(),
						"gobridge.mqtt.sessions.narrow.session.receive-maximum=1",
						"probe.provided-url=" + provided.url())
				.run((context) -> action
					.acceptWithException(new ProbeApplication(context, broker, inbox, replica, narrow)));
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
		for (int id = 1; id <= 2; id++) {
			connection(this.broker).send(Packets.publish("probe/a")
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

	void fillNarrowWindow() {
		routes().pause("narrow").join();
		deliver(this.narrowBroker, "narrow/a", 1, 1);
	}

	void leaveBacklog() {
		deliver(this.inboxBroker, "slow/a", 1, BACKLOG);
	}

	/**
	 * Lets the handler finish one message. Health shows a {@code catchUp} time only for a
	 * backlog that shrinks.
	 */
	void handleOneOfTheBacklog() {
		this.context.getBean(Beans.class).permits.release();
	}

	void handleBacklog() {
		this.context.getBean(Beans.class).permits.release(BACKLOG);
	}

	void strandBacklog() {
		routes()
			.register(MqttRouteDefinition.builder("removed")
				.session("inbox")
				.topic("removed/#")
				.handler(MqttDelivery::topic)
				.build())
			.join();
		routes().pause("removed").join();
		int id = BACKLOG;
		for (String topic : List.of("skipped", "discarded", "moved", "a")) {
			id++;
			deliver(this.inboxBroker, "removed/" + topic, id, id);
		}
		await().until(() -> connection(this.inboxBroker).packets(PacketType.PUBACK).size() == BACKLOG + 4);
		routes().unregister("removed").join();
		routes()
			.register(MqttRouteDefinition.builder("heir")
				.session("inbox")
				.topic("removed/moved")
				.handler(MqttDelivery::topic)
				.build())
			.join();
	}

	void registerFleet() {
		routes().register(MqttRouteDefinition.builder("fleet")
			.session("replica")
			.topic("fleet/#")
			.onOutage(OnOutage.WAIT)
			.handler((delivery) -> {
				throw new IllegalStateException("A deployed bug");
			})
			.build()).join();
	}

	/** Sends failing messages on so many topics that the route assumes an outage. */
	void failFleet() {
		ScriptedConnection connection = this.replicaBroker.connections()
			.stream()
			.filter((one) -> !one.packets(PacketType.SUBSCRIBE).isEmpty())
			.findFirst()
			.orElseThrow();
		for (int id = 1; id <= 20; id++) {
			connection.send(Packets.publish("fleet/" + id).qos(1, id).payload("message " + id).build());
		}
	}

	void stopReplica() {
		this.context.getBean("replicaMqttSession", MqttSession.class).stop().join();
	}

	private MqttRouteRegistry routes() {
		return this.context.getBean(MqttRouteRegistry.class);
	}

	private static void deliver(ScriptedBroker broker, String topic, int firstId, int lastId) {
		for (int id = firstId; id <= lastId; id++) {
			connection(broker).send(Packets.publish(topic).qos(1, id).payload("message " + id).build());
		}
	}

	private static ScriptedConnection connection(ScriptedBroker broker) {
		List<ScriptedConnection> connections = broker.connections();
		return connections.get(connections.size() - 1);
	}

	void repairHandler() {
		this.context.getBean(Beans.class).repaired = true;
	}

	/**
	 * Publishes a message, since the publish timers are registered only after the first
	 * publish.
	 */
	void publish() {
		this.context.getBean("exclusiveMqttTemplate", MqttOperations.class)
			.publish("out", "message", PublishOptions.defaults().mutate().qos(0).build())
			.join();
		await().until(() -> this.context.getBean(MeterRegistry.class).find("gobridge.mqtt.publish").timer() != null);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Beans {

		private final Semaphore permits = new Semaphore(0);

		private volatile boolean repaired;

		@Bean
		EmbeddedDatabase dataSource() {
			return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
		}

		@Bean
		MqttTopologyProvider provider(Environment environment) {
			return (topology) -> {
				topology.session("provided", (keys) -> keys.put("url", environment.getProperty("probe.provided-url")));
				topology.route("provided",
						(route) -> route.session("provided").topic("provided/#").handler(MqttDelivery::topic));
				topology.session("invalid", (keys) -> keys.put("unknown", "value"));
				topology.route("invalid",
						(route) -> route.session("invalid").topic("invalid/#").handler(MqttDelivery::topic));
			};
		}

		@MqttRoute(id = "slow", topic = "slow/#", session = "inbox")
		void handleSlowly(String payload) throws InterruptedException {
			this.permits.acquire();
		}

		@MqttRoute(id = "narrow", topic = "narrow/#", session = "narrow")
		@MqttRoute(id = "probe", topic = "probe/#", session = "default")
		@MqttRoute(id = "refused", topic = "refused/#", session = "exclusive")
		void handle(String payload) {
			if (!this.repaired) {
				throw new IllegalStateException("Not repaired yet");
			}
		}

	}

}
