package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionFailure;
import io.gobridge.mqtt.session.CustomerView;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.MigrationRequiredException;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.OnLoss;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.SessionConnectException;
import io.gobridge.mqtt.session.SessionError;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttMigrationDecidedEvent;
import io.gobridge.mqtt.session.event.MqttMigrationRequiredEvent;
import io.gobridge.mqtt.session.event.MqttReconciledEvent;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionDisconnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionLostEvent;
import io.gobridge.mqtt.session.event.MqttSessionStandbyEvent;
import io.gobridge.mqtt.session.event.MqttSessionTakenOverEvent;
import org.jspecify.annotations.Nullable;

/**
 * Applies a session's state changes: updates the snapshot and the statistics, then logs
 * and publishes the event. Only the snapshot may be read by other threads.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class SessionStatus {

	private static final int MAX_ERRORS = 10;

	private final MqttSession session;

	private final SessionSettings settings;

	private final String name;

	private final SessionClock clock;

	private final SessionStatistics statistics;

	private final UserCallbacks callbacks;

	private final PendingRequests requests;

	private final CustomerView customer;

	private final KeyPrefix keys;

	private final SessionLog log;

	private final SessionStateMachine machine = new SessionStateMachine();

	private final List<Consumer<Disconnection>> outageListeners = new CopyOnWriteArrayList<>();

	/** We closed the last connection, and no outage has been reported since. */
	private boolean closedByUs;

	private Instant since;

	private String broker;

	/** Of the newest connection, which is the current one if {@link #epoch} is set. */
	private long epochNumber;

	private @Nullable ConnectionEpoch epoch;

	/** Per process: there was a connection, so the broker should have our session. */
	private boolean connectedBefore;

	private @Nullable String lastError;

	private List<SessionError> errors = List.of();

	/** The error is a lost session, which only a reconciliation clears. */
	private boolean lost;

	private @Nullable MigrationRequired migration;

	private volatile BiConsumer<Disconnection, Boolean> failedRounds = (reason, hopeless) -> {
	};

	private volatile @Nullable String standbyCause;

	private volatile boolean superseded;

	private volatile SessionSnapshot snapshot;

	SessionStatus(MqttSession session, SessionSettings settings, SessionClock clock, SessionStatistics statistics,
			UserCallbacks callbacks, PendingRequests requests, Degradations degradations) {
		this.session = session;
		this.settings = settings;
		this.name = settings.name();
		this.clock = clock;
		this.statistics = statistics;
		this.callbacks = callbacks;
		this.requests = requests;
		this.customer = degradations.customerView();
		this.keys = degradations.keys();
		this.log = new SessionLog(settings, this.keys);
		this.since = clock.now();
		this.broker = BrokerAddress.shown(settings.addresses().get(0));
		this.snapshot = newSnapshot();
	}

	/**
	 * Returns the snapshot, with what the session's parts report. Any thread.
	 * @param attention whether what takes the messages needs attention
	 * @param failure the error that aborted a task of the session thread, if any
	 */
	SessionSnapshot snapshot(List<Problem> problems, boolean attention, @Nullable Error failure) {
		SessionSnapshot base = this.snapshot;
		String error = shownError(base);
		if (problems.isEmpty() && !attention && failure == null && Objects.equals(error, base.lastError())) {
			return base;
		}
		SessionState state = (base.state() == SessionState.ACTIVE) ? SessionState.DEGRADED : base.state();
		if (failure != null && state != SessionState.STOPPED) {
			state = SessionState.FAILED;
			error = "A task of the session thread was aborted by " + failure.getClass().getName()
					+ ". Restart the session or the application";
		}
		return new SessionSnapshot(base.name(), state, base.mode(), base.clientId(), base.broker(), base.since(),
				base.epoch(), base.connectedAt(), base.connAck(), base.reconnects(), base.sessionsLost(),
				base.takeovers(), error, base.errors(), base.migration(),
				problems.stream().map(Problem::show).toList());
	}

	private @Nullable String shownError(SessionSnapshot base) {
		String cause = this.standbyCause;
		return switch (base.state()) {
			case STANDBY -> (cause != null || this.superseded) ? cause : base.lastError();
			case CONNECTING -> (base.lastError() != null) ? base.lastError() : cause;
			default -> base.lastError();
		};
	}

	/** See {@link ManagedSession#explainStandby}. Any thread. */
	void explainStandby(@Nullable String cause, boolean superseded) {
		this.standbyCause = cause;
		this.superseded = superseded;
	}

	/** See {@link ManagedSession#onOutage}. Any thread. */
	void onOutage(Consumer<Disconnection> listener) {
		this.outageListeners.add(listener);
	}

	/** See {@link ManagedSession#onFailedRound}. Any thread. */
	void onFailedRound(BiConsumer<Disconnection, Boolean> listener) {
		this.failedRounds = listener;
	}

	void starting() {
		this.closedByUs = false;
		this.log.starting(this.connectedBefore);
		if (this.machine.state() != SessionState.STOPPED && this.machine.state() != SessionState.STANDBY) {
			// The previous stop was abandoned halfway.
			disconnectTo(SessionState.STOPPED);
		}
		moveTo(SessionState.CONNECTING);
	}

	/** Shows the address that is dialled next, perhaps after a while. */
	void next(String address) {
		this.broker = BrokerAddress.shown(address);
		this.snapshot = newSnapshot();
	}

	void dialling(String address) {
		next(address);
		this.log.dialling(address);
	}

	/**
	 * Records a new connection.
	 * @return why it must not be used, or {@code null}
	 */
	@Nullable MigrationRequired connected(Attempt attempt, ConnectionEpoch epoch, SessionHistory history) {
		ConnAck ack = epoch.connAck();
		boolean duringDowntime = !this.connectedBefore;
		boolean resumable = this.settings.mode().isDurable() && !attempt.cleanStart()
				&& (this.connectedBefore || history.expectsSession());
		boolean expired = history.isExpired(epoch.connectedAt());
		if (this.connectedBefore) {
			this.statistics.reconnects.increment();
		}
		this.connectedBefore = true;
		this.statistics.connect(ConnectOutcome.SUCCESS, ReasonCodes.SUCCESS);
		this.epoch = epoch;
		this.epochNumber = epoch.number();
		this.lastError = null;
		this.lost = false;
		moveTo(SessionState.RECONCILING);
		this.log.connected(attempt.address(), this.snapshot.clientId(), epoch);
		this.callbacks.publish(new MqttSessionConnectedEvent(this.session, this.name, attempt.address(), epoch.number(),
				ack.sessionPresent()));
		if (resumable && !ack.sessionPresent()) {
			this.statistics.sessionsLost.increment();
			this.statistics.losses.add(Loss.SESSION_LOST);
			String error = "the broker had not kept the session (Session Present = 0)";
			this.customer.explain(error, "The broker has not kept the session, so messages may be lost.");
			recordError(error);
			this.lost = true;
			this.snapshot = newSnapshot();
			this.log.sessionLost(attempt.address(), duringDowntime, expired);
			this.callbacks.publish(new MqttSessionLostEvent(this.session, this.name, duringDowntime, expired));
		}
		if (duringDowntime && this.settings.cleanStart() && history.expectsSession()) {
			this.statistics.losses.add(Loss.SESSION_DISCARDED);
		}
		Long granted = ack.sessionExpiry();
		history.connected(epoch.connectedAt(), ack.protocol(),
				(granted != null) ? granted : this.settings.expirySeconds());
		return (this.lost && this.settings.onLoss() == OnLoss.STOP) ? stopOnLoss(this.keys.common()) : null;
	}

	private static MigrationRequired stopOnLoss(String prefix) {
		return new MigrationRequired(
				"the broker has lost the session and the messages in it, and " + prefix + "session.on-loss is stop",
				List.of(),
				List.of("find out what was missed, and then call MqttSession.reconnect() or restart the application",
						"set " + prefix + "session.on-loss=continue, and such a session connects again by itself"));
	}

	void disconnected(Disconnection reason, ReconnectPolicy policy, Duration delay) {
		boolean takenOver = ReconnectPolicy.isTakeover(reason);
		boolean suspicious = reason.kind() == Disconnection.Kind.LOST
				&& policy.shortLived() >= ReconnectPolicy.SUSPICIOUS;
		String error = reason.message();
		if (takenOver) {
			error = "another client uses client id '" + this.settings.clientId() + "'. " + error;
		}
		else if (suspicious) {
			error = "each connection ends soon after it was made. The network may be cutting it, client id '"
					+ this.settings.clientId()
					+ "' may be in use by another client, or the broker may refuse a publish by closing the connection "
					+ "(see its log). " + error;
		}
		countRejected(reason);
		this.customer.explain(error,
				suspicious ? ConnectionFailure.SHORT_LIVED.sentence() : ConnectionFailure.describe(reason));
		recordError(error);
		disconnectTo(SessionState.RECONNECTING);
		if (takenOver || suspicious) {
			this.log.contested(this.broker, error, takenOver, takenOver ? policy.takeovers() : policy.shortLived(),
					delay);
		}
		else {
			this.log.disconnected(this.broker, reason, delay);
		}
		ended(reason);
		if (takenOver) {
			this.statistics.takeovers.increment();
			this.callbacks.publish(new MqttSessionTakenOverEvent(this.session, this.name, policy.takeovers()));
		}
	}

	void attemptFailed(Attempt attempt, Disconnection failure, Duration delay) {
		Disconnection reason = new Disconnection(failure.kind(), failure.reasonCode(),
				this.keys.spell(failure.message()), failure.cause());
		countRejected(reason);
		if (reason.kind() != Disconnection.Kind.CLOSED) {
			this.statistics.connect(ConnectOutcome.of(reason), reason.reasonCode());
		}
		this.customer.explain(reason);
		recordError(reason.message());
		this.snapshot = newSnapshot();
		String remedy = Remedies.of(reason, this.settings, this.keys, false);
		this.log.attemptFailed(attempt.address(), reason, remedy, delay, this.clock.nanoTime());
		// If another address is tried at once, that one may work.
		if (delay.isZero()) {
			return;
		}
		if (this.closedByUs && reason.kind() != Disconnection.Kind.CLOSED) {
			outage(reason);
		}
		this.failedRounds.accept(reason, isHopeless(reason));
		if (isHopeless(reason)) {
			this.requests.failFirstConnection(new SessionConnectException(
					"Session '" + this.name + "' could not connect to " + attempt.address() + ": " + reason.message(),
					reason, remedy));
		}
	}

	/** Shows why the session does not dial yet. */
	void waiting(String reason) {
		if (!reason.equals(this.lastError)) {
			this.customer.explain(reason,
					"The session connects once the application has accepted all of its topic filters.");
			recordError(reason);
			this.snapshot = newSnapshot();
		}
	}

	/** Whether waiting alone is unlikely to help. */
	private static boolean isHopeless(Disconnection reason) {
		return switch (reason.kind()) {
			case REFUSED -> ReconnectPolicy.isPermanent(reason.reasonCode());
			case TLS_FAILED -> true;
			default -> reason.cause() instanceof InvalidSettingException;
		};
	}

	private void countRejected(Disconnection reason) {
		if (reason.kind() == Disconnection.Kind.PROTOCOL_ERROR) {
			this.statistics.rejected.increment();
		}
	}

	/** Suspends the session until somebody has decided. */
	void migrationRequired(MigrationRequired migration, SessionLog.Suspension kind) {
		this.migration = migration;
		this.customer.summarize(migration);
		recordError(migration.reason());
		moveTo(SessionState.MIGRATION_REQUIRED);
		this.log.migrationRequired(migration, kind);
		this.callbacks.publish(new MqttMigrationRequiredEvent(this.session, this.name, migration));
		this.requests.failFirstConnection(new MigrationRequiredException(this.name, migration));
	}

	void decided() {
		moveTo(SessionState.CONNECTING);
		this.log.decided();
		this.callbacks.publish(new MqttMigrationDecidedEvent(this.session, this.name));
	}

	void recovering() {
		this.statistics.recoveries.increment();
	}

	void reconciled(Reconciler.Outcome outcome) {
		boolean idle = outcome == Reconciler.Outcome.IDLE;
		if (!idle) {
			this.statistics.reconciled(outcome);
		}
		if (outcome.isComplete() && this.lost) {
			this.lost = false;
			this.lastError = null;
		}
		SessionState before = this.machine.state();
		SessionState next = outcome.isComplete() ? SessionState.ACTIVE : SessionState.DEGRADED;
		moveTo(next);
		if (before != next) {
			this.log.reconciled(next, outcome);
		}
		if (!idle) {
			this.callbacks.publish(new MqttReconciledEvent(this.session, this.name, outcome));
		}
		this.requests.completeFirstConnection();
	}

	/** Another process uses the store directory. A fail-fast start does not wait. */
	void awaitingTakeover() {
		disconnectTo(SessionState.STANDBY);
		this.callbacks.publish(new MqttSessionStandbyEvent(this.session, this.name));
		this.requests.completeFirstConnection();
	}

	/** Only a stop ends this state. */
	void failed(String error) {
		recordError(error);
		disconnectTo(SessionState.FAILED);
	}

	/** A connection has ended because the session stops, or another instance uses it. */
	void closed(Disconnection reason) {
		disconnectTo(this.machine.state());
		ended(reason);
	}

	private void ended(Disconnection reason) {
		this.callbacks.publish(new MqttSessionDisconnectedEvent(this.session, this.name, reason));
		this.closedByUs = reason.kind() == Disconnection.Kind.CLOSED;
		if (!this.closedByUs) {
			outage(reason);
		}
	}

	private void outage(Disconnection reason) {
		this.closedByUs = false;
		this.outageListeners.forEach((listener) -> this.callbacks.publish(reason, listener));
	}

	void stopped() {
		disconnectTo(SessionState.STOPPED);
		this.log.stopped();
	}

	private void disconnectTo(SessionState state) {
		this.epoch = null;
		moveTo(state);
	}

	/** Enters a state unless it is the current one, and replaces the snapshot. */
	private void moveTo(SessionState state) {
		if (this.machine.state() != state) {
			this.machine.moveTo(state);
			if (state != SessionState.MIGRATION_REQUIRED) {
				this.migration = null;
			}
			this.since = this.clock.now();
		}
		this.snapshot = newSnapshot();
	}

	private void recordError(String error) {
		Instant now = this.clock.now();
		List<SessionError> errors = new ArrayList<>(this.errors);
		if (!errors.isEmpty() && errors.get(0).message().equals(error)) {
			SessionError previous = errors.get(0);
			errors.set(0, new SessionError(error, previous.times() + 1, previous.since(), now));
		}
		else {
			errors.add(0, new SessionError(error, 1, now, now));
		}
		this.errors = List.copyOf(errors.subList(0, Math.min(MAX_ERRORS, errors.size())));
		this.lastError = error;
		this.lost = false;
	}

	private SessionSnapshot newSnapshot() {
		ConnectionEpoch epoch = this.epoch;
		ConnAck ack = (epoch != null) ? epoch.connAck() : null;
		String assigned = (ack != null) ? ack.assignedClientId() : null;
		return new SessionSnapshot(this.settings.name(), this.machine.state(), this.settings.mode(),
				(assigned != null) ? assigned : this.settings.clientId(), this.broker, this.since, this.epochNumber,
				(epoch != null) ? epoch.connectedAt() : null, ack, this.statistics.reconnects(),
				this.statistics.sessionsLost(), this.statistics.takeovers(), this.lastError, this.errors,
				this.migration, List.of());
	}

}
