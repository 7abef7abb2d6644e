package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.topology.ProviderPoll;
import org.jspecify.annotations.Nullable;

/**
 * Refreshes the sessions from the topology providers before a redrive, and before an
 * endpoint request that names an unknown session. Such a request may concern a session
 * that only other replicas know so far. This replica could not forward that request,
 * since it tracks the leaders only of the sessions that it knows.
 */
record TopologyCatchUp(ProviderPoll poll, SessionSet<MqttSessionParts> sessions) {

	/** How long to wait for the providers; shorter than the console's request timeout. */
	private static final Duration PATIENCE = Duration.ofSeconds(5);

	/**
	 * Asks the providers if the session is unknown. May block.
	 * @return a 503 if the session is unknown and the providers do not answer, otherwise
	 * {@code null}
	 */
	@Nullable LeaderAnswer beforeRequestFor(String session) {
		if (this.sessions.find(session) != null || refresh() || this.sessions.find(session) != null) {
			return null;
		}
		return LeaderAnswer.unavailable("This instance does not know session '" + session
				+ "', and its providers do not answer. Ask another replica, or try again", false);
	}

	/**
	 * Asks the providers, if there are any, and returns whether this instance is now up
	 * to date. May block.
	 */
	boolean refresh() {
		if (!this.poll.isEnabled()) {
			return true;
		}
		// Do not wait for providers that are already failing: a hanging provider would
		// delay every request.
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
