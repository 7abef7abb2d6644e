package io.gobridge.mqtt.replica;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.awaitility.Awaitility.await;

/**
 * Dumps the database of a running leader that has {@code preset=replicated}, which is
 * what a kill leaves of it. Its predecessor has handled a message and paused a route.
 */
public final class ReplicaFixtureWriter {

	private final List<String> handled = new CopyOnWriteArrayList<>();

	public static List<String> write(DataSource database, Supplier<List<String>> dump) throws Exception {
		List<String> rows = new ArrayList<>();
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			ApplicationContextRunner replica = new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class))
				.withBean(DataSource.class, () -> database)
				.withBean(ReplicaFixtureWriter.class)
				.withPropertyValues("spring.application.name=Zähler 1", "gobridge.mqtt.client-id=meters", "gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.preset=replicated", "gobridge.mqtt.jdbc.initialize-schema=never");
			replica.run((context) -> {
				SessionAwait.awaitActive(context.getBean(MqttSession.class));
				MqttSessionParts parts = context.getBean(SessionEngines.class).get("default").parts();
				parts.pauses().pausePersistently(parts.registry().find("alarms")).join();
				ScriptedConnection connection = latest(broker);
				connection.send(Packets.publish("alarms/1").qos(1, 1).payload("alarm").build());
				connection.send(Packets.publish("meters/1").qos(1, 2).payload("handled").build());
				await().until(() -> context.getBean(ReplicaFixtureWriter.class).handled.equals(List.of("handled")));
			});
			replica.withPropertyValues("gobridge.mqtt.routes.meters.auto-startup=false").run((context) -> {
				SessionAwait.awaitActive(context.getBean(MqttSession.class));
				ScriptedConnection connection = latest(broker);
				connection.send(Packets.publish("meters/1").payload("first").build());
				connection.send(Packets.publish("meters/1").qos(1, 1).payload("second").build());
				await().until(() -> connection.packets(PacketType.PUBACK).size() == 1);
				rows.addAll(dump.get());
			});
		}
		String host = "'" + InetAddress.getLocalHost().getHostName() + " (";
		return rows.stream().map((row) -> row.replace(host, "'replica (")).toList();
	}

	private static ScriptedConnection latest(ScriptedBroker broker) {
		return broker.connections().stream().filter((connection) -> !connection.packets(PacketType.SUBSCRIBE).isEmpty()).reduce((earlier, later) -> later).orElseThrow();
	}

	@MqttRoute(id = "meters", topic = "meters/#")
	@MqttRoute(id = "alarms", topic = "alarms/#")
	void handle(String payload) {
		this.handled.add(payload);
	}

}
