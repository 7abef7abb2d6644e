package io.gobridge.mqtt.application.replay;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import io.gobridge.mqtt.router.inbox.SeventhFixtureWriter;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.topic.TopicFilter;

import org.springframework.context.ApplicationContext;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.function.ThrowingConsumer;

import static org.awaitility.Awaitility.await;

/** Copies the stores of a {@link KeepingApplication} in the middle of a replay, with either preset. */
public final class ReplayFixtureWriter extends SeventhFixtureWriter {

	public static void main(String[] args) throws Exception {
		Path directory = Path.of(args[0]);
		Path store = Files.createTempDirectory("store");
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			new KeepingApplication(broker).resilient(store).run((context) -> fill(context, broker, (running) -> FileSystemUtils.copyRecursively(store, directory.resolve("replay"))));
		}
		Files.deleteIfExists(directory.resolve("replay/inbox/default/reserve"));
		for (DatabaseKind kind : DatabaseKind.values()) {
			new ReplayFixtureWriter().writeRows(kind, directory);
		}
		System.exit(0);
	}

	private void writeRows(DatabaseKind kind, Path directory) throws Exception {
		String platform = kind.platform();
		DataSource database = kind.create();
		Resource keys = new PathMatchingResourcePatternResolver().getResources("classpath*:io/gobridge/mqtt/store/jdbc/deduplication/" + platform + "/*.sql")[0];
		new ResourceDatabasePopulator(keys).execute(database);
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			new KeepingApplication(broker).replicated(database).run((context) -> fill(context, broker, (running) -> {
				String table = keys.getContentAsString(StandardCharsets.UTF_8);
				String rows = String.join("\n", dump(database, schema(platform) + table, platform));
				Files.writeString(directory.resolve("replay-" + platform + ".sql"), table + rows.replace("'" + InetAddress.getLocalHost().getHostName() + " (", "'replica (") + "\n");
			}));
		}
	}

	private static void fill(ApplicationContext context, ScriptedBroker broker, ThrowingConsumer<ApplicationContext> copy) {
		KeepingApplication application = context.getBean(KeepingApplication.class);
		MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
		SessionEngine engine = KeepingApplication.engine(context);
		await().until(() -> engine.session().state() == SessionState.ACTIVE);
		ScriptedConnection connection = broker.connections().stream().filter((one) -> !one.packets(PacketType.SUBSCRIBE).isEmpty()).findFirst().orElseThrow();

		application.check = (text) -> refuse(text, "bad");
		List<String> texts = List.of("one", "bad", "erased", "fails later", "two", "three");
		for (int i = 0; i < texts.size(); i++) {
			send(connection, i + 1, texts.get(i));
		}
		await().until(() -> application.handled.size() == 5 && letters.count() == 1 && engine.router().backlog() == 0);

		BacklogControl control = engine.router().backlogs();
		BacklogOrder erasure = control.discard(control.scanner().count(new BacklogCursor(BacklogSelection.of("meters", TopicFilter.of("meters/erased"), null), 0)).join());
		await().until(() -> erasure.outcome() != null);

		CompletableFuture<Void> reached = new CompletableFuture<>();
		CompletableFuture<Void> copied = new CompletableFuture<>();
		application.check = (text) -> {
			refuse(text, "fails later");
			if (text.equals("two")) {
				afterCommit(() -> {
					reached.complete(null);
					copied.join();
				});
			}
		};
		KeepingApplication.replay(context);
		reached.join();
		send(connection, 7, "waiting");
		await().until(() -> connection.packets(PacketType.PUBACK).size() == 7 && letters.count() == 2);
		copy.accept(context);
		copied.complete(null);
	}

	private static void send(ScriptedConnection connection, int id, String text) {
		connection.send(Packets.publish(text.equals("erased") ? "meters/erased" : "meters/1").qos(1, id).userProperty("id", text).payload(text).build());
	}

	private static void refuse(String text, String refused) {
		if (text.equals(refused)) {
			throw new IllegalArgumentException("Not a reading");
		}
	}

	/** With de-duplication, the key has then committed, and the inbox does not know that. */
	private static void afterCommit(Runnable action) {
		if (!TransactionSynchronizationManager.isSynchronizationActive()) {
			action.run();
			return;
		}
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
			@Override
			public void afterCommit() {
				action.run();
			}
		});
	}

}
