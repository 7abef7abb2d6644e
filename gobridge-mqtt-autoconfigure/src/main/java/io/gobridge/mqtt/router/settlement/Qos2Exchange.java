package io.gobridge.mqtt.router.settlement;

import java.nio.ByteBuffer;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.support.InboundMemory;
import org.jspecify.annotations.Nullable;

/**
 * One QoS 2 message on its way in, from its first PUBLISH to its PUBREL. It outlives
 * connections inside the process, so that a message whose handler has run is not handled
 * again because its PUBREC got lost with a connection.
 * <p>
 * Its monitor guards all state. The wire thread brings packets and handlers settle or
 * leave them, one connection at a time, so it is hardly ever contended. Receipts are
 * settled outside it.
 */
final class Qos2Exchange {

	/** The message, as long as the connection that brought it lives. */
	private @Nullable MqttDelivery message;

	/** What is kept of the message after that. */
	private @Nullable ByteBuffer fingerprint;

	/** The packet that goes through the routes. */
	private @Nullable Receipt owner;

	/** The packet of a later connection that waits for the handlers of the owner. */
	private @Nullable Receipt joined;

	private boolean handled;

	/** Nothing has come of it since its last connection ended. */
	private boolean silent;

	Qos2Exchange(MqttDelivery message) {
		this.message = message;
	}

	/**
	 * Whether a packet with the same identifier carries the same message. A broker must
	 * not reuse the identifier before it has seen PUBREC and PUBCOMP; if one does, the
	 * new message must not be lost.
	 */
	synchronized boolean carries(MqttDelivery delivery) {
		ByteBuffer known = fingerprint();
		return known != null && known.equals(Fingerprint.of(delivery));
	}

	/**
	 * The connection has ended: a message may be large, and the next connection may take
	 * a long time.
	 */
	synchronized void compact() {
		this.fingerprint = fingerprint();
		this.message = null;
		this.silent = true;
	}

	/**
	 * Returns the bytes held only to recognize a handled message before its PUBREL.
	 */
	synchronized long handledWeight() {
		MqttDelivery kept = this.message;
		return (kept != null && this.handled) ? InboundMemory.weight(kept) : 0;
	}

	synchronized void compactIfHandled() {
		if (this.handled) {
			this.fingerprint = fingerprint();
			this.message = null;
		}
	}

	/**
	 * The broker has sent something of it.
	 * @return whether it is the first time on this connection, which is not that of the
	 * exchange's beginning
	 */
	synchronized boolean continues() {
		boolean first = this.silent;
		this.silent = false;
		return first;
	}

	private @Nullable ByteBuffer fingerprint() {
		MqttDelivery kept = this.message;
		ByteBuffer known = this.fingerprint;
		return (known == null && kept != null) ? Fingerprint.of(kept) : known;
	}

	/**
	 * A packet has come. It goes through the routes, unless an earlier one is still doing
	 * so, with which it is then settled, or already has, in which case it is settled at
	 * once.
	 * @return whether the caller has to dispatch the packet
	 */
	boolean take(Receipt receipt) {
		synchronized (this) {
			if (!this.handled) {
				Receipt current = this.owner;
				if (current == null || current.purge() || current.isPurged()) {
					this.owner = receipt;
					return true;
				}
				this.joined = receipt;
				return false;
			}
		}
		receipt.settle();
		return false;
	}

	/**
	 * All routes have settled: a packet that joined is settled too, and so is any that
	 * comes later.
	 */
	void handled() {
		Receipt waiting;
		synchronized (this) {
			this.handled = true;
			waiting = this.joined;
			this.joined = null;
		}
		Receipt.settle(waiting);
	}

	/**
	 * A route left a packet to the broker. The exchange stays: the message is on its way
	 * until its PUBREL, and goes through the routes again when it is redelivered, or at
	 * once if it already has been.
	 * @return the packet that joined and now has to go through the routes itself, or
	 * {@code null}
	 */
	synchronized @Nullable Receipt left(Receipt receipt) {
		if (this.owner != receipt) {
			// Another route of the same packet had left it before.
			return null;
		}
		this.owner = this.joined;
		this.joined = null;
		return this.owner;
	}

}
