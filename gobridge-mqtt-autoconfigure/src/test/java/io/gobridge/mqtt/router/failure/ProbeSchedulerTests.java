package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;

import org.junit.jupiter.api.Test;

import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.runtime.SessionClock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class ProbeSchedulerTests implements ProbeScheduler.Waiter {

	private final HandlerLife life = new HandlerLife(() -> true, SessionClock.SYSTEM);

	private final CompletableFuture<Void> resumed = new CompletableFuture<>();

	@Test
	void waitsEndEvenIfTheExecutorClosesFirst() {
		ProbeScheduler scheduler = new ProbeScheduler((task) -> {
			throw new RejectedExecutionException();
		}, this.life, () -> 1);
		scheduler.schedule(this, new int[1], Duration.ofHours(1));
		this.life.stop();
		await().until(this.resumed::isDone);
	}

	@Test
	void onlyAProbeThatIsDueTakesALaneThread() {
		Queue<Runnable> lanes = new ConcurrentLinkedQueue<>();
		new ProbeScheduler(lanes::add, this.life, () -> 1).schedule(this, new int[1], ProbeScheduler.TICK);
		await().until(() -> !lanes.isEmpty());
		assertThat(this.resumed).isNotDone();
		lanes.remove().run();
		assertThat(this.resumed).isCompleted();
		assertThat(lanes).isEmpty();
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
	public void resume(ProbeScheduler.Permit permit) {
		this.resumed.complete(null);
	}

}
