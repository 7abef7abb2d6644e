package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.deadletter.AbandonedRedriveException;
import io.gobridge.mqtt.deadletter.CauseChain;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.deadletter.StoredRetry;
import io.gobridge.mqtt.deadletter.UnnotedRedriveException;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.FailureVerdict;
import io.gobridge.mqtt.router.dispatch.OpenRedeliveries;
import io.gobridge.mqtt.router.dispatch.RedriveSource;
import io.gobridge.mqtt.router.dispatch.ReplayRecorder;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RouteTable;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.support.ErrorReplies;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Overdraft;
import io.gobridge.mqtt.runtime.RetriedWrite;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Hands messages that were stored for later to their routes again, each only once at a
 * time and on the lane of its topic, and decides what follows.
 * <p>
 * A message is taken for a limited time, which is extended as long as this process has
 * it. What is under way when the process dies is due again when that time is over.
 */
public final class StoredRetries {

	/** How long nobody else gets a message that was taken. */
	static final Duration TAKEN_FOR = Duration.ofMinutes(1);

	/**
	 * The longest time between two checks; several must fit into the time above.
	 */
	public static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

	private static final Duration SHORTEST_WAIT = Duration.ofMillis(10);

	private static final int AT_A_TIME = 16;

	private static final Logger logger = LoggerFactory.getLogger(StoredRetries.class);

	private final String session;

	private final RetryLater later;

	private final RetryStore store;

	private final @Nullable DeadLetterWriter deadLetters;

	private final FailedMessageWriter writer;

	private final Supplier<RouteTable> routes;

	private final OpenRedeliveries redeliveries;

	private final SessionLoop loop;

	private final SessionClock clock;

	private final RouterStatistics statistics;

	private final ErrorReplies errorReplies;

	private final FailureLog log;

	private final BooleanSupplier ours;

	private final Map<String, StoredRetry> underWay = new ConcurrentHashMap<>();

	/** The decisions and writes that have begun and not ended. */
	private final Set<CompletableFuture<?>> unfinished = ConcurrentHashMap.newKeySet();

	private final AtomicLong records = new AtomicLong();

	/** The loan for the large messages that are under way, or being taken. */
	private final Overdraft.Account overdraft = Overdraft.RETRIES.newAccount();

	private final Runnable retryOverdraft = this::lookSoon;

	private volatile boolean stopped = true;

	/** A route stores what fails, here or in another process. */
	private volatile boolean expected;

	/** Touched by the thread of the session, like the fields below. */
	private SessionLoop.@Nullable Cancellable next;

	private long nextAt;

	/** The last look has left something that was due. */
	private boolean more;

	/** One look at a time, or each would take a full page. */
	private boolean looking;

	private boolean lookAgain;

	/**
	 * Creates it without looking into the store.
	 * @param deadLetters writes what is given up
	 * @param routes the routes whose filters match a topic, with what is paused
	 */
	public StoredRetries(RouterContext context, RetryLater later, @Nullable DeadLetterWriter deadLetters,
			Supplier<RouteTable> routes, OpenRedeliveries redeliveries, FailureLog log) {
		this.redeliveries = redeliveries;
		this.session = context.settings().session();
		this.later = later;
		this.store = later.store();
		this.deadLetters = deadLetters;
		this.routes = routes;
		this.loop = context.loop();
		this.clock = context.clock();
		this.statistics = context.statistics();
		this.errorReplies = context.ports().errorReplies();
		this.log = log;
		this.ours = context.ports().ours();
		this.writer = new Writer(context);
	}

	/** Writes what failed to the place where it waits. */
	public FailedMessageWriter writer() {
		return this.writer;
	}

	/** A route stores what fails: others may have left something of it. */
	public void expect() {
		this.expected = true;
	}

	/** The session is connected, and has its routes. */
	public void begin() {
		if (this.stopped) {
			this.stopped = false;
			this.unfinished.clear();
			this.writer.start();
			this.loop.execute(() -> {
				// The timers of an earlier life are gone.
				this.next = null;
				this.looking = false;
				look();
			});
		}
	}

	/** Begins with no further message. */
	public void stop() {
		this.stopped = true;
		this.overdraft.lowerTo(0);
	}

	/**
	 * Whether the store is told all that is known. Otherwise a stop would leave a message
	 * taken: it would wait a minute, and be handled again even if it has succeeded.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	public boolean isIdle() {
		boolean taking = this.looking && this.records.get() > 0;
		return !taking && this.unfinished.isEmpty();
	}

	private <T> CompletableFuture<T> track(CompletableFuture<T> step) {
		this.unfinished.add(step);
		step.whenComplete((none, failure) -> this.unfinished.remove(step));
		return step;
	}

	boolean hasRoom() {
		return this.later.delays().maxRetries() > 0 && this.records.get() < this.later.maxRecords();
	}

	/** How many messages wait for another attempt, as far as is known. */
	public long records() {
		return this.records.get();
	}

	/**
	 * When the oldest stored message was received, or the epoch if there may be one that
	 * cannot be read. Waits for the store.
	 */
	public Optional<Instant> oldestArrival() {
		return this.store.oldestArrival()
			.orTimeout(LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS)
			.exceptionally(
					(failure) -> (this.expected || records() > 0) ? Optional.of(Instant.EPOCH) : Optional.empty())
			.join();
	}

	/**
	 * Stores a message that has failed.
	 */
	private CompletableFuture<Void> add(DeadLetter message) {
		Duration delay = this.later.delays().initialInterval();
		return this.store.add(message, this.clock.now().plus(delay)).thenRun(() -> {
			this.records.incrementAndGet();
			this.loop.execute(() -> lookIn(delay));
		}).whenComplete((none, failure) -> {
			if (failure != null) {
				this.statistics.add(Event.STORE_FAILED);
			}
		});
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void lookIn(Duration wait) {
		Duration delay = (wait.compareTo(LONGEST_WAIT) > 0) ? LONGEST_WAIT
				: (wait.compareTo(SHORTEST_WAIT) < 0) ? SHORTEST_WAIT : wait;
		long at = this.clock.nanoTime() + delay.toNanos();
		if (this.next != null) {
			if (this.nextAt - at <= 0) {
				return;
			}
			this.next.cancel();
		}
		this.nextAt = at;
		this.next = this.loop.schedule(this::look, delay);
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void look() {
		this.next = null;
		if (this.stopped) {
			return;
		}
		if (!this.ours.getAsBoolean()) {
			// They are for the instance that leads.
			lookIn(LONGEST_WAIT);
			return;
		}
		this.lookAgain = this.looking;
		if (this.looking) {
			return;
		}
		this.looking = true;
		Instant now = this.clock.now();
		Instant until = now.plus(TAKEN_FOR);
		RouterSettings.Retry delays = this.later.delays();
		Instant latest = now.plus(Collections.max(List.of(TAKEN_FOR, delays.initialInterval(), delays.maxInterval())));
		long bytes = this.underWay.values().stream().mapToLong(StoredRetry::bytes).sum();
		int room = (bytes < RetryStore.PAGE_BYTES) ? AT_A_TIME - this.underWay.size() : 0;
		// First, or what is under way could be due as well after the clock was set.
		CompletableFuture<Void> kept = this.underWay.isEmpty() ? CompletableFuture.completedFuture(null)
				: this.store.keep(this.underWay.values(), until);
		kept.thenCompose((none) -> this.store.take(now, until, latest, room, this::borrow))
			.whenComplete((taken, failure) -> this.loop.execute(() -> {
				this.looking = false;
				if (taken != null) {
					looked(taken, now);
				}
				else if (this.expected || this.records.get() > 0) {
					this.statistics.add(Event.STORE_FAILED);
					this.log.retriesUnread(failure);
					lookIn(LONGEST_WAIT);
				}
				else {
					// There may be no table, so stay quiet; there may be retries, so go
					// on.
					logger.debug("Session '{}': no messages for later can be read", this.session, failure);
					lookIn(LONGEST_WAIT);
				}
				repay();
			}));
	}

	private boolean borrow(long bytes) {
		boolean room = !Overdraft.isLarge(bytes) || this.overdraft.tryTake(bytes, this.retryOverdraft);
		if (this.stopped) {
			this.overdraft.lowerTo(0);
		}
		return room;
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void repay() {
		if (!this.looking) {
			this.overdraft.lowerTo(
					this.underWay.values().stream().mapToLong(StoredRetry::bytes).filter(Overdraft::isLarge).sum());
		}
	}

	private void lookSoon() {
		if (!this.stopped) {
			this.loop.execute(() -> lookIn(Duration.ZERO));
		}
	}

	private void looked(RetryStore.Taken taken, Instant now) {
		this.records.set(taken.records());
		taken.messages().forEach(this::retry);
		Instant due = taken.nextDue();
		this.more = due != null && !due.isAfter(now);
		if (this.lookAgain) {
			lookIn(Duration.ZERO);
		}
		else if (taken.records() > 0 || this.store.isShared()) {
			lookIn((due != null && !this.more) ? Duration.between(now, due) : LONGEST_WAIT);
		}
	}

	private void retry(StoredRetry stored) {
		DeadLetterMetadata metadata = stored.message().metadata();
		RouteTable table = this.routes.get();
		List<RouteDispatch> matching = table.matching(metadata.topic(), metadata.route());
		String id = RouteSuccessor.of(metadata.route(), matching);
		// It may have been stored under an earlier name of the session or route.
		StoredRetry message = new StoredRetry(stored.message().reassign(this.session, id), stored.retries(),
				stored.taken());
		RouteDispatch route = matching.stream()
			.filter((subscriber) -> subscriber.route().id().equals(id))
			.findFirst()
			.orElse(null);
		this.underWay.put(message.id(), message);
		if (this.stopped) {
			release(message, Duration.ZERO);
		}
		else if (route == null && table.awaited().includes(String.valueOf(id))) {
			release(message, LONGEST_WAIT);
		}
		else if (route == null) {
			this.log.unclaimed(metadata.route(), metadata.topic());
			later(message, message.message());
		}
		else if (table.isAnyPaused(List.of(route))) {
			release(message, LONGEST_WAIT);
		}
		else {
			RedriveSource
				.begin(this.redeliveries, message.id(), message.message().delivery(), metadata.attempts(), route)
				.whenComplete((none, failure) -> ended(message, route, failure));
		}
	}

	private void ended(StoredRetry message, RouteDispatch route, @Nullable Throwable thrown) {
		if (thrown == null || Futures.unwrap(thrown) instanceof UnnotedRedriveException) {
			handled(message, route, thrown == null);
			return;
		}
		Throwable failure = Futures.unwrap(thrown);
		if (failure instanceof AbandonedRedriveException abandonment) {
			skipped(message, route.route(), abandonment);
			return;
		}
		if (!(failure instanceof RedriveException undecided)) {
			CompletableFuture<FailureVerdict> decided = new CompletableFuture<>();
			track(decided.thenAccept((verdict) -> {
				if (verdict instanceof FailureVerdict.Leave) {
					release(message, Duration.ZERO);
				}
				else if (verdict instanceof FailureVerdict.AwaitOutage) {
					this.log.log(Level.WARN, route.route(), message.message().delivery(), HandlingFailure.of(failure),
							"waits in the store for the outage to end", "waited for an outage to end");
					release(message, Outages.LONGEST_DELAY);
				}
				else {
					failed(message, route, HandlingFailure.of(failure),
							(verdict instanceof FailureVerdict.GiveUp last) ? last.end() : MqttFailureDecision.RETRY);
				}
			}));
			route.failures().decideLater(message.message(), failure, decided::complete);
			return;
		}
		switch (undecided.reason()) {
			case REJECTED -> failed(message, route, HandlingFailure.rejected(String.valueOf(undecided.getMessage())),
					MqttFailureDecision.DEAD_LETTER);
			case POSTPONED -> failed(message, route, HandlingFailure.leftByHandler(), MqttFailureDecision.RETRY_LATER);
			case NO_ROUTE, STOPPED -> release(message, Duration.ZERO);
		}
	}

	/**
	 * A retry stays in its store until the inbox has stored its note, or a crash would
	 * hide it from replays. It is handled again only if the inbox closes before that.
	 */
	private void handled(StoredRetry message, RouteDispatch dispatch, boolean noted) {
		if (noted) {
			remove(message);
			return;
		}
		ReplayRecorder replays = dispatch.replays();
		end(message, () -> replays.storeNotes()
			.thenCompose((stored) -> stored ? delete(message) : postpone(message, Duration.ZERO)));
	}

	/** Like any message that an operator skips, it becomes a dead letter. */
	private void skipped(StoredRetry message, Route route, AbandonedRedriveException abandonment) {
		DeadLetter skipped = CauseChain.skippedAt(message.message()
			.failedAgain(DeadLetterCode.SKIPPED, null, "an operator has skipped this message", this.clock.now()),
				abandonment.handlerStack());
		DeadLetterWriter writes = this.deadLetters;
		if (writes != null) {
			writes.whenStored(message.id()).thenRun(() -> {
				abandonment.kept().complete(null);
				abandonment.lateEnd().thenAccept((text) -> writes.noteLateEnd(message.id(), text));
			});
		}
		keep(message, skipped, (metadata) -> {
			route.registration().countDeadLettered();
			this.statistics.failed(route.id(), RouterStatistics.FailureOutcome.DEAD_LETTERED);
			this.errorReplies.givenUp(skipped.delivery(), DeadLetterCode.SKIPPED, Runnable::run);
		});
	}

	@RunsOn(RunsOn.Kind.HANDLER)
	private void failed(StoredRetry message, RouteDispatch dispatch, HandlingFailure failure,
			MqttFailureDecision decision) {
		Route route = dispatch.route();
		DeadLetter failed = message.message()
			.failedAgain(failure.code(), failure.cause(), failure.reason(), this.clock.now());
		switch (decision) {
			case DROP -> {
				givenUp(failed, route, failure, RouterStatistics.FailureOutcome.DROPPED, "is dropped", "were dropped");
				remove(message);
			}
			case DUPLICATE -> {
				route.registration().countDuplicate();
				// An earlier attempt may have written the row.
				dispatch.replays()
					.redriven(failed.delivery())
					.whenComplete((none, unnoted) -> handled(message, dispatch, unnoted == null));
			}
			case DEAD_LETTER -> giveUp(message, failed, dispatch, failure);
			case DEFAULT, RETRY, REDELIVER, RETRY_LATER -> {
				if (isLast(message)) {
					giveUp(message, failed, dispatch, failure);
				}
				else {
					this.log.log(Level.WARN, route, failed.delivery(), failure, "is tried again later",
							"were tried again later");
					later(message, failed);
				}
			}
		}
	}

	private boolean isLast(StoredRetry message) {
		return message.retries() + 1 >= this.later.delays().maxRetries();
	}

	/**
	 * One more retry is counted, even if there was nobody to handle it: it does not wait
	 * forever for a route that is gone.
	 */
	private void later(StoredRetry message, DeadLetter failed) {
		if (isLast(message)) {
			keep(message, failed, this.log::unclaimedGivenUp);
			return;
		}
		Instant due = this.clock.now().plus(this.later.delays().delayAfter(message.retries() + 2));
		end(message, () -> this.store.failed(message, failed, due));
	}

	private void giveUp(StoredRetry message, DeadLetter failed, RouteDispatch dispatch, HandlingFailure failure) {
		Route route = dispatch.route();
		if (dispatch.failures().exceedsHourlyLimit(failed.delivery(), failure.code(), failure.cause())) {
			this.statistics.overHourlyLimit(route.id(), failed.delivery().topic());
			answer(failed, route, failure);
			remove(message);
			return;
		}
		keep(message, failed, (metadata) -> {
			route.registration().countDeadLettered();
			givenUp(failed, route, failure, RouterStatistics.FailureOutcome.DEAD_LETTERED,
					"is dead letter " + metadata.id(), "became dead letters");
		});
	}

	private void givenUp(DeadLetter failed, Route route, HandlingFailure failure,
			RouterStatistics.FailureOutcome outcome, String end, String ends) {
		this.log.log(Level.ERROR, route, failed.delivery(), failure, end, ends);
		this.statistics.failed(route.id(), outcome);
		answer(failed, route, failure);
	}

	private void answer(DeadLetter failed, Route route, HandlingFailure failure) {
		this.errorReplies.givenUp(failed.delivery(), failure.code(),
				route.context().on(failed.delivery().topic())::run);
	}

	/**
	 * Makes it a dead letter with the same identifier, so that there is only one even if
	 * the process dies before it is removed here.
	 */
	private void keep(StoredRetry message, DeadLetter failed, Consumer<DeadLetterMetadata> kept) {
		DeadLetterWriter writes = this.deadLetters;
		if (writes == null) {
			release(message, LONGEST_WAIT);
			return;
		}
		track(writes.write(() -> failed, () -> !this.stopped, null).whenComplete((metadata, unwritten) -> {
			if (metadata == null) {
				release(message, this.later.delays().maxInterval());
				return;
			}
			kept.accept(metadata);
			remove(message);
		}));
	}

	private void remove(StoredRetry message) {
		end(message, () -> delete(message));
	}

	private CompletableFuture<Void> delete(StoredRetry message) {
		return this.store.remove(message.id()).thenRun(this.records::decrementAndGet);
	}

	/** Nothing was decided about it. */
	private void release(StoredRetry message, Duration delay) {
		end(message, () -> postpone(message, delay));
	}

	private CompletableFuture<Void> postpone(StoredRetry message, Duration delay) {
		return this.store.keep(List.of(message), this.clock.now().plus(delay));
	}

	/**
	 * Writes down what comes next. As long as that fails it stays under way here, so that
	 * what was handled is not handled again.
	 */
	private void end(StoredRetry message, Supplier<CompletableFuture<Void>> change) {
		new RetriedWrite<>(() -> track(change.get()), (failure, first) -> {
			if (this.stopped) {
				return false;
			}
			this.statistics.add(Event.STORE_FAILED);
			this.log.retriesUnread(failure);
			return true;
		}, (next) -> this.loop.schedule(next, LONGEST_WAIT)).start().whenComplete((none, failure) -> {
			this.underWay.remove(message.id());
			this.loop.execute(() -> {
				repay();
				if ((this.more || this.looking) && !this.stopped) {
					lookIn(Duration.ZERO);
				}
			});
		});
	}

	/** Never cuts a record to fit, since its message will be handled again. */
	private final class Writer extends FailedMessageWriter {

		Writer(RouterContext context) {
			super(context);
		}

		@Override
		void attempt(Write write) {
			write.submit(StoredRetries.this::add, write.record, () -> {
				succeeded();
				write.complete(write.record.metadata());
			}, (failure) -> {
				if (failure.permanent()) {
					refused();
					write.giveUp(failure);
				}
				else {
					write.retry(failure);
				}
			});
		}

		@Override
		String subject() {
			return "retries";
		}

		@Override
		CompletableFuture<?> probe() {
			return StoredRetries.this.store.take(Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, 0);
		}

	}

}
