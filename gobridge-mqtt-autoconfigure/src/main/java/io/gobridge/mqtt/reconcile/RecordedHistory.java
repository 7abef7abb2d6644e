package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.ledger.FilterOrigin;
import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.ledger.UnknownHistoryException;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.SessionTimer;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ledger of one session, and whether its past is known. Written before the broker is
 * asked, so the broker never has a filter that is not recorded.
 * <p>
 * If nothing was ever recorded, the past is unknown, which is not the same as empty.
 * Session Present = 0 proves that it is empty (MQTT 5, section 3.2.2.1.1).
 */
public final class RecordedHistory implements SessionHistory {

	private static final Logger logger = LoggerFactory.getLogger(RecordedHistory.class);

	private final ReconcileSettings settings;

	private final SubscriptionLedger ledger;

	private final LedgerIdentity identity;

	private final @Nullable LedgerIdentity earlier;

	private final List<LedgerEntry> baseline;

	private final UnknownHistory unknownHistory;

	private final SessionLoop loop;

	/** Records now and then that the session is connected. */
	private final SessionTimer stillThere;

	private final LongAdder failures = new LongAdder();

	/** Whether filters were subscribed in the session. */
	private boolean subscribed;

	/** Every attempt to connect asks again. */
	private boolean cleanStartLogged;

	/** Whether the broker has a session that is to be adopted, and not recorded yet. */
	private boolean adopting;

	private Supplier<SubscriptionPlan> plan = SubscriptionPlan::empty;

	private volatile CompletableFuture<?> owned = CompletableFuture.completedFuture(null);

	private @Nullable LastSeen lastSeen;

	/** According to the ledger. */
	private ProtocolVersion recorded = ProtocolVersion.MQTT_5;

	/** On the newest connection, of this process if it has had one. */
	private ProtocolVersion spoken = ProtocolVersion.MQTT_5;

	/** Receives the content of the ledger each time it is read. */
	private Consumer<LedgerHistory> reader = (read) -> {
	};

	private Runnable renewOthers = () -> {
	};

	private Supplier<CompletableFuture<Void>> loadOthers = () -> CompletableFuture.completedFuture(null);

	/**
	 * Written by the session's thread; the thread that reads a CONNACK may prove it
	 * empty.
	 */
	private volatile Knowledge knowledge = Knowledge.UNKNOWN;

	/**
	 * Creates the history of a session. Reads nothing yet.
	 * @param earlier the identity that earlier versions gave the session, or {@code null}
	 * if it is the same
	 * @param baseline filters that an older installation is known to have left behind
	 */
	public RecordedHistory(ReconcileSettings settings, SubscriptionLedger ledger, LedgerIdentity identity,
			@Nullable LedgerIdentity earlier, List<TopicFilter> baseline, UnknownHistory unknownHistory,
			SessionLoop loop) {
		this.settings = settings;
		this.ledger = ledger;
		this.identity = identity;
		this.earlier = earlier;
		this.baseline = baseline.stream().map(LedgerEntry::of).toList();
		this.unknownHistory = unknownHistory;
		this.loop = loop;
		this.stillThere = new SessionTimer(loop);
	}

	/** Adds other records of the ledger, which are read whenever the filters are. */
	public void include(Runnable renew, Supplier<CompletableFuture<Void>> load) {
		this.renewOthers = renew;
		this.loadOthers = load;
	}

	/**
	 * Makes a new history wait for the record of its owner, by which an erasure finds it.
	 */
	public void beginAfter(CompletableFuture<?> owned) {
		this.owned = owned;
	}

	@Override
	public void renew() {
		this.renewOthers.run();
		this.cleanStartLogged = false;
		this.adopting = false;
		this.knowledge = Knowledge.UNKNOWN;
	}

	@Override
	public CompletableFuture<Void> load() {
		// An unknown past is read again before every CONNECT: it may have been recorded
		// meanwhile.
		if (this.knowledge != Knowledge.UNKNOWN) {
			return this.loadOthers.get();
		}
		SubscriptionPlan adopted = this.adopting ? this.plan.get() : null;
		return inLoop(this.ledger.read(this.identity, this.earlier)
			.thenCompose((history) -> history.isPresent() ? CompletableFuture.completedFuture(history)
					: this.owned.thenApply((done) -> history))
			.thenCompose(this::withBaseline)
			.thenCompose((history) -> (adopted != null && history.isEmpty()) ? adopt(adopted)
					: CompletableFuture.completedFuture(history)))
			.thenAccept(this::loaded)
			.thenCompose((done) -> this.loadOthers.get());
	}

	private CompletableFuture<Optional<LedgerHistory>> withBaseline(Optional<LedgerHistory> history) {
		Set<TopicFilter> known = history.map(LedgerHistory::byFilter).orElse(Map.of()).keySet();
		List<LedgerEntry> missing = this.baseline.stream().filter((entry) -> !known.contains(entry.filter())).toList();
		return missing.isEmpty() ? CompletableFuture.completedFuture(history)
				: this.ledger.remember(this.identity, missing).thenCompose((done) -> this.ledger.read(this.identity));
	}

	/** Records the wanted filters as the baseline, before any message is taken. */
	private CompletableFuture<Optional<LedgerHistory>> adopt(SubscriptionPlan wanted) {
		List<TopicFilter> filters = wanted.subscriptions().stream().map(WantedSubscription::filter).toList();
		List<LedgerEntry> entries = filters.stream().map(LedgerEntry::of).toList();
		return this.ledger.remember(this.identity, entries).thenApply((done) -> {
			logger.warn(
					"Session '{}' adopts the broker's session with the filters {}, as ledger.unknown-history is "
							+ "adopt. Messages of other filters are dropped as orphans",
					this.settings.session(), LogText.escaped(LogText.some(filters)));
			return Optional.of(LedgerHistory.of(entries));
		});
	}

	private void loaded(Optional<LedgerHistory> history) {
		if (this.knowledge != Knowledge.UNKNOWN) {
			// Another attempt to connect did not wait for this one, and has read it
			// already.
			return;
		}
		this.adopting = false;
		LedgerHistory known = history.orElse(LedgerHistory.of(List.of()));
		this.knowledge = history.isPresent() ? Knowledge.RECORDED : Knowledge.UNKNOWN;
		// The filters of a baseline were subscribed by someone else, or maybe never; lost
		// replies are no longer awaited.
		this.subscribed = known.entries()
			.stream()
			.anyMatch(
					(entry) -> entry.identifier() != LedgerEntry.NO_IDENTIFIER && entry.origin() != FilterOrigin.REPLY);
		this.lastSeen = known.lastSeen();
		this.recorded = (known.protocolLevel() == LedgerHistory.MQTT_3_1_1) ? ProtocolVersion.MQTT_3_1_1
				: ProtocolVersion.MQTT_5;
		this.spoken = this.recorded;
		this.reader.accept(known);
	}

	void readBy(Consumer<LedgerHistory> reader) {
		this.reader = reader;
	}

	void plannedBy(Supplier<SubscriptionPlan> plan) {
		this.plan = plan;
	}

	@Override
	public boolean requestAdoption() {
		this.adopting = this.unknownHistory == UnknownHistory.ADOPT;
		String reason = reasonToWait();
		if (reason != null) {
			logger.info("Session '{}' stays disconnected: {}", this.settings.session(), reason);
		}
		return this.adopting;
	}

	@Override
	public @Nullable String reasonToWait() {
		// The queued messages of a missing route would be dropped as orphans.
		return (this.adopting && this.plan.get().awaited().any())
				? "the broker's session is adopted once the providers have answered, and each refused route is "
						+ "corrected or removed"
				: null;
	}

	@Override
	public boolean wantsCleanStart() {
		boolean clean = this.knowledge == Knowledge.UNKNOWN && this.unknownHistory == UnknownHistory.CLEAN;
		if (clean && !this.cleanStartLogged) {
			this.cleanStartLogged = true;
			logger.warn("Session '{}': nothing is recorded of the subscriptions that the broker may have "
					+ "kept, so it is told to discard the session and the messages in it, as "
					+ "ledger.unknown-history is clean", this.settings.session());
		}
		return clean;
	}

	@Override
	public @Nullable MigrationRequired objection(ConnAck ack) {
		if (this.knowledge != Knowledge.UNKNOWN) {
			return null;
		}
		if (!ack.sessionPresent()) {
			this.knowledge = Knowledge.PROVEN_EMPTY;
			return null;
		}
		KeyPrefix keys = this.settings.keys();
		return new MigrationRequired(reasonForUnknownHistory(keys), List.of(), List.of(
				"set a " + keys.own() + "client-id of your own if somebody else uses this one, since the other ways "
						+ "would take messages from them",
				"restore the ledger of the older installation (" + keys.common() + "store.path or its database)",
				"name the exact filters that the older installation has left behind"
						+ (keys.hasAllKeys() ? " in " + keys.common() + "ledger.baseline, or" : "")
						+ " by POST to ledger/baseline of the endpoint 'mqtt'",
				"let the broker discard the session and the messages in it, once, by " + keys.own()
						+ "ledger.unknown-history=clean"));
	}

	/**
	 * Begins with the likely cause. A provided session shares its store with others, so
	 * there that is its client identifier.
	 */
	private String reasonForUnknownHistory(KeyPrefix keys) {
		String finding = "broker has kept a session of whose subscriptions nothing is recorded";
		return keys.hasAllKeys()
				? LogText.sentences("probably its url, working directory, volume or database has changed",
						"Compare the " + this.ledger.place() + " with that of its last run", "The " + finding,
						"Set another " + keys.own() + "client-id if somebody else uses this one",
						Runbook.MIGRATION_REQUIRED)
				: "somebody else may use the same " + keys.own() + "client-id, or its address has changed: the "
						+ finding + " in the " + this.ledger.place();
	}

	@Override
	public @Nullable ProtocolVersion protocol() {
		return this.subscribed ? this.spoken : null;
	}

	@Override
	public boolean expectsSession() {
		return this.subscribed;
	}

	@Override
	public boolean isExpired(Instant now) {
		return this.lastSeen != null && this.lastSeen.isExpired(now);
	}

	@Override
	public void connected(Instant now, ProtocolVersion protocol, long expirySeconds) {
		this.spoken = protocol;
		LastSeen seen = new LastSeen(now, expirySeconds);
		seen(seen);
		// A killed process cannot record its end, so this is recorded now and then.
		Duration interval = seen.renewalInterval();
		this.stillThere.set(() -> connected(now.plus(interval), protocol, expirySeconds), interval);
	}

	@Override
	public void disconnected(Instant now) {
		LastSeen last = this.lastSeen;
		this.stillThere.cancel();
		if (last != null) {
			seen(new LastSeen(now, last.expirySeconds()));
		}
	}

	private void seen(LastSeen seen) {
		this.lastSeen = seen;
		if (isRecorded()) {
			counted(this.ledger.seen(this.identity, seen)).exceptionally((failure) -> {
				logger.debug("Session '{}': it is not recorded that it was connected", this.settings.session(),
						failure);
				return null;
			});
		}
	}

	/**
	 * Whether the known history, even an empty one, is durable, and with it what the
	 * session speaks.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	boolean isRecorded() {
		return this.knowledge == Knowledge.RECORDED && this.spoken == this.recorded;
	}

	/**
	 * Records filters, or the fact that there are none.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	CompletableFuture<Void> remember(Collection<LedgerEntry> entries) {
		ProtocolVersion protocol = this.spoken;
		// The protocol first: a filter of which it is not known could be taken for one of
		// MQTT 5.
		CompletableFuture<Void> remembered = (protocol == this.recorded) ? this.ledger.remember(this.identity, entries)
				: this.ledger.speaks(this.identity, level(protocol))
					.thenCompose((done) -> this.ledger.remember(this.identity, entries));
		return inLoop(remembered).thenRun(() -> {
			boolean first = !isRecorded();
			this.knowledge = Knowledge.RECORDED;
			this.recorded = protocol;
			if (first && this.lastSeen != null) {
				seen(this.lastSeen);
			}
		});
	}

	private static int level(ProtocolVersion protocol) {
		return switch (protocol) {
			case MQTT_5 -> LedgerHistory.MQTT_5;
			case MQTT_3_1_1 -> LedgerHistory.MQTT_3_1_1;
		};
	}

	/**
	 * Forgets filters that the broker no longer has.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	CompletableFuture<Void> forget(Collection<TopicFilter> gone) {
		return inLoop(this.ledger.forget(this.identity, gone))
			.exceptionallyCompose((failure) -> (Futures.unwrap(failure) instanceof UnknownHistoryException)
					? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(failure));
	}

	/**
	 * Records the filters that the broker has according to an operator, if the past is
	 * unknown. The session has to be told to continue. Any thread.
	 * @param filters the exact filters, shared ones with the {@code $share} prefix; may
	 * be empty
	 * @return completes when they are durable
	 */
	public CompletableFuture<Void> baseline(Collection<TopicFilter> filters) {
		return counted(this.ledger.remember(this.identity, filters.stream().map(LedgerEntry::of).toList()));
	}

	private <T extends @Nullable Object> CompletableFuture<T> counted(CompletableFuture<T> future) {
		return future.whenComplete((value, failure) -> {
			if (failure != null) {
				this.failures.increment();
			}
		});
	}

	/**
	 * How often the ledger could not be read or written. Any thread.
	 */
	public long failureCount() {
		return this.failures.sum();
	}

	/**
	 * Futures of a ledger complete on a thread of the store; this one on the session's.
	 */
	private <T> CompletableFuture<T> inLoop(CompletableFuture<T> future) {
		return counted(future).whenCompleteAsync((value, failure) -> {
		}, this.loop);
	}

	/**
	 * What is known about the past.
	 */
	private enum Knowledge {

		/** The ledger has not been read yet, or has no history. */
		UNKNOWN,

		/** The broker has said that it has no session; not recorded yet. */
		PROVEN_EMPTY,

		/** The ledger has the history, even if it is empty. */
		RECORDED

	}

}
