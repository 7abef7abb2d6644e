package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for {@link ElasticPool}. */
@Timeout(60)
class ElasticPoolTests {

	@AutoClose
	private final ThreadShortage shortage = new ThreadShortage();

	private final ElasticPool pool = new ElasticPool(Duration.ofMinutes(1));

	private final Executor executor = this.pool.executor("a-", null);

	@Test
	void anIdleThreadServesOnlyItsOwnExecutorWithItsClassLoaderAndNoInterrupt() throws Exception {
		ClassLoader loader = new ClassLoader() {
		};
		Executor own = this.pool.executor("a-", loader);
		Thread thread = CompletableFuture.supplyAsync(() -> {
			Thread.currentThread().interrupt();
			Thread.currentThread().setContextClassLoader(null);
			return Thread.currentThread();
		}, own).get();
		assertThat(thread.getName()).isEqualTo("a-0");
		awaitIdle(thread);
		assertThat(idleThreadOf(this.executor)).isNotSameAs(thread);
		CompletableFuture.runAsync(() -> {
			assertThat(Thread.currentThread()).isSameAs(thread);
			assertThat(thread.getContextClassLoader()).isSameAs(loader);
			assertThat(thread.isInterrupted()).isFalse();
		}, own).get();
	}

	@Test
	void manyExecutorsThatGetTasksInTurnKeepTheirThreads() {
		List<Executor> executors = Stream.generate(() -> this.pool.executor("a-", null))
			.limit(2 * ElasticPool.SPARE_THREADS)
			.toList();
		List<Thread> threads = executors.stream().map(ElasticPoolTests::idleThreadOf).toList();
		assertThat(executors.stream().map(ElasticPoolTests::idleThreadOf)).containsExactlyElementsOf(threads);
	}

	@Test
	void eachNewThreadEndsASpareThreadOfAnEarlierPeak() throws InterruptedException {
		CountDownLatch running = new CountDownLatch(10 + ElasticPool.SPARE_THREADS);
		CompletableFuture<Void> gate = new CompletableFuture<>();
		List<CompletableFuture<Thread>> peak = Stream.generate(() -> CompletableFuture.supplyAsync(() -> {
			running.countDown();
			gate.join();
			return Thread.currentThread();
		}, this.executor)).limit(10 + ElasticPool.SPARE_THREADS).toList();
		running.await();
		gate.complete(null);
		List<Thread> threads = peak.stream().map(CompletableFuture::join).toList();
		threads.forEach(ElasticPoolTests::awaitIdle);
		threads.forEach((thread) -> idleThreadOf(this.pool.executor("b-", null)));
		await().until(() -> threads.stream().filter(Thread::isAlive).count() == ElasticPool.SPARE_THREADS - 1);
	}

	@Test
	void inAShortageAnIdleThreadMakesRoomForAnotherExecutor() {
		assertMakesRoom(idleThreadOf(this.executor));
	}

	@Test
	void inAShortageAnExecutorThatAlwaysHasWorkMakesRoomForAnother() {
		Thread thread = idleThreadOf(this.executor);
		this.shortage.begin();
		keepBusy(thread);
		assertMakesRoom(thread);
	}

	@Test
	void inAShortageAThreadThatBecomesFreeTakesTheWaitingTasksInOrder() {
		List<Integer> ran = new CopyOnWriteArrayList<>();
		this.executor.execute(() -> {
			this.shortage.begin();
			List.of(1, 2, 3).forEach((number) -> this.executor.execute(() -> ran.add(number)));
		});
		await().until(() -> ran, List.of(1, 2, 3)::equals);
	}

	@Test
	void aTaskThatALastActionSubmitsRunsOnTheSameThreadEvenIfTheActionFails() throws Exception {
		CompletableFuture<String> next = new CompletableFuture<>();
		this.executor.execute(() -> ElasticPool.endWith(() -> {
			this.executor.execute(() -> next.complete(Thread.currentThread().getName()));
			throw new IllegalStateException();
		}));
		assertThat(next.get()).isEqualTo("a-0");
	}

	@Test
	void afterAShortageEachWaitingTaskGetsAThread() {
		CompletableFuture<Void> gate = new CompletableFuture<>();
		AtomicInteger running = new AtomicInteger();
		this.shortage.begin();
		for (int i = 0; i < 5; i++) {
			this.executor.execute(() -> {
				running.incrementAndGet();
				gate.join();
			});
		}
		assertThat(running).hasValue(0);
		this.shortage.close();
		await().until(() -> running.get() == 5);
		gate.complete(null);
	}

	@Test
	void aThreadThatStartsAfterItsTaskHasRunEndsAtOnce() {
		List<Thread> late = new CopyOnWriteArrayList<>();
		Executor delayed = new ElasticPool((work) -> late.add(Threads.daemon("late", null, work)),
				Duration.ofMinutes(1))
			.executor("late-", null);
		AtomicInteger runs = new AtomicInteger();
		delayed.execute(runs::incrementAndGet);
		delayed.execute(runs::incrementAndGet);
		late.get(0).start();
		await().until(() -> runs.get() == 2 && late.get(0).getState() == Thread.State.TIMED_WAITING);
		late.get(1).start();
		await().until(() -> !late.get(1).isAlive());
	}

	@Test
	void anIdleThreadEnds() throws Exception {
		Executor brief = new ElasticPool(Duration.ofMillis(1)).executor("a-", null);
		Thread thread = CompletableFuture.supplyAsync(Thread::currentThread, brief).get();
		await().until(() -> !thread.isAlive());
	}

	private void keepBusy(Thread thread) {
		if (thread.isAlive()) {
			this.executor.execute(() -> keepBusy(thread));
		}
	}

	private void assertMakesRoom(Thread thread) {
		this.shortage.begin();
		CompletableFuture<Thread> other = CompletableFuture.supplyAsync(Thread::currentThread,
				this.pool.executor("b-", null));
		await().until(() -> !thread.isAlive());
		this.shortage.close();
		assertThat(other.join()).isNotSameAs(thread);
	}

	private static Thread idleThreadOf(Executor executor) {
		Thread thread = CompletableFuture.supplyAsync(Thread::currentThread, executor).join();
		awaitIdle(thread);
		return thread;
	}

	private static void awaitIdle(Thread thread) {
		await().pollInterval(Duration.ofMillis(1)).until(() -> thread.getState() == Thread.State.TIMED_WAITING);
	}

}
