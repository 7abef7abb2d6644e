package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;

import io.gobridge.mqtt.store.IdleTransactionTimeout;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.CannotCreateTransactionException;

/**
 * The idle timeout of one handler's transaction. On PostgreSQL it travels with the first
 * statement of the engine, if there is one before the handler, and so costs no round
 * trip. Confined to the thread of the transaction.
 */
final class PendingIdleTimeout {

	private final @Nullable Connection connection;

	/** {@code null} without one, or once it is sent. */
	private @Nullable IdleTransactionTimeout timeout;

	PendingIdleTimeout(@Nullable Connection connection, @Nullable IdleTransactionTimeout timeout) {
		this.connection = connection;
		this.timeout = timeout;
	}

	/** Returns it once, to a caller that sends it to PostgreSQL. */
	@Nullable IdleTransactionTimeout take() {
		IdleTransactionTimeout taken = this.timeout;
		this.timeout = null;
		return taken;
	}

	/** Sends it by itself, unless it was taken. */
	void send() {
		IdleTransactionTimeout taken = take();
		try {
			if (taken != null && this.connection != null) {
				taken.applyTo(this.connection);
			}
		}
		catch (IllegalStateException ex) {
			// A lazy connection, for which a routing data source has no target yet.
		}
		catch (SQLException ex) {
			throw new CannotCreateTransactionException("route.transaction-idle-timeout cannot be applied", ex);
		}
	}

}
