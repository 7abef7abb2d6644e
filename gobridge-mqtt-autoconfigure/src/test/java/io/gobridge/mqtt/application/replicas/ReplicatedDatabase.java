package io.gobridge.mqtt.application.replicas;

import io.gobridge.mqtt.broker.TcpTap;

/**
 * A database that loses its last commits in a failover. Applications reach it through a
 * TCP proxy, {@code link}, while the test's own queries always go to the current primary.
 */
abstract class ReplicatedDatabase implements AutoCloseable {

	final TcpTap link;

	ReplicatedDatabase(int port) {
		this.link = TcpTap.unrecorded(port);
	}

	/** Returns the JDBC URL for applications, which leads through {@code link}. */
	abstract String url();

	abstract ReadingTable createTable(String name);

	/**
	 * Stops replication: the next failover keeps the commits so far, and loses all later
	 * commits.
	 */
	abstract void lag();

	/**
	 * Replaces the primary. Applications that were disconnected cannot reach the new
	 * primary until {@link #reconnect()}.
	 */
	abstract void promote();

	/** Cuts the applications' database connections, and refuses new connections. */
	void disconnect() {
		this.link.refuse();
		this.link.cutAll();
		this.link.resume();
	}

	void reconnect() {
		this.link.welcome();
	}

	@Override
	public void close() {
		this.link.close();
	}

}
