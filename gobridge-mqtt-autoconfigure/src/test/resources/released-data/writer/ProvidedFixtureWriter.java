package io.gobridge.mqtt.topology;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.OldestArrival;
import io.gobridge.mqtt.engine.ProvidedBacklogs;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.router.inbox.SeventhFixtureWriter;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DatabaseKind;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.function.ThrowingConsumer;

import static org.awaitility.Awaitility.await;

/** Copies the stores of a running {@link SiteApplication}, with either preset. */
public final class ProvidedFixtureWriter extends SeventhFixtureWriter {

	public static void main(String[] args) throws Exception {
		Path directory = Path.of(args[0]);
		Path store = Files.createTempDirectory("store");
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith((packet) -> (packet.type() == PacketType.PUBLISH && packet.publish().topic().equals("commands/1")) ? Optional.empty() : Responder.standard().answer(packet))) {
			fill(new SiteApplication(broker).resilient(store).withPropertyValues("gobridge.mqtt.shutdown.drain-timeout=2s"), broker, (context) -> FileSystemUtils.copyRecursively(store, directory.resolve("provided")));
			Files.deleteIfExists(directory.resolve("provided/inbox/provided-1%2F_site__1%2Ea/reserve"));
			for (DatabaseKind kind : DatabaseKind.values()) {
				new ProvidedFixtureWriter().writeRows(kind, broker, directory);
			}
		}
		System.exit(0);
	}

	private void writeRows(DatabaseKind kind, ScriptedBroker broker, Path directory) throws Exception {
		String platform = kind.platform();
		DataSource database = kind.create();
		Resource keys = new PathMatchingResourcePatternResolver().getResources("classpath*:io/gobridge/mqtt/store/jdbc/deduplication/" + platform + "/*.sql")[0];
		new ResourceDatabasePopulator(keys).execute(database);
		fill(new SiteApplication(broker).replicated(database).withPropertyValues("gobridge.mqtt.shutdown.drain-timeout=2s"), broker, (context) -> {
			// This periodic check records the owners of the histories.
			ReflectionTestUtils.invokeMethod(context.getBean(ProvidedBacklogs.class), "check");
			// The expiry of keys takes these two readings a minute apart.
			OldestArrival oldest = new OldestArrival(SessionClock.SYSTEM);
			for (int i = 0; i < 2; i++) {
				oldest.find(context.getBean(SessionEngines.class), context.getBean(ProvidedBacklogs.class));
			}
			String table = keys.getContentAsString(StandardCharsets.UTF_8);
			String rows = String.join("\n", dump(database, schema(platform) + table, platform));
			Files.writeString(directory.resolve("provided-" + platform + ".sql"), table + rows.replace("'" + InetAddress.getLocalHost().getHostName() + " (", "'replica (") + "\n");
		});
	}

	private static void fill(ApplicationContextRunner application, ScriptedBroker broker, ThrowingConsumer<ApplicationContext> copy) {
		application.run((context) -> {
			ScriptedConnection connection = subscribed(context, broker);
			connection.send(Packets.publish("meters/1").qos(1, 1).userProperty("id", "1").payload("handled").build());
			connection.send(Packets.publish("meters/1").qos(1, 2).userProperty("id", "2").payload("bad").build());
			await().until(() -> context.getBean(MqttDeadLetters.class).count() == 1);
			MqttSessionParts parts = context.getBean(SessionEngines.class).get(SiteApplication.SESSION).parts();
			parts.pauses().pausePersistently(parts.registry().find("meters")).join();
		});
		application.run((context) -> {
			ScriptedConnection connection = subscribed(context, broker);
			connection.send(Packets.publish("meters/1").userProperty("id", "3").payload("first").build());
			connection.send(Packets.publish("meters/1").qos(1, 1).userProperty("id", "1").payload("copy").build());
			connection.send(Packets.publish("meters/1").qos(1, 2).userProperty("id", "4").payload("second").build());
			await().until(() -> connection.packets(PacketType.PUBACK).size() == 2);
			long earlier = commands(broker);
			context.getBean(MqttTopologyManager.class).template(SiteApplication.SESSION).publish("commands/1", "unconfirmed", PublishOptions.defaults().mutate().qos(1).durable(true).build());
			await().until(() -> commands(broker) > earlier);
			copy.accept(context);
		});
	}

	private static long commands(ScriptedBroker broker) {
		return broker.connections().stream().flatMap((connection) -> connection.packets(PacketType.PUBLISH).stream()).filter((packet) -> packet.publish().topic().equals("commands/1")).count();
	}

	private static ScriptedConnection subscribed(ApplicationContext context, ScriptedBroker broker) {
		MqttTopologyManager manager = context.getBean(MqttTopologyManager.class);
		manager.refresh().join();
		SessionAwait.awaitActive(manager.session(SiteApplication.SESSION));
		return broker.connections().stream().filter((connection) -> !connection.packets(PacketType.SUBSCRIBE).isEmpty()).reduce((earlier, later) -> later).orElseThrow();
	}

}
