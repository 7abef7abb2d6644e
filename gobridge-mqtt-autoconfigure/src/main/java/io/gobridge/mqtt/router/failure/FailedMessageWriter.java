package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.WriteFailure;
import io.gobridge.mqtt.router.AttemptContext;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import org.jspecify.annotations.Nullable;

/**
 * Writes dead letters or stored retries, whose messages may be acknowledged only once the
 * record is stored.
 * <p>
 * A failed write is retried at growing intervals, as long as the broker waits for the
 * acknowledgement. Without these retries the message would be stuck, since the broker
 * redelivers it only on a new connection.
 * <p>
 * The session is degraded from the first failure until the store takes a record. The next
 * record may not come for a long time, so the writer also probes the store. A successful
 * {@link #probe} ends the degradation too, provided that no write is being retried.
 * <p>
 * A dead letter may first wait in the inbox.
 */
public abstract class FailedMessageWriter {

	private static final Duration FIRST_DELAY = Duration.ofSeconds(1);

	private static final String WAIT_IN_INBOX = "They wait in the inbox, and QoS 0 messages that bypass it are dropped; "
			+ "the write is tried again.";

	/**
	 * Limits the concurrent writes for QoS 0 messages, since no Receive Maximum limits
	 * the number of these messages.
	 */
	private static final int QOS0_AT_A_TIME = 256;

	final RouterContext context;

	private final Semaphore qos0 = new Semaphore(QOS0_AT_A_TIME);

	private final StoreWriteQueue queue;

	private final AtomicBoolean probing = new AtomicBoolean();

	/**
	 * The writes that are being retried. While there are any, a probe proves nothing: a
	 * full database may answer the probe, and still refuse the writes.
	 */
	private final Set<Write> retried = ConcurrentHashMap.newKeySet();

	/**
	 * Whether the store has had a temporary failure, and no write has succeeded since.
	 */
	private volatile boolean failing;

	FailedMessageWriter(RouterContext context) {
		this.context = context;
		this.queue = new StoreWriteQueue(context.settings().memory()::copyLimit);
	}

	/**
	 * Makes one attempt, which must end with {@link Write#complete}, {@link Write#retry}
	 * or {@link Write#giveUp}.
	 */
	abstract void attempt(Write write);

	/** Tests the store. The future succeeds if the store works. */
	abstract CompletableFuture<?> probe();

	/**
	 * The subject under which this store's problems are reported, to tell them from the
	 * problems of another store.
	 */
	abstract String subject();

	/** Whether the records are durable in the inbox while they wait for the store. */
	boolean isBuffered() {
		return false;
	}

	/** Whether the last write has ended with a temporary failure. */
	public boolean isFailing() {
		return this.failing;
	}

	/**
	 * Whether a record is being written whose message would not be redelivered, as at QoS
	 * 0.
	 */
	public boolean holdsOnlyCopies() {
		return this.qos0.availablePermits() < QOS0_AT_A_TIME;
	}

	/**
	 * Resets the state when the session starts, since the last stop has cancelled all
	 * timers.
	 */
	void start() {
		this.probing.set(false);
		this.retried.clear();
	}

	/**
	 * Writes a record, and retries after failures.
	 * @param letter creates the record, once
	 * @param owed whether the broker or inbox still waits for the message's outcome; the
	 * retries end once this returns {@code false}
	 * @param context the context of the handler that had the message, if any
	 * @return completes when the record is durable, on any thread; fails if the write is
	 * given up
	 */
	public CompletableFuture<DeadLetterMetadata> write(Supplier<DeadLetter> letter, BooleanSupplier owed,
			@Nullable AttemptContext context) {
		return writeToStore(letter, owed, context);
	}

	/**
	 * Like {@link #write}, but straight to the store, without passing through the inbox.
	 */
	public final CompletableFuture<DeadLetterMetadata> writeToStore(Supplier<DeadLetter> letter, BooleanSupplier owed,
			@Nullable AttemptContext context) {
		try {
			Write write = new Write(letter.get(), owed, null, context);
			attempt(write);
			return write.written;
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	/**
	 * Writes a record that would be lost if the write failed, because its message is not
	 * redelivered. The write is retried across reconnects, and even if the store refuses
	 * it, until the stop closes the stores.
	 */
	CompletableFuture<DeadLetterMetadata> writeUntilClosed(DeadLetter letter, OnlyCopyTracker tracker,
			AttemptContext context) {
		Write write = new Write(letter, () -> false, tracker, context);
		attempt(write);
		return write.written;
	}

	/**
	 * Makes a single attempt to write the record of a QoS 0 message. Fails at once if too
	 * many such writes are running.
	 */
	CompletableFuture<DeadLetterMetadata> writeOnce(Supplier<DeadLetter> letter, @Nullable AttemptContext context) {
		DeadLetter record;
		try {
			record = letter.get();
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
		// A large record takes several permits, so that the semaphore also limits the
		// bytes.
		int permits = (int) Math.min(QOS0_AT_A_TIME, 1 + InboundMemory.weight(record.delivery())
				/ (this.context.settings().memory().bufferLimit() / QOS0_AT_A_TIME));
		if (!this.qos0.tryAcquire(permits)) {
			return CompletableFuture
				.failedFuture(new IllegalStateException("Too many dead letters of QoS 0 messages at a time"));
		}
		CompletableFuture<DeadLetterMetadata> written = writeToStore(() -> record, () -> false, context);
		written.whenComplete((metadata, failure) -> this.qos0.release(permits));
		return written;
	}

	/** Called when the store has taken a record or answered a probe. */
	void succeeded() {
		this.failing = false;
		this.context.ports().degradations().end(ProblemKind.DEAD_LETTERS, subject());
	}

	/**
	 * Called when the store has permanently refused a record, which shows that the store
	 * is reachable.
	 */
	void refused() {
		this.failing = false;
	}

	void degraded(WriteFailure failure, String meanwhile) {
		String remedy = meanwhile + " " + failure.remedy();
		Throwable cause = failure.cause();
		if (failure.isClassified()) {
			degraded(failure.problem(), remedy, null);
		}
		else {
			// The exception's text is passed separately, since a custom store may quote
			// the record in it.
			degraded(cause.getClass().getName(), remedy, cause.getMessage());
		}
	}

	void degraded(String problem, String remedy, @Nullable String causeText) {
		this.context.ports()
			.degradations()
			.begin(new Problem(ProblemKind.DEAD_LETTERS, subject(), "dead letters cannot be written", remedy)
				.withDetail(problem)
				.withExceptionText(causeText));
	}

	private void probeAfter(Backoff backoff) {
		this.context.loop().schedule(() -> {
			if (!this.failing) {
				this.probing.set(false);
				return;
			}
			probe().whenComplete((works, failure) -> {
				if (failure != null || !this.retried.isEmpty()) {
					probeAfter(backoff);
					return;
				}
				this.probing.set(false);
				// If the store has permanently refused a record meanwhile, "failing" is
				// false and the session stays degraded. A successful probe does not show
				// that the store accepts records again.
				if (this.failing) {
					succeeded();
				}
			});
		}, backoff.next());
	}

	/** The write of one record, across all its attempts. */
	final class Write {

		final DeadLetter record;

		final BooleanSupplier owed;

		/**
		 * If set, the write is retried after any failure until this tracker closes,
		 * whatever {@link #owed} says.
		 */
		private final @Nullable OnlyCopyTracker tracker;

		private final @Nullable AttemptContext handler;

		private final Backoff backoff = new Backoff(FIRST_DELAY, Backoff.LONGEST_IN_OUTAGE);

		private final CompletableFuture<DeadLetterMetadata> written = new CompletableFuture<>();

		private Write(DeadLetter record, BooleanSupplier owed, @Nullable OnlyCopyTracker tracker,
				@Nullable AttemptContext handler) {
			this.record = record;
			this.owed = owed;
			this.tracker = tracker;
			this.handler = handler;
		}

		/**
		 * Hands the record, or a shortened form of it, to a store, in the context of the
		 * message's handler.
		 */
		void submit(Function<DeadLetter, CompletableFuture<Void>> store, DeadLetter form, Runnable onSuccess,
				Consumer<WriteFailure> onFailure) {
			AttemptContext handler = this.handler;
			FailedMessageWriter.this.queue
				.submit(InboundMemory.weight(form.delivery()), this.owed,
						() -> (handler != null) ? handler.call(() -> store.apply(form)) : store.apply(form))
				.whenComplete((done, thrown) -> {
					if (thrown == null) {
						onSuccess.run();
					}
					else {
						onFailure.accept(WriteFailure.of(thrown));
					}
				});
		}

		void complete(DeadLetterMetadata metadata) {
			this.written.complete(metadata);
		}

		/**
		 * Fails a write that no store will accept, so that other messages can continue.
		 * If the write has a {@link #tracker} that is not closed yet, the write is
		 * retried instead.
		 */
		void giveUp(WriteFailure failure) {
			degraded(failure, isBuffered() ? WAIT_IN_INBOX
					: "These messages are left to the broker, unacknowledged, and all others are handled.");
			scheduleIf(insists(), failure);
		}

		/**
		 * Reports a temporary failure, and schedules another attempt if the record is
		 * still needed.
		 */
		void retry(WriteFailure failure) {
			degraded(failure,
					isBuffered() ? WAIT_IN_INBOX
							: "Messages that cannot be handled stay unacknowledged, at QoS 0 they are dropped; "
									+ "the write is tried again.");
			FailedMessageWriter.this.failing = true;
			if (FailedMessageWriter.this.retried.add(this)) {
				this.written.whenComplete((metadata, unwritten) -> FailedMessageWriter.this.retried.remove(this));
			}
			if (FailedMessageWriter.this.probing.compareAndSet(false, true)) {
				probeAfter(new Backoff(FIRST_DELAY, Backoff.LONGEST_IN_OUTAGE));
			}
			scheduleIf(isWanted(), failure);
		}

		private boolean isWanted() {
			return this.owed.getAsBoolean() || insists();
		}

		private boolean insists() {
			return this.tracker != null && !this.tracker.isClosed();
		}

		private void scheduleIf(boolean wanted, WriteFailure failure) {
			SessionLoop loop = FailedMessageWriter.this.context.loop();
			if (!wanted) {
				this.written.completeExceptionally(failure.cause());
			}
			else if (this.tracker != null) {
				this.tracker.scheduleUntilClosed(loop, this::again, this.backoff.next());
			}
			else {
				loop.schedule(this::again, this.backoff.next());
			}
		}

		private void again() {
			if (isWanted()) {
				attempt(this);
			}
			else {
				this.written
					.completeExceptionally(new IllegalStateException("The connection has ended: the broker keeps it"));
			}
		}

	}

}
