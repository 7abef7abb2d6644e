package io.gobridge.mqtt.inbox.queue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;

/**
 * Records which routes an inbox has had, and when. Before a route takes over the backlog
 * of a missing route, the history shows whether both routes ran at the same time. If so,
 * the route may already have handled its own copies of those messages.
 * <p>
 * Time is counted in ticks of a logical clock, which advances with each registration.
 * Data of format 1 has the tick 0. The history is stored with the checkpoint. Safe for
 * any thread.
 */
public final class RouteHistory {

	/** The last tick of a route that is still registered. */
	public static final long PRESENT = Long.MAX_VALUE;

	/** The last tick of each registration. */
	private final Map<Registration, Long> lastTicks = new LinkedHashMap<>();

	/** The keys of {@link #lastTicks}, by the id of their route. */
	private final Map<String, Set<Registration>> byId = new HashMap<>();

	private final Map<QueueKey, Registration> running = new HashMap<>();

	/**
	 * The registrations of the previous run. A route that is registered unchanged after
	 * the restart continues its registration.
	 */
	private final Map<RouteIdentity, Registration> resumable = new HashMap<>();

	/**
	 * The routes that ended last, if the checkpoint lists no running route. That happens
	 * when a process opens the inbox and ends before it registers any route. With this
	 * list, {@link #routesOfPreviousRun} still finds the routes of the last process that
	 * had any.
	 */
	private List<RouteIdentity> endedLast = List.of();

	private long tick;

	/** The latest tick in the loaded checkpoint. */
	private long storedTick;

	private boolean recovering = true;

	/**
	 * Records a route that is being registered, and returns its key.
	 * @param contested tests an older key with the same route id. It returns {@code true}
	 * if a sweep has to decide about each record of that key, even if the new route has
	 * all filters of that key
	 */
	public synchronized QueueKey begin(String id, List<String> filters, boolean declared,
			Predicate<QueueKey> contested) {
		endRecovery();
		this.tick++;
		QueueKey key = QueueKey.registered(id, filters, declared, this.tick, contested);
		Registration resumed = this.resumable.remove(RouteIdentity.of(key));
		Registration registration = (resumed != null) ? resumed : Registration.of(key);
		put(registration, PRESENT);
		this.running.put(key, registration);
		return key;
	}

	/** Records that a route gets no more new messages. May be called again. */
	public synchronized void end(QueueKey route) {
		route.ended = true;
		Registration registration = this.running.remove(route);
		if (registration != null) {
			put(registration, this.tick);
			// From now on, a route of the previous run gets a new registration. If it
			// continued its old registration, it would seem to have run together with the
			// route that has just ended.
			this.resumable.clear();
		}
	}

	/**
	 * Records that a route has dropped some of the filters of its key, and keeps only the
	 * given filters.
	 */
	public synchronized void narrow(QueueKey route, List<String> filters) {
		Registration before = this.running.get(route);
		if (before != null && !before.route.filters.equals(filters)) {
			put(before, this.tick++);
			Registration after = new Registration(new RouteIdentity(route.route(), filters, route.isDeclared()),
					this.tick, Set.of(), false);
			put(after, PRESENT);
			this.running.put(route, after);
		}
	}

	/**
	 * Returns the routes of the latest run that had any routes. Call it before
	 * {@link #begin}.
	 */
	public synchronized List<QueueKey> routesOfPreviousRun() {
		endRecovery();
		return Stream.concat(this.resumable.keySet().stream(), this.endedLast.stream())
			.distinct()
			.map((route) -> QueueKey.ofRoute(route.id, route.filters, route.declared))
			.toList();
	}

	/**
	 * Records that a route takes over a backlog, and returns the key under which it gets
	 * the records. The key keeps the records' original {@link QueueKey#since() tick}, so
	 * that a later takeover can still find out which routes may have handled the records.
	 * @param earlierIds the former ids of the route. The caller has checked that the
	 * route did not handle the records under these ids
	 */
	public synchronized QueueKey takeOver(QueueKey source, QueueKey route, List<String> earlierIds) {
		QueueKey key = route.inheriting(source, earlierIds);
		put(Registration.of(key), key.registeredAt());
		return key;
	}

	/**
	 * Records the suspicion that a route is the route {@code earlierId} under a new id,
	 * or was split off from that route.
	 */
	public synchronized void suspect(QueueKey route, String earlierId) {
		put(new Registration(RouteIdentity.of(route), route.registeredAt(), Set.of(earlierId), true),
				route.registeredAt());
	}

	public synchronized List<Period> periods() {
		List<Period> periods = new ArrayList<>(this.lastTicks.size());
		this.lastTicks.forEach((registration, last) -> periods.add(registration.until(last)));
		return periods;
	}

	/** The periods of the routes with these ids. */
	public synchronized List<Period> periodsOf(Set<String> ids) {
		return ids.stream()
			.flatMap((id) -> this.byId.getOrDefault(id, Set.of()).stream())
			.map((registration) -> registration.until(Objects.requireNonNull(this.lastTicks.get(registration))))
			.toList();
	}

	private void put(Registration registration, long last) {
		this.lastTicks.put(registration, last);
		this.byId.computeIfAbsent(registration.route.id, (absent) -> new LinkedHashSet<>(2)).add(registration);
	}

	private void putIfAbsent(Registration registration, long last) {
		put(registration, this.lastTicks.getOrDefault(registration, last));
	}

	/** Forgets the ended periods that no backlog needs. */
	public synchronized void retain(Predicate<Period> needed) {
		if (this.lastTicks.entrySet()
			.removeIf((entry) -> entry.getValue() != PRESENT && !needed.test(entry.getKey().until(entry.getValue())))) {
			this.byId.values().forEach((registrations) -> registrations.retainAll(this.lastTicks.keySet()));
			this.byId.values().removeIf(Set::isEmpty);
		}
	}

	/**
	 * Decodes a stored key. A key proves that certain routes were registered, so this
	 * method also adds those registrations if the checkpoint lacks them.
	 */
	synchronized QueueKey restore(byte[] encoded) {
		List<String> peers = new ArrayList<>();
		QueueKey key = QueueKey.decode(encoded, peers);
		if (key.kind() != QueueKey.Kind.ROUTE) {
			return key;
		}
		for (String peer : peers) {
			RouteIdentity identity = new RouteIdentity(peer, key.filters(), key.isDeclared());
			putIfAbsent(new Registration(identity, 0, Set.of(), false), 0L);
		}
		if (key.registeredAt() == 0 || !key.earlierOwners().isEmpty()) {
			putIfAbsent(Registration.of(key), key.registeredAt());
		}
		if (key.registeredAt() > this.storedTick) {
			put(new Registration(RouteIdentity.of(key), key.registeredAt(), Set.of(), false), PRESENT);
			this.tick = Math.max(this.tick, key.registeredAt());
		}
		return key;
	}

	/**
	 * Restores the key of a message that the database has lost in a failover. If the
	 * history has already forgotten when its route ran, the route counts as having run
	 * until now. Otherwise the history would not show which other routes ran at the same
	 * time. Such a route may have had its own copy of the message. It could then take
	 * over this copy too, and handle the message twice.
	 */
	synchronized QueueKey restoreLost(QueueKey lost) {
		QueueKey key = restore(lost.encode());
		if (key.kind() == QueueKey.Kind.ROUTE && periodsOf(Set.of(key.route())).stream()
			.noneMatch((period) -> period.overlaps(key.registeredAt(), key.registeredAt()))) {
			put(Registration.of(key), this.tick);
		}
		return key;
	}

	/**
	 * Adds the registrations that this inbox knew before its database lost commits.
	 * Without them, a route that was removed meanwhile could seem renamed, and another
	 * route would take over its backlog.
	 */
	synchronized void restore(RouteHistory before) {
		synchronized (before) {
			before.lastTicks.forEach((registration, last) -> {
				if (registration.takenFrom.isEmpty()) {
					put(registration, last);
				}
			});
			this.tick = Math.max(this.tick, before.tick);
			this.storedTick = this.tick;
		}
	}

	/**
	 * Appends the history of another inbox.
	 * @return a function that converts the other inbox's keys to the ticks of this
	 * history
	 */
	public synchronized UnaryOperator<QueueKey> append(RouteHistory other) {
		endRecovery();
		other.endRecovery();
		long offset = this.tick;
		other.lastTicks
			.forEach((registration, last) -> put(new Registration(registration.route, shift(registration.first, offset),
					registration.takenFrom, registration.suspected), shift(last, offset)));
		this.tick += other.tick;
		Map<QueueKey, QueueKey> translated = new IdentityHashMap<>();
		return (key) -> translated.computeIfAbsent(key,
				(absent) -> key.at(shift(key.registeredAt(), offset), shift(key.since(), offset)));
	}

	private static long shift(long tick, long offset) {
		return (tick == 0) ? 0 : tick + offset;
	}

	/**
	 * Marks the routes that were running in the previous run as ended. They all get the
	 * same last tick, since the order in which they ended is unknown.
	 */
	private synchronized void endRecovery() {
		if (this.recovering) {
			this.recovering = false;
			for (Map.Entry<Registration, Long> entry : this.lastTicks.entrySet()) {
				if (entry.getValue() == PRESENT) {
					entry.setValue(this.tick);
					this.resumable.put(entry.getKey().route, entry.getKey());
				}
			}
		}
	}

	synchronized void write(FieldWriter fields) {
		endRecovery();
		fields.writeLong(this.tick).writeInt(this.lastTicks.size());
		this.lastTicks.forEach((registration, last) -> {
			fields.writeText(registration.route.id).writeBoolean(registration.route.declared);
			QueueKey.writeTexts(fields, registration.route.filters);
			QueueKey.writeTexts(fields, registration.takenFrom);
			fields.writeLong(registration.first).writeBoolean(registration.suspected).writeLong(last);
		});
	}

	synchronized void read(FieldReader fields) {
		this.tick = fields.readLong();
		this.storedTick = this.tick;
		for (int count = fields.readInt(); count > 0; count--) {
			String id = fields.readText();
			boolean declared = fields.readBoolean();
			RouteIdentity route = new RouteIdentity(id, QueueKey.readTexts(fields), declared);
			Set<String> takenFrom = new HashSet<>(QueueKey.readTexts(fields));
			put(new Registration(route, fields.readLong(), takenFrom, fields.readBoolean()), fields.readLong());
		}
		if (!this.lastTicks.containsValue(PRESENT)) {
			this.endedLast = this.lastTicks.entrySet()
				.stream()
				.filter((entry) -> entry.getValue() == this.tick && entry.getKey().takenFrom.isEmpty())
				.map((entry) -> entry.getKey().route)
				.toList();
		}
	}

	/**
	 * The range of ticks in which a route was registered. If {@code takenFrom} is not
	 * empty, the period instead records that the route has taken over the backlog of
	 * those routes.
	 *
	 * @param id the id of the route
	 * @param filters its filters
	 * @param declared whether the route existed from the application's start, and was not
	 * registered at run time
	 * @param first the tick of its registration
	 * @param last its last tick, or {@link #PRESENT}
	 * @param takenFrom the earlier owners of the backlog; empty for a registration
	 * @param suspected whether no backlog was taken over, and the route is only suspected
	 * to be a route of {@code takenFrom} under a new id
	 */
	public record Period(String id, List<String> filters, boolean declared, long first, long last,
			Set<String> takenFrom, boolean suspected) {

		public boolean isTakeover() {
			return !this.takenFrom.isEmpty();
		}

		/** Whether this period shares a tick with an inclusive range. */
		public boolean overlaps(long from, long to) {
			return this.first <= to && this.last >= from;
		}

	}

	private record RouteIdentity(String id, List<String> filters, boolean declared) {

		static RouteIdentity of(QueueKey key) {
			return new RouteIdentity(key.route(), key.filters(), key.isDeclared());
		}

	}

	private record Registration(RouteIdentity route, long first, Set<String> takenFrom, boolean suspected) {

		static Registration of(QueueKey key) {
			return new Registration(RouteIdentity.of(key), key.registeredAt(), key.earlierOwners(), false);
		}

		Period until(long last) {
			return new Period(this.route.id, this.route.filters, this.route.declared, this.first, last, this.takenFrom,
					this.suspected);
		}

	}

}
