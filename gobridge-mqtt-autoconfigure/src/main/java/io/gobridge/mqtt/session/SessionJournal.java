package io.gobridge.mqtt.session;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.event.MqttMigrationDecidedEvent;
import io.gobridge.mqtt.session.event.MqttMigrationRequiredEvent;
import io.gobridge.mqtt.session.event.MqttReconciledEvent;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionDisconnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionLostEvent;
import io.gobridge.mqtt.session.event.MqttSessionStandbyEvent;
import io.gobridge.mqtt.session.event.MqttSessionTakenOverEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Makes what happens to a session visible: state, last error, counters, events, one log
 * line for everything an operator wants to know, and the future of the first connection.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class SessionJournal {

	private static final Logger logger = LoggerFactory.getLogger(ManagedSession.class);

	/** After this many consecutive cut connections, another client is suspected. */
	private static final int SUSPICIOUS = 3;

	private final MqttSession session;

	private final SessionSettings settings;

	private final String name;

	private final SessionStatus status;

	private final SessionCounters counters;

	private final UserCallbacks callbacks;

	/** Per process: there was a connection, so the broker should have our session. */
	private boolean connectedBefore;

	private @Nullable Long warnedExpiry;

	/** The failure of the previous attempt: the remedy is given once, not each time. */
	private @Nullable String toldError;

	/** Guarded by the lock of the life of the session. */
	private boolean over;

	private volatile CompletableFuture<Void> firstConnection = new CompletableFuture<>();

	/**
	 * The same for threads that wait: no callbacks depend on it, so it needs no thread.
	 */
	private volatile CompletableFuture<Void> firstAnswer = new CompletableFuture<>();

	SessionJournal(MqttSession session, SessionSettings settings, SessionStatus status, SessionCounters counters,
			UserCallbacks callbacks) {
		this.session = session;
		this.settings = settings;
		this.name = settings.name();
		this.status = status;
		this.counters = counters;
		this.callbacks = callbacks;
	}

	/**
	 * Begins a life of the session. Called under the lock of its life. The future handed
	 * out before the first start belongs to that start.
	 */
	void renew() {
		if (this.over) {
			this.over = false;
			this.firstConnection = new CompletableFuture<>();
			this.firstAnswer = new CompletableFuture<>();
		}
	}

	/**
	 * Ends a life of the session. Called under the lock of its life.
	 * @return the first connection of that life, to be failed if it did not come up
	 */
	CompletableFuture<Void> end() {
		this.over = true;
		this.firstAnswer
			.completeExceptionally(new ConnectionClosedException("Session '" + this.name + "' was stopped"));
		return this.firstConnection;
	}

	CompletableFuture<Void> firstConnection() {
		return this.firstConnection;
	}

	CompletableFuture<Void> firstAnswer() {
		return this.firstAnswer;
	}

	void starting() {
		if (this.settings.mode().isDurable() && this.settings.cleanStart() && !this.connectedBefore) {
			logger.warn(
					"Session '{}' starts clean, as {}session.clean-start is set: the broker discards the session of "
							+ "client id '{}' and the messages in it. Remove the key to keep them at the next start",
					this.name, SessionSettings.prefix(this.name), this.settings.clientId());
		}
		ConnectRequest.Will will = this.settings.will();
		Long delay = (will != null) ? will.delay() : null;
		if (delay != null && delay > this.settings.expirySeconds()) {
			logger.warn(
					"Session '{}': the will is published after {} s, when the session expires, and not after {} s as "
							+ "{}session.will.delay says. Set a longer session.expiry to keep the delay",
					this.name, this.settings.expirySeconds(), delay, SessionSettings.prefix(this.name));
		}
		if (this.status.state() != SessionState.STOPPED && this.status.state() != SessionState.STANDBY) {
			// The previous stop was abandoned halfway.
			this.status.disconnected();
			this.status.moveTo(SessionState.STOPPED);
		}
		this.status.moveTo(SessionState.CONNECTING);
	}

	/**
	 * The address that is dialled next, perhaps after a while.
	 */
	void next(String address) {
		this.status.dialling(address);
	}

	void dialling(String address) {
		next(address);
		logger.debug("Session '{}' dials {}", this.name, address);
	}

	/**
	 * A connection is up.
	 * @return why it must not be used, or {@code null}
	 */
	@Nullable MigrationRequired connected(Attempt attempt, ConnectionEpoch epoch, SessionHistory history) {
		ConnAck ack = epoch.connAck();
		boolean duringDowntime = !this.connectedBefore;
		boolean resumable = this.settings.mode().isDurable() && !attempt.cleanStart()
				&& (this.connectedBefore || history.expectsSession());
		boolean expired = history.isExpired(epoch.connectedAt());
		if (this.connectedBefore) {
			this.counters.reconnects.increment();
		}
		this.connectedBefore = true;
		this.toldError = null;
		this.counters.connect(ConnectOutcome.SUCCESS, ReasonCodes.SUCCESS);
		this.status.connected(epoch);
		this.status.moveTo(SessionState.RECONCILING);
		logger.info("Session '{}' is connected to {} as '{}' ({}, session present: {}, {}, packets of up to {} bytes)",
				this.name, attempt.address(), this.status.snapshot().clientId(), ack.protocol(), ack.sessionPresent(),
				epoch, this.settings.maxPacketSize());
		this.callbacks.publish(new MqttSessionConnectedEvent(this.session, this.name, attempt.address(), epoch.number(),
				ack.sessionPresent()));
		checkExpiry(ack);
		boolean lost = resumable && !ack.sessionPresent();
		if (lost) {
			sessionLost(attempt, duringDowntime, expired);
		}
		Long granted = ack.sessionExpiry();
		history.connected(epoch.connectedAt(), ack.protocol(),
				(granted != null) ? granted : this.settings.expirySeconds());
		return (lost && this.settings.onLoss() == OnLoss.STOP) ? stopped(SessionSettings.prefix(this.name)) : null;
	}

	private static MigrationRequired stopped(String prefix) {
		return new MigrationRequired(
				"the broker has lost the session and the messages in it, and " + prefix + "session.on-loss is stop",
				List.of(),
				List.of("find out what was missed, and then call MqttSession.reconnect() or restart the application",
						"set " + prefix + "session.on-loss=continue, and such a session connects again by itself"));
	}

	private void sessionLost(Attempt attempt, boolean duringDowntime, boolean expired) {
		this.counters.sessionsLost.increment();
		String error = "the broker had not kept the session (Session Present = 0)";
		this.status.sessionLost(error);
		logger.warn(
				"Session '{}' was lost{}: {} has not kept it (Session Present = 0), and the messages that waited in it "
						+ "are gone.{}{} {}",
				this.name, duringDowntime ? " while the application was down" : "", attempt.address(),
				(this.settings.onLoss() == OnLoss.CONTINUE) ? " All filters are subscribed again." : "",
				Remedies.ofLostSession(this.settings, expired), Runbook.SESSION_LOST);
		this.callbacks.publish(new MqttSessionLostEvent(this.session, this.name, duringDowntime, expired));
	}

	private void checkExpiry(ConnAck ack) {
		Long granted = ack.sessionExpiry();
		long asked = this.settings.expirySeconds();
		if (granted != null && granted < asked && !granted.equals(this.warnedExpiry)) {
			this.warnedExpiry = granted;
			logger.warn(
					"The broker keeps session '{}' for {} s without a connection, not for {} s as {}session.expiry "
							+ "says. After that the session and its messages are gone; raise the limit of the broker",
					this.name, granted, asked, SessionSettings.prefix(this.name));
		}
	}

	void disconnected(Disconnection reason, ReconnectPolicy policy, Duration delay) {
		boolean takenOver = isTakeover(reason);
		boolean suspicious = !takenOver && policy.shortLived() >= SUSPICIOUS;
		String error = reason.message();
		if (takenOver) {
			error = "another client uses client id '" + this.settings.clientId() + "'. " + error;
		}
		else if (suspicious) {
			error = "each connection ends soon after it was made, so client id '" + this.settings.clientId()
					+ "' may be in use by another client. " + error;
		}
		countRejected(reason);
		this.status.disconnected();
		this.status.error(error);
		this.status.moveTo(SessionState.RECONNECTING);
		if (takenOver || suspicious) {
			logContested(error, takenOver ? policy.takeovers() : policy.shortLived(), delay);
		}
		else {
			logDisconnected(reason, error, delay);
		}
		this.callbacks.publish(new MqttSessionDisconnectedEvent(this.session, this.name, reason));
		if (takenOver) {
			this.counters.takeovers.increment();
			this.callbacks.publish(new MqttSessionTakenOverEvent(this.session, this.name, policy.takeovers()));
		}
	}

	private void logContested(String error, int times, Duration delay) {
		logger.atLevel((times >= SUSPICIOUS) ? Level.ERROR : Level.WARN)
			.log("Session '{}' lost its connection to {}: {}", this.name, this.status.snapshot().broker(),
					LogText.sentences(error, (times > 1) ? "This is number " + times + " in a row" : null,
							"Retrying in " + LogText.duration(delay),
							"Give each client its own " + SessionSettings.prefix(this.name) + "client-id",
							Runbook.TAKEOVER));
	}

	private void logDisconnected(Disconnection reason, String error, Duration delay) {
		String broker = this.status.snapshot().broker();
		if (reason.kind() == Disconnection.Kind.CLOSED) {
			logger.info("Session '{}' has closed its connection to {}. Connecting again in {}", this.name, broker,
					LogText.duration(delay));
		}
		else {
			logger.warn("Session '{}' lost its connection to {}: {}", this.name, broker,
					LogText.sentences(error, "Retrying in " + LogText.duration(delay),
							Remedies.of(reason, this.settings, true), Remedies.runbook(reason)));
		}
		logMoved(reason);
	}

	private void logMoved(Disconnection reason) {
		if (ReasonCodes.isMoved(reason.reasonCode())) {
			logger.warn(
					"The broker of session '{}' wants its clients to use another server. {}url stays in use until you "
							+ "change it",
					this.name, SessionSettings.prefix(this.name));
		}
	}

	private void countRejected(Disconnection reason) {
		if (reason.kind() == Disconnection.Kind.PROTOCOL_ERROR) {
			this.counters.rejected.increment();
		}
	}

	void attemptFailed(Attempt attempt, Disconnection reason, Duration delay) {
		countRejected(reason);
		String error = reason.message();
		if (reason.kind() != Disconnection.Kind.CLOSED) {
			this.counters.connect(ConnectOutcome.of(reason), reason.reasonCode());
		}
		this.status.error(error);
		String remedy = Remedies.of(reason, this.settings, false);
		boolean told = error.equals(this.toldError);
		logger.warn("Session '{}' could not connect to {}: {}", this.name, attempt.address(),
				LogText.sentences(error, "Retrying in " + LogText.duration(delay), told ? null : remedy,
						told ? null : Remedies.runbook(reason)));
		this.toldError = error;
		if (reason.cause() != null) {
			logger.debug("Cause of the failed attempt", reason.cause());
		}
		logMoved(reason);
		// If another address is tried at once, that one may work.
		if (isHopeless(reason) && !delay.isZero()) {
			failFirst(new SessionConnectException(
					"Session '" + this.name + "' could not connect to " + attempt.address() + ": " + error, reason,
					remedy));
		}
	}

	/**
	 * Whether waiting alone is unlikely to help.
	 */
	private static boolean isHopeless(Disconnection reason) {
		return switch (reason.kind()) {
			case REFUSED -> ReasonCodes.isPermanent(reason.reasonCode());
			case TLS_FAILED -> true;
			default -> reason.cause() instanceof InvalidSettingException;
		};
	}

	/**
	 * The session does not continue until somebody has decided.
	 */
	void migrationRequired(MigrationRequired migration) {
		this.status.migrationRequired(migration);
		List<String> filters = migration.filters();
		logger.error("Session '{}' is suspended until somebody decides, and acknowledges nothing: {}", this.name,
				LogText.sentences(migration.reason(), filters.isEmpty() ? null : "Filters: " + filters,
						"What you can do: " + String.join("; or ", migration.waysOut()), Runbook.MIGRATION_REQUIRED));
		this.callbacks.publish(new MqttMigrationRequiredEvent(this.session, this.name, migration));
		failFirst(new MigrationRequiredException(this.name, migration));
	}

	void decided() {
		this.status.moveTo(SessionState.CONNECTING);
		logger.info("Session '{}' continues: somebody has decided about its migration", this.name);
		this.callbacks.publish(new MqttMigrationDecidedEvent(this.session, this.name));
	}

	void recovering() {
		this.counters.recoveries.increment();
	}

	void reconciled(Reconciler.Outcome outcome) {
		boolean idle = outcome == Reconciler.Outcome.IDLE;
		if (!idle) {
			this.counters.reconciled(outcome);
		}
		if (outcome.isComplete()) {
			this.status.converged();
		}
		SessionState next = outcome.isComplete() ? SessionState.ACTIVE : SessionState.DEGRADED;
		if (this.status.state() != next) {
			this.status.moveTo(next);
			logger.atLevel((next == SessionState.ACTIVE) ? Level.INFO : Level.WARN)
				.log("Session '{}' is {} (reconciliation: {}){}", this.name, next, outcome,
						(next == SessionState.ACTIVE) ? ""
								: ". Its health shows what is missing, which is requested again");
		}
		if (!idle) {
			this.callbacks.publish(new MqttReconciledEvent(this.session, this.name, outcome));
		}
		this.firstAnswer.complete(null);
		CompletableFuture<Void> first = this.firstConnection;
		this.callbacks.complete(() -> first.complete(null));
	}

	/**
	 * Another instance may use the session. What this one had is over.
	 */
	void standingBy() {
		if (this.status.state() == SessionState.STANDBY) {
			return;
		}
		this.status.disconnected();
		this.status.moveTo(SessionState.STANDBY);
		logger.info("Session '{}' stands by, and connects when this instance becomes the leader", this.name);
		this.callbacks.publish(new MqttSessionStandbyEvent(this.session, this.name));
	}

	/**
	 * A connection has ended because the session stops, or another instance uses it.
	 */
	void closed(Disconnection reason) {
		this.status.disconnected();
		this.callbacks.publish(new MqttSessionDisconnectedEvent(this.session, this.name, reason));
	}

	void stopped() {
		this.status.disconnected();
		this.status.moveTo(SessionState.STOPPED);
		logger.info("Session '{}' is stopped", this.name);
	}

	private void failFirst(RuntimeException failure) {
		this.firstAnswer.completeExceptionally(failure);
		CompletableFuture<Void> first = this.firstConnection;
		this.callbacks.complete(() -> first.completeExceptionally(failure));
	}

	private static boolean isTakeover(Disconnection reason) {
		return reason.kind() == Disconnection.Kind.SERVER_DISCONNECT
				&& reason.reasonCode() == ReasonCodes.SESSION_TAKEN_OVER;
	}

}
