package io.gobridge.mqtt.engine.inventory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.engine.ProvidedBacklogs;
import io.gobridge.mqtt.engine.ProvidedSessions;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.ExpiryHold;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the stored data of provided sessions. It sets up {@link ProvidedOwners} and
 * {@link SessionEraser}, and finds the age of the sessions' backlogs. Does nothing if the
 * application has no topology provider.
 */
public final class ProvidedData implements ProvidedBacklogs, AutoCloseable {

	static final String OTHER_STORE = "A provided session imports nothing: restore the earlier store settings until these messages are handled";

	private static final Logger logger = LoggerFactory.getLogger(ProvidedData.class);

	private final StoreInventory inventory;

	private final SessionEngines engines;

	private final LeftInboxCheck inboxes;

	private @Nullable ProvidedOwners owners;

	private @Nullable SessionEraser eraser;

	/**
	 * The retry stores by owner. They are reused because each caches the arrival times of
	 * its messages.
	 */
	private final Map<String, RetryStore> retries = new ConcurrentHashMap<>();

	/**
	 * Creates an instance. This must happen before the providers' first answer.
	 * @param refreshInterval how often each instance asks its providers
	 */
	public ProvidedData(StoreInventory inventory, SessionEngines engines, LeftInboxCheck inboxes,
			Duration refreshInterval, SessionClock clock) {
		this.inventory = inventory;
		this.engines = engines;
		this.inboxes = inboxes;
		if (inventory.hasProvider()) {
			ProvidedOwners recorded = new ProvidedOwners(inventory, engines);
			ProvidedSessions sessions = engines.provided().orElseThrow();
			sessions.decideBy(recorded);
			this.owners = recorded;
			this.eraser = new SessionEraser(inventory, sessions,
					(erasure) -> erasure.run(recorded, inboxes.directories()), refreshInterval, clock);
		}
	}

	/** Erases a session. Called after a fresh answer of the providers. */
	public CompletableFuture<Void> erase(String session) {
		return (this.eraser != null) ? this.eraser.erase(session)
				: CompletableFuture.failedFuture(ProvidedSessions.notErasable(session,
						"the application has no MqttTopologyProvider. Keep one, even if it declares nothing"));
	}

	static String remedyForRemoved(String session) {
		return "Provide the session '" + LogText.escaped(session)
				+ "' again to continue it, or erase it: docs/erasing-a-session.md";
	}

	/** Whether a removed session still runs elsewhere, or is being erased. */
	boolean isBusy(String session) {
		return (this.eraser != null && this.eraser.isErasing(session))
				|| this.inboxes.leases().anyMatch((unread) -> unread.isHeld(session));
	}

	@Override
	public List<ExpiryHold> holds(Set<String> read) {
		if (!this.inventory.hasProvider()) {
			return List.of();
		}
		if (!this.inboxes.knowsProvided()) {
			return List.of(ExpiryHold.ofAll(this.engines.isAnswered()
					? "another process has the directory of the provided sessions. See its log"
					: "the topology providers have not answered yet. Restore what they read"));
		}
		try {
			Set<String> except = new HashSet<>(read);
			this.inventory.sessions().forEach(except::remove);
			// Read the inboxes before the retries, so that a message that moves from an
			// inbox to the retries meanwhile is not missed.
			List<Map<String, Instant>> arrivals = new ArrayList<>();
			arrivals.add(this.inboxes.directories().isHome() ? this.inboxes.directories().arrivals(except) : Map.of());
			this.inboxes.leases().filter(UnreadLeases::isHome).forEach((home) -> arrivals.add(home.arrivals(except)));
			arrivals.add(retryArrivals());
			return arrivals.stream()
				.flatMap((each) -> each.entrySet().stream())
				.map((oldest) -> hold(oldest.getKey(), oldest.getValue()))
				.toList();
		}
		catch (StoreException | CompletionException ex) {
			logger.debug("The backlogs of the provided sessions cannot be read", ex);
			return List
				.of(ExpiryHold.ofAll("the backlogs of the provided sessions cannot be read. Check their stores"));
		}
	}

	private Map<String, Instant> retryArrivals() {
		RecordStore store = this.inventory.storeOf(this.inventory.provided(), RecordGroup.Type.RETRIES);
		if (store == null) {
			return Map.of();
		}
		Collection<String> owners = store.retryOwners();
		this.retries.keySet().retainAll(owners);
		Map<String, Instant> arrivals = new HashMap<>();
		for (String owner : owners) {
			String session = this.inventory.providedOwner(owner);
			if (session != null) {
				this.retries.computeIfAbsent(owner, store::retries)
					.oldestArrival()
					.join()
					.ifPresent((oldest) -> arrivals.put(session, oldest));
			}
		}
		return arrivals;
	}

	private ExpiryHold hold(String session, Instant oldest) {
		return new ExpiryHold(oldest,
				"an older message may wait in session '" + LogText.escaped(session) + "'. "
						+ (this.inboxes.isProvided(session) ? "See its health, and check that its entry is accepted"
								: remedyForRemoved(session)));
	}

	@Override
	public void close() {
		Optional.ofNullable(this.eraser).ifPresent(SessionEraser::close);
		Optional.ofNullable(this.owners).ifPresent(ProvidedOwners::close);
	}

}
