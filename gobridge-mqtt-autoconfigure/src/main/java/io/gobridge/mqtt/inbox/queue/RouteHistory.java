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

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;

/**
 * Which routes an inbox has had, and when. It tells who else may have handled a message
 * that waits for a missing route. Its time is a tick that advances with each
 * registration; everything that format 1 knew has the tick 0. Stored with the checkpoint.
 * Safe for any thread.
 */
public final class RouteHistory {

	/** The last tick of a route that is still registered. */
	public static final long PRESENT = Long.MAX_VALUE;

	/** The last tick of each registration. */
	private final Map<Registration, Long> lastTicks = new LinkedHashMap<>();

	/** The keys of {@link #lastTicks}, by the id of their route. */
	private final Map<String, Set<Registration>> byId = new HashMap<>();

	private final Map<QueueKey, Registration> running = new HashMap<>();

	/** The routes of the previous run, which a restart alone does not interrupt. */
	private final Map<RouteIdentity, Registration> resumable = new HashMap<>();

	private long tick;

	/** The tick that the checkpoint knew. */
	private long storedTick;

	private boolean recovering = true;

	/**
	 * Records a route that is being registered, and returns its key.
	 * @param contested whether an older key with its id has to be sorted although the
	 * route has all its filters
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
			// A route that came back now would seem to have run beside this one.
			this.resumable.clear();
		}
	}

	/** Records that a route gets new messages through only some filters of its key. */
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

	/** The routes that ran when the inbox was last used. Ask before any route begins. */
	public synchronized List<QueueKey> routesOfPreviousRun() {
		endRecovery();
		return this.resumable.keySet()
			.stream()
			.map((route) -> QueueKey.ofRoute(route.id, route.filters, route.declared))
			.toList();
	}

	/**
	 * Records a takeover, and returns the key under which the route gets the records. It
	 * keeps their age, so that a later heir is judged by the same routes.
	 * @param earlierIds the ids under which the route is known not to have handled them
	 */
	public synchronized QueueKey takeOver(QueueKey source, QueueKey route, List<String> earlierIds) {
		QueueKey key = route.inheriting(source, earlierIds);
		put(Registration.of(key), key.registeredAt());
		return key;
	}

	/** Records that a route may be another one under a new id, or a part of it. */
	public synchronized void suspect(QueueKey route, String earlierId) {
		put(new Registration(RouteIdentity.of(route), route.registeredAt(), Set.of(earlierId), true),
				route.registeredAt());
	}

	public synchronized List<Period> periods() {
		List<Period> periods = new ArrayList<>(this.lastTicks.size());
		this.lastTicks.forEach((registration, last) -> periods.add(registration.until(last)));
		return periods;
	}

	/** The periods of some routes. */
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

	/** Decodes a stored key, and records what it knows beyond the checkpoint. */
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
	 * Restores the key of a message that the database has lost. No stored backlog has
	 * kept its period, so that may be forgotten, and then counts as lasting until now: a
	 * route that may have run beside it must not seem its heir.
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
	 * Adds the registrations that this inbox knew before its database lost commits. A
	 * route that was removed meanwhile would otherwise seem renamed.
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
	 * @return translates the keys of that inbox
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

	/** The routes of the previous run end together, since their order is unknown. */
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
	}

	/**
	 * The ticks in which a route was registered, or one takeover by it.
	 *
	 * @param id the id of the route
	 * @param filters its filters
	 * @param declared whether it existed from the start
	 * @param first the tick of its registration
	 * @param last its last tick, or {@link #PRESENT}
	 * @param takenFrom the earlier owners of what it took over; empty for a registration
	 * @param suspected whether it only may be one of those routes under a new id
	 */
	public record Period(String id, List<String> filters, boolean declared, long first, long last,
			Set<String> takenFrom, boolean suspected) {

		public boolean isTakeover() {
			return !this.takenFrom.isEmpty();
		}

		/** Whether it has one of the ticks of a range, whose ends both count. */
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
