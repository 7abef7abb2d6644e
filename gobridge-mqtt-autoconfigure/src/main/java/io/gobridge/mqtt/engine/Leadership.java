package io.gobridge.mqtt.engine;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.actuate.LeaderStatus;
import io.gobridge.mqtt.deadletter.Redrive;
import io.gobridge.mqtt.engine.election.ElectionCoordinator;
import io.gobridge.mqtt.engine.election.ReplicaRole;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.pause.PauseStores;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.jspecify.annotations.Nullable;

/**
 * Answers the engine's questions about who may run one session. The implementation is
 * chosen once, by {@link #of}. The defaults are those of a session without an election.
 * Such a session may have to wait for its store directory, which {@link Takeover#arrange}
 * decides for all sessions of that directory. Thread-safe.
 */
public interface Leadership extends SessionLeadership, LeaderStatus {

	Leadership NONE = new Leadership() {
	};

	static Leadership of(EngineSettings settings, SessionStore store, ElectionCoordinator coordinator,
			Degradations degradations, Losses losses) {
		LeaseCandidate lease = store.lease();
		return (lease != null) ? new LeaseLeadership(settings, store, lease, coordinator, degradations, losses) : NONE;
	}

	/** What lets the session open its stores, unless it waits for its directory. */
	default GrantSource grants() {
		return GrantSource.ALWAYS;
	}

	/** The directory or database of the inbox, whose sessions share a pool of threads. */
	default Object inboxStore(StoreSettings stores) {
		return stores.path();
	}

	/**
	 * Returns a view of the ledger that former leaders cannot change.
	 * @param ours whether this instance may use the session
	 */
	default SubscriptionLedger fence(SubscriptionLedger ledger, BooleanSupplier ours) {
		return ledger;
	}

	/** Returns a view of the stored pauses that former leading replicas cannot change. */
	default PauseStores fence(PauseStores pauses) {
		return pauses;
	}

	/** Called once, when the session has been assembled. */
	default void serve(ManagedSession session) {
	}

	/**
	 * Called before a provided session starts.
	 * @param previous the leadership of the engine that ran the session before its
	 * settings changed, or {@code null}
	 * @param declared asks the providers whether they still have the session
	 */
	default void provided(@Nullable Leadership previous, Supplier<CompletableFuture<Boolean>> declared) {
	}

	@Override
	default boolean isConfirmed() {
		return true;
	}

	/**
	 * Whether another replica may have erased the session, so that nothing may be sent.
	 */
	default boolean mayBeErased() {
		return false;
	}

	default ReplicaRole role() {
		return ReplicaRole.LEADER;
	}

	default Redrive.Role redriveRole(SessionState state) {
		return (state == SessionState.STANDBY) ? Redrive.Role.STANDBY : Redrive.Role.ACTIVE;
	}

	/** Asks the leading replica for its last error. Blocks, and may throw. */
	default @Nullable String askLeaderForError() {
		return null;
	}

	/**
	 * Whether this is a replica that has not shown that it could lead.
	 * @param starting whether the session's start is still under way
	 */
	default boolean isUnproven(boolean starting) {
		return false;
	}

	/**
	 * Declares that no instance will continue this broker session, so that the stop does
	 * not wait for a successor.
	 */
	default void expectNoSuccessor() {
	}

	/** Called each time that the session has stopped. */
	default void stopped() {
	}

	/** Called after the session's final stop. */
	default void close() {
	}

}
