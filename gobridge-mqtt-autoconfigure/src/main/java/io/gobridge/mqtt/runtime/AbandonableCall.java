package io.gobridge.mqtt.runtime;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * One call of a handler. If the handler returns a {@link CompletionStage}, the call lasts
 * until that stage completes. Any thread may abandon the call. The handler is then
 * interrupted, and the engine stops waiting for it, even if it keeps running.
 */
public final class AbandonableCall {

	private static final int MAX_CAUSES = 20;

	private static final ThreadLocal<@Nullable AbandonableCall> CURRENT = new ThreadLocal<>();

	private final Thread thread = Thread.currentThread();

	private final Supplier<Consumer<Runnable>> relief;

	private final Instant since;

	private final Runnable admission;

	private final Runnable afterReturn;

	private final CompletableFuture<Void> abandonment = new CompletableFuture<>();

	private final CompletableFuture<Ending> end = new CompletableFuture<>();

	/**
	 * Held during the call of {@link Thread#interrupt()}, which may block and so cannot
	 * run under the monitor.
	 */
	private final Mutex interrupting = new Mutex();

	/** This field and {@code abandoned} are changed only under the monitor. */
	private volatile State state = State.ON_THREAD;

	private volatile boolean abandoned;

	private volatile @Nullable Ending known;

	private volatile List<StackTraceElement> abandonedAt = List.of();

	/**
	 * Begins a call on the calling thread.
	 * @param admission waits until the handler may run, or throws
	 * @param afterReturn runs once: when the handler has returned, or on the replacement
	 * thread if the call is abandoned before that
	 * @param relief called if the call is abandoned while it occupies this thread. It
	 * takes the thread out of service, and returns a function that starts the replacement
	 */
	public AbandonableCall(Instant since, Runnable admission, Runnable afterReturn,
			Supplier<Consumer<Runnable>> relief) {
		this.admission = admission;
		this.since = since;
		this.afterReturn = afterReturn;
		this.relief = relief;
		CURRENT.set(this);
	}

	/** Whether the current thread is in a handler call that was abandoned. */
	public static boolean isCurrentAbandoned() {
		AbandonableCall call = CURRENT.get();
		return call != null && call.abandoned;
	}

	/**
	 * Waits until the current thread's handler may run. Handlers must wait while a
	 * replica cannot renew its lease. Throws if the handler must not run at all.
	 */
	public static void admitCurrent() {
		AbandonableCall call = CURRENT.get();
		if (call != null) {
			call.admission.run();
		}
	}

	/**
	 * Registers a cancellation that runs if the current thread's handler call is
	 * abandoned.
	 */
	public static void cancelWithCurrent(Runnable cancel) {
		AbandonableCall call = CURRENT.get();
		if (call != null) {
			call.abandonment.thenRun(cancel);
		}
	}

	/** Notes that the current thread's handler call will not commit its transaction. */
	public static void rollsBackCurrent() {
		AbandonableCall call = CURRENT.get();
		if (call != null) {
			call.endsAs(Ending.ROLLED_BACK);
		}
	}

	/**
	 * Sets the {@link Ending} explicitly, for cases in which it cannot be derived from
	 * the handler's result.
	 */
	public void endsAs(Ending ending) {
		this.known = ending;
	}

	/**
	 * Records that the handler has thrown. Only the thread that began the call may call
	 * this.
	 */
	public void threw(Throwable failure) {
		endsAs(this.abandoned ? ending(failure) : Ending.FAILED);
		returned(null);
	}

	private Ending ending(@Nullable Throwable failure) {
		Ending known = this.known;
		if (known != null) {
			return known;
		}
		if (failure == null) {
			return Ending.RETURNED;
		}
		Throwable cause = failure;
		// Limit the depth, since causes may form a cycle.
		for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
			if (cause instanceof InterruptedException || cause instanceof CancellationException
					|| cause instanceof AbandonedException) {
				return Ending.CUT_SHORT;
			}
			cause = cause.getCause();
		}
		return Ending.FAILED;
	}

	/**
	 * Records that the handler has returned. Only the thread that began the call may call
	 * this.
	 * @param stage the stage that the handler has returned, or {@code null} if its work
	 * is done
	 * @return a copy of that stage, which also fails when the call is abandoned;
	 * {@code null} if there is no stage
	 */
	public @Nullable CompletionStage<?> returned(@Nullable CompletionStage<?> stage) {
		CURRENT.set(null);
		if (enter((stage != null) ? State.IN_STAGE : State.ENDED)) {
			this.afterReturn.run();
		}
		else {
			// Clear the interrupt flag under the lock, so that the interrupt cannot hit
			// the thread's later work.
			this.interrupting.run(Thread::interrupted);
		}
		if (stage == null) {
			this.end.complete(ending(null));
			return null;
		}
		CompletableFuture<@Nullable Object> outcome = stage.toCompletableFuture().newIncompleteFuture();
		this.abandonment.thenRun(() -> outcome.completeExceptionally(new AbandonedException()));
		stage.whenComplete((value, failure) -> {
			boolean counts = enter(State.ENDED);
			this.end.complete((counts && failure != null) ? Ending.FAILED : ending(failure));
			Futures.complete(outcome, value, counts ? failure : new AbandonedException());
		});
		return outcome;
	}

	/** Changes the state, and returns {@code false} if the call was abandoned. */
	private synchronized boolean enter(State next) {
		this.state = next;
		return !this.abandoned;
	}

	/**
	 * Abandons the call, unless it has ended. Never blocks.
	 * @param threads runs the interrupt and the cancellations, which may block
	 */
	public void abandon(Executor threads) {
		Consumer<Runnable> successor = null;
		synchronized (this) {
			if (this.abandoned || this.state == State.ENDED) {
				return;
			}
			if (this.state == State.ON_THREAD) {
				// Record the stack trace before the interrupt, while the monitor keeps
				// the thread from leaving the call.
				this.abandonedAt = List.of(this.thread.getStackTrace());
				successor = this.relief.get();
			}
			this.abandoned = true;
		}
		if (successor != null) {
			threads.execute(this::interrupt);
			successor.accept(this.afterReturn);
		}
		threads.execute(() -> this.abandonment.complete(null));
	}

	private void interrupt() {
		this.interrupting.run(() -> {
			if (this.state == State.ON_THREAD) {
				this.thread.interrupt();
			}
		});
	}

	public Instant since() {
		return this.since;
	}

	public boolean isRunning() {
		return this.state != State.ENDED;
	}

	public boolean isAbandoned() {
		return this.abandoned;
	}

	/**
	 * The handler's stack when the call was abandoned; empty if the handler method had
	 * already returned a stage.
	 */
	public List<StackTraceElement> abandonedAt() {
		return this.abandonedAt;
	}

	/** Completes when the handler's work has ended, even if it was abandoned. */
	public CompletionStage<Ending> end() {
		return this.end;
	}

	/** How a call has ended. */
	public enum Ending {

		/** The handler has done its work. */
		RETURNED,

		/** The handler has thrown. */
		FAILED,

		/** The handler has returned, and its transaction was kept from committing. */
		ROLLED_BACK,

		/**
		 * An interrupt or a cancellation has ended the call, or the handler was never
		 * reached.
		 */
		CUT_SHORT

	}

	private enum State {

		ON_THREAD, IN_STAGE, ENDED

	}

	/** The failure that replaces the result of an abandoned call. */
	public static final class AbandonedException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		public AbandonedException() {
			super("An operator has taken a message away from this call of the handler");
		}

	}

}
