package io.gobridge.mqtt.application.replicas;

import io.gobridge.mqtt.broker.TcpTap;

/**
 * A database that loses its last commits in a failover. Applications reach it through a
 * link, and the tables of the test are always those of the primary.
 */
abstract class ReplicatedDatabase implements AutoCloseable {

	final TcpTap link;

	ReplicatedDatabase(int port) {
		this.link = TcpTap.to(port);
	}

	/** That of the link. */
	abstract String url();

	abstract ReadingTable createTable(String name);

	/** What has been committed so far survives the next failover, and nothing later. */
	abstract void lag();

	/** Replaces the primary. The applications have none until {@link #reconnect()}. */
	abstract void promote();

	/** Takes the primary from the applications. */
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
