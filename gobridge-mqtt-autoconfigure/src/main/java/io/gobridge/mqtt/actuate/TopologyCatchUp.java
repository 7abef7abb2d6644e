package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.topology.ProviderPoll;
import org.jspecify.annotations.Nullable;

/**
 * Asks the providers before a request that may concern a session that only other replicas
 * know yet. This replica cannot pass such a request on, since it reaches a leader through
 * that session's lease.
 */
record TopologyCatchUp(ProviderPoll poll, SessionSet<MqttSessionParts> sessions) {

	/** Less than the console waits for an answer. */
	private static final Duration PATIENCE = Duration.ofSeconds(5);

	/** Returns the refusal of a request about a session, or {@code null}. May block. */
	@Nullable LeaderAnswer beforeRequestFor(String session) {
		if (this.sessions.find(session) != null || refresh() || this.sessions.find(session) != null) {
			return null;
		}
		return LeaderAnswer.unavailable("This instance does not know session '" + session
				+ "', and its providers do not answer. Ask another replica, or try again", false);
	}

	/** Returns whether this instance is up to date. May block. */
	boolean refresh() {
		if (!this.poll.isEnabled()) {
			return true;
		}
		// A provider that hangs would hold up every such request.
		if (this.poll.status().failure() != null) {
			return false;
		}
		CompletableFuture<Void> round = new CompletableFuture<>();
		this.poll.request(round);
		return round.orTimeout(PATIENCE.toNanos(), TimeUnit.NANOSECONDS)
			.handle((none, failure) -> failure == null)
			.join();
	}

}
