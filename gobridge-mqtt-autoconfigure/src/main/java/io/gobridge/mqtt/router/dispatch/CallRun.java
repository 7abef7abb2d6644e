package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.router.lane.Contention;
import io.gobridge.mqtt.router.lane.RouteCalls;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.transaction.UnreadableFailure;
import org.jspecify.annotations.Nullable;

/**
 * One call that a {@link CallRunner} makes, from its entry in the crash journal to its
 * outcome.
 * <p>
 * A lane that has to wait for the handler's future normally blocks its thread. If
 * {@code LaneTurns} limits the lane, it instead releases its thread and its turn (its
 * permit to run). Another thread then reports the outcome.
 */
final class CallRun {

	private final CallRunner runner;

	private final List<RoutedDelivery> deliveries;

	private final CallRecorder journal;

	private final CallScope scope;

	private final CallRunner.Outcome outcome;

	/** The worker that makes the call. */
	private Worker worker = Worker.current();

	/**
	 * Completes when this call begins, so that the next suspect in the queue of suspects
	 * can proceed. {@code null} unless this call has joined that queue.
	 */
	private @Nullable CompletableFuture<Void> begun;

	/**
	 * The future that {@link #await} could not block on, or {@code null} if there is
	 * none. The lane waits for this future without blocking a thread.
	 */
	private @Nullable CompletableFuture<?> unfinished;

	/**
	 * The handler call as {@link Contention} counts it, or {@code null} for other work.
	 */
	private RouteCalls.@Nullable Call counted;

	CallRun(CallRunner runner, List<RoutedDelivery> deliveries, CallRecorder journal, CallScope scope,
			CallRunner.Outcome outcome) {
		this.runner = runner;
		this.deliveries = deliveries;
		this.journal = journal;
		this.scope = scope;
		this.outcome = outcome;
	}

	/**
	 * Like {@link #call}, but also notes that the lane has used its turn for a handler
	 * call. If other lanes wait, the lane then gives its turn back before its next task.
	 * The call first waits while {@link Contention} pauses its route.
	 */
	void callHandler(boolean awaits, CallRunner.Work work) {
		Contention contention = this.runner.life().contention();
		RouteCalls route = this.runner.route().calls();
		this.counted = contention.begin(route, this.scope == CallScope.CLAIMED || this.runner.life().isStopping());
		if (this.counted == null) {
			this.scope.leaveThread();
			this.deliveries.get(0)
				.waitInLane(Contention.UNLIMITED, contention.pauseEnd(route),
						(elapsed) -> Worker.then(() -> callAfterPause(awaits, work)));
			return;
		}
		this.worker.markServed();
		call(awaits, work);
	}

	private void callAfterPause(boolean awaits, CallRunner.Work work) {
		this.worker = Worker.current();
		if (this.runner.life().isStopped()) {
			end(null, new CancellationException("The session stopped before the handler was called"));
		}
		else if (!Worker.postponesForTurn(() -> callAfterPause(awaits, work))) {
			callHandler(awaits, work);
		}
	}

	/**
	 * Makes the call, and reports its outcome.
	 * @param awaits whether the outcome waits for the stage that the work returns
	 */
	void call(boolean awaits, CallRunner.Work work) {
		if (this.runner.route().takesTurns() && this.deliveries.size() == 1
				&& this.journal.waitsForSuspects(this.deliveries.get(0))) {
			// The suspects of a crash run one at a time. Only the first suspect in the
			// queue blocks a thread while it waits. If every suspect blocked a thread,
			// the suspects would use up the turns that other lanes need.
			this.begun = new CompletableFuture<>();
			CompletableFuture<Void> first = this.runner.life().queueSuspect(this.begun);
			if (!first.isDone()) {
				this.scope.leaveThread();
				this.worker.suspend(first, () -> callAsNextSuspect(awaits, work));
				return;
			}
		}
		callNow(awaits, work);
	}

	private void callAsNextSuspect(boolean awaits, CallRunner.Work work) {
		if (this.runner.life().isStopped()) {
			end(null, new CancellationException("The session stopped before the handler was called"));
			return;
		}
		// The other suspects wait for this call, so its lane gets the priority of a probe
		// when it asks for a turn.
		this.deliveries.get(0).lane().expectProbe();
		if (!Worker.postponesForTurn(() -> callAsNextSuspect(awaits, work))) {
			this.worker = Worker.current();
			this.worker.markServed();
			callNow(awaits, work);
		}
	}

	private void callNow(boolean awaits, CallRunner.Work work) {
		CompletionStage<?> stage = null;
		Throwable failure = null;
		for (int i = 0; i < this.deliveries.size(); i++) {
			this.deliveries.get(i).enterCall();
		}
		try {
			// A call can be abandoned only if the inbox or the dead-letter store has its
			// message.
			boolean abandonable = this.runner.recorder() != CallRecorder.NONE
					|| (!this.deliveries.isEmpty() && this.deliveries.get(0).isRedriven());
			stage = abandonable ? runAbandonable(work) : work.run(null);
			if (awaits && stage != null && awaitOnThread(stage)) {
				stage = null;
			}
		}
		catch (Throwable ex) {
			stage = null;
			failure = UnreadableFailure.replace(ex);
		}
		if (this.counted != null) {
			this.runner.life().contention().end(this.runner.route().calls(), this.counted);
		}
		for (int i = 0; i < this.deliveries.size(); i++) {
			this.deliveries.get(i).leaveCall(this.counted);
		}
		if (this.worker.isRelieved()) {
			this.scope.close();
		}
		else if (stage != null && awaits) {
			endAfter(stage.toCompletableFuture(), null);
		}
		else if (stage != null && this.unfinished != null) {
			// Waits for the stage too, because the stage fails at once if an operator
			// abandons the call, and that must end the wait.
			endAfter(CompletableFuture.anyOf(this.unfinished, stage.toCompletableFuture()), stage);
		}
		else {
			end(stage, failure);
		}
	}

	private @Nullable CompletionStage<?> runAbandonable(CallRunner.Work work) throws Exception {
		try {
			this.worker.untimed(() -> this.journal.called(this.deliveries));
		}
		finally {
			if (this.begun != null) {
				this.begun.complete(null);
			}
		}
		AbandonableCall running = new AbandonableCall(this.runner.clock().now(), this.journal::admit, this::returned,
				() -> this.worker.relieve(() -> this.runner.report(this.deliveries, this.outcome, null,
						new AbandonableCall.AbandonedException())));
		CompletionStage<?> stage;
		try {
			stage = work.run(running);
		}
		catch (Throwable ex) {
			running.threw(ex);
			this.worker.untimed(this.journal::threw);
			throw ex;
		}
		CompletionStage<?> abandonable = running.returned(stage);
		if (abandonable != null && stage == this.unfinished) {
			// The abandonable stage completes just after the original stage. The lane
			// waits for the later of the two, so that the lane's next message cannot
			// overtake this message.
			this.unfinished = abandonable.toCompletableFuture();
		}
		return abandonable;
	}

	private void returned() {
		// If the handler's future is unfinished, its work can still crash the process.
		// The journal then keeps listing the call as running.
		if (this.worker.isRelieved() || this.unfinished == null) {
			this.journal.returned(this.deliveries);
		}
	}

	/**
	 * Makes the lane wait for a future, as a part of the call.
	 * @return {@code true} if the future has succeeded. {@code false} if the lane must
	 * not block its thread. The lane then waits after {@link CallRunner.Work#run} has
	 * returned, and {@code run} must return a stage
	 */
	boolean await(CompletableFuture<?> future) throws Exception {
		boolean done = awaitOnThread(future);
		this.unfinished = done ? null : future;
		return done;
	}

	private boolean awaitOnThread(CompletionStage<?> stage) throws Exception {
		if (this.runner.route().takesTurns() && !stage.toCompletableFuture().isDone()) {
			return false;
		}
		this.runner.life().await(stage);
		return true;
	}

	private void endAfter(CompletableFuture<?> awaited, @Nullable CompletionStage<?> rest) {
		this.scope.leaveThread();
		this.worker.suspend(awaited, () -> {
			Throwable failure = failureOf(awaited);
			end((failure == null) ? rest : null, failure);
		});
	}

	private @Nullable Throwable failureOf(CompletableFuture<?> awaited) {
		try {
			return awaitOnThread(awaited) ? null
					: new CancellationException("The session stopped before the handler completed");
		}
		catch (Throwable ex) {
			return UnreadableFailure.replace(ex);
		}
	}

	private void end(@Nullable CompletionStage<?> stage, @Nullable Throwable failure) {
		RoutedDelivery.abortOnError(this.deliveries, () -> {
			if (this.unfinished != null) {
				this.journal.returned(this.deliveries);
				if (failure != null) {
					Worker.current().untimed(this.journal::threw);
				}
			}
			this.scope.close();
		});
		this.runner.report(this.deliveries, this.outcome, stage, failure);
	}

}
