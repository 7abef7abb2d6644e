package io.gobridge.mqtt.publish;

import java.util.BitSet;

import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.PacketIdentifiers;

/**
 * QoS 2 exchanges that the broker may still hold open, and that none of our messages will
 * complete (MQTT 5, section 4.3.3). A new message under such an identifier would be taken
 * for the old one and dropped, so a PUBREL goes first. Guarded by the lock of
 * {@link OutboundMessages}.
 * <p>
 * Mosquitto counts them towards its Receive Maximum on later connections too (against
 * MQTT 5, section 4.9). Left by a killed process, they can keep it from taking anything.
 * EMQX takes no QoS 2 message while 100 are open.
 */
final class OpenExchanges {

	/** A connection may also end by chance before the answer comes. */
	private static final int IGNORED_AFTER = 2;

	/** Enough for a PUBCOMP to arrive before a message takes its identifier. */
	private static final int AHEAD = 2 * InFlight.MAX_UNANSWERED_QOS_2;

	private final PacketIdentifiers identifiers;

	/**
	 * Of messages that were given up or left unfinished by a stop. Such a message may be
	 * what ends the connection, so its identifier stays taken until the session is new.
	 */
	private final BitSet abandoned = new BitSet();

	/** That another process, or an expired or refused message, may have left. */
	private final BitSet inherited = new BitSet();

	/** That were released all at once on this connection, and have no PUBCOMP yet. */
	private final BitSet releasing = new BitSet();

	/** That were released ahead of their use, and have no PUBCOMP yet. */
	private final BitSet releasingAhead = new BitSet();

	/**
	 * That a message has taken, although no PUBCOMP has shown them to be free yet. Once
	 * the connection has ended, the broker may hold either the old exchange or the new.
	 */
	private final BitSet doubtful = new BitSet();

	private boolean answersReleases;

	private long released;

	/** Whether the broker refuses messages for want of room. */
	private boolean crowded;

	/** On how many connections in a row a PUBREL was not answered. */
	private int ignored;

	private boolean asked;

	OpenExchanges(PacketIdentifiers identifiers) {
		this.identifiers = identifiers;
	}

	void inheritAll() {
		this.inherited.set(1, PacketIdentifiers.LAST + 1);
	}

	void inherit(int packetId) {
		this.doubtful.clear(packetId);
		this.inherited.set(packetId);
	}

	boolean isDoubtful(int packetId) {
		return this.doubtful.get(packetId);
	}

	/** Whether the broker has ever answered a PUBREL. */
	boolean answersReleases() {
		return this.answersReleases;
	}

	/** Whether a PUBREL is still worth sending. */
	boolean mayRelease() {
		return this.ignored < IGNORED_AFTER;
	}

	void abandon(int packetId) {
		this.doubtful.clear(packetId);
		this.abandoned.set(packetId);
	}

	/**
	 * A connection continues the session. If there was no room on the one before,
	 * whatever may be open is completed.
	 */
	void resume(BrokerConnection connection) {
		if (this.crowded) {
			completeAll(connection);
			forget();
		}
	}

	/**
	 * The broker has no room for a message. Some end the connection at once, so this is
	 * repeated on the next one.
	 */
	void crowded(BrokerConnection connection) {
		if (!this.crowded && !(this.inherited.isEmpty() && this.abandoned.isEmpty())) {
			this.crowded = true;
			completeAll(connection);
		}
	}

	/** The broker has ended the connection for want of room. */
	void crowdedOut() {
		this.crowded = true;
	}

	private void completeAll(BrokerConnection connection) {
		this.inherited.stream().forEach(connection::pubRel);
		this.abandoned.stream().forEach(connection::pubRel);
		this.releasing.or(this.inherited);
		this.releasing.or(this.abandoned);
	}

	/** The session is new, or everything is released. */
	void forget() {
		this.abandoned.stream().forEach(this.identifiers::release);
		this.abandoned.clear();
		this.inherited.clear();
		this.crowded = false;
	}

	/**
	 * Completes what may be open under an identifier before a message takes it. The
	 * PUBCOMP arrives before the PUBREC of the message.
	 * @return whether the broker cannot take the message for another one
	 */
	boolean beforeUse(int packetId, BrokerConnection connection) {
		if (this.inherited.get(packetId) && mayRelease()) {
			this.asked = true;
			connection.pubRel(packetId);
			return true;
		}
		return !this.inherited.get(packetId) && !isDoubtful(packetId);
	}

	void used(int packetId) {
		if (this.inherited.get(packetId) || this.releasing.get(packetId) || this.releasingAhead.get(packetId)) {
			this.doubtful.set(packetId);
		}
		this.inherited.clear(packetId);
		this.releasing.clear(packetId);
		this.releasingAhead.clear(packetId);
	}

	/**
	 * A PUBREC has shown that the broker has QoS 2. Releases the identifiers that come
	 * next, so that their messages are never in doubt.
	 */
	void releaseAfter(int packetId, BrokerConnection connection) {
		this.ignored = 0;
		for (int i = 0; i < AHEAD && !this.inherited.isEmpty(); i++) {
			int next = PacketIdentifiers.after(packetId + i);
			if (this.inherited.get(next) && !this.abandoned.get(next)) {
				this.inherited.clear(next);
				this.releasingAhead.set(next);
				connection.pubRel(next);
			}
		}
	}

	/** The broker answers a PUBREL. */
	void answered(int packetId) {
		this.asked = false;
		this.ignored = 0;
		this.answersReleases = true;
		this.doubtful.clear(packetId);
		this.releasingAhead.clear(packetId);
		if (this.releasing.get(packetId)) {
			this.releasing.clear(packetId);
			this.released++;
		}
	}

	/**
	 * How many that were released all at once the broker has answered, on all
	 * connections.
	 */
	long released() {
		return this.released;
	}

	/**
	 * The connection has ended. RabbitMQ 3.10, which has no QoS 2, answers nothing at all
	 * after a PUBREL.
	 */
	void suspend() {
		// An unanswered PUBREL may not have arrived.
		this.releasing.andNot(this.abandoned);
		this.inherited.or(this.releasing);
		this.releasing.clear();
		this.inherited.or(this.releasingAhead);
		this.releasingAhead.clear();
		if (this.asked) {
			this.asked = false;
			this.ignored++;
		}
	}

}
