package io.gobridge.mqtt.transaction;

import java.sql.SQLTransientException;

import org.jspecify.annotations.Nullable;

/**
 * A statement or commit was cancelled while it waited in the database. Its changes may be
 * visible, but a failover could still lose them. Internal.
 */
public final class BlockedStatementException extends SQLTransientException {

	private static final long serialVersionUID = 1L;

	/**
	 * The standard SQL state "transaction resolution unknown", which counts as an outage.
	 */
	private static final String STATE = "08007";

	/**
	 * Creates the exception for a cancelled statement or commit.
	 * @param cause the database's error, or {@code null} if the database has reported
	 * success
	 */
	public BlockedStatementException(@Nullable Throwable cause) {
		super("A statement or its commit was cancelled while it waited for a lock, the disk or a synchronous standby",
				STATE, cause);
	}

}
