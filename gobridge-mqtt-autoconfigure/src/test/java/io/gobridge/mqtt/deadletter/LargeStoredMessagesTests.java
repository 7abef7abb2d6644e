package io.gobridge.mqtt.deadletter;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Works through stored messages of 12 MiB each with a heap of 128 MiB.
 */
@Timeout(300)
@Tag("slow")
class LargeStoredMessagesTests {

	private static final int COUNT = 12;

	@TempDir
	Path folder;

	@ParameterizedTest
	@ValueSource(strings = { "retries", "redrive" })
	void fitIntoASmallHeap(String work) {
		ChildJvm jvm = new ChildJvm().heap("128m").options("-XX:+ExitOnOutOfMemoryError");
		try (ChildProcess child = jvm.start(getClass(), work, this.folder.toString())) {
			assertThat(Stream.generate(child::line).takeWhile(Objects::nonNull)).contains("handled " + COUNT);
		}
	}

	@Test
	void aPageOfRetriesFromTheDatabaseIsBoundedInBytes() {
		RetryStore store = new JdbcRetryStore(new JdbcStore(TestDatabase.h2(), Runnable::run), "owner");
		for (int i = 0; i < 6; i++) {
			store.add(TestDeadLetters.of("default", "r", "t", 1 << 20), Instant.EPOCH).join();
		}
		assertThat(List.of(take(store), take(store))).containsExactly(4, 2);
	}

	public static void main(String[] args) {
		try (EmbeddedStore store = new EmbeddedStore(Path.of(args[1]))) {
			System.out.println("handled " + (args[0].equals("retries") ? retries(store) : redrive(store)));
		}
	}

	private static long retries(EmbeddedStore embedded) {
		RetryStore store = new EmbeddedRetryStore(embedded, "owner");
		IntStream.range(0, COUNT).forEach((i) -> store.add(large(), Instant.EPOCH).join());
		return IntStream.range(0, COUNT).map((i) -> take(store)).sum();
	}

	private static long redrive(EmbeddedStore embedded) {
		DeadLetterStore store = new EmbeddedDeadLetterStore(embedded, COUNT, "");
		IntStream.range(0, COUNT).forEach((i) -> store.write(large()).join());
		Queue<CompletableFuture<Void>> handlers = new ConcurrentLinkedQueue<>();
		Redrive slow = (letter) -> {
			CompletableFuture<Void> handler = new CompletableFuture<>();
			handlers.add(handler);
			return handler;
		};
		AtomicReference<Thread> runner = new AtomicReference<>();
		Executor threads = (task) -> {
			Thread thread = new Thread(task);
			thread.setDaemon(true);
			runner.compareAndSet(null, thread);
			thread.start();
		};
		CompletableFuture<DeadLetterRun> run = FixedSessions
			.deadLetters(List.of(store), Map.of("default", slow), (filter) -> (topic) -> true, threads,
					InstantSource.system(), System::nanoTime)
			.redriveAll(DeadLetterFilter.ALL, 1_000_000);
		// Finish a handler only when the redrive's thread is blocked, so that the redrive
		// holds as many messages in memory as it can.
		await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(10)).until(() -> {
			if (runner.get().getState() == Thread.State.TIMED_WAITING && !handlers.isEmpty()) {
				handlers.remove().complete(null);
			}
			return run.isDone();
		});
		return run.join().succeeded();
	}

	private static int take(RetryStore store) {
		Instant later = Instant.EPOCH.plusSeconds(60);
		return store.take(Instant.EPOCH, later, later, 16).join().messages().size();
	}

	private static DeadLetter large() {
		return TestDeadLetters.of("default", "r", "t", 12 << 20);
	}

}
