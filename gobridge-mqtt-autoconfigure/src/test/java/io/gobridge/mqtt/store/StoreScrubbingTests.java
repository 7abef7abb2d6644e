package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DiskFaults.Hang;
import io.gobridge.mqtt.store.DiskFaults.Operation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.gobridge.mqtt.store.StoreFixture.content;
import static io.gobridge.mqtt.store.StoreFixture.putting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that the bytes of deleted dead letters leave the embedded store's file. */
class StoreScrubbingTests {

	private static final Duration HOUR = Duration.ofHours(1);

	private final FastClock clock = new FastClock();

	@TempDir
	private Path directory;

	private PowerLossDisk disk;

	private EmbeddedStore store;

	@BeforeEach
	void openWithTwoDeadLetters() {
		this.disk = new PowerLossDisk(this.directory);
		this.disk.faults().limitTo(256 << 20);
		open();
		for (String id : List.of("secret", "neighbor")) {
			this.store.update((transaction) -> transaction.put("dead-letter", id, bytes("payload of " + id))).join();
		}
	}

	@AfterEach
	void close() {
		this.store.close();
	}

	@Test
	void deletedDeadLetterLeavesAnIdleStore() {
		delete("secret");
		assertThat(file()).contains("payload of secret");
		this.clock.advance(HOUR);
		await().until(() -> !file().contains("secret"));
		assertThat(file()).contains("payload of neighbor");
		delete("neighbor");
		this.clock.advance(HOUR);
		await().until(() -> !file().contains("neighbor"));
	}

	@Test
	void restartNeitherWaitsForTheRewriteNorForgetsIt() {
		delete("secret");
		close();
		open();
		awaitIdle();
		assertThat(file()).contains("payload of secret");
		this.clock.advance(Duration.ofMinutes(2));
		await().until(() -> !file().contains("secret"));
	}

	@Test
	void otherRemovalsCauseNoRewrite() {
		delete("secret");
		this.clock.advance(HOUR);
		await().until(() -> !file().contains("secret"));
		this.store.call(putting("sent", "message"));
		this.store.update((transaction) -> transaction.remove("table", "sent")).join();
		String before = file();
		this.clock.advance(HOUR);
		awaitIdle();
		assertThat(file()).isEqualTo(before);
	}

	@Test
	void operationsAreServedDuringTheRewriteAndSurviveIt() {
		for (int number = 0; number < 6; number++) {
			this.store.call(putting("key" + number, "x".repeat(600_000)));
		}
		delete("secret");
		CompletableFuture<Boolean> duringCopy;
		try (Hang firstStep = this.disk.faults().hang(Operation.SYNC)) {
			this.clock.advance(HOUR);
			firstStep.reached().join();
			duringCopy = this.store.submit((transaction) -> {
				List.of("key0", "key5").forEach((key) -> transaction.remove("table", key));
				List.of("key1", "key4", "new").forEach((key) -> transaction.put("table", key, bytes("changed")));
				transaction.remove("dead-letter", "neighbor");
				return Files.exists(this.directory.resolve("gobridge.store.new"));
			});
		}
		assertThat(duringCopy.join()).isTrue();
		await().until(() -> !file().contains("secret"));
		SortedMap<String, String> content = content(this.store);
		assertThat(content).containsOnlyKeys("key1", "key2", "key3", "key4", "new")
			.containsAllEntriesOf(Map.of("key1", "changed", "key4", "changed"));
		this.clock.advance(HOUR);
		await().until(() -> !file().contains("payload of neighbor"));
		close();
		open();
		assertThat(content(this.store)).isEqualTo(content);
	}

	@Test
	void stopEndsTheRewrite() {
		for (int number = 0; number < 6; number++) {
			this.store.call(putting("key" + number, "x".repeat(600_000)));
		}
		delete("secret");
		CompletableFuture<Void> stopped;
		try (Hang firstStep = this.disk.faults().hang(Operation.SYNC)) {
			this.clock.advance(HOUR);
			firstStep.reached().join();
			stopped = this.store.update((transaction) -> this.store.close());
		}
		stopped.join();
		await().until(() -> Files.notExists(this.directory.resolve("gobridge.store.new")));
		assertThat(file()).contains("secret");
	}

	@Test
	void rewriteWaitsForRoom() {
		this.store.call(putting("large", "x".repeat(600_000)));
		delete("secret");
		this.disk.faults().fillUp();
		this.clock.advance(HOUR);
		awaitIdle();
		assertThat(this.disk.faults().refusedWrites()).isZero();
		assertThat(file()).contains("secret");
		this.disk.faults().makeRoom();
		this.clock.advance(HOUR);
		await().until(() -> !file().contains("secret"));
	}

	private void open() {
		this.store = new EmbeddedStore(this.disk.directory(), "", this.clock);
	}

	private void delete(String id) {
		assertThat(new EmbeddedDeadLetterStore(this.store, 10, "").delete(id)).isTrue();
	}

	/** The second operation comes behind any rewrite that the first has let begin. */
	private void awaitIdle() {
		content(this.store);
		content(this.store);
	}

	private String file() {
		try {
			return Files.readString(this.directory.resolve("gobridge.store"), StandardCharsets.ISO_8859_1);
		}
		catch (IOException ex) {
			throw new AssertionError(ex);
		}
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	/** Stands still until it is advanced, which a waiting thread notices soon. */
	private static final class FastClock implements SessionClock {

		private volatile long nanos;

		void advance(Duration time) {
			this.nanos += time.toNanos();
		}

		@Override
		public long nanoTime() {
			return this.nanos;
		}

		@Override
		public Instant now() {
			return Instant.EPOCH.plusNanos(this.nanos);
		}

		@Override
		public Duration realTime(Duration duration) {
			return duration.isPositive() ? Duration.ofMillis(10) : duration;
		}

	}

}
