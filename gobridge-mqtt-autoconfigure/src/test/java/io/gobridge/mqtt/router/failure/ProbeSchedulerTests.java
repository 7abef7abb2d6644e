package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

import org.junit.jupiter.api.Test;

import io.gobridge.mqtt.router.lane.HandlerLife;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class ProbeSchedulerTests implements ProbeScheduler.Waiter {

	private final HandlerLife life = new HandlerLife(() -> true);

	private final CompletableFuture<Void> resumed = new CompletableFuture<>();

	@Test
	void waitsAndTheirThreadEndEvenIfTheExecutorClosesFirst() {
		CompletableFuture<Thread> watcher = new CompletableFuture<>();
		ProbeScheduler scheduler = new ProbeScheduler((task) -> {
			Thread thread = new Thread(task);
			thread.setDaemon(true);
			if (!watcher.complete(thread)) {
				throw new RejectedExecutionException();
			}
			thread.start();
		}, this.life, () -> 1);
		scheduler.schedule(this, new int[1], Duration.ofHours(1));
		this.life.stop();
		await().until(() -> !watcher.join().isAlive());
		assertThat(this.resumed).isCompleted();
	}

	@Override
	public boolean mustEnd() {
		return this.life.isStopping();
	}

	@Override
	public boolean mayProbe(boolean early) {
		return true;
	}

	@Override
	public void resume(ProbeScheduler.Turn turn) {
		this.resumed.complete(null);
	}

}
