package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;

import io.gobridge.mqtt.store.IdleTransactionTimeout;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.transaction.CannotCreateTransactionException;

/**
 * The idle timeout of one handler's transaction, until it is sent to the database. On
 * PostgreSQL, if the engine runs a statement before the handler, the timeout is sent with
 * the first such statement to save a round trip. Confined to the thread of the
 * transaction.
 */
final class PendingIdleTimeout {

	private final @Nullable Connection connection;

	/** {@code null} if no timeout is configured, or once it is sent. */
	private @Nullable HandlerIdleTimeout timeout;

	PendingIdleTimeout(@Nullable Connection connection, @Nullable HandlerIdleTimeout timeout) {
		this.connection = connection;
		this.timeout = timeout;
	}

	/**
	 * Runs a statement that also sets the timeout on PostgreSQL. A connection pool may
	 * refuse the combined SQL, as Druid's SQL filter does. The timeout is then sent
	 * alone, and the statement is not run.
	 * @return the statement's result, or {@code null} if it has not run. The timeout is
	 * applied in both cases
	 */
	<T, E extends Exception> @Nullable T join(JoinedStatement<T, E> statement) throws E {
		HandlerIdleTimeout pending = this.timeout;
		if (pending == null || pending.sentAlone().get()) {
			send();
			return null;
		}
		this.timeout = null;
		try {
			return statement.runWith(pending.ofDatabase());
		}
		catch (Exception ex) {
			// Only an SQLException without a SQL state is a refusal by the pool. Errors
			// of PostgreSQL and its driver always have a state.
			if (!(NestedExceptionUtils.getMostSpecificCause(ex) instanceof SQLException refusal)
					|| refusal.getSQLState() != null) {
				throw ex;
			}
			this.timeout = pending;
			send();
			pending.sentAlone().set(true);
			return null;
		}
	}

	/** Sends the timeout in a statement of its own, unless it was already sent. */
	void send() {
		HandlerIdleTimeout taken = this.timeout;
		this.timeout = null;
		try {
			if (taken != null && this.connection != null) {
				taken.ofDatabase().applyTo(this.connection);
			}
		}
		catch (IllegalStateException ex) {
			// The timeout cannot be sent: the connection is a lazy proxy, and its routing
			// data source has no target yet.
		}
		catch (SQLException ex) {
			throw new CannotCreateTransactionException("route.transaction-idle-timeout cannot be applied", ex);
		}
	}

	/** A statement of the engine that also applies the timeout. */
	interface JoinedStatement<T, E extends Exception> {

		T runWith(IdleTransactionTimeout timeout) throws E;

	}

}
