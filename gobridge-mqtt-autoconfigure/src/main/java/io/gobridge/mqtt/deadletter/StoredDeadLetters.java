package io.gobridge.mqtt.deadletter;

import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

import io.gobridge.mqtt.deadletter.DeadLetterRun.Action;
import io.gobridge.mqtt.deadletter.DeadLetterRun.State;
import io.gobridge.mqtt.deadletter.Redrive.Role;
import io.gobridge.mqtt.deadletter.RedriveResult.Outcome;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.SmartLifecycle;

/**
 * The dead letters of the given stores. Its lifecycle is there for the run, which stops
 * before the sessions do, so that handled dead letters can still be deleted.
 */
public final class StoredDeadLetters implements MqttDeadLetters, SmartLifecycle {

	/** Why a second run is refused. */
	public static final String RUN_UNDER_WAY = "There is a run already: wait for its end or stop it";

	private static final Logger logger = LoggerFactory.getLogger(StoredDeadLetters.class);

	private final DeadLetterCatalog catalog;

	private final DeadLetterRedriver redriver;

	private final Predicate<String> isRemoved;

	private final Executor threads;

	private final InstantSource clock;

	private final LongSupplier nanoTime;

	private final ReentrantLock lock = new ReentrantLock();

	private volatile @Nullable BulkRun run;

	/**
	 * Creates an instance that can redrive to other routes. Touches no store.
	 * @param stores the stores that can be read
	 * @param sessions the sessions that take dead letters again
	 * @param isRemoved whether a session may be one that is no longer provided. The last
	 * run shows nothing of it, since any replica may erase it without telling the others
	 * @param routes finds the routes that match a topic, as session names by route id
	 * @param topicFilters parses a topic filter
	 * @param threads threads that may block
	 * @param clock the wall clock
	 * @param nanoTime the monotonic clock
	 */
	public StoredDeadLetters(Collection<DeadLetterStore> stores, SessionSet<RedriveTarget> sessions,
			Predicate<String> isRemoved, Function<String, Map<String, String>> routes,
			Function<String, Predicate<String>> topicFilters, Executor threads, InstantSource clock,
			LongSupplier nanoTime) {
		this.catalog = new DeadLetterCatalog(stores, topicFilters);
		this.redriver = new DeadLetterRedriver(sessions, routes, threads, clock);
		this.isRemoved = isRemoved;
		this.threads = threads;
		this.clock = clock;
		this.nanoTime = nanoTime;
	}

	@Override
	public List<DeadLetterMetadata> list(DeadLetterFilter filter, @Nullable String after, int limit) {
		return search(DeadLetterQuery.of(filter), after, limit);
	}

	@Override
	public List<DeadLetterMetadata> search(DeadLetterQuery query, @Nullable String after, int limit) {
		return this.catalog.list(query, after, limit);
	}

	@Override
	public List<DeadLetterGroup> summary(DeadLetterQuery query) {
		return this.catalog.groups(query);
	}

	@Override
	public DeadLetterTopics topics(DeadLetterQuery query, int limit) {
		return this.catalog.topics(query, limit);
	}

	@Override
	public Map<String, FailedRedrive> lastRedrives(Collection<String> ids) {
		return this.catalog.lastRedrives(ids);
	}

	@Override
	public long count(DeadLetterQuery query) {
		return this.catalog.count(query);
	}

	@Override
	public Optional<DeadLetter> find(String id) {
		return this.catalog.find(id).map(DeadLetterCatalog.Found::deadLetter);
	}

	@Override
	public long count() {
		return this.catalog.count();
	}

	@Override
	public boolean delete(String id) {
		return this.catalog.delete(List.of(id)) > 0;
	}

	@Override
	public CompletableFuture<RedriveResult> redrive(String id) {
		return redrive(id, null);
	}

	@Override
	public CompletableFuture<RedriveResult> redrive(String id, @Nullable String targetRoute) {
		return redriveOne(id, targetRoute, null);
	}

	@Override
	public CompletableFuture<RedriveResult> redriveCorrected(String id, byte[] payload, @Nullable String targetRoute) {
		return redriveOne(id, targetRoute, (original) -> Correction.ofBytes(payload.clone(), original));
	}

	@Override
	public CompletableFuture<RedriveResult> redriveCorrectedText(String id, String text, @Nullable String targetRoute) {
		return redriveOne(id, targetRoute, (original) -> Correction.ofText(text, original));
	}

	/** Whether a handler has the dead letter now. */
	boolean isBeingRedriven(String id) {
		return this.redriver.isRunning(id);
	}

	private CompletableFuture<RedriveResult> redriveOne(String id, @Nullable String targetRoute,
			@Nullable Function<MqttDelivery, Correction> correction) {
		return this.catalog.find(id)
			.map((found) -> this.redriver
				.redrive(found, targetRoute,
						(correction != null) ? correction.apply(found.deadLetter().delivery()) : null)
				.whenComplete((result, ex) -> log(found.deadLetter(), result, correction != null)))
			.map((redrive) -> Futures.completingOn(CallerThreads.SINGLE_USE, redrive))
			.orElseGet(() -> CompletableFuture.completedFuture(new RedriveResult(id, Outcome.NOT_FOUND, null, null)));
	}

	private static void log(DeadLetter deadLetter, RedriveResult result, boolean corrected) {
		if (result.failure() instanceof StandbyException) {
			return;
		}
		String redriven = deadLetter + " was redriven" + (corrected ? " with a corrected payload" : "");
		switch (result.outcome()) {
			case HANDLED -> logger.info("{} and handled", redriven);
			case NOT_DELETED -> logger.error("{}: {}", redriven, result.message());
			default -> logger.warn("{} and could not be handled; it stays where it is: {}", redriven, result.message(),
					result.failure());
		}
	}

	@Override
	public CompletableFuture<DeadLetterRun> redriveAll(DeadLetterFilter filter, int perSecond) {
		return redriveAll(filter, perSecond, null);
	}

	@Override
	public CompletableFuture<DeadLetterRun> redriveAll(DeadLetterFilter filter, int perSecond,
			@Nullable String targetRoute) {
		return redriveMatching(DeadLetterQuery.of(filter), perSecond, targetRoute);
	}

	@Override
	public CompletableFuture<DeadLetterRun> redriveMatching(DeadLetterQuery query, int perSecond,
			@Nullable String targetRoute) {
		return begin(Action.REDRIVE, query, perSecond, targetRoute);
	}

	@Override
	public CompletableFuture<DeadLetterRun> deleteAll(DeadLetterFilter filter, int perSecond) {
		return deleteMatching(DeadLetterQuery.of(filter), perSecond);
	}

	@Override
	public CompletableFuture<DeadLetterRun> deleteMatching(DeadLetterQuery query, int perSecond) {
		return begin(Action.DELETE, query, perSecond, null);
	}

	private CompletableFuture<DeadLetterRun> begin(Action action, DeadLetterQuery query, int perSecond,
			@Nullable String targetRoute) {
		if (perSecond < 1) {
			throw new IllegalArgumentException("The rate is " + perSecond + " a second; it must be 1 or more");
		}
		// Counts before the stores are held, and fails here if the topic filter is
		// invalid.
		BulkRun run = new BulkRun(this.catalog, this.redriver, targetRoute, action, query, perSecond, this.clock,
				this.nanoTime);
		this.lock.lock();
		try {
			if (isRunning()) {
				throw new IllegalStateException(RUN_UNDER_WAY);
			}
			if (action == Action.REDRIVE) {
				refuseIfPaused(run, targetRoute != null || query.filter().route() != null, targetRoute);
			}
			admit(run, action == Action.REDRIVE, query.filter().session(), targetRoute);
			this.run = run;
			logger.info("{} the selected dead letters, {} in all. The console and the endpoint mqttdeadletters "
					+ "show the progress, and can stop it", verb(action), run.progress(this.isRemoved).total());
			this.threads.execute(run);
			return Futures.completingOn(CallerThreads.SINGLE_USE,
					run.ended().whenComplete((result, ex) -> log(result)));
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * Refuses a redrive that has only paused routes to go to. If it has others too, it
	 * runs, so that one paused route does not hold up the dead letters of all.
	 * @param hasOneRoute whether the first dead letter can stand for the others
	 */
	private void refuseIfPaused(BulkRun run, boolean hasOneRoute, @Nullable String targetRoute) {
		Optional<RedriveException> refusal = run.candidates()
			.findFirst()
			.flatMap((first) -> this.redriver.pausedRefusal(first, targetRoute));
		if (refusal.isPresent() && (hasOneRoute
				|| run.candidates().allMatch((each) -> this.redriver.pausedRefusal(each, targetRoute).isPresent()))) {
			throw new IllegalStateException(refusal.get().getMessage());
		}
	}

	/** Holds the stores for a run, and leaves out what only another instance can do. */
	private void admit(BulkRun run, boolean redrives, @Nullable String session, @Nullable String targetRoute) {
		boolean divided = redrives && (this.redriver.hasRole(Role.FOLLOWER) || this.redriver.hasRole(Role.STANDBY));
		boolean holds = !divided || !this.redriver.takesOnlyOwnSessions(session);
		boolean admitted = false;
		try {
			if (holds && !this.catalog.beginHold()) {
				throw new IllegalStateException(
						"Another instance has a run on this store: wait for its end, or stop it there");
			}
			// The share of one of several leaders may well be empty.
			if (divided && !run.restrictTo(this.redriver.share(targetRoute, holds), holds)
					&& !this.redriver.hasRole(Role.LEADER)) {
				throw new IllegalStateException("This instance stands by for the sessions of these dead letters. "
						+ "Redrive them on the instance that is active");
			}
			admitted = true;
		}
		finally {
			if (!admitted) {
				this.catalog.release();
			}
		}
	}

	private static void log(DeadLetterRun run) {
		String text = "{} dead letters has ended ({}): {} succeeded, {} failed and stay in the store{}{}";
		Object[] arguments = { verb(run.action()), run.state(), run.succeeded(), run.failed(),
				(run.message() != null) ? ". " + run.message() : "",
				(run.keyReusedLeft() > 0) ? ". It left " + run.keyReusedLeft()
						+ " with the code KEY_REUSED alone; to redrive those, name that code" : "" };
		if (run.failed() > 0 || run.state() == State.FAILED) {
			logger.warn(text, arguments);
		}
		else {
			logger.info(text, arguments);
		}
	}

	private static String verb(Action action) {
		return (action == Action.DELETE) ? "Deleting" : "Redriving";
	}

	@Override
	public Optional<DeadLetterRun> lastRun() {
		return progress().map(DeadLetterProgress::run);
	}

	@Override
	public Optional<DeadLetterProgress> progress() {
		return Optional.ofNullable(this.run).map((run) -> run.progress(this.isRemoved));
	}

	@Override
	public void stopRun() {
		BulkRun run = this.run;
		if (run != null) {
			run.cancel();
		}
	}

	@Override
	public boolean isAutoStartup() {
		return false;
	}

	@Override
	public void start() {
		// A run starts on request only.
	}

	/** Ends when the handlers have finished, or after a while. */
	@Override
	public void stop(Runnable callback) {
		BulkRun run = this.run;
		if (run == null) {
			callback.run();
			return;
		}
		run.stop();
		run.ended().whenComplete((result, ex) -> callback.run());
	}

	@Override
	public void stop() {
		BulkRun run = this.run;
		if (run != null) {
			run.stop();
		}
	}

	@Override
	public boolean isRunning() {
		BulkRun run = this.run;
		return run != null && !run.ended().isDone();
	}

}
