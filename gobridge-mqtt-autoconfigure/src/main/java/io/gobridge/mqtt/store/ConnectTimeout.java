package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.runtime.Threads;

/**
 * Limits the time for opening a connection, since a driver may wait forever for a server
 * that accepts the socket and then never answers. Internal.
 */
public final class ConnectTimeout {

	private static final int SECONDS = 10;

	private ConnectTimeout() {
	}

	/**
	 * Opens a connection on another thread. A connection that arrives after the timeout
	 * is closed.
	 */
	public static Connection open(Callable<Connection> connector) throws SQLException {
		CompletableFuture<Connection> attempt = new CompletableFuture<>();
		Threads.start("gobridge-mqtt-jdbc-connect", null, () -> {
			if (attempt.isDone()) {
				// The thread could not be started before the timeout.
				return;
			}
			try {
				Connection connection = connector.call();
				if (!attempt.complete(connection)) {
					connection.close();
				}
			}
			catch (Exception | Error ex) {
				attempt.completeExceptionally(ex);
			}
		});
		try {
			return attempt.orTimeout(SECONDS, TimeUnit.SECONDS).join();
		}
		catch (CompletionException ex) {
			throw (ex.getCause() instanceof SQLException failure) ? failure
					: new SQLException("No connection could be opened", "08001", ex.getCause());
		}
	}

}
