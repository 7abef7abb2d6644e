package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;

import io.gobridge.mqtt.engine.election.ReplicaRole;
import io.gobridge.mqtt.engine.election.SessionPort;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;

/**
 * Exposes a session's state and controls to its election coordinator.
 *
 * @param owner supplies the session, which is assembled after the coordinator
 */
record SessionControl(Supplier<SessionAssembly> owner) implements SessionPort {

	@Override
	public ReplicaRole role() {
		return this.owner.get().base.leadership.role();
	}

	@Override
	public boolean isProvided() {
		return this.owner.get().base.settings.provided();
	}

	@Override
	public SessionSnapshot session() {
		return this.owner.get().session.fullSnapshot();
	}

	@Override
	public Degradations degradations() {
		return this.owner.get().base.handle.degradations();
	}

	@Override
	public void explainStandby(@Nullable String cause, boolean superseded) {
		this.owner.get().session.explainStandby(cause, superseded);
	}

	@Override
	public @Nullable String askLeaderForError() {
		return this.owner.get().base.leadership.askLeaderForError();
	}

	@Override
	public boolean isSecondConnected() {
		return this.owner.get().outbound.isSecondConnected();
	}

	@Override
	public void reconnectSession() {
		this.owner.get().base.loop.execute(() -> {
			if (session().state() == SessionState.RECONNECTING) {
				this.owner.get().session.reconnect();
			}
		});
	}

	@Override
	public void reconnectSecond() {
		second().base.loop.execute(() -> {
			if (!isSecondConnected()) {
				second().session.reconnect();
			}
		});
	}

	@Override
	public void divertPublishes(boolean toSession) {
		second().outbound.replies.requests().divertTo(toSession ? this.owner.get().outbound.replies.requests() : null);
	}

	@Override
	public void schedule(Runnable task, Duration delay) {
		second().base.loop.schedule(task, delay);
	}

	private SessionAssembly second() {
		return Objects.requireNonNull(this.owner.get().outbound.publishing);
	}

}
