package io.gobridge.mqtt.router.lane;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.router.lane.LaneTurns.Rank;
import io.gobridge.mqtt.router.lane.LaneTurns.Turn;

/**
 * The workers of one lane that wait without a thread, for a {@link LaneTurns turn} or for
 * a future. Safe for any thread, and nothing here blocks.
 */
final class WaitingWorkers {

	private final LaneTurns.Share share;

	private final Executor threads;

	private final Queue<Turn> requests = new ConcurrentLinkedQueue<>();

	private final Queue<CompletableFuture<Void>> waits = new ConcurrentLinkedQueue<>();

	private volatile boolean probeDue;

	private volatile boolean ending;

	private volatile boolean stopped;

	WaitingWorkers(LaneTurns.Share share, Executor threads) {
		this.share = share;
		this.threads = threads;
	}

	/**
	 * Requests a turn for a worker, and starts the worker on a thread once the turn is
	 * granted.
	 * @param endsWait whether the worker continues after a wait, and so may get a spare
	 * turn beyond the limit
	 */
	void start(Worker worker, boolean endsWait) {
		Turn turn = this.share.newTurn((granted) -> {
			this.requests.remove(granted);
			this.threads.execute(() -> worker.work(granted));
		});
		// Add the turn before reading the flags. expectProbe() and finish() set their
		// flag,
		// and then raise the rank of the added turns. So if they run concurrently and
		// miss
		// this turn, this method sees their flag.
		this.requests.add(turn);
		turn.request((endsWait || this.ending) ? Rank.ENDING : this.probeDue ? Rank.PROBE : Rank.ORDINARY);
	}

	/** Starts a worker when a stage has completed, or the lane has stopped. */
	void startAfter(CompletionStage<?> stage, Worker worker) {
		CompletableFuture<Void> wait = new CompletableFuture<>();
		this.waits.add(wait);
		wait.thenRun(() -> {
			this.waits.remove(wait);
			start(worker, true);
		});
		stage.whenComplete((result, failure) -> wait.complete(null));
		if (this.stopped) {
			wait.complete(null);
		}
	}

	boolean hasOpenRequest() {
		return !this.requests.isEmpty();
	}

	/**
	 * Lets the lane get its turns before the session's other lanes, until the lane's next
	 * handler call.
	 */
	void expectProbe() {
		this.probeDue = true;
		this.requests.forEach((turn) -> turn.request(Rank.PROBE));
	}

	void callBegins() {
		this.probeDue = false;
	}

	/**
	 * Lets the lane do its remaining work with spare turns, which exceed the limit, so
	 * that a stop or an edit does not wait for other lanes.
	 */
	void finish() {
		this.ending = true;
		this.requests.forEach((turn) -> turn.request(Rank.ENDING));
	}

	boolean mayCall(Turn turn) {
		return turn.counts() || this.ending;
	}

	/** Like {@link #finish}, and also ends the waits for futures. */
	void stop() {
		this.stopped = true;
		finish();
		this.waits.forEach((wait) -> wait.complete(null));
	}

}
