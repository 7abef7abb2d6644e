package io.gobridge.mqtt.runtime;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class StorePoolTests {

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private final Queue<Runnable> checks = new ConcurrentLinkedQueue<>();

	private final StorePool pool = new StorePool("store", 1, this.checks::add);

	private final CompletableFuture<Void> released = new CompletableFuture<>();

	@AfterEach
	void release() {
		this.released.complete(null);
	}

	@Test
	void taskBeyondTheLimitWaitsUntilAnotherEnds() {
		this.pool.execute(this.released::join);
		CompletableFuture<?> next = submitTo(this.pool);
		assertThat(this.pool.hasWaiting()).isTrue();
		release();
		assertThat(next).succeedsWithin(PATIENCE);
	}

	@Test
	void blockedTaskStopsCountingAfterOneWholeInterval() {
		this.pool.execute(this.released::join);
		this.pool.execute(this.released::join);
		CompletableFuture<?> third = submitTo(this.pool);
		this.checks.remove().run();
		assertThat(this.pool.hasWaiting()).isTrue();
		this.checks.remove().run();
		assertThat(third).succeedsWithin(PATIENCE);
		assertThat(this.checks).isEmpty();
	}

	@Test
	void tasksThatWaitForALaterTaskDoNotDeadlock() {
		StorePool timed = StorePool.of(this);
		for (int i = 0; i < 100; i++) {
			timed.execute(this.released::join);
		}
		timed.execute(this::release);
		assertThat(this.released).succeedsWithin(PATIENCE);
	}

	@Test
	void queueThatIsNeverEmptyLetsAnotherQueueRun() {
		keepBusy(new SerialQueue("busy", this.pool));
		assertThat(submitTo(new SerialQueue("other", this.pool))).succeedsWithin(PATIENCE);
	}

	@Test
	void interruptDoesNotReachTheNextTask() {
		this.pool.execute(() -> {
			this.released.join();
			Thread.currentThread().interrupt();
		});
		CompletableFuture<Boolean> interrupted = CompletableFuture.supplyAsync(Thread::interrupted, this.pool);
		release();
		assertThat(interrupted).succeedsWithin(PATIENCE).isEqualTo(false);
	}

	@Test
	void newThreadsDoNotInheritTheTenantOfTheSubmitter() {
		ThreadLocal<String> tenant = new InheritableThreadLocal<>();
		tenant.set("a");
		// Occupies the idle threads that other tests have left.
		StorePool wide = new StorePool("store", 151, this.checks::add);
		for (int i = 0; i < 150; i++) {
			wide.execute(this.released::join);
		}
		CompletableFuture<String> seen = CompletableFuture.supplyAsync(tenant::get, wide);
		tenant.remove();
		assertThat(seen).succeedsWithin(PATIENCE).isNull();
	}

	@Test
	void eachDirectoryHasOnePool() {
		assertThat(StorePool.of(Path.of("a"))).isSameAs(StorePool.of(Path.of("a")))
			.isNotSameAs(StorePool.of(Path.of("b")));
	}

	private void keepBusy(SerialQueue queue) {
		if (!this.released.isDone()) {
			queue.execute(() -> keepBusy(queue));
		}
	}

	private static CompletableFuture<?> submitTo(Executor executor) {
		return CompletableFuture.supplyAsync(() -> true, executor);
	}

}
