package io.gobridge.mqtt.router;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.WriteFailure;
import io.gobridge.mqtt.router.RouterStatistics.DeadLetterOutcome;
import io.gobridge.mqtt.router.RouterStatistics.Event;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.Degradation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the dead letters of a session.
 * <p>
 * A store that fails may work again: the disk gets room, the database comes back. So the
 * write is retried, at growing intervals, as long as the broker waits for the
 * acknowledgement; otherwise only the end of the connection would bring the message
 * again.
 * <p>
 * A store that will never take a record is not asked again: the record is cut down to
 * what it accepts, and if that does not help either, the whole record goes to the reserve
 * store. If there is none, or it refuses too, the message is left to the broker, so that
 * the others can continue.
 * <p>
 * The session is degraded from the first failure until the store takes a record again, or
 * says that it works: there may be no other record for a long time.
 */
final class DeadLetterWrites {

	private static final Logger logger = LoggerFactory.getLogger(DeadLetterWrites.class);

	private static final Duration FIRST_DELAY = Duration.ofSeconds(1);

	private static final Duration LAST_DELAY = Duration.ofSeconds(30);

	private static final Duration LAST_PROBE_DELAY = Duration.ofMinutes(1);

	/** After this many refusals in a row, the reserve is used at once for a while. */
	private static final int REFUSALS = 3;

	private static final Duration AVOIDED = Duration.ofMinutes(1);

	/** QoS 0 has no window to bound it. */
	private static final int QOS0_AT_A_TIME = 256;

	private final String session;

	private final RouterPorts ports;

	private final DeadLetterStore store;

	private final @Nullable DeadLetterStore reserve;

	private final SessionLoop loop;

	private final SessionClock clock;

	private final RouterStatistics statistics;

	private final Supplier<@Nullable EpochRouter> current;

	private final Semaphore qos0 = new Semaphore(QOS0_AT_A_TIME);

	private final StoreWriteQueue queue;

	private final long bufferLimit;

	/**
	 * Whether a message was left to the broker, which redelivers it only on a new
	 * connection.
	 */
	private final AtomicBoolean left = new AtomicBoolean();

	/** Since the store last took a record. Two threads may count two refusals as one. */
	private volatile int refusals;

	private volatile long avoidedUntil;

	/** The store has failed in a way that may pass, and no write has succeeded since. */
	private volatile boolean failing;

	private final AtomicBoolean probing = new AtomicBoolean();

	DeadLetterWrites(RouterSettings settings, RouterPorts ports, DeadLetterStore store, SessionLoop loop,
			SessionClock clock, RouterStatistics statistics, Supplier<@Nullable EpochRouter> current) {
		this.session = settings.session();
		this.bufferLimit = settings.memory().bufferLimit();
		this.queue = new StoreWriteQueue(this.bufferLimit / 2);
		this.ports = ports;
		this.store = store;
		this.reserve = ports.reserveDeadLetters();
		this.loop = loop;
		this.clock = clock;
		this.statistics = statistics;
		this.current = current;
	}

	/**
	 * Creates the writer, if there is a store.
	 * @param ports has the stores, and the listener
	 * @param current the current connection
	 */
	static @Nullable DeadLetterWrites of(RouterSettings settings, RouterPorts ports, SessionLoop loop,
			SessionClock clock, RouterStatistics statistics, Supplier<@Nullable EpochRouter> current) {
		DeadLetterStore store = ports.deadLetters();
		return (store != null) ? new DeadLetterWrites(settings, ports, store, loop, clock, statistics, current) : null;
	}

	/**
	 * Begins a life of the session: the timers of the previous one are gone.
	 */
	void start() {
		this.probing.set(false);
	}

	/**
	 * Writes a record until it is written.
	 * @param letter creates the record, once
	 * @param owed whether it is worth trying further
	 * @return completes when the record is durable, on any thread; fails when it was
	 * given up
	 */
	CompletableFuture<DeadLetterMetadata> write(Supplier<DeadLetter> letter, BooleanSupplier owed) {
		return write(letter, owed, null);
	}

	/**
	 * Writes the record of a message that a handler had.
	 * @param context the context of the handler, in which the record is written
	 */
	CompletableFuture<DeadLetterMetadata> write(Supplier<DeadLetter> letter, BooleanSupplier owed,
			@Nullable AttemptContext context) {
		try {
			return new Write(letter.get(), owed, context).begin();
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	/**
	 * Writes what a route could not handle: until it is written, at QoS 0 once.
	 */
	CompletableFuture<DeadLetterMetadata> write(Route route, RoutedDelivery delivery, HandlingFailure failure,
			Instant failedAt) {
		Supplier<DeadLetter> letter = () -> letter(route, delivery, failure, failedAt);
		return (delivery.qos() == 0) ? writeOnce(letter, delivery.context())
				: write(letter, delivery::isOwed, delivery.context());
	}

	private static DeadLetter letter(Route route, RoutedDelivery delivery, HandlingFailure failure, Instant failedAt) {
		DeadLetter.Builder letter = DeadLetter.of(delivery.delivery(), failure.code(), failedAt)
			.route(route.id())
			.attempts(delivery.attempts());
		if (failure.cause() != null) {
			letter.exception(failure.cause());
		}
		if (failure.reason() != null) {
			letter.reason(failure.reason());
		}
		return letter.build();
	}

	/**
	 * Writes a record of a QoS 0 message: once, and not too many at a time.
	 */
	CompletableFuture<DeadLetterMetadata> writeOnce(Supplier<DeadLetter> letter, @Nullable AttemptContext context) {
		DeadLetter record;
		try {
			record = letter.get();
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
		// A large record counts as several, which bounds the bytes too.
		int permits = (int) Math.min(QOS0_AT_A_TIME,
				1 + InboundMemory.weight(record.delivery()) / (this.bufferLimit / QOS0_AT_A_TIME));
		if (!this.qos0.tryAcquire(permits)) {
			return CompletableFuture
				.failedFuture(new IllegalStateException("Too many dead letters of QoS 0 messages at a time"));
		}
		CompletableFuture<DeadLetterMetadata> written = write(() -> record, () -> false, context);
		written.whenComplete((metadata, failure) -> this.qos0.release(permits));
		return written;
	}

	private boolean isAvoided() {
		return this.reserve != null && this.refusals >= REFUSALS && this.clock.nanoTime() - this.avoidedUntil < 0;
	}

	private void succeeded() {
		this.failing = false;
		this.refusals = 0;
		this.ports.degradations().end(Degradation.Reason.DEAD_LETTERS, "");
		EpochRouter epoch = this.current.get();
		if (epoch != null && this.left.compareAndSet(true, false)) {
			this.ports.recovery().request(epoch.epoch(), RedeliverEnding.SPACING);
		}
	}

	private void probeUntilItWorks() {
		this.failing = true;
		if (this.probing.compareAndSet(false, true)) {
			probeAfter(new Backoff(FIRST_DELAY, LAST_PROBE_DELAY));
		}
	}

	private void probeAfter(Backoff backoff) {
		this.loop.schedule(() -> {
			if (!this.failing) {
				this.probing.set(false);
				return;
			}
			this.store.probe().whenComplete((works, failure) -> {
				if (failure != null) {
					probeAfter(backoff);
					return;
				}
				this.probing.set(false);
				// A store that refuses a record is working, and will keep refusing.
				if (this.failing) {
					succeeded();
				}
			});
		}, backoff.next());
	}

	/**
	 * Says what is wrong with a store.
	 * @param meanwhile what becomes of the messages in the meantime
	 */
	private void degraded(WriteFailure failure, String meanwhile) {
		this.ports.degradations()
			.begin(Degradation.Reason.DEAD_LETTERS, "", "dead letters cannot be written: " + failure.problem(),
					meanwhile + " " + failure.remedy());
	}

	/**
	 * One record on its way.
	 */
	private final class Write {

		private final DeadLetter record;

		private final BooleanSupplier owed;

		private final @Nullable AttemptContext context;

		private final Backoff backoff = new Backoff(FIRST_DELAY, LAST_DELAY);

		private final CompletableFuture<DeadLetterMetadata> written = new CompletableFuture<>();

		Write(DeadLetter record, BooleanSupplier owed, @Nullable AttemptContext context) {
			this.record = record;
			this.owed = owed;
			this.context = context;
		}

		CompletableFuture<DeadLetterMetadata> begin() {
			DeadLetterStore reserve = DeadLetterWrites.this.reserve;
			if (reserve != null && isAvoided()) {
				divert(reserve);
			}
			else {
				attempt(this.record);
			}
			return this.written;
		}

		/**
		 * @param form the record, or what is left of it
		 */
		private void attempt(DeadLetter form) {
			inContext(DeadLetterWrites.this.store, form).whenComplete((done, thrown) -> {
				if (thrown == null) {
					succeeded();
					kept(form, (form != this.record) ? DeadLetterOutcome.SHORTENED : DeadLetterOutcome.WRITTEN);
					return;
				}
				DeadLetterWrites.this.statistics.add(Event.STORE_FAILED);
				WriteFailure failure = WriteFailure.of(thrown);
				DeadLetter smaller = failure.tooLarge() ? form.smaller() : null;
				if (smaller != null) {
					attempt(smaller);
				}
				else if (failure.permanent()) {
					refused(failure);
				}
				else {
					failed(failure);
				}
			});
		}

		/** Applies to retries too, which run on the thread of the session. */
		private CompletableFuture<Void> inContext(DeadLetterStore store, DeadLetter form) {
			AttemptContext context = this.context;
			return DeadLetterWrites.this.queue.submit(InboundMemory.weight(form.delivery()), this.owed,
					() -> (context != null) ? context.call(() -> store.write(form)) : store.write(form));
		}

		private void refused(WriteFailure failure) {
			countFailure();
			DeadLetterWrites writes = DeadLetterWrites.this;
			writes.failing = false;
			writes.refusals++;
			writes.avoidedUntil = writes.clock.nanoTime() + AVOIDED.toNanos();
			DeadLetterStore reserve = writes.reserve;
			if (reserve != null) {
				degraded(failure, "Meanwhile they go to the embedded store.");
				divert(reserve);
			}
			else {
				leave(failure);
			}
		}

		/**
		 * Writes the whole record to the store in reserve.
		 */
		private void divert(DeadLetterStore reserve) {
			inContext(reserve, this.record).whenComplete((done, thrown) -> {
				if (thrown == null) {
					kept(this.record, DeadLetterOutcome.DIVERTED);
					return;
				}
				DeadLetterWrites.this.statistics.add(Event.STORE_FAILED);
				WriteFailure failure = WriteFailure.of(thrown);
				if (failure.permanent()) {
					countFailure();
					leave(failure);
				}
				else {
					failed(failure);
				}
			});
		}

		private void leave(WriteFailure failure) {
			degraded(failure, "These messages are left to the broker, unacknowledged, and all others are handled.");
			if (this.owed.getAsBoolean()) {
				DeadLetterWrites.this.left.set(true);
			}
			this.written.completeExceptionally(failure.cause());
		}

		private void kept(DeadLetter form, DeadLetterOutcome outcome) {
			DeadLetterMetadata metadata = form.metadata();
			DeadLetterWrites.this.statistics.deadLetter(metadata.route(), outcome);
			if (form.isCut()) {
				logger.debug("Session '{}': of dead letter {} the store takes {} of {} bytes of payload",
						DeadLetterWrites.this.session, metadata.id(), form.delivery().payload().length,
						metadata.payloadSize());
			}
			DeadLetterWrites.this.ports.deadLetterListener().deadLettered(metadata);
			this.written.complete(metadata);
		}

		private void countFailure() {
			DeadLetterWrites.this.statistics.deadLetter(this.record.metadata().route(), DeadLetterOutcome.FAILED);
		}

		private void failed(WriteFailure failure) {
			countFailure();
			degraded(failure, "Messages that cannot be handled stay unacknowledged, at QoS 0 they are dropped; "
					+ "the write is tried again.");
			probeUntilItWorks();
			if (!this.owed.getAsBoolean()) {
				this.written.completeExceptionally(failure.cause());
				return;
			}
			DeadLetterWrites.this.loop.schedule(this::again, this.backoff.next());
		}

		private void again() {
			if (this.owed.getAsBoolean()) {
				begin();
			}
			else {
				this.written
					.completeExceptionally(new IllegalStateException("The connection has ended: the broker keeps it"));
			}
		}

	}

}
