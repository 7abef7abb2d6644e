package io.gobridge.mqtt.application.subscriptions;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

import io.gobridge.mqtt.application.subscriptions.InterruptedMigration.Boundary;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A new version of an application is killed in the middle of removing what the old one
 * left at the broker, and started again until it is done. {@code -Dmatrix.all=true} kills
 * one at each step there is; without it one session goes through a few kills in a row.
 */
@Timeout(1800)
@Tag("slow")
class MigrationMatrixTests {

	@TempDir
	Path folder;

	@Test
	@EnabledIfMosquitto
	@Tag("promise")
	void killedInARowOnMosquitto() throws IOException {
		try (MosquittoBroker broker = MosquittoBroker.builder().start()) {
			killedInARow(broker.port());
		}
	}

	@Test
	void killedInARowOnHiveMq() throws IOException {
		try (HiveMqBroker broker = HiveMqBroker.builder().inMemory().start()) {
			killedInARow(broker.port());
		}
	}

	@Test
	@EnabledIfMosquitto
	@EnabledIfSystemProperty(named = "matrix.all", matches = "true")
	@Tag("chaos")
	@Execution(ExecutionMode.CONCURRENT)
	void killedAtEachStepOnMosquitto() throws IOException {
		try (MosquittoBroker broker = MosquittoBroker.builder().start()) {
			killedAtEachStep("Mosquitto", broker.port());
		}
	}

	@Test
	@EnabledIfSystemProperty(named = "matrix.all", matches = "true")
	@Tag("chaos")
	@Execution(ExecutionMode.CONCURRENT)
	void killedAtEachStepOnHiveMq() throws IOException {
		try (HiveMqBroker broker = HiveMqBroker.builder().inMemory().start()) {
			killedAtEachStep("HiveMQ", broker.port());
		}
	}

	private void killedInARow(int port) throws IOException {
		try (InterruptedMigration migration = new InterruptedMigration(port, "row", this.folder);
				TestClient publisher = TestClient.connect(port)) {
			migration.leaveBehind(publisher);
			// SUBSCRIBE, UNSUBACK, the end of the first connection, a dead letter that is
			// written and not acknowledged, forgotten and not known.
			killed(migration, publisher, Boundary.PACKET, 3);
			killed(migration, publisher, Boundary.PACKET, 8);
			killed(migration, publisher, Boundary.STORE, 6);
			migration.converge();
			migration.verify(publisher);
		}
		complained();
	}

	private static void killed(InterruptedMigration migration, TestClient publisher, Boundary boundary, int n) {
		assertThat(migration.liveUntil(boundary, n)).isNotNull();
		migration.publishMeanwhile(publisher);
	}

	private void killedAtEachStep(String broker, int port) throws IOException {
		Map<String, Integer> kills = new ConcurrentSkipListMap<>();
		long begin = System.nanoTime();
		// Each session has its own topics and store, so their grace periods can overlap.
		CompletableFuture
			.allOf(Stream.of(Boundary.values())
				.map((boundary) -> CompletableFuture.runAsync(() -> killedAtEach(boundary, broker, port, kills),
						(task) -> new Thread(task).start()))
				.toArray(CompletableFuture<?>[]::new))
			.join();
		System.out.printf("matrix: %s: %d kills in %d s: %s%n", broker, kills.values().stream().reduce(0, Integer::sum),
				Duration.ofNanos(System.nanoTime() - begin).toSeconds(), kills);
		complained();
	}

	private void killedAtEach(Boundary boundary, String broker, int port, Map<String, Integer> kills) {
		boolean reached = true;
		for (int n = 1; reached; n++) {
			try (InterruptedMigration migration = new InterruptedMigration(port, boundary + "-" + n, this.folder);
					TestClient publisher = TestClient.connect(port)) {
				migration.leaveBehind(publisher);
				String where = migration.liveUntil(boundary, n);
				reached = where != null;
				if (reached) {
					migration.publishMeanwhile(publisher);
					migration.converge();
					kills.merge(where, 1, Integer::sum);
				}
				int letters = migration.verify(publisher);
				System.out.printf("matrix: %s, %s %d: %s, %d dead letters%n", broker, boundary, n, where, letters);
			}
		}
	}

	private void complained() throws IOException {
		assertThat(Files.readString(this.folder.resolve("log"), StandardCharsets.UTF_8)).doesNotContain("ERROR");
	}

}
