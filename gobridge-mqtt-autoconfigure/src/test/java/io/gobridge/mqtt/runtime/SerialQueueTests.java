package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests for {@link SerialQueue}. */
class SerialQueueTests {

	private final List<Object> seen = new CopyOnWriteArrayList<>();

	private static Executor pool(int size) {
		return Threads.pool(size, Duration.ofSeconds(1), (task) -> Threads.daemon("pool", null, task));
	}

	@Test
	void queuesThatShareFewThreadsKeepTheOrderOfTheirTasks() {
		Executor pool = pool(3);
		IntStream.range(0, 20).parallel().forEach((number) -> {
			SerialQueue queue = new SerialQueue("queue", pool);
			List<Integer> order = new ArrayList<>();
			IntStream.range(0, 2000).forEach((task) -> queue.execute(() -> order.add(task)));
			queue.execute(() -> this.seen.add(order));
		});
		await().until(() -> this.seen.size() == 20);
		assertThat(this.seen).containsOnly(IntStream.range(0, 2000).boxed().toList());
	}

	@Test
	void busyQueuesTakeTurnsUnderTheirOwnNames() {
		Executor pool = pool(1);
		CompletableFuture<Void> gate = new CompletableFuture<>();
		Runnable noteName = () -> this.seen.add(Thread.currentThread().getName());
		pool.execute(gate::join);
		for (String name : List.of("a", "b")) {
			SerialQueue queue = new SerialQueue(name, pool);
			queue.execute(noteName);
			queue.execute(noteName);
		}
		pool.execute(noteName);
		gate.complete(null);
		await().until(() -> this.seen, List.of("a", "b", "pool", "a", "b")::equals);
	}

	@Test
	void neitherAnInterruptNorAnErrorReachesTheNextTask() {
		SerialQueue queue = new SerialQueue("queue", pool(1));
		queue.execute(() -> {
			queue.execute(() -> this.seen.add(Thread.currentThread().isInterrupted()));
			Thread.currentThread().interrupt();
			throw new AssertionError("wanted by the test");
		});
		await().until(() -> this.seen, List.of(false)::equals);
	}

	@Test
	void tasksDoNotOverlapAfterThePoolHasTakenATurnAndThrown() {
		List<Runnable> turns = new ArrayList<>();
		SerialQueue queue = new SerialQueue("queue", (turn) -> {
			turns.add(turn);
			if (turns.size() == 1) {
				throw new OutOfMemoryError("wanted by the test");
			}
		});
		assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(() -> queue.execute(() -> {
			turns.get(1).run();
			this.seen.add(1);
		}));
		queue.execute(() -> this.seen.add(2));
		turns.get(0).run();
		assertThat(this.seen).containsExactly(1, 2);
	}

}
