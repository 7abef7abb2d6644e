package io.gobridge.mqtt.engine;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.ArrivalTable;
import io.gobridge.mqtt.replica.lease.ArrivalTable.Arrival;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.ExpiryHold;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the arrival time of the oldest message that may still reach a handler, in any
 * session and on any replica. The de-duplication keys that this message may need must not
 * be deleted. If the time is uncertain, an earlier time is therefore reported.
 * <p>
 * For the sessions that this replica leads, the time is also recorded in the database,
 * where the other replicas read it.
 */
public final class OldestArrival {

	private static final Logger logger = LoggerFactory.getLogger(OldestArrival.class);

	private final SessionClock clock;

	/**
	 * The oldest arrivals that the previous call of {@link #find} has read, by session.
	 * They are combined with the new readings, since a single reading can miss records
	 * that an inbox is moving to another segment file.
	 */
	private Map<String, Reading> previous = Map.of();

	/**
	 * For each session from a topology provider, the last reading of its oldest arrival
	 * that this replica took as the session's leader.
	 */
	private final Map<String, Reading> lastLed = new HashMap<>();

	private @Nullable ArrivalTable table;

	public OldestArrival(SessionClock clock) {
		this.clock = clock;
	}

	/**
	 * Returns the arrival time of the oldest unhandled message, as a reason to keep
	 * de-duplication keys beyond their expiry. May block on the sessions' stores.
	 * @return {@code null} if no message waits
	 */
	public synchronized @Nullable ExpiryHold find(SessionEngines engines, ProvidedBacklogs provided) {
		Set<String> known = new HashSet<>();
		Map<String, Reading> readings = new HashMap<>();
		Map<SessionEngine, LeaseCandidate> replicated = new HashMap<>();
		for (SessionEngine engine : engines.all()) {
			String name = engine.session().name();
			boolean awaitingStart = engines.isAwaitingStart(engine);
			LeaseCandidate candidate = engine.assembly().base.store.lease();
			if (candidate == null) {
				readings.put(name, read(engine, () -> holdOfLocal(engine, awaitingStart)));
				known.add(name);
				continue;
			}
			// If another replica leads, exchange() reads its backlog from the database.
			Reading reading = read(engine, () -> standsBy(engine) ? Optional.empty() : hold(engine, awaitingStart));
			readings.put(name, reading);
			replicated.put(engine, candidate);
			if (reading.continues(this.previous.get(name))) {
				known.add(name);
			}
		}
		List<ExpiryHold> holds = new ArrayList<>();
		Stream.concat(readings.values().stream(), this.previous.values().stream())
			.forEach((reading) -> reading.hold().ifPresent(holds::add));
		try {
			holds
				.addAll(replicated.isEmpty() ? List.of() : exchange(replicated, readings, engines.blueprint() != null));
		}
		catch (SQLException ex) {
			logger.debug("The backlogs of the replicas cannot be recorded or read", ex);
			holds.add(ExpiryHold.ofAll("the backlogs of the replicas cannot be recorded or read: "
					+ LeaseCandidate.describe(ex) + ". Check the database of the inbox"));
		}
		holds.addAll(provided.holds(known));
		this.previous = readings;
		this.lastLed.keySet().retainAll(readings.keySet());
		return holds.stream().min(Comparator.comparing(ExpiryHold::since)).orElse(null);
	}

	/**
	 * Writes the oldest arrivals of the sessions that this replica leads to the database,
	 * and reads those that other leaders have written.
	 * @param hasProvider whether the application has a topology provider. If so,
	 * {@link ProvidedBacklogs} reads the times of the provided sessions instead
	 */
	private List<ExpiryHold> exchange(Map<SessionEngine, LeaseCandidate> replicated, Map<String, Reading> readings,
			boolean hasProvider) throws SQLException {
		// All replicated sessions have the same database and application.
		LeaseCandidate any = replicated.values().iterator().next();
		ArrivalTable records = (this.table != null) ? this.table : new ArrivalTable(any.dataSource());
		this.table = records;
		RecordedBacklogs backlogs = new RecordedBacklogs(
				records.read().stream().filter((entry) -> !hasProvider || !entry.identity().isProvided()).toList(),
				this.clock.now());
		List<ExpiryHold> holds = new ArrayList<>();
		Set<String> clientIds = new HashSet<>();
		for (Map.Entry<SessionEngine, LeaseCandidate> session : replicated.entrySet()) {
			SessionEngine engine = session.getKey();
			ReplicaIdentity identity = session.getValue().identity();
			clientIds.add(identity.clientId());
			String name = engine.session().name();
			Reading last = Objects.requireNonNull(readings.get(name));
			Reading before = this.previous.get(name);
			if (identity.isProvided()) {
				// A time is recorded only after two readings. For a provided session,
				// they may come from different tenures, because tenures are short while
				// its broker is down. That is safe: a provided session imports nothing,
				// so it cannot have gained older messages in between.
				Reading earlier = (last.tenure() != 0) ? this.lastLed.put(name, last) : null;
				if (earlier != null) {
					records.write(identity, last.confirming(earlier));
				}
			}
			else if (before != null && last.continues(before)) {
				records.write(identity, last.confirming(before));
			}
			else {
				backlogs.of(name, identity.clientId(), engine.state() == EngineState.STOPPED).ifPresent(holds::add);
			}
		}
		holds.addAll(backlogs.ofOthers(any.identity().application(), clientIds));
		return holds;
	}

	private Reading read(SessionEngine engine, Supplier<Optional<ExpiryHold>> backlog) {
		// Take the time first, so that any message that arrives during the reading is
		// newer than that time.
		Instant now = this.clock.now();
		long tenure = tenure(engine);
		Optional<ExpiryHold> hold = backlog.get();
		return new Reading(now, (tenure == tenure(engine)) ? tenure : 0, hold);
	}

	private static long tenure(SessionEngine engine) {
		Grant grant = engine.grant();
		return (grant != null && engine.state() == EngineState.ACTIVE) ? grant.tenure() : 0;
	}

	private static boolean standsBy(SessionEngine engine) {
		return engine.isStandingBy() || engine.storeRefusal() != null;
	}

	private static Optional<ExpiryHold> holdOfLocal(SessionEngine engine, boolean awaitingStart) {
		if (engine.settings().provided()) {
			// A failed provided session must not stop the expiry of all keys, unless its
			// inbox has files on disk.
			return hold(engine, false);
		}
		if (standsBy(engine)) {
			// Another instance runs this session. Its backlog is unknown, so all
			// de-duplication keys must be kept.
			return Optional.of(ExpiryHold.ofAll("session '" + engine.session().name()
					+ "' stands by. See the log of the process that has its directory, and let one process run all sessions"));
		}
		return hold(engine, awaitingStart);
	}

	private static Optional<ExpiryHold> hold(SessionEngine engine, boolean awaitingStart) {
		String name = engine.session().name();
		if (awaitingStart
				|| (engine.router().inbox() == null && Inbox.hasSegments(InboxName.directory(engine.settings())))) {
			return Optional
				.of(ExpiryHold.ofAll("session '" + name + "' may have a backlog, and does not run. Start it"));
		}
		return engine.router()
			.oldestArrival()
			.map((since) -> Instant.EPOCH.equals(since)
					? ExpiryHold.ofAll("the stored retries of session '" + name + "' cannot be read. Check their store")
					: new ExpiryHold(since, "an older message waits in session '" + name
							+ "'. Resume or repair its route, or discard the backlog"));
	}

	/**
	 * One observation of a session's oldest unhandled message.
	 *
	 * @param tenure the number of the session's lease, if this replica led throughout the
	 * reading; otherwise 0
	 */
	private record Reading(Instant at, long tenure, Optional<ExpiryHold> hold) {

		boolean continues(@Nullable Reading before) {
			return before != null && this.tenure != 0 && this.tenure == before.tenure;
		}

		Arrival confirming(Reading before) {
			return new Arrival(this.tenure, before.at, Collections.min(List.of(before.at, before.oldest(), oldest())));
		}

		Instant oldest() {
			return this.hold.map(ExpiryHold::since).orElse(this.at);
		}

	}

}
