package io.gobridge.mqtt.session;

import java.util.BitSet;

/**
 * The packet identifiers of what we send: PUBLISH, SUBSCRIBE and UNSUBSCRIBE share one
 * space of 1 to 65535 (MQTT 5, section 2.2.1). Lives as long as the session, because the
 * identifier of an unfinished QoS 2 publish outlives its connection. May be used from any
 * thread.
 */
public final class PacketIdentifiers {

	/** The highest packet identifier, and so also their number. */
	public static final int LAST = 65535;

	private final BitSet taken = new BitSet(LAST + 1);

	private int previous;

	/** Returns the identifier that follows another. After the highest comes 1. */
	public static int after(int identifier) {
		return identifier % LAST + 1;
	}

	/**
	 * Takes an identifier that is not in use. Identifiers are handed out in rotation, so
	 * that a late answer to an abandoned request is not mistaken for that to a new one.
	 * @return an identifier, or 0 if all are in use
	 */
	public synchronized int take() {
		int next = this.taken.nextClearBit(this.previous + 1);
		if (next > LAST) {
			next = this.taken.nextClearBit(1);
			if (next > LAST) {
				return 0;
			}
		}
		this.taken.set(next);
		this.previous = next;
		return next;
	}

	/**
	 * Gives an identifier back.
	 * @param identifier the identifier
	 */
	public synchronized void release(int identifier) {
		this.taken.clear(identifier);
	}

	/**
	 * Returns how many identifiers are in use.
	 * @return the number of identifiers that were taken and not given back
	 */
	public synchronized int inUse() {
		return this.taken.cardinality();
	}

}
