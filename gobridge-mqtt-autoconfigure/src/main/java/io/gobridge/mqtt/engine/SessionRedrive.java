package io.gobridge.mqtt.engine;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterDirection;
import io.gobridge.mqtt.deadletter.Redrive;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.router.dispatch.RedriveSource;
import io.gobridge.mqtt.router.inbox.AbandonedCalls;
import org.jspecify.annotations.Nullable;

/** Gives dead letters to their routes again, or publishes them again. */
record SessionRedrive(SessionAssembly session) implements Redrive {

	@Override
	public CompletableFuture<Void> redrive(DeadLetter deadLetter) {
		return redrive(deadLetter, deadLetter);
	}

	@Override
	public CompletableFuture<Void> redrive(DeadLetter deadLetter, DeadLetter stored) {
		AbandonedCalls.checkRedrive(deadLetter.id());
		if (deadLetter.metadata().direction() == DeadLetterDirection.OUT) {
			return UnsentDeadLetters.publish(deadLetter.delivery(), this.session.outbound.template);
		}
		if (this.session.base.handle.isOurs() && !this.session.base.pauses.areRestored()) {
			return CompletableFuture.failedFuture(new RedriveException(RedriveException.Reason.STOPPED,
					"The session has not read from its ledger which routes are paused. Try again when it has "
							+ "reached the ledger"));
		}
		return this.session.inbound.router
			.redrive(deadLetter.id(), deadLetter.delivery(), stored.delivery(), deadLetter.metadata().route())
			.exceptionallyCompose((failure) -> CompletableFuture.failedFuture(RedriveSource.explain(failure)));
	}

	@Override
	public Optional<RedriveException> pausedRefusal(String topic, @Nullable String route) {
		return this.session.inbound.router.pausedRefusal(topic, route);
	}

	@Override
	public int window(String topic, @Nullable String route) {
		return this.session.inbound.router.redriveWindow(topic, route);
	}

	@Override
	public int maxPayloadSize() {
		return this.session.base.settings.session().maxPayloadSize();
	}

	@Override
	public Role role() {
		return this.session.base.leadership.redriveRole(this.session.session.state());
	}

	@Override
	public boolean hasOwnConnection() {
		return this.session.outbound.isSecondConnected();
	}

	@Override
	public void abandon(String deadLetter) {
		this.session.inbound.router.abandon(null, deadLetter);
	}

}
