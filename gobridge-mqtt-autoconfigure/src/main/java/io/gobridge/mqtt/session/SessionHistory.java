package io.gobridge.mqtt.session;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.RunsOn;
import org.jspecify.annotations.Nullable;

/**
 * Port to what is remembered, across processes, about the subscriptions in the session
 * that the broker keeps.
 */
public interface SessionHistory {

	/** For a session that the broker does not keep: there is no past. */
	SessionHistory NONE = new SessionHistory() {

		@Override
		public CompletableFuture<Void> load() {
			return CompletableFuture.completedFuture(null);
		}

		@Override
		public boolean wantsCleanStart() {
			return false;
		}

		@Override
		public @Nullable MigrationRequired objection(ConnAck ack) {
			return null;
		}

		@Override
		public boolean expectsSession() {
			return false;
		}

		@Override
		public boolean isExpired(Instant now) {
			return false;
		}

		@Override
		public void connected(Instant now, ProtocolVersion protocol, long expirySeconds) {
		}

		@Override
		public void disconnected(Instant now) {
		}

	};

	/**
	 * Another instance may have used the session: what was read must be read again.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	default void renew() {
	}

	/**
	 * Reads what is remembered. Asked for before every CONNECT; nothing is dialled until
	 * it has completed, and if it fails, so does the attempt: a history that cannot be
	 * read is not an empty one.
	 * @return completes on any thread; at once if it was read before
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	CompletableFuture<Void> load();

	/**
	 * Whether the next CONNECT is to end whatever session the broker has kept, because
	 * its past is unknown and that is what the configuration asks for.
	 * @return whether Clean Start is to be 1
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	boolean wantsCleanStart();

	/**
	 * Looks at a CONNACK before the first message of the connection is read. If there is
	 * an objection, nothing from the connection is taken or acknowledged, and it is
	 * closed.
	 * @param ack what the broker said
	 * @return why the session must not continue, or {@code null}
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	@Nullable MigrationRequired objection(ConnAck ack);

	/**
	 * Asks the next {@link #load()} to resolve an {@link #objection} by adopting the
	 * broker's session.
	 * @return {@code false} if an operator has to decide instead
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	default boolean requestAdoption() {
		return false;
	}

	/**
	 * Says why {@link #load()} must not be called yet.
	 * @return the reason, or {@code null} if there is nothing to wait for
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	default @Nullable String reasonToWait() {
		return null;
	}

	/**
	 * What the session speaks for as long as filters are recorded that were subscribed in
	 * it: brokers differ in what becomes of a session that continues in another protocol.
	 * @return the protocol, or {@code null} if it may speak any
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	default @Nullable ProtocolVersion protocol() {
		return null;
	}

	/**
	 * Whether there is a record of filters subscribed in the session. A broker that has
	 * no session has then lost it, perhaps while the application was down.
	 * @return whether the broker should have a session
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	boolean expectsSession();

	/**
	 * Whether the broker was free to end the session.
	 * @param now the current time
	 * @return whether the session was away for longer than the broker had granted
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	boolean isExpired(Instant now);

	/**
	 * A connection is up.
	 * @param now the current time
	 * @param protocol what it speaks
	 * @param expirySeconds how long the broker keeps the session without a connection
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void connected(Instant now, ProtocolVersion protocol, long expirySeconds);

	/**
	 * A connection has ended.
	 * @param now the current time
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void disconnected(Instant now);

}
