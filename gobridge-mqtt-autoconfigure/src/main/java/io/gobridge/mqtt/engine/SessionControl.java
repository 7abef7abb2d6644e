package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;

import io.gobridge.mqtt.engine.election.ReplicaRole;
import io.gobridge.mqtt.engine.election.SessionPort;
import io.gobridge.mqtt.replica.request.RequestRelay;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;

/**
 * Exposes a session's state and controls to the logic that coordinates its second
 * connection, an extra broker connection that is only for publishing.
 */
record SessionControl(SessionAssembly owner) implements SessionPort {

	@Override
	public ReplicaRole role() {
		return (this.owner.leadership != null) ? this.owner.leadership.role() : ReplicaRole.LEADER;
	}

	@Override
	public boolean isProvided() {
		return this.owner.settings.provided();
	}

	@Override
	public SessionSnapshot session() {
		return this.owner.session.fullSnapshot();
	}

	@Override
	public Degradations degradations() {
		return this.owner.handle.degradations();
	}

	@Override
	public void explainStandby(@Nullable String cause, boolean superseded) {
		this.owner.session.explainStandby(cause, superseded);
	}

	@Override
	public @Nullable String askLeaderForError() {
		try (InputStream answer = Objects.requireNonNull(this.owner.leadership)
			.askLeader(false, RequestRelay.errorRequest())) {
			String error = RequestRelay.readError(answer);
			if (error != null) {
				// The customer may see this error, since the leader has already left out
				// any text that is only for operators.
				degradations().customerView().allow(error);
			}
			return error;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public boolean isSecondConnected() {
		return this.owner.isSecondConnected();
	}

	@Override
	public void reconnectSession() {
		this.owner.loop.execute(() -> {
			if (session().state() == SessionState.RECONNECTING) {
				this.owner.session.reconnect();
			}
		});
	}

	@Override
	public void reconnectSecond() {
		second().loop.execute(() -> {
			if (!isSecondConnected()) {
				second().session.reconnect();
			}
		});
	}

	@Override
	public void divertPublishes(boolean toSession) {
		second().replies.requests().divertTo(toSession ? this.owner.replies.requests() : null);
	}

	@Override
	public void schedule(Runnable task, Duration delay) {
		second().loop.schedule(task, delay);
	}

	private SessionAssembly second() {
		return Objects.requireNonNull(this.owner.publishing);
	}

}
