package io.gobridge.mqtt.replica.lease;

import io.gobridge.mqtt.store.BrokerName;

/**
 * The row in which the leading replica records its broker and the state of its
 * connections, for the standbys and later leaders.
 *
 * @param holder the name of the leader that wrote the row, as it appears in the lease
 * @param reached whether a replica has ever connected to the broker's addresses
 * @param connection the state of the leader's MQTT connection
 * @param verdict how the broker treats the second connection, which is only for
 * publishing
 */
public record BrokerRow(String holder, BrokerName broker, boolean reached, Connection connection, Verdict verdict) {

	/** The state of a leader's connection. The names are stored. */
	public enum Connection {

		/** The leader is connecting, and the broker has not answered yet. */
		DIALLING,

		CONNECTED,

		DISCONNECTED

	}

	/** How a broker treats the connection for publishing. The names are stored. */
	public enum Verdict {

		/**
		 * The leader has no connection for publishing, and so does not test the broker.
		 */
		UNKNOWN,

		/** The broker has not been tested yet. */
		PENDING,

		/**
		 * The broker allows the connection for publishing beside the session's
		 * connection.
		 */
		COEXISTS,

		/**
		 * The broker treats the session and the connection for publishing as one client,
		 * so each disconnects the other.
		 */
		SAME_CLIENT,

		/**
		 * The broker refuses the connection for publishing, although it accepts the
		 * credentials.
		 */
		REFUSED;

		/** Whether the connection for publishing must stay closed. */
		public boolean closes() {
			return this == SAME_CLIENT || this == REFUSED;
		}

	}

}
