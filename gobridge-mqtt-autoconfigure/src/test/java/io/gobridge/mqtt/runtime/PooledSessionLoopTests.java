package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link PooledSessionLoop}.
 */
class PooledSessionLoopTests {

	@AutoClose
	private final SessionLoop loop = SessionLoop.pooled("looptest");

	private <T> T get(CompletableFuture<T> future) throws Exception {
		return future.get(60, TimeUnit.SECONDS);
	}

	private <T> T ask(Supplier<T> question) throws Exception {
		return get(CompletableFuture.supplyAsync(question, this.loop));
	}

	@Test
	void manyLoopsShareFewThreadsThatNameTheSessionAndMayNotWait() throws Exception {
		List<SessionLoop> loops = IntStream.range(0, 100).mapToObj((n) -> SessionLoop.pooled("s" + n)).toList();
		Set<Thread> threads = new HashSet<>();
		for (SessionLoop other : loops) {
			get(CompletableFuture.runAsync(() -> {
				threads.add(Thread.currentThread());
				assertThat(Thread.currentThread().getName()).isEqualTo("gobridge-mqtt-s" + loops.indexOf(other));
				assertThat(WireThreads.isCurrent()).isTrue();
				assertThat(this.loop.inLoop()).isFalse();
			}, other));
		}
		assertThat(threads.stream().filter(Thread::isAlive)).hasSizeBetween(1, PooledSessionLoop.USUAL_THREADS)
			.allMatch(Thread::isDaemon);
		loops.forEach(SessionLoop::close);
	}

	@Test
	void anErrorFailsOnlyItsOwnLoopUntilThatIsReopened() throws Exception {
		Error error = new AssertionError("wanted by the test");
		this.loop.execute(() -> {
			throw error;
		});
		assertThat(ask(this.loop::failure)).isSameAs(error);
		try (SessionLoop other = SessionLoop.pooled("other")) {
			other.execute(() -> {
				throw new IllegalStateException("wanted by the test");
			});
			assertThat(get(CompletableFuture.supplyAsync(other::failure, other))).isNull();
		}
		this.loop.open();
		assertThat(this.loop.failure()).isSameAs(error);
		this.loop.close();
		this.loop.open();
		assertThat(this.loop.failure()).isNull();
	}

	@Test
	void stalledLoopsReachTheCeilingWithinSixChecksAndNeverPassIt() {
		List<Runnable> blocked = new ArrayList<>();
		List<Runnable> checks = new ArrayList<>();
		StorePool pool = new StorePool(this, blocked::add, PooledSessionLoop::sizeWith, checks::add);
		IntStream.range(0, 1_000).forEach((task) -> pool.execute(Thread::yield));
		for (int threads : List.of(8, 24, 56, 120, 248, 504, 512, 512)) {
			assertThat(blocked).hasSize(threads);
			checks.remove(0).run();
		}
	}

	@Test
	void knowsItsThread() throws Exception {
		CompletableFuture<Boolean> inside = new CompletableFuture<>();
		this.loop.execute(() -> inside.complete(this.loop.inLoop()));
		assertThat(get(inside)).isTrue();
		assertThat(this.loop.inLoop()).isFalse();
	}

	@Test
	void scheduledTasksRunByTimeAndCanBeTakenBack() throws Exception {
		List<String> order = new CopyOnWriteArrayList<>();
		CompletableFuture<Void> done = new CompletableFuture<>();
		this.loop.execute(() -> {
			SessionLoop.Cancellable cancelled = this.loop.schedule(() -> order.add("cancelled"), Duration.ofNanos(1));
			this.loop.schedule(() -> order.add("early"), Duration.ofMillis(10));
			this.loop.schedule(() -> {
				order.add("late");
				done.complete(null);
			}, Duration.ofMillis(60));
			cancelled.cancel();
		});
		get(done);
		assertThat(order).containsExactly("early", "late");
	}

	@Test
	void tasksThatACloseHasDroppedDoNotRunAfterReopening() throws Exception {
		AtomicInteger ran = new AtomicInteger();
		CountDownLatch queued = new CountDownLatch(1);
		CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
		this.loop.execute(() -> {
			try {
				queued.await();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
			this.loop.close();
			interrupted.complete(Thread.currentThread().isInterrupted());
		});
		this.loop.execute(ran::incrementAndGet);
		this.loop.schedule(ran::incrementAndGet, Duration.ofMillis(1));
		queued.countDown();
		assertThat(get(interrupted)).isFalse();
		this.loop.execute(ran::incrementAndGet);
		this.loop.schedule(ran::incrementAndGet, Duration.ZERO).cancel();
		this.loop.open();
		assertThat(ask(ran::get)).isZero();
	}

	@Test
	void aReopenedLoopWaitsForTheTaskThatClosedIt() throws Exception {
		CountDownLatch closed = new CountDownLatch(1);
		CountDownLatch release = new CountDownLatch(1);
		List<String> order = new CopyOnWriteArrayList<>();
		this.loop.execute(() -> {
			this.loop.close();
			closed.countDown();
			try {
				release.await();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
			order.add("old");
		});
		assertThat(closed.await(60, TimeUnit.SECONDS)).isTrue();
		this.loop.open();
		this.loop.execute(() -> order.add("new"));
		release.countDown();
		await().untilAsserted(() -> assertThat(order).containsExactly("old", "new"));
	}

}
