package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.model.SteppedThreads;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.lane.LaneTurns;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.SessionClock;
import org.junit.jupiter.api.AfterEach;

/**
 * Base class for tests of registered routes that take turns. Handlers may block, in
 * simulated time, and only one thread runs at once.
 */
abstract class LimitedLanesFixture extends InboxRouterFixture {

	private static final Duration STEP = Duration.ofMillis(100);

	private final SteppedThreads threads = new SteppedThreads(this.clock);

	boolean isolates;

	/** How many tasks have a thread. */
	int busyThreads;

	private Integer limit;

	/** Starts a router with a value of {@code max-busy-lanes}, and registers routes. */
	void startWithLimit(Integer lanes, MqttRouteDefinitionBuilder... registered) {
		this.limit = lanes;
		start();
		Stream.of(registered).forEach((route) -> this.registry.register(route.build()));
		applyRoutes();
		work();
	}

	@Override
	RouterSettings.Inbox inboxSettings() {
		return new RouterSettings.Inbox(true, maxSize(), false, 1, this.isolates);
	}

	@Override
	protected boolean skipsSyncs() {
		return true;
	}

	@Override
	public TestRouter builder(int receiveMaximum) {
		LaneTurns turns = new LaneTurns(this.limit, this.clock,
				(check) -> this.loop.schedule(check, Duration.ofSeconds(1)));
		return super.builder(receiveMaximum).clock(new WaitingClock())
			.lanes(new LaneSettings(this::execute, receiveMaximum, 4, 1, turns.newShare("test")));
	}

	private void execute(Runnable task) {
		this.busyThreads++;
		this.threads.execute(() -> {
			task.run();
			this.busyThreads--;
		});
	}

	/** Blocks the calling handler. */
	void block(BooleanSupplier until, Duration atMost) {
		this.threads.await(until, atMost);
	}

	@Override
	public void work() {
		do {
			this.loop.runReady();
		}
		while (this.threads.runOne());
	}

	@Override
	public void pass(Duration time) {
		work();
		for (long steps = time.dividedBy(STEP); steps > 0; steps--) {
			this.loop.advance(STEP);
			work();
		}
	}

	@AfterEach
	void endThreads() {
		stop();
		this.threads.end();
	}

	private final class WaitingClock implements SessionClock {

		@Override
		public long nanoTime() {
			return LimitedLanesFixture.this.clock.nanoTime();
		}

		@Override
		public Instant now() {
			return LimitedLanesFixture.this.clock.now();
		}

		@Override
		public void after(Duration delay, Runnable task) {
			LimitedLanesFixture.this.threads.after(delay, task);
		}

		@Override
		public boolean await(CountDownLatch latch, Duration timeout) {
			return LimitedLanesFixture.this.threads.await(() -> latch.getCount() == 0, timeout);
		}

	}

}
