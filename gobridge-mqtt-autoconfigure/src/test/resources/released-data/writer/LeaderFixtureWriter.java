package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.h2.api.Trigger;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.awaitility.Awaitility.await;

/** Keeps what running replicas store in the tables of schema 7. */
public final class LeaderFixtureWriter implements Trigger {

	private static final Map<Integer, byte[]> STEPS = new ConcurrentHashMap<>();

	/** Dumps the brokers of a lease and an outbox, once the leader has its verdict. */
	public static List<String> writeBrokers(DataSource database, Supplier<List<String>> dump) throws IOException {
		String host = "'" + InetAddress.getLocalHost().getHostName() + " (";
		try (MosquittoBroker broker = MosquittoBroker.run(); OperatedReplica leader = start(broker, database, "gobridge.mqtt.client-id=meters", "gobridge.mqtt.cluster-id=north", "gobridge.mqtt.publish.outbox.store=jdbc", "gobridge.mqtt.publish.outbox.name=commands")) {
			leader.awaitState("default", SessionState.ACTIVE).bean(MqttOperations.class).publishDurably("commands", "open").published().join();
			return await().until(dump::get, (rows) -> rows.toString().contains("'CONNECTED', 'COEXISTS'")).stream().map((row) -> row.replace(host, "'replica (")).toList();
		}
	}

	/** Sends a write and a read to a standby. Their rows are soon deleted, so a trigger copies each step. */
	public static void writeRequests(Path target) throws IOException {
		DataSource database = DatabaseKind.H2.create();
		new JdbcTemplate(database).execute("CREATE TRIGGER STEPS BEFORE INSERT, UPDATE ON GOBRIDGE_OPERATOR_REQUEST FOR EACH ROW CALL '" + LeaderFixtureWriter.class.getName() + "'");
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port());
				OperatedReplica leader = start(broker, database).awaitState("default", SessionState.ACTIVE);
				OperatedReplica standby = start(broker, database).awaitState("default", SessionState.STANDBY)) {
			standby.operator.awaitLeader();
			keep(target.resolve("pause"), () -> standby.operator.post(Operator.ROUTE + "pause", "{'persist': true}"));
			device.publish("readings/1", 1, "21,5 °C");
			await().until(() -> leader.operator.get(Operator.ROUTE + "backlog").json().path("backlog").asInt(0) == 1);
			keep(target.resolve("export"), () -> standby.operator.get(Operator.ROUTE + "backlog?format=lines&values=required"));
		}
	}

	private static OperatedReplica start(MosquittoBroker broker, DataSource database, String... properties) throws IOException {
		return new OperatedReplica(broker.url(), database, Files.createTempDirectory("replica"), properties);
	}

	private static void keep(Path target, Supplier<Operator.Answer> request) throws IOException {
		STEPS.clear();
		if (request.get().status() != 200) {
			throw new IllegalStateException("No answer for " + target);
		}
		Files.createDirectories(target);
		for (Map.Entry<Integer, byte[]> step : STEPS.entrySet()) {
			Files.write(target.resolve("step-" + step.getKey()), step.getValue());
		}
	}

	@Override
	public void fire(Connection connection, Object[] before, Object[] after) {
		STEPS.put((Integer) after[4], (byte[]) after[5]);
	}

}
