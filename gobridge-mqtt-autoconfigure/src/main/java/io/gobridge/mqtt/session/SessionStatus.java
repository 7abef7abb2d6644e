package io.gobridge.mqtt.session;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * What a session shows of itself. Written by the session thread, which replaces the whole
 * snapshot with every change; read by any thread.
 */
final class SessionStatus {

	/** How many reasons are remembered. */
	private static final int ERRORS = 10;

	private final SessionSettings settings;

	private final SessionClock clock;

	private final SessionCounters counters;

	private final SessionStateMachine machine = new SessionStateMachine();

	private Instant since;

	private String broker;

	/** Of the newest connection, which is the current one if {@link #epoch} is set. */
	private long epochNumber;

	private @Nullable ConnectionEpoch epoch;

	private @Nullable String lastError;

	private List<SessionError> errors = List.of();

	/** The error is a lost session, which only a reconciliation clears. */
	private boolean lost;

	private @Nullable MigrationRequired migration;

	private volatile SessionSnapshot snapshot;

	SessionStatus(SessionSettings settings, SessionClock clock, SessionCounters counters) {
		this.settings = settings;
		this.clock = clock;
		this.counters = counters;
		this.since = clock.now();
		this.broker = BrokerAddress.shown(settings.addresses().get(0));
		this.snapshot = newSnapshot();
	}

	SessionSnapshot snapshot() {
		return this.snapshot;
	}

	@RunsOn(RunsOn.Kind.SESSION)
	SessionState state() {
		return this.machine.state();
	}

	@RunsOn(RunsOn.Kind.SESSION)
	void moveTo(SessionState state) {
		if (this.machine.state() != state) {
			this.machine.moveTo(state);
			if (state != SessionState.MIGRATION_REQUIRED) {
				this.migration = null;
			}
			this.since = this.clock.now();
			publish();
		}
	}

	@RunsOn(RunsOn.Kind.SESSION)
	void dialling(String address) {
		this.broker = BrokerAddress.shown(address);
		publish();
	}

	@RunsOn(RunsOn.Kind.SESSION)
	void connected(ConnectionEpoch epoch) {
		this.epoch = epoch;
		this.epochNumber = epoch.number();
		this.lastError = null;
		this.lost = false;
		publish();
	}

	@RunsOn(RunsOn.Kind.SESSION)
	void disconnected() {
		this.epoch = null;
		publish();
	}

	@RunsOn(RunsOn.Kind.SESSION)
	void error(String error) {
		remember(error);
		this.lost = false;
		publish();
	}

	private void remember(String error) {
		Instant now = this.clock.now();
		List<SessionError> errors = new ArrayList<>(this.errors);
		if (!errors.isEmpty() && errors.get(0).message().equals(error)) {
			errors.set(0, errors.get(0).again(now));
		}
		else {
			errors.add(0, new SessionError(error, 1, now, now));
		}
		this.errors = List.copyOf(errors.subList(0, Math.min(ERRORS, errors.size())));
		this.lastError = error;
	}

	@RunsOn(RunsOn.Kind.SESSION)
	void sessionLost(String error) {
		remember(error);
		this.lost = true;
		publish();
	}

	@RunsOn(RunsOn.Kind.SESSION)
	void migrationRequired(MigrationRequired required) {
		this.migration = required;
		remember(required.reason());
		this.lost = false;
		moveTo(SessionState.MIGRATION_REQUIRED);
	}

	@RunsOn(RunsOn.Kind.SESSION)
	void converged() {
		if (this.lost) {
			this.lost = false;
			this.lastError = null;
			publish();
		}
	}

	private void publish() {
		this.snapshot = newSnapshot();
	}

	private SessionSnapshot newSnapshot() {
		ConnectionEpoch epoch = this.epoch;
		ConnAck ack = (epoch != null) ? epoch.connAck() : null;
		String assigned = (ack != null) ? ack.assignedClientId() : null;
		return new SessionSnapshot(this.settings.name(), this.machine.state(), this.settings.mode(),
				(assigned != null) ? assigned : this.settings.clientId(), this.broker, this.since, this.epochNumber,
				(epoch != null) ? epoch.connectedAt() : null, ack, this.counters.reconnects(),
				this.counters.sessionsLost(), this.counters.takeovers(), this.lastError, this.errors, this.migration,
				List.of());
	}

}
