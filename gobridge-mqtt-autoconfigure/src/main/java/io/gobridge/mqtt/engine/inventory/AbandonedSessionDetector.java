package io.gobridge.mqtt.engine.inventory;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the broker sessions that this application has abandoned, for example by changing
 * its client identifier. It reads the ledger in the database, which records each
 * session's subscriptions and when the session was last connected. Used by one thread.
 * <p>
 * At startup, a former client identifier cannot be told from that of another running
 * instance. A connected session renews its {@link LastSeen} regularly. A session counts
 * as abandoned only once it has missed two such renewals while this instance has renewed
 * its own. This keeps a restart, an outage of all instances or clock skew from being
 * mistaken for abandonment.
 * <p>
 * An instance that is merely offline for that long is reported too. An abandoned session
 * is not found if it was last used before schema version 4, or if the application's name
 * changed together with the client identifier.
 */
public final class AbandonedSessionDetector {

	private static final Logger logger = LoggerFactory.getLogger(AbandonedSessionDetector.class);

	private static final int MISSED_RENEWALS = 2;

	private final StoreInventory inventory;

	private final RecordStore store;

	private final Map<LedgerIdentity, StoreAssignment> ledgers;

	private @Nullable List<Candidate> candidates;

	public AbandonedSessionDetector(StoreInventory inventory, RecordStore store) {
		this.inventory = inventory;
		this.store = store;
		this.ledgers = inventory.ledgersIn(store);
	}

	/**
	 * Checks each possibly abandoned session whose {@link LastSeen} should have been
	 * renewed by now.
	 * @return whether no session is left to watch
	 */
	public boolean check(Instant now) {
		if (this.ledgers.isEmpty()) {
			return true;
		}
		if (this.candidates == null) {
			this.candidates = register(now);
		}
		if (this.candidates.stream().anyMatch((candidate) -> candidate.isDue(now))) {
			List<LedgerHistory> own = ownHistories();
			this.candidates.removeIf((candidate) -> candidate.isDue(now) && candidate.resolve(own, now));
		}
		return this.candidates.isEmpty();
	}

	private List<Candidate> register(Instant now) {
		// Read the ledger before the other tables, because reading it runs any schema
		// migration that was postponed while the database was unavailable.
		List<LedgerHistory> own = ownHistories();
		String application = this.inventory.application();
		RecordedAddresses addresses = new RecordedAddresses(this.store);
		List<Candidate> found = new ArrayList<>();
		this.store.clientIds(application).forEach((identity, clientId) -> {
			Candidate candidate = new Candidate(identity, clientId, addresses.of(identity));
			if (!this.inventory.isConfigured(identity) && !candidate.resolve(own, now)) {
				found.add(candidate);
			}
		});
		this.ledgers.forEach((identity, assignment) -> {
			SessionSettings session = assignment.settings().session();
			addresses.record(identity, session.addresses());
			if (this.store.recordOwner(identity, application, session.clientId()) && !found.isEmpty()
					&& !application.isEmpty()) {
				announce(assignment.session(), session.clientId(), found);
			}
		});
		return found;
	}

	private void announce(String session, String clientId, List<Candidate> others) {
		List<String> elsewhere = others.stream()
			.filter((other) -> other.clientId.equals(clientId))
			.map((other) -> Objects.requireNonNullElse(other.address, "an earlier address or cluster-id"))
			.toList();
		if (elsewhere.isEmpty()) {
			logger.info(
					"Session '{}': client id '{}' is new. This application also has broker sessions as {}. "
							+ "If it replaces one, set gobridge.mqtt.retired[0].client-id to that one",
					session, clientId, others.stream().map((other) -> other.clientId).toList());
		}
		else {
			logger.info("Session '{}': client id '{}' also has a session at {}. If that is the same broker, retire "
					+ "nothing. If you have left that broker, set gobridge.mqtt.retired[0].url to its address, and "
					+ "gobridge.mqtt.retired[0].client-id", session, clientId, String.join(" and at ", elsewhere));
		}
	}

	private List<LedgerHistory> ownHistories() {
		return this.ledgers.keySet().stream().map(this::read).flatMap(Optional::stream).toList();
	}

	private Optional<LedgerHistory> read(LedgerIdentity identity) {
		return Objects.requireNonNull(this.ledgers.values().iterator().next().store().ledger()).read(identity).join();
	}

	/**
	 * Whether recorded subscriptions belong to this application. Applications without a
	 * name can only be told apart by their filters.
	 */
	private boolean isSameApplication(LedgerHistory history, List<LedgerHistory> own) {
		return !this.inventory.application().isEmpty()
				|| own.stream().anyMatch((ours) -> ours.filters().containsAll(history.filters()));
	}

	private final class Candidate {

		private final LedgerIdentity identity;

		private final String clientId;

		private final @Nullable String address;

		private Instant due = Instant.MIN;

		private @Nullable LastSeen seen;

		private Set<LastSeen> ownSeen = Set.of();

		private int missed;

		Candidate(LedgerIdentity identity, String clientId, @Nullable String address) {
			this.identity = identity;
			this.clientId = clientId;
			this.address = address;
		}

		boolean isDue(Instant now) {
			return !now.isBefore(this.due);
		}

		/**
		 * Checks the session once, and warns if it is abandoned. Returns {@code true} if
		 * the session needs no further checks.
		 */
		boolean resolve(List<LedgerHistory> own, Instant now) {
			LedgerHistory history = read(this.identity).orElse(null);
			LastSeen current = (history != null) ? history.lastSeen() : null;
			if (history == null || current == null || current.isExpired(now) || history.entries().isEmpty()) {
				return true;
			}
			Set<LastSeen> ownCurrent = own.stream()
				.flatMap((ours) -> Stream.ofNullable(ours.lastSeen()))
				.collect(Collectors.toSet());
			if (!current.equals(this.seen)) {
				this.missed = 0;
			}
			// Count a missed renewal only if all our own sessions were renewed meanwhile.
			// Otherwise one of our brokers may be down, which would explain the miss.
			else if (!ownCurrent.isEmpty() && Collections.disjoint(ownCurrent, this.ownSeen)) {
				this.missed++;
			}
			this.seen = current;
			this.ownSeen = ownCurrent;
			this.due = now.plus(current.renewalInterval());
			if (this.missed == MISSED_RENEWALS && isSameApplication(history, own)) {
				logger
					.warn("The database records {} subscription(s) of this application for client id '{}'{}, which no instance "
							+ "has used since {}: {}. The broker may still queue messages for them. To keep those as dead letters, "
							+ "set gobridge.mqtt.retired[0].client-id to it, and its url if the broker changed. "
							+ "Ignore this if its instance will return, or if only the address or cluster-id of the same broker changed",
							history.entries().size(), this.clientId,
							(this.address != null) ? " at " + this.address : "", current.at(),
							StoreInventory.shown(history.filters()));
			}
			return this.missed >= MISSED_RENEWALS;
		}

	}

}
