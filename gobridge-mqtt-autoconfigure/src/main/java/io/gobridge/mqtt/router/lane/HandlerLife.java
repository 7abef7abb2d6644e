package io.gobridge.mqtt.router.lane;

import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.runtime.SessionClock;

/**
 * One life of the router, from a start to the next stop, as its handlers see it. A
 * handler that ends late must still see that its own life has ended, whatever has been
 * started since.
 */
public final class HandlerLife {

	private final BooleanSupplier ours;

	private final SessionClock clock;

	private final Set<CompletableFuture<Boolean>> delays = ConcurrentHashMap.newKeySet();

	private final AtomicReference<CompletableFuture<Void>> lastSuspect = new AtomicReference<>(
			CompletableFuture.completedFuture(null));

	private final Contention contention;

	private volatile boolean stopping;

	private volatile boolean stopped;

	/**
	 * Begins one whose threads wait on the given clock.
	 * @param ours whether this instance may use the session
	 */
	public HandlerLife(BooleanSupplier ours, SessionClock clock) {
		this.ours = ours;
		this.clock = clock;
		this.contention = new Contention(clock);
	}

	public Contention contention() {
		return this.contention;
	}

	/**
	 * Whether a handler may begin. Another replica may have the session by now, even if
	 * nobody has noticed yet.
	 */
	public boolean mayBegin() {
		return this.ours.getAsBoolean();
	}

	/**
	 * Queues a call that has to run alone after a crash.
	 * @param begun to be completed when the call has begun, or never will
	 * @return completes when the call is the first in the queue
	 */
	public CompletableFuture<Void> queueSuspect(CompletableFuture<Void> begun) {
		return Objects.requireNonNull(this.lastSuspect.getAndSet(begun));
	}

	/** Running handlers may finish; nothing is retried. */
	public void beginStop() {
		this.stopping = true;
		this.delays.forEach((delay) -> delay.complete(true));
	}

	/** Handlers that still run are interrupted. */
	public void stop() {
		this.stopped = true;
		beginStop();
	}

	public boolean isStopping() {
		return this.stopping;
	}

	public boolean isStopped() {
		return this.stopped;
	}

	/**
	 * Clears an interrupt that a handler has left behind, which is not meant for what
	 * follows. One of ours is kept: the session stops.
	 */
	public void clearInterrupt() {
		if (!this.stopped) {
			Thread.interrupted();
		}
	}

	/**
	 * Waits until a handler is to be tried again.
	 * @param cancelled ends the wait, after which nothing is retried
	 * @return whether it is; not if the session stops, or another instance has it
	 */
	public boolean waitBeforeRetry(Duration delay, CompletionStage<?> cancelled) {
		CountDownLatch over = new CountDownLatch(1);
		cancelled.thenRun(over::countDown);
		Runnable withdraw = whenStopping(over::countDown);
		try {
			while (!this.stopped) {
				try {
					return !this.clock.await(over, delay) && mayBegin();
				}
				catch (InterruptedException ex) {
					// By somebody else, and not meant for this wait, which starts over.
				}
			}
			return false;
		}
		finally {
			withdraw.run();
		}
	}

	/** Runs a task on the timer, even after a stop. The task must not block. */
	public void after(Duration delay, Runnable task) {
		this.clock.after(delay, task);
	}

	/** Completes after a delay, or as soon as the session begins to stop. */
	public CompletableFuture<?> delayUntilStopping(Duration duration) {
		CompletableFuture<Boolean> delay = new CompletableFuture<>();
		this.delays.add(delay);
		delay.thenRun(() -> this.delays.remove(delay));
		return delay.completeOnTimeout(true, isStopping() ? 0 : duration.toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Runs a task as soon as the session begins to stop.
	 * @return withdraws the task
	 */
	public Runnable whenStopping(Runnable task) {
		CompletableFuture<Boolean> stop = new CompletableFuture<>();
		stop.thenAccept((stops) -> {
			this.delays.remove(stop);
			if (stops) {
				task.run();
			}
		});
		this.delays.add(stop);
		if (isStopping()) {
			stop.complete(true);
		}
		return () -> stop.complete(false);
	}

	/**
	 * Waits for a handler, at most until the session has stopped. Nobody interrupts a
	 * thread that retries beside its lane, so it has to check for itself.
	 */
	public void await(CompletionStage<?> stage) throws Exception {
		CompletableFuture<?> future = stage.toCompletableFuture();
		while (!this.stopped) {
			try {
				future.get(1, TimeUnit.SECONDS);
				return;
			}
			catch (TimeoutException | InterruptedException ex) {
				// Only a stop ends the wait: the work is still running.
			}
			catch (ExecutionException ex) {
				throw (ex.getCause() instanceof Exception cause) ? cause : new CompletionException(ex.getCause());
			}
		}
		throw new CancellationException("The session stopped before the handler completed");
	}

}
