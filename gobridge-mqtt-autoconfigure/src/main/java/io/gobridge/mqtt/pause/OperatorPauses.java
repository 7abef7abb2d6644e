package io.gobridge.mqtt.pause;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.RouteHold;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the route pauses that operators ask for in one session, restores persistent
 * pauses, and reports pauses that end without an operator. Thread-safe: decisions are
 * made under the lock of the registry.
 * <p>
 * A session with an inbox on disk stores its pauses in its store directory, so that it
 * can handle its backlog while a database is down. So does a session that has no ledger
 * outside that directory. All other sessions, including replicated ones, store their
 * pauses in the ledger. Both places are read, and a pause in the wrong place is moved.
 * <p>
 * A pause must be in force before the route's handler is first called. A damaged file
 * therefore fails the start, and an unreadable ledger keeps the session from connecting.
 * A pause in a ledger no longer applies once a configured session changes its client
 * identifier, or a session stops using that ledger.
 */
public final class OperatorPauses implements RouteHold {

	private static final Logger logger = LoggerFactory.getLogger(OperatorPauses.class);

	private final String session;

	private final PauseStores stores;

	private final DefaultMqttRouteRegistry registry;

	private final Losses losses;

	private final SessionLoop loop;

	private final SessionClock clock;

	private final PauseBook book;

	/** The pauses that end with this process, by route id. */
	private final Map<String, Temporary> temporary = new ConcurrentHashMap<>();

	/**
	 * The ids of the paused routes that no longer exist and have been reported, so that
	 * each is reported only once.
	 */
	private final Set<String> reported = ConcurrentHashMap.newKeySet();

	/**
	 * Incremented whenever the ledger has to be read again. The pauses in memory are
	 * current while this counter equals {@link #loadedTerm}.
	 */
	private final AtomicInteger terms = new AtomicInteger();

	private volatile int loadedTerm;

	private volatile boolean hasInbox;

	public OperatorPauses(String session, PauseStores stores, boolean hasInbox, DefaultMqttRouteRegistry registry,
			Losses losses, SessionLoop loop, SessionClock clock) {
		this.session = session;
		this.stores = stores;
		this.hasInbox = hasInbox;
		this.registry = registry;
		this.losses = losses;
		this.loop = loop;
		this.clock = clock;
		this.book = new PauseBook(session, loop);
	}

	private @Nullable PauseStore store() {
		return (this.hasInbox || this.stores.ledger == null) ? this.stores.directory : this.stores.ledger;
	}

	/**
	 * Restores the pauses that are stored in the directory. Called before the routes are
	 * activated.
	 * @param hasInbox whether the routes get their messages from an inbox on disk, even a
	 * disabled inbox that is only being drained
	 * @throws io.gobridge.mqtt.store.StoreException if the pauses cannot be read
	 */
	public void open(boolean hasInbox) {
		this.hasInbox = hasInbox;
		this.book.restarted();
		renew();
		PauseStore directory = this.stores.directory;
		if (directory != null) {
			Futures.join(this.book.read(directory, Runnable::run));
			restore(directory);
		}
	}

	/**
	 * Makes the next {@link #load} read the ledger again, since another instance may have
	 * changed the pauses.
	 */
	public void renew() {
		if (this.stores.ledger != null) {
			this.terms.incrementAndGet();
		}
	}

	/**
	 * Restores the pauses from the ledger, unless they have been read since the last
	 * {@link #renew}. Called before each CONNECT.
	 */
	public CompletableFuture<Void> load() {
		PauseStore ledger = this.stores.ledger;
		int term = this.terms.get();
		if (ledger == null || term == this.loadedTerm) {
			return CompletableFuture.completedFuture(null);
		}
		return this.book.read(ledger, this.loop::execute).thenRun(() -> {
			restore(ledger);
			this.loadedTerm = term;
		});
	}

	/**
	 * Stores again the pauses and resumes that the database has lost in a failover.
	 * @return completes when the first attempt to write has ended; if that attempt fails,
	 * the write is repeated
	 */
	public CompletableFuture<Void> storeAgain() {
		return (this.stores.ledger != null) ? this.book.storeAgain(this.stores.ledger).exceptionally((failure) -> null)
				: CompletableFuture.completedFuture(null);
	}

	/** Whether it is known which routes are paused. Until then no handler may begin. */
	public boolean areRestored() {
		return this.hasInbox || this.terms.get() == this.loadedTerm;
	}

	private void restore(PauseStore read) {
		this.registry.atomically(() -> {
			this.registry.routes(this.session).forEach(this.registry::reconsider);
			for (Pause pause : this.book.all()) {
				if (!pause.session().equals(this.session)) {
					continue;
				}
				if (!pause.persistent() && !this.temporary.containsKey(pause.route())) {
					ended(pause.route(), "its pause was not persistent, and ended with an earlier process or leader");
				}
				else if (pause.persistent() && pause.declared() && isOrphan(pause)
						&& this.reported.add(pause.route())) {
					reportMissingRoute(pause);
				}
			}
			if (read == store()) {
				// Store the temporary pauses that were made before this instance could
				// write to the store, so that the next process can report their end.
				this.temporary.values()
					.stream()
					.filter((own) -> this.book.get(own.route.id()) == null)
					.forEach((own) -> put(pause(own.route, false, own.since, List.of())));
			}
		});
		this.book.flush();
	}

	private boolean isOrphan(Pause pause) {
		return !exists(pause.route())
				&& this.book.all().stream().noneMatch((other) -> other.isRelatedTo(pause) && exists(other.route()));
	}

	private boolean exists(String id) {
		RouteRegistration route = this.registry.find(id);
		return route != null && route.session().equals(this.session);
	}

	private void reportMissingRoute(Pause pause) {
		String id = LogText.escaped(pause.route());
		logger.warn(
				"Session '{}': route '{}' was paused by an operator at {}, and no longer exists. A successor inherits "
						+ "the pause only with gobridge.mqtt.routes.<id>.formerly={}. {}",
				this.session, id, pause.since(), id, Loss.PAUSE_WITHOUT_ROUTE.remedy());
		this.losses.add(Loss.PAUSE_WITHOUT_ROUTE);
	}

	private void ended(String route, String why) {
		this.temporary.remove(route);
		if (persistent(route) == null) {
			this.book.remove(route);
			logger.warn("Session '{}': route '{}' is no longer paused: {}. {}", this.session, LogText.escaped(route),
					why, Loss.PAUSE_ENDED.remedy());
			this.losses.add(Loss.PAUSE_ENDED);
		}
	}

	private @Nullable Pause persistent(String route) {
		Pause pause = this.book.get(route);
		return (pause != null && pause.persistent()) ? pause : null;
	}

	@Override
	public boolean holds(RouteRegistration route) {
		Temporary earlier = this.temporary.get(route.id());
		if (earlier != null && !earlier.route.isVersionOf(route)) {
			ended(route.id(), "the application has registered it again");
		}
		route.formerly().forEach((former) -> inherit(route, former));
		Pause pause = persistent(route.id());
		if (pause != null) {
			// Store the pause again, since the route may now have another session or
			// store.
			put(pause(route, true, pause.since(), pause.successors()));
			if (!route.isHeld()) {
				logger.warn(
						"Session '{}': route '{}' stays paused, as an operator decided at {}, until it is resumed "
								+ "in the console or the mqtt endpoint",
						this.session, LogText.escaped(route.id()), pause.since());
			}
		}
		flushSoon();
		return pause != null;
	}

	/**
	 * Lets a renamed route inherit the pause that is stored under its former id. The old
	 * pause stays, in case the deployment is rolled back or the route was split into
	 * several.
	 */
	private void inherit(RouteRegistration route, String former) {
		Pause old = persistent(former);
		if (old != null && !old.successors().contains(route.id())) {
			if (persistent(route.id()) == null) {
				put(pause(route, true, old.since(), List.of()));
			}
			put(old.withSuccessor(route.id()));
		}
	}

	@Override
	public void resumed(RouteRegistration route) {
		if (this.temporary.containsKey(route.id())) {
			ended(route.id(), "the application has resumed it");
			flushSoon();
		}
	}

	private Pause pause(RouteRegistration route, boolean persistent, Instant since, List<String> successors) {
		return new Pause(route.id(), this.session, persistent, route.isDeclared(), since, successors);
	}

	private void put(Pause pause) {
		PauseStore store = store();
		if (store == null) {
			throw new IllegalStateException("Session '" + this.session + "' has no store for pauses");
		}
		this.book.put(store, pause);
	}

	/**
	 * Writes the changes on the session's thread, outside the lock of the registry, since
	 * a store may run the write's callbacks on the calling thread.
	 */
	private void flushSoon() {
		if (this.book.hasChanges()) {
			this.loop.execute(this.book::flush);
		}
	}

	/**
	 * Pauses a route until an operator resumes it.
	 * @return completes when the pause is stored; if the write fails, it is repeated
	 */
	public CompletableFuture<Void> pausePersistently(RouteRegistration route) {
		this.registry.atomically(() -> {
			if (persistent(route.id()) == null) {
				put(pause(route, true, now(),
						this.registry.routes(this.session)
							.stream()
							.filter((other) -> other.formerly().contains(route.id()))
							.map(RouteRegistration::id)
							.toList()));
				this.temporary.remove(route.id());
				logger.warn("Session '{}': route '{}' is paused by an operator, also across restarts", this.session,
						LogText.escaped(route.id()));
				this.registry.hold(route, true);
			}
		});
		return this.book.flush();
	}

	/**
	 * Pauses a route until this process ends. An existing persistent pause stays
	 * persistent.
	 * @param active whether this instance runs the session, and so may write to its
	 * stores
	 */
	public void pauseTemporarily(RouteRegistration route, boolean active) {
		this.registry.atomically(() -> {
			this.registry.pause(route.id());
			Instant now = now();
			if (persistent(route.id()) == null
					&& this.temporary.putIfAbsent(route.id(), new Temporary(route, now)) == null) {
				logger.warn("Session '{}': route '{}' is paused by an operator, until this process ends. Send "
						+ "{\"persist\": true} to keep it paused", this.session, LogText.escaped(route.id()));
				if (active && store() != null) {
					put(pause(route, false, now, List.of()));
				}
			}
		});
		this.book.flush();
	}

	private Instant now() {
		return this.clock.now().truncatedTo(ChronoUnit.MILLIS);
	}

	/**
	 * Ends any pause of a route. The route itself need not exist.
	 * @return completes when no store has a persistent pause of the route; if the write
	 * fails, it is repeated
	 */
	public CompletableFuture<Void> resume(String id) {
		this.registry.atomically(() -> {
			Pause pause = this.book.get(id);
			boolean paused = this.temporary.remove(id) != null || pause != null;
			if (pause != null) {
				this.book.all()
					.stream()
					.filter((other) -> other.isRelatedTo(pause) && !exists(other.route())
							&& (other.declared() || other.successors().contains(id)))
					.forEach((other) -> this.book.remove(other.route()));
				this.book.remove(id);
			}
			if (paused) {
				logger.info("Session '{}': route '{}' is resumed by an operator", this.session, LogText.escaped(id));
			}
			RouteRegistration route = this.registry.find(id);
			if (route != null && route.session().equals(this.session)) {
				this.registry.hold(route, false);
				this.registry.resume(id);
			}
		});
		boolean awaited = this.book.unstoredResumes().contains(id);
		CompletableFuture<Void> written = this.book.flush();
		return awaited ? written : CompletableFuture.completedFuture(null);
	}

	/**
	 * Returns an operator's pause of a route of this session, or {@code null} if the
	 * route has no such pause.
	 */
	public @Nullable Status status(String route) {
		Pause pause = persistent(route);
		if (pause != null && pause.session().equals(this.session)) {
			return new Status(true, this.book.isStored(pause), pause.since());
		}
		Temporary own = this.temporary.get(route);
		return (own != null) ? new Status(false, false, own.since) : null;
	}

	/**
	 * Drops the unstored pauses and resumes, and the temporary pauses, when another
	 * replica becomes the leader. Otherwise they would override operators' newer
	 * decisions if this replica led again.
	 */
	public void abandonUnstored() {
		List<String> routes = Stream
			.concat(this.book.all().stream().filter((pause) -> !this.book.isStored(pause)).map(Pause::route),
					this.book.unstoredResumes().stream())
			.toList();
		this.book.abandonChanges();
		// End the temporary pauses silently. The next leader reports the end of each
		// temporary pause that was stored.
		this.registry.atomically(() -> List.copyOf(this.temporary.keySet()).forEach((id) -> {
			this.temporary.remove(id);
			if (exists(id)) {
				this.registry.resume(id);
			}
		}));
		if (!routes.isEmpty()) {
			logger.warn("Session '{}': the pause or resume of the routes {} was not stored before this replica lost "
					+ "its lease. Send it again", this.session, named(routes));
			this.losses.add(Loss.PAUSE_ENDED, routes.size());
		}
	}

	/** Warns of the pauses and resumes that will be lost when this process ends. */
	public void close() {
		Set<String> ending = this.book.all()
			.stream()
			.filter((pause) -> pause.persistent() && !this.book.isStored(pause))
			.map(Pause::route)
			.collect(Collectors.toSet());
		this.temporary.keySet().stream().filter(this::exists).forEach(ending::add);
		if (!ending.isEmpty()) {
			logger.warn(
					"Session '{}': the pause of the routes {} is not persistent or not stored, and ends with this "
							+ "process. {}",
					this.session, named(ending.stream().sorted().toList()), Loss.PAUSE_ENDED.remedy());
		}
		List<String> returning = this.book.unstoredResumes();
		if (!returning.isEmpty()) {
			logger.warn("Session '{}': the resume of the routes {} is not stored, so the next process pauses them "
					+ "again", this.session, named(returning));
		}
	}

	private static String named(List<String> routes) {
		return LogText.escaped(LogText.some(routes));
	}

	/**
	 * An operator's pause.
	 *
	 * @param persistent whether it is meant to outlast this process
	 * @param stored whether it is persistent and has been stored
	 * @param since when the operator asked for it
	 */
	public record Status(boolean persistent, boolean stored, Instant since) {
	}

	private record Temporary(RouteRegistration route, Instant since) {
	}

}
