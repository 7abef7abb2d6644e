package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.DeadLetterRun.Action;
import io.gobridge.mqtt.deadletter.DeadLetterRun.State;
import io.gobridge.mqtt.runtime.Tenure;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * One pass through many dead letters, from the oldest to the newest that existed at the
 * start. The position only moves forward, so nothing gets two turns.
 */
final class BulkRun implements Runnable {

	/** The bytes of the dead letters that are with their routes at a time. */
	private static final int ROOM = 8 << 20;

	private static final int PAGE = DeadLetterCatalog.PAGE;

	/** How long the handlers have to finish when the run is stopped. */
	private static final int LAST_SECONDS = 10;

	/** How long the store has to note the redrives that were abandoned. */
	private static final int NOTING_SECONDS = 2;

	private static final String TAKEN_OVER = "Another instance has taken over";

	private static final String REMOVED = "The run concerned a session that is no longer provided, "
			+ "so its session, route and topics are not shown";

	private final DeadLetterCatalog catalog;

	private final DeadLetterRedriver redriver;

	private final @Nullable String targetRoute;

	/** The ids of those that are with their routes, newest first. */
	private final Deque<String> inHand = new ConcurrentLinkedDeque<>();

	private final Action action;

	private final DeadLetterQuery query;

	/** The sessions that the run names, or whose dead letters it has selected. */
	private final Set<String> sessions = ConcurrentHashMap.newKeySet();

	private volatile long total;

	private volatile long keyReusedLeft;

	/** Set before it runs, like the next. */
	private Predicate<DeadLetterMetadata> share = (metadata) -> true;

	private boolean holdsStores = true;

	private final int perSecond;

	private final InstantSource clock;

	private final LongSupplier nanoTime;

	private final Instant startedAt;

	private final CompletableFuture<DeadLetterRun> ended = new CompletableFuture<>();

	private final CountDownLatch stop = new CountDownLatch(1);

	private final Semaphore hands = new Semaphore(ROOM);

	private final AtomicLong succeeded = new AtomicLong();

	private final AtomicLong failed = new AtomicLong();

	private volatile @Nullable Failure lastFailure;

	private volatile @Nullable String problem;

	private volatile End end = End.NONE;

	private volatile boolean cancelled;

	private final Tenure tenure;

	/** Only used on the thread of the run. */
	private long nextAt;

	BulkRun(DeadLetterCatalog catalog, DeadLetterRedriver redriver, @Nullable String targetRoute, Action action,
			DeadLetterQuery query, int perSecond, InstantSource clock, LongSupplier nanoTime) {
		this.targetRoute = targetRoute;
		this.catalog = catalog;
		this.redriver = redriver;
		this.action = action;
		this.query = query;
		this.perSecond = perSecond;
		this.clock = clock;
		this.nanoTime = nanoTime;
		this.startedAt = clock.instant();
		Optional.ofNullable(query.filter().session()).map(SessionSettings::configured).ifPresent(this.sessions::add);
		DeadLetterQuery meant = upToNow();
		this.keyReusedLeft = leavesKeyReused()
				? catalog.count(meant.withFilter(meant.filter().withCode(DeadLetterCode.KEY_REUSED))) : 0;
		this.total = Math.max(0, catalog.count(meant) - this.keyReusedLeft);
		this.nextAt = nanoTime.getAsLong();
		this.tenure = new Tenure(nanoTime, Tenure.STORE_LEASE, this.nextAt);
	}

	/**
	 * Passes over the dead letters of other instances. Called before it runs.
	 * @return {@code false} if those are all that it had selected
	 */
	boolean restrictTo(Predicate<DeadLetterMetadata> share, boolean holdsStores) {
		this.share = share;
		this.holdsStores = holdsStores;
		long selected = this.total;
		Map<Boolean, Long> counts = selected().filter(share)
			.collect(Collectors.partitioningBy(this::isLeftAlone, Collectors.counting()));
		this.keyReusedLeft = counts.getOrDefault(true, 0L);
		this.total = counts.getOrDefault(false, 0L);
		return this.total > 0 || selected == 0;
	}

	/**
	 * A message that has reused a de-duplication key may be a copy that only differs in
	 * its payload. A redrive would handle it a second time, so the filter must name it.
	 */
	private boolean leavesKeyReused() {
		return this.action == Action.REDRIVE && this.query.filter().code() == null;
	}

	private boolean isLeftAlone(DeadLetterMetadata metadata) {
		return metadata.code() == DeadLetterCode.KEY_REUSED && leavesKeyReused();
	}

	/**
	 * Returns the dead letters that the run would take, including those of other
	 * instances. They are read as the stream advances.
	 */
	Stream<DeadLetterMetadata> candidates() {
		return selected().filter((metadata) -> !isLeftAlone(metadata));
	}

	private Stream<DeadLetterMetadata> selected() {
		return pages().flatMap(List::stream);
	}

	/** Each is read when the one before has had its turn. */
	private Stream<List<DeadLetterMetadata>> pages() {
		DeadLetterQuery meant = upToNow();
		return Stream.iterate(page(meant, null), (page) -> !page.isEmpty(),
				(page) -> (page.size() == PAGE && !isOver()) ? page(meant, page.get(PAGE - 1).id()) : List.of());
	}

	private List<DeadLetterMetadata> page(DeadLetterQuery meant, @Nullable String after) {
		List<DeadLetterMetadata> page = this.catalog.list(meant, after, PAGE);
		page.forEach((metadata) -> this.sessions.add(SessionSettings.configured(metadata.session())));
		return page;
	}

	@Override
	public void run() {
		try {
			orFail(this::goThrough);
			orFail(this::awaitHandlers);
		}
		catch (InterruptedException ex) {
			stop();
		}
		try {
			this.catalog.release();
		}
		catch (StoreException ex) {
			// The next instance then has to wait until the hold has expired.
		}
		State state = (this.problem != null) ? State.FAILED : isOver() ? State.STOPPED : State.COMPLETED;
		this.end = new End(state, this.clock.instant());
		this.ended.complete(progress((session) -> false).run());
	}

	private void orFail(Part part) throws InterruptedException {
		try {
			part.run();
		}
		catch (RuntimeException ex) {
			fail(String.valueOf(ex.getMessage()));
		}
	}

	private void goThrough() throws InterruptedException {
		int most = Math.clamp(this.perSecond / ((this.action == Action.DELETE) ? 10 : 100), 1, PAGE);
		Iterator<List<DeadLetterMetadata>> pages = pages().iterator();
		while (pages.hasNext() && isStillOurs()) {
			List<DeadLetterMetadata> page = pages.next()
				.stream()
				.filter(this.share)
				.filter((metadata) -> !isLeftAlone(metadata))
				.toList();
			while (!page.isEmpty() && !isOver()) {
				List<String> ids = nextIds(page.subList(0, Math.min(most, page.size())));
				page = page.subList(ids.size(), page.size());
				if (isNext(ids.size())) {
					act(ids);
				}
			}
		}
	}

	/**
	 * A redrive reads only as many as can begin at once, or else one. A copy that waited
	 * here would be handled even if an operator deleted its record meanwhile.
	 */
	private List<String> nextIds(List<DeadLetterMetadata> candidates) {
		List<String> ids = new ArrayList<>();
		long free = this.hands.availablePermits();
		for (DeadLetterMetadata metadata : candidates) {
			free -= (this.action == Action.REDRIVE) ? permits(metadata, metadata.payloadSize()) : 0;
			if (free < 0 && !ids.isEmpty()) {
				break;
			}
			ids.add(metadata.id());
		}
		return ids;
	}

	/** A small message takes its share of the room, which limits their number too. */
	private int permits(DeadLetterMetadata metadata, long bytes) {
		return Math.clamp(bytes, ROOM / this.redriver.window(metadata, this.targetRoute), ROOM);
	}

	/**
	 * Excludes messages that fail from now on. Times have millisecond precision.
	 */
	private DeadLetterQuery upToNow() {
		DeadLetterFilter filter = this.query.filter();
		Instant until = filter.until();
		Instant now = this.startedAt.plusMillis(1);
		return this.query.withFilter(filter.withUntil((until != null && until.isBefore(now)) ? until : now));
	}

	private void act(List<String> ids) throws InterruptedException {
		if (this.action == Action.DELETE) {
			this.succeeded.addAndGet(this.catalog.delete(ids));
			return;
		}
		for (DeadLetterCatalog.Found found : this.catalog.findAll(ids)) {
			redrive(found);
		}
	}

	private void redrive(DeadLetterCatalog.Found found) throws InterruptedException {
		DeadLetterMetadata metadata = found.deadLetter().metadata();
		int permits = permits(metadata, found.deadLetter().bytes());
		while (isStillOurs()) {
			if (this.hands.tryAcquire(permits, 100, TimeUnit.MILLISECONDS)) {
				if (isOver()) {
					this.hands.release(permits);
					return;
				}
				this.inHand.addFirst(metadata.id());
				String session = SessionSettings.configured(metadata.session());
				this.redriver.redrive(found, this.targetRoute, null)
					.thenAccept((result) -> redriven(session, result, permits));
				return;
			}
		}
	}

	private void redriven(String session, RedriveResult result, int permits) {
		this.inHand.removeLastOccurrence(result.id());
		switch (result.outcome()) {
			case HANDLED -> this.succeeded.incrementAndGet();
			case FAILED -> {
				if (result.failure() instanceof StandbyException) {
					fail(TAKEN_OVER);
					break;
				}
				this.lastFailure = new Failure(session, result);
				this.failed.incrementAndGet();
			}
			default -> fail("Dead letter " + result.id() + ": " + result.message());
		}
		this.hands.release(permits);
	}

	/**
	 * Waits until the next ones are due.
	 * @return {@code true} when they are, {@code false} if the run is over
	 */
	private boolean isNext(int count) throws InterruptedException {
		long now = this.nanoTime.getAsLong();
		while (this.nextAt - now > TimeUnit.MILLISECONDS.toNanos(1) && !isOver()) {
			// A second at most, so the hold does not expire meanwhile.
			this.stop.await(this.nextAt - now, TimeUnit.NANOSECONDS);
			now = this.nanoTime.getAsLong();
		}
		this.nextAt = Math.max(now, this.nextAt) + count * TimeUnit.SECONDS.toNanos(1) / this.perSecond;
		return isStillOurs();
	}

	private void awaitHandlers() throws InterruptedException {
		boolean done = false;
		while (!done && isStillOurs()) {
			done = this.hands.tryAcquire(ROOM, 100, TimeUnit.MILLISECONDS);
		}
		if (!done && !this.hands.tryAcquire(ROOM, LAST_SECONDS, TimeUnit.SECONDS) && this.cancelled) {
			// Newest first, or the next one would begin on a lane that was just freed.
			List.copyOf(this.inHand).forEach(this.redriver::abandon);
			this.hands.tryAcquire(ROOM, NOTING_SECONDS, TimeUnit.SECONDS);
		}
	}

	/**
	 * Renews the hold on the stores when it is time.
	 * @return whether the run may continue
	 */
	private boolean isStillOurs() {
		if (this.holdsStores && !isOver() && this.tenure.isRenewalDue()) {
			this.tenure.extend(this.nanoTime.getAsLong());
			if (!this.catalog.hold()) {
				fail(TAKEN_OVER);
			}
		}
		return !isOver();
	}

	private void fail(String message) {
		this.problem = message;
		stop();
	}

	/**
	 * Stops, and abandons the calls that do not end. A shutdown leaves those to the
	 * sessions instead.
	 */
	void cancel() {
		this.cancelled = true;
		stop();
	}

	void stop() {
		this.stop.countDown();
	}

	private boolean isOver() {
		return this.stop.getCount() == 0;
	}

	CompletableFuture<DeadLetterRun> ended() {
		return this.ended;
	}

	/**
	 * Others may delete or store records meanwhile, so the first count can be off.
	 * @param isRemoved whether a session may have been erased. The snapshot has no name,
	 * topic or failure text of such a session
	 */
	DeadLetterProgress progress(Predicate<String> isRemoved) {
		End end = this.end;
		DeadLetterFilter filter = this.query.filter();
		DeadLetterFilter shown = this.sessions.stream().anyMatch(isRemoved)
				? new DeadLetterFilter(null, null, filter.code(), null, filter.from(), filter.until()) : filter;
		String problem = this.problem;
		Failure failure = this.lastFailure;
		DeadLetterRun run = new DeadLetterRun(this.action, shown, this.perSecond, end.state, this.succeeded.get(),
				this.failed.get(), (failure != null) ? failure.shown(isRemoved) : null,
				(problem != null || shown.equals(filter)) ? problem : REMOVED, this.startedAt, end.at,
				this.keyReusedLeft);
		long done = run.succeeded() + run.failed();
		return new DeadLetterProgress(run, this.query.withFilter(shown),
				(run.state() == State.COMPLETED) ? done : Math.max(done, this.total));
	}

	/**
	 * A failed redrive, and the session of its dead letter.
	 */
	private record Failure(String session, RedriveResult result) {

		RedriveResult shown(Predicate<String> isRemoved) {
			return isRemoved.test(this.session) ? new RedriveResult(this.result.id(), this.result.outcome(),
					"Its session is no longer provided", null) : this.result;
		}

	}

	/**
	 * One step of the run.
	 */
	private interface Part {

		void run() throws InterruptedException;

	}

	/**
	 * How the run ended, and when.
	 */
	private record End(State state, @Nullable Instant at) {

		static final End NONE = new End(State.RUNNING, null);

	}

}
