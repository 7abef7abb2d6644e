package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import io.gobridge.mqtt.broker.Ports;
import org.bson.Document;

import static org.awaitility.Awaitility.await;

/**
 * A MongoDB server from {@code MONGODB_HOME}, on loopback. It is a replica set with one
 * member, since a standalone server has no transactions.
 */
public final class MongoDb implements AutoCloseable {

	private final int port = Ports.free();

	private final Process process;

	public MongoDb(Path directory) throws IOException {
		Path program = Path.of(Objects.requireNonNull(System.getenv("MONGODB_HOME"), "Set MONGODB_HOME"), "bin/mongod");
		this.process = new ProcessBuilder(program.toString(), "--dbpath", directory.toString(), "--bind_ip",
				"127.0.0.1", "--port", String.valueOf(this.port), "--nounixsocket", "--replSet", "test")
			.redirectErrorStream(true)
			.redirectOutput(directory.resolve("log").toFile())
			.start();
		try (MongoClient client = connect()) {
			MongoDatabase admin = client.getDatabase("admin");
			admin.runCommand(new Document("replSetInitiate", new Document()));
			await().until(() -> admin.runCommand(new Document("hello", 1)).getBoolean("isWritablePrimary"));
		}
		catch (RuntimeException ex) {
			close();
			throw ex;
		}
	}

	public MongoClient connect() {
		return MongoClients.create("mongodb://127.0.0.1:" + this.port + "/?directConnection=true");
	}

	@Override
	public void close() {
		this.process.destroyForcibly().onExit().join();
	}

}
