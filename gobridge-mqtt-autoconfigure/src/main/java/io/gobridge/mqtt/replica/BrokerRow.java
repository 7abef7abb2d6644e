package io.gobridge.mqtt.replica;

import io.gobridge.mqtt.store.BrokerName;

/**
 * What the latest leader that records it knows of its broker.
 *
 * @param holder its name in the lease
 * @param reached whether a replica has ever connected to these addresses
 * @param connection that of its session
 * @param verdict on the connection for publishing
 */
public record BrokerRow(String holder, BrokerName broker, boolean reached, Connection connection, Verdict verdict) {

	/** The state of a leader's connection. The names are stored. */
	public enum Connection {

		/** It has no answer yet. */
		DIALLING,

		CONNECTED,

		DISCONNECTED

	}

	/** How a broker treats the connection for publishing. The names are stored. */
	public enum Verdict {

		/** This leader will not find out. */
		UNKNOWN,

		/** This leader is about to find out. */
		PENDING,

		/** It lives beside that of the session. */
		COEXISTS,

		/** The broker takes both for one client, so one ends the other. */
		SAME_CLIENT,

		/** The broker refuses it, although it accepts the credentials. */
		REFUSED;

		/** Whether the connection stays closed. */
		public boolean closes() {
			return this == SAME_CLIENT || this == REFUSED;
		}

	}

}
