package io.gobridge.mqtt.inbox;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.inbox.log.InboxHealth;
import io.gobridge.mqtt.runtime.SessionLoop;

/**
 * Reports an inbox that hangs in one step of its file work. The checks run on the
 * session's thread, since the inbox's own thread is the thread that hangs.
 */
final class StallCheck {

	private static final Duration INTERVAL = Duration.ofSeconds(1);

	private static final Duration LIMIT = Duration.ofSeconds(5);

	private final SessionLoop loop;

	private final InboxHealth health;

	private final BooleanSupplier working;

	private final AtomicBoolean watching = new AtomicBoolean();

	private final AtomicLong steps = new AtomicLong();

	private volatile boolean stalled;

	StallCheck(SessionLoop loop, InboxHealth health, BooleanSupplier working) {
		this.loop = loop;
		this.health = health;
		this.working = working;
	}

	/** Starts the periodic checks, which continue until the inbox is idle. */
	void start() {
		if (!this.watching.get() && this.watching.compareAndSet(false, true)) {
			checkLater(this.steps.get(), Duration.ZERO);
		}
	}

	void stepped() {
		this.steps.incrementAndGet();
	}

	boolean isStalled() {
		return this.stalled;
	}

	private void checkLater(long step, Duration age) {
		this.loop.schedule(() -> check(step, age.plus(INTERVAL)), INTERVAL);
	}

	private void check(long step, Duration age) {
		boolean sameStep = this.working.getAsBoolean() && this.steps.get() == step;
		this.stalled = sameStep && age.compareTo(LIMIT) >= 0;
		boolean explained = this.health.isBlockageExplained();
		this.health.stalled(this.stalled && !explained, age);
		if (sameStep) {
			// While another reported problem explains the stall, count the step's
			// duration from zero again at each check.
			checkLater(step, explained ? Duration.ZERO : age);
			return;
		}
		this.watching.set(false);
		if (this.working.getAsBoolean()) {
			start();
		}
	}

}
