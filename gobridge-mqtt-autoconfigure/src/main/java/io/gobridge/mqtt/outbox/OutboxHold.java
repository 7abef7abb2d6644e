package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.Tenure;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and keeps the outbox, one tenure after the other, and reports what is wrong
 * with it.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class OutboxHold {

	/**
	 * How long to leave the outbox alone after a failure, or while another instance holds
	 * it.
	 */
	static final Duration PAUSE = Duration.ofSeconds(1);

	private final Outbox outbox;

	private final SessionLoop loop;

	private final SessionClock clock;

	private final OutboxCounts counts;

	private final Degradations degradations;

	/** Whether a tenure may begin: everything that the last one started is done. */
	private final BooleanSupplier ready;

	private final Runnable begun;

	private final Runnable lost;

	private volatile @Nullable Tenure tenure;

	private volatile @Nullable StoreException unreadable;

	private boolean asking;

	private long pausedUntil;

	/**
	 * Creates it.
	 * @param ready whether a tenure may begin
	 * @param begun run when one has begun
	 * @param lost run when another instance is found to hold the outbox
	 */
	OutboxHold(Outbox outbox, OutboxCounts counts, SessionLoop loop, SessionClock clock, Degradations degradations,
			BooleanSupplier ready, Runnable begun, Runnable lost) {
		this.outbox = outbox;
		this.counts = counts;
		this.loop = loop;
		this.clock = clock;
		this.degradations = degradations;
		this.ready = ready;
		this.begun = begun;
		this.lost = lost;
	}

	/**
	 * The current tenure, or {@code null} if there is none. Any thread.
	 */
	@Nullable Tenure current() {
		Tenure current = this.tenure;
		return (current != null && current.isValid()) ? current : null;
	}

	/**
	 * Why nothing can be sent or stored, if a later version has written the outbox.
	 */
	@Nullable StoreException unreadable() {
		return this.unreadable;
	}

	/**
	 * Resets the state before a start.
	 */
	void reset() {
		this.asking = false;
		this.pausedUntil = this.clock.nanoTime();
	}

	void end() {
		Tenure current = this.tenure;
		if (current != null) {
			current.end();
		}
	}

	void pause(Duration pause) {
		this.pausedUntil = this.clock.nanoTime() + pause.toNanos();
		this.loop.schedule(this::begin, pause);
	}

	void begin() {
		if (current() == null && this.pausedUntil - this.clock.nanoTime() <= 0 && this.ready.getAsBoolean()) {
			ask(this.outbox::hold);
		}
	}

	/**
	 * Keeps the outbox. Not called without a connection, so that an instance that has one
	 * can take over.
	 */
	void renew() {
		Tenure current = current();
		if (current != null && current.isRenewalDue()) {
			ask(this.outbox::renew);
		}
	}

	private void ask(Supplier<CompletableFuture<Boolean>> request) {
		if (this.asking) {
			return;
		}
		this.asking = true;
		long asked = this.clock.nanoTime();
		request.get().whenComplete((ours, thrown) -> this.loop.execute(() -> {
			this.asking = false;
			if (thrown != null) {
				failed(thrown);
			}
			else if (ours) {
				held(asked);
			}
			else {
				end();
				pause(PAUSE);
				this.lost.run();
			}
		}));
	}

	private void held(long asked) {
		Tenure current = current();
		if (current != null) {
			current.extend(asked);
		}
		else if (this.ready.getAsBoolean()) {
			this.tenure = new Tenure(this.clock::nanoTime, this.outbox.lease(), asked);
			this.begun.run();
		}
	}

	/**
	 * The store failed, so it is uncertain whether the outbox is still held.
	 */
	void failed(Throwable thrown) {
		Throwable failure = Futures.unwrap(thrown);
		this.counts.storeFailed();
		end();
		pause(PAUSE);
		String remedy = "Durable messages wait until it can be used.";
		if (failure instanceof StoreException known) {
			this.unreadable = (known.getKind() == StoreException.Kind.UNKNOWN_FORMAT) ? known : null;
			this.degradations.begin(ProblemKind.OUTBOX, "", known.getProblem(), remedy + " " + known.getRemedy());
		}
		else {
			this.degradations.begin(new Problem(ProblemKind.OUTBOX, "", "the outbox failed", remedy)
				.withDetail(failure.getClass().getName())
				.withExceptionText(failure.getMessage()));
		}
	}

	/**
	 * The store works again.
	 */
	void recovered() {
		this.unreadable = null;
		this.degradations.end(ProblemKind.OUTBOX, "");
	}

}
