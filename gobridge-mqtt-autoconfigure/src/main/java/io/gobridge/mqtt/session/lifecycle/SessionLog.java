package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.OnLoss;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.SessionDefaults;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes the log lines for a session's state changes, each with its remedy.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class SessionLog {

	private static final Logger logger = LoggerFactory.getLogger(MqttSession.class);

	private final SessionSettings settings;

	private final String name;

	private final KeyPrefix keys;

	private @Nullable Long warnedExpiry;

	/** The failure of the previous attempt, so that its remedy is logged only once. */
	private @Nullable String previousError;

	/**
	 * Limits the log lines about failed attempts, for each broker address. Cleared when
	 * the session starts or connects.
	 */
	private final Map<String, LogLimit.Thinning> failures = new HashMap<>();

	/**
	 * The kinds of failure that have been logged since the session last started or
	 * connected.
	 */
	private final Set<List<Object>> causes = new HashSet<>();

	SessionLog(SessionSettings settings, KeyPrefix keys) {
		this.settings = settings;
		this.name = settings.name();
		this.keys = keys;
	}

	private void forgetFailures() {
		this.failures.clear();
		this.causes.clear();
	}

	void starting(boolean connectedBefore) {
		forgetFailures();
		if (this.settings.mode().isDurable() && this.settings.cleanStart() && !connectedBefore) {
			logger.warn(
					"Session '{}' starts clean, as {}session.clean-start is set: the broker discards the session of "
							+ "client id '{}' and the messages in it. Remove the key to keep them at the next start",
					this.name, this.keys.own(), this.settings.clientId());
		}
		ConnectRequest.Will will = this.settings.will();
		Long delay = (will != null) ? will.delay() : null;
		if (delay != null && delay > this.settings.expirySeconds()) {
			logger.warn(
					"Session '{}': the will is published after {} s, when the session expires, and not after {} s as "
							+ "{}session.will.delay says. Set a longer session.expiry to keep the delay",
					this.name, this.settings.expirySeconds(), delay, this.keys.own());
		}
	}

	void dialling(String address) {
		logger.debug("Session '{}' dials {}", this.name, BrokerAddress.shown(address));
	}

	void connected(String broker, String clientId, ConnectionEpoch epoch) {
		ConnAck ack = epoch.connAck();
		this.previousError = null;
		forgetFailures();
		int largest = this.settings.maxPayloadSize();
		logger.info(
				"Session '{}' is connected to {} as '{}' over {}, and {}. Payloads may have up to {} "
						+ "({}session.max-payload-size); the broker may drop larger ones without notice",
				this.name, broker, LogText.escaped(clientId), ack.protocol(),
				ack.sessionPresent() ? "continues with the subscriptions and messages that the broker has kept"
						: "the broker has begun a new session",
				(largest % 1024 == 0) ? largest / 1024 + " KiB" : largest + " bytes", this.keys.common());
		Long granted = ack.sessionExpiry();
		long asked = this.settings.expirySeconds();
		if (granted != null && granted < asked && !granted.equals(this.warnedExpiry)) {
			this.warnedExpiry = granted;
			// A limit of the broker is no surprise unless the user has chosen the expiry.
			logger.atLevel(this.settings.expiry().equals(SessionDefaults.EXPIRY) ? Level.INFO : Level.WARN)
				.log("The broker keeps session '{}' for {} s without a connection, not for {} s as {}session.expiry "
						+ "says. After that the session and its messages are gone. To keep them longer, raise the "
						+ "limit of the broker", this.name, granted, asked, this.keys.own());
		}
	}

	void sessionLost(String broker, boolean duringDowntime, boolean expired) {
		logger.warn(
				"Session '{}' was lost{}: {} has not kept it (Session Present = 0), and the messages that waited in it "
						+ "are gone.{}{} {}",
				this.name, duringDowntime ? " while the application was down" : "", broker,
				(this.settings.onLoss() == OnLoss.CONTINUE) ? " All filters are subscribed again." : "",
				Remedies.ofLostSession(this.settings, this.keys, expired), Runbook.SESSION_LOST);
	}

	/**
	 * Logs a lost connection when another client uses the same client identifier, or may
	 * do so.
	 * @param reported whether the broker has reported a takeover
	 */
	void contested(String broker, String error, boolean reported, int times, Duration delay) {
		String remedy = reported ? "Stop the other one"
				: "Check the network. If the broker's log shows another client, stop that client";
		logger.atLevel((times >= ReconnectPolicy.SUSPICIOUS) ? Level.ERROR : Level.WARN)
			.log("Session '{}' lost its connection to {}: {}", this.name, broker,
					LogText.sentences(error, (times > 1) ? "This is number " + times + " in a row" : null,
							"Retrying in " + LogText.duration(delay),
							remedy + ", or give each client its own " + this.keys.own() + "client-id",
							Runbook.TAKEOVER));
	}

	void disconnected(String broker, Disconnection reason, Duration delay) {
		if (reason.kind() == Disconnection.Kind.CLOSED) {
			logger.info("Session '{}' has closed its connection to {}. Connecting again in {}", this.name, broker,
					LogText.duration(delay));
		}
		else {
			logger.warn("Session '{}' lost its connection to {}: {}", this.name, broker,
					LogText.sentences(reason.message(), "Retrying in " + LogText.duration(delay),
							Remedies.of(reason, this.settings, this.keys, true), Remedies.runbook(reason)));
		}
		warnIfMoved(reason);
	}

	void attemptFailed(String broker, Disconnection reason, @Nullable String remedy, Duration delay, long nanoTime) {
		if (reason.kind() == Disconnection.Kind.CLOSED) {
			logger.debug("Session '{}' has given up an attempt at {}: {}", this.name, broker, reason.message());
			return;
		}
		boolean due = this.failures.computeIfAbsent(broker, (first) -> new LogLimit.Thinning()).isDue(nanoTime);
		boolean newCause = this.causes.add(List.of(broker, reason.kind(), reason.reasonCode()));
		if (!due && !newCause) {
			logger.debug("Session '{}' has failed again at {}: {}", this.name, broker, reason.message());
			return;
		}
		boolean repeated = reason.message().equals(this.previousError);
		logger.warn("Session '{}' could not connect to {}: {}", this.name, broker,
				LogText.sentences(reason.message(), "Retrying in " + LogText.duration(delay), repeated ? null : remedy,
						repeated ? null : Remedies.runbook(reason)));
		this.previousError = reason.message();
		if (reason.cause() != null) {
			logger.debug("Cause of the failed attempt", reason.cause());
		}
		warnIfMoved(reason);
	}

	private void warnIfMoved(Disconnection reason) {
		if (reason.reasonCode() == ReasonCodes.USE_ANOTHER_SERVER || reason.reasonCode() == ReasonCodes.SERVER_MOVED) {
			logger.warn(
					"The broker of session '{}' wants its clients to use another server. {}url stays in use until you "
							+ "change it",
					this.name, this.keys.own());
		}
	}

	void migrationRequired(MigrationRequired migration, Suspension kind) {
		if (kind == Suspension.UNKNOWN_HISTORY && this.keys.hasAllKeys()) {
			// That reason names the likely cause, and leaves the ways out to the runbook.
			logger.error("Session '{}' is suspended: {}", this.name, migration.reason());
			return;
		}
		List<String> filters = migration.filters();
		logger.error("Session '{}' is suspended until somebody decides, and acknowledges nothing: {}", this.name,
				LogText.sentences(migration.reason(), filters.isEmpty() ? null : "Filters: " + filters,
						"What you can do: " + String.join("; or ", migration.waysOut()), Runbook.MIGRATION_REQUIRED));
	}

	void decided() {
		logger.info("Session '{}' continues: somebody has decided about its migration", this.name);
	}

	void reconciled(SessionState state, Reconciler.Outcome outcome) {
		logger.atLevel(outcome.isComplete() ? Level.INFO : Level.WARN)
			.log("Session '{}' is {} (reconciliation: {}){}", this.name, state, outcome, outcome.isComplete() ? ""
					: ". Its health shows which subscriptions are still to be made or removed, which is retried");
	}

	void stopped() {
		logger.info("Session '{}' is stopped", this.name);
	}

	/** Why a session waits for a decision. */
	enum Suspension {

		/** The broker has kept a session of whose subscriptions nothing is recorded. */
		UNKNOWN_HISTORY,

		OTHER

	}

}
