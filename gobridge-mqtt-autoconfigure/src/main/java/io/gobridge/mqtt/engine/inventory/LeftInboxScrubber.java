package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.EmbeddedStores;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.InboxName;
import io.gobridge.mqtt.engine.StoreSettings;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.replica.volume.InboxCatalog;
import io.gobridge.mqtt.runtime.ClockSteps;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.Scrubbing;
import io.gobridge.mqtt.store.StoreDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@linkplain ClosedInbox#scrub Scrubs} the inboxes that this application's removed
 * sessions have left, on disk and in databases. For one thread at a time.
 */
final class LeftInboxScrubber {

	private static final Logger logger = LoggerFactory.getLogger(LeftInboxScrubber.class);

	private final StoreInventory inventory;

	private final LeftInboxCheck inboxes;

	private final BooleanSupplier stopped;

	private final SessionClock clock;

	private final ClockSteps steps;

	/** The configured sessions, and the blueprint of the provided sessions. */
	private final List<StoreAssignment> sessions;

	/**
	 * When each inbox in a database is due, as long as its lease does not change. That
	 * saves a connection in each round.
	 */
	private final Map<InboxCatalog.Entry, Instant> dueInDatabase = new HashMap<>();

	private long nextRound;

	LeftInboxScrubber(StoreInventory inventory, LeftInboxCheck inboxes, BooleanSupplier stopped, SessionClock clock) {
		this.inventory = inventory;
		this.inboxes = inboxes;
		this.stopped = stopped;
		this.clock = clock;
		this.steps = new ClockSteps(clock);
		this.sessions = Stream
			.concat(inventory.sessions().stream().map(inventory::assignment),
					inventory.hasProvider() ? Stream.of(inventory.provided()) : Stream.empty())
			.toList();
		this.nextRound = clock.nanoTime() + Scrubbing.FIRST_DELAY.toNanos();
	}

	/** Runs a round if one is due, and returns whether no inbox can need another. */
	boolean check() {
		long now = this.clock.nanoTime();
		if (this.inventory.stores().stream().anyMatch(RecordStore::isAwaited)) {
			// A takeover may import an inbox, and would fail if that were locked.
			this.nextRound = now + Scrubbing.FIRST_DELAY.toNanos();
			return false;
		}
		if (now - this.nextRound >= 0) {
			this.nextRound = now + Scrubbing.INTERVAL.toNanos();
			directories().forEach((inbox) -> attempt(inbox, () -> scrubDirectory(inbox)));
			this.dueInDatabase.keySet()
				.retainAll(this.inboxes.leases().flatMap((leases) -> leases.abandoned().stream()).toList());
			this.inboxes.leases()
				.forEach((leases) -> leases.abandoned()
					.forEach((inbox) -> attempt(inbox.identity(), () -> scrubRows(leases.catalog(), inbox))));
		}
		return !this.inventory.hasProvider() && this.sessions.stream().noneMatch((own) -> own.settings().isReplicated())
				&& this.inboxes.leases().allMatch(UnreadLeases::isEmpty) && directories().isEmpty();
	}

	/** This application's inboxes on disk that hold messages, and are not configured. */
	private List<Path> directories() {
		Set<Path> configured = this.sessions.stream()
			.map(StoreAssignment::settings)
			.filter((settings) -> !settings.provided() && !settings.isReplicated())
			.map((settings) -> EmbeddedStores.canonical(InboxName.directory(settings)))
			.collect(Collectors.toSet());
		String application = this.inventory.application();
		return this.sessions.reversed()
			.stream()
			.flatMap((own) -> UnclaimedInboxes.neighbours(InboxName.directory(own.settings())).stream())
			.distinct()
			.filter((inbox) -> !configured.contains(EmbeddedStores.canonical(inbox)) && !isInUse(inbox)
					&& Inbox.needsOpening(inbox)
					&& application.equals(Objects.requireNonNullElse(StoreDirectory.applicationOf(inbox), application)))
			.toList();
	}

	private boolean isInUse(Path inbox) {
		return this.inventory.hasProvider() && this.inboxes.directories().isRead(inbox);
	}

	private void scrubDirectory(Path inbox) {
		String session = InboxName.providedSession(StoreSettings.sessionOf(inbox));
		BooleanSupplier wanted = () -> !isInUse(inbox)
				&& this.inventory.stores().stream().noneMatch(RecordStore::isAwaited);
		if (session != null && this.inventory.hasProvider()) {
			this.inboxes.directories().exclusively(inbox, () -> scrub(inbox, wanted));
		}
		else {
			scrub(inbox, wanted);
		}
	}

	private void scrubRows(InboxCatalog catalog, InboxCatalog.Entry inbox) throws IOException, SQLException {
		String session = inbox.identity().providedSession();
		BooleanSupplier wanted = () -> session == null || !this.inventory.hasProvider()
				|| !this.inventory.provided().settings().isReplicated() || this.inventory.provided(session).isEmpty();
		Instant due = this.dueInDatabase.get(inbox);
		if (due == null) {
			due = catalog.read(inbox.identity(), (directory) -> {
				try (ClosedInbox closed = settings().openInbox(directory)) {
					return closed.scrubDue();
				}
			});
			this.dueInDatabase.put(inbox, due);
		}
		if (isPast(due) && wanted.getAsBoolean()) {
			catalog.former(inbox.identity()).borrow(inbox.lease(), (directory) -> scrub(directory, wanted));
		}
	}

	private void scrub(Path inbox, BooleanSupplier wanted) {
		if (!wanted.getAsBoolean() || !Inbox.needsOpening(inbox)) {
			return;
		}
		try (ClosedInbox closed = settings().openInbox(inbox)) {
			if (isPast(closed.scrubDue())) {
				closed.scrub(this.steps::ago, () -> !this.stopped.getAsBoolean() && wanted.getAsBoolean());
			}
		}
	}

	private boolean isPast(Instant time) {
		return time.isBefore(this.clock.now());
	}

	private EngineSettings settings() {
		return this.sessions.getLast().settings();
	}

	private void attempt(Object inbox, Work work) {
		try {
			if (!this.stopped.getAsBoolean()) {
				work.run();
			}
		}
		catch (IOException | SQLException | RuntimeException ex) {
			// The next round tries again. An unreadable inbox is reported elsewhere.
			logger.debug("The inbox {} cannot be scrubbed now", inbox, ex);
		}
	}

	private interface Work {

		void run() throws IOException, SQLException;

	}

}
