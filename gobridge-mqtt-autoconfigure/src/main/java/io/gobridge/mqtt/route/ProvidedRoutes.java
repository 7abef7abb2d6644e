package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Mutex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the provided routes in the registry to match an answer of the application's
 * topology providers. An answer is the complete list of their routes, with one entry for
 * each route.
 * <p>
 * Internal. The registry's lock guards the fields.
 */
public final class ProvidedRoutes {

	private static final Logger logger = LoggerFactory.getLogger(ProvidedRoutes.class);

	private final DefaultMqttRouteRegistry registry;

	private final Mutex lock;

	private final RouteBook book;

	private final RegistrationFactory factory;

	private final Map<String, AwaitedRoutes> awaited = new HashMap<>();

	/**
	 * For each session, the value of {@link #leads} when the session last became active
	 * in this process.
	 */
	private final Map<String, Long> leadingSince = new HashMap<>();

	/** Counts the activations of all sessions in this process. */
	private long leads;

	private volatile @Nullable Runnable leadBegun;

	ProvidedRoutes(DefaultMqttRouteRegistry registry, Mutex lock, RouteBook book, RegistrationFactory factory) {
		this.registry = registry;
		this.lock = lock;
		this.book = book;
		this.factory = factory;
	}

	/**
	 * Announces that the application has providers. Call it before any session starts.
	 * @param leadBegun called whenever a session becomes active in this process, to
	 * trigger a new request to the providers. It must not block
	 */
	public void expect(Runnable leadBegun) {
		this.leadBegun = leadBegun;
	}

	/**
	 * Records that a session becomes active in this process, as after a takeover. The
	 * process that ran the session before may have had a newer answer from the providers,
	 * with routes that this process does not know. The session therefore expects further
	 * routes until the providers have answered again.
	 * @param session the name of the session
	 */
	public void beginLead(String session) {
		Runnable ask = this.leadBegun;
		if (ask != null) {
			this.lock.run(() -> {
				this.leadingSince.put(session, ++this.leads);
				this.awaited.put(session, AwaitedRoutes.ALL);
				this.registry.tell(session, new RouteExchange(AwaitedRoutes.ALL));
			});
			ask.run();
		}
	}

	/**
	 * Adds a session that comes from a provider, so that provided routes may use it.
	 * @param session the name of the session
	 */
	public void addSession(String session) {
		this.factory.providedSessions().add(session);
	}

	/**
	 * Drops a provided session that has stopped, with its routes. Nothing is
	 * unsubscribed.
	 * @param session the name of the session
	 */
	public void removeSession(String session) {
		this.lock.run(() -> {
			this.factory.providedSessions().remove(session);
			this.awaited.remove(session);
			this.leadingSince.remove(session);
			this.registry.forget(session);
		});
	}

	/**
	 * Returns the name of the session that an entry of a provider's answer asks for.
	 * @param entry a route that has not been built
	 * @return the name as the entry spells it, or {@code null} if the entry names no
	 * session
	 */
	public static @Nullable String sessionOf(MqttRouteDefinitionBuilder entry) {
		return entry.namesSession ? entry.session : null;
	}

	AwaitedRoutes awaitedBy(String session) {
		return this.awaited.getOrDefault(session, AwaitedRoutes.NONE);
	}

	/**
	 * Returns the count of session activations. Read it before asking the providers, so
	 * that {@link #apply} can detect sessions that have become active since then.
	 * @return the {@code mark} argument of {@link #apply}
	 */
	public long mark() {
		return this.lock.get(() -> this.leads);
	}

	/**
	 * Applies a complete answer of the providers. All changes to one session's routes
	 * take effect in one step. Only one thread at a time may call this method.
	 * @param mark the result of {@link #mark()} before the providers were asked
	 * @param entries the routes by id. Only new and edited routes are built
	 * @param invalid the ids of entries that the caller has refused
	 * @param changing the sessions that are stopping or have yet to be created. The
	 * entries for such a session are ignored and its running routes stay unchanged, so
	 * that its subscriptions are kept
	 * @return the outcome, with the entries that were refused
	 */
	public Outcome apply(long mark, Map<String, MqttRouteDefinitionBuilder> entries, Set<String> invalid,
			Set<String> changing) {
		Answer answer = new Answer(mark, entries, invalid, changing);
		answer.prepare();
		Outcome outcome = this.lock.get(answer::commit);
		answer.announce();
		return outcome;
	}

	/**
	 * The result of applying an answer.
	 *
	 * @param refused why the registry has refused entries, by id
	 * @param outdated whether a session became active after the providers were asked.
	 * That session's routes were neither edited nor removed, and the providers have to be
	 * asked again
	 * @param routed completes when the running sessions pass new messages to the routes
	 * of this answer
	 */
	public record Outcome(Map<String, RuntimeException> refused, boolean outdated, CompletableFuture<Void> routed) {
	}

	/** Applies one answer of the providers to the registry. */
	private final class Answer {

		private final long mark;

		private final Map<String, MqttRouteDefinitionBuilder> entries;

		private final Set<String> invalid;

		private final Set<String> changing;

		private final Map<String, RouteRegistration> running = new LinkedHashMap<>();

		private final Map<String, RuntimeException> refused = new LinkedHashMap<>();

		private final List<RouteRegistration> added = new ArrayList<>();

		private final List<RouteRegistration> edited = new ArrayList<>();

		private final List<RouteRegistration> removed = new ArrayList<>();

		private final Map<String, RouteExchange> exchanges = new LinkedHashMap<>();

		private CompletableFuture<Void> carriedOut = CompletableFuture.completedFuture(null);

		Answer(long mark, Map<String, MqttRouteDefinitionBuilder> entries, Set<String> invalid, Set<String> changing) {
			this.entries = entries;
			this.changing = changing;
			this.mark = mark;
			this.invalid = new HashSet<>(invalid);
			ProvidedRoutes.this.lock.get(() -> List.copyOf(ProvidedRoutes.this.book.all()))
				.stream()
				.filter(RouteRegistration::isProvided)
				.forEach((route) -> this.running.put(route.id(), route));
		}

		/**
		 * Compares the answer with the running routes, and builds the new and edited
		 * routes. Needs no lock, since no other thread changes provided routes.
		 */
		void prepare() {
			RegistrationFactory factory = ProvidedRoutes.this.factory;
			Map<String, MqttRouteDefinitionBuilder> valid = new LinkedHashMap<>();
			this.entries.forEach((id, entry) -> {
				if (!this.invalid.contains(id) && attempt(id, () -> entry.configure(factory.configuration()))) {
					valid.put(id, entry);
				}
			});
			Map<String, MqttRouteDefinitionBuilder> before = new LinkedHashMap<>();
			this.running.forEach((id, route) -> before.put(id, route.values()));
			Set<String> kept = new HashSet<>(this.invalid);
			this.running.values()
				.stream()
				.filter((route) -> this.changing.contains(route.session()))
				.forEach((route) -> kept.add(route.id()));
			valid.forEach((id, entry) -> {
				if (entry.session != null && this.changing.contains(entry.session)) {
					kept.add(id);
				}
			});
			valid.keySet().removeAll(kept);
			RouteChanges changes = RouteChanges.between(before, valid, kept);
			for (String id : changes.unchanged()) {
				running(id).definition().reference().swap(Objects.requireNonNull(valid.get(id)));
			}
			for (String id : changes.edited()) {
				MqttRouteDefinitionBuilder entry = Objects.requireNonNull(valid.get(id));
				attempt(id, () -> this.edited.add(factory.nextVersion(running(id), entry.build())));
			}
			for (String id : changes.added()) {
				MqttRouteDefinitionBuilder entry = Objects.requireNonNull(valid.get(id));
				attempt(id, () -> this.added.add(factory.create(entry.build(), RouteOrigin.PROVIDED)));
			}
			changes.removed().forEach((id) -> this.removed.add(running(id)));
		}

		private RouteRegistration running(String id) {
			return Objects.requireNonNull(this.running.get(id));
		}

		/**
		 * Runs a step for one entry, and refuses the entry if the step throws. Returns
		 * whether the step has succeeded.
		 */
		private boolean attempt(String id, Runnable step) {
			try {
				step.run();
				return true;
			}
			catch (RuntimeException ex) {
				this.refused.put(id, ex);
				this.invalid.add(id);
				return false;
			}
		}

		Outcome commit() {
			updateBook();
			Set<String> absent = Set
				.copyOf(this.invalid.stream().filter((id) -> !this.running.containsKey(id)).toList());
			Set<String> sessions = new LinkedHashSet<>(ProvidedRoutes.this.factory.sessions());
			sessions.addAll(ProvidedRoutes.this.factory.providedSessions());
			sessions.removeAll(this.changing);
			for (String session : sessions) {
				AwaitedRoutes awaited = new AwaitedRoutes(false, missingIn(session, absent));
				if (!isOutdatedFor(session) && !awaited.equals(awaitedBy(session))) {
					ProvidedRoutes.this.awaited.put(session, awaited);
					this.exchanges.put(session, new RouteExchange(awaited));
				}
			}
			DefaultMqttRouteRegistry registry = ProvidedRoutes.this.registry;
			this.removed.forEach((route) -> registry.exchange(route, null, this.exchanges));
			this.edited.forEach((route) -> registry.exchange(running(route.id()), route, this.exchanges));
			this.added.forEach((route) -> registry.exchange(null, route, this.exchanges));
			this.carriedOut = registry.tell(this.exchanges);
			Stream<CompletableFuture<Void>> routed = this.exchanges.values().stream().map(RouteExchange::routed);
			return new Outcome(this.refused, ProvidedRoutes.this.leads > this.mark,
					CompletableFuture.allOf(routed.toArray(CompletableFuture[]::new)));
		}

		/**
		 * Returns the ids of the routes that are not running because their entries were
		 * refused. The session has to keep the subscriptions and backlogs of these
		 * routes. If the session comes from a provider, a route is omitted if its entry
		 * does not name that session.
		 */
		private Set<String> missingIn(String session, Set<String> absent) {
			if (!ProvidedRoutes.this.factory.providedSessions().contains(session)) {
				return absent;
			}
			return absent.stream().filter((id) -> {
				MqttRouteDefinitionBuilder entry = this.entries.get(id);
				return entry == null || session.equals(entry.session);
			}).collect(Collectors.toUnmodifiableSet());
		}

		private boolean isOutdatedFor(String session) {
			return ProvidedRoutes.this.leadingSince.getOrDefault(session, 0L) > this.mark;
		}

		/**
		 * Removes, edits and then adds routes in the {@link RouteBook}. This order
		 * ensures that, if a new route conflicts with a running route, the new route is
		 * refused.
		 */
		private void updateBook() {
			RouteBook book = ProvidedRoutes.this.book;
			this.removed.removeIf((route) -> isOutdatedFor(route.session()));
			this.removed.forEach(book::remove);
			this.edited.removeIf((route) -> isOutdatedFor(running(route.id()).session()));
			try {
				// Try all edits at once first: routes that share a filter can only change
				// its subscription options together.
				book.replace(this.edited);
			}
			catch (RuntimeException ex) {
				this.edited.removeIf((route) -> !attempt(route.id(), () -> book.replace(List.of(route))));
			}
			this.added.removeIf((route) -> !attempt(route.id(), () -> book.add(route)));
		}

		void announce() {
			log("added", this.added);
			log("changed", this.edited);
			log("removed", this.removed);
			ProvidedRoutes.this.registry.notifyWatchers(this.exchanges, this.carriedOut);
		}

		private static void log(String change, List<RouteRegistration> routes) {
			if (!routes.isEmpty()) {
				logger.info("The topology providers have {} the routes {}", change,
						LogText.escaped(LogText.some(routes.stream().map(RouteRegistration::id).toList())));
			}
		}

	}

}
