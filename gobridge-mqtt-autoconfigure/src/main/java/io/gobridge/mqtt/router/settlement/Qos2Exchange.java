package io.gobridge.mqtt.router.settlement;

import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.support.InboundMemory;
import org.jspecify.annotations.Nullable;

/**
 * One QoS 2 message on its way in, from its first PUBLISH to its PUBREL. It outlives
 * connections inside the process, so that a message whose handler has run is not handled
 * again because its PUBREC got lost with a connection.
 */
final class Qos2Exchange {

	/**
	 * The wire thread brings packets, handlers settle or leave them; one connection at a
	 * time, so it is hardly ever contended.
	 */
	private final ReentrantLock lock = new ReentrantLock();

	/**
	 * The message, as long as the connection that brought it lives. Touched by the wire
	 * thread, and by the session's thread while there is no connection.
	 */
	private volatile @Nullable MqttDelivery message;

	/** What is kept of the message after that. */
	private volatile @Nullable ByteBuffer fingerprint;

	/** The packet that goes through the routes. */
	private @Nullable Receipt owner;

	/** The packet of a later connection that waits for the handlers of the owner. */
	private @Nullable Receipt joined;

	private volatile boolean handled;

	/** Nothing has come of it since its last connection ended. */
	private volatile boolean silent;

	Qos2Exchange(MqttDelivery message) {
		this.message = message;
	}

	/**
	 * Whether a packet with the same identifier carries the same message. A broker must
	 * not reuse the identifier before it has seen PUBREC and PUBCOMP; if one does, the
	 * new message must not be lost.
	 */
	boolean carries(MqttDelivery delivery) {
		ByteBuffer known = fingerprint();
		return known != null && known.equals(Fingerprint.of(delivery));
	}

	/**
	 * The connection has ended: a message may be large, and the next connection may take
	 * a long time.
	 */
	void compact() {
		this.fingerprint = fingerprint();
		this.message = null;
		this.silent = true;
	}

	/**
	 * Returns the bytes held only to recognize a handled message before its PUBREL.
	 */
	long handledWeight() {
		MqttDelivery kept = this.message;
		return (kept != null && this.handled) ? InboundMemory.weight(kept) : 0;
	}

	void compactIfHandled() {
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
	boolean continues() {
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
		this.lock.lock();
		try {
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
		finally {
			this.lock.unlock();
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
		this.lock.lock();
		try {
			this.handled = true;
			waiting = this.joined;
			this.joined = null;
		}
		finally {
			this.lock.unlock();
		}
		if (waiting != null) {
			waiting.settle();
		}
	}

	/**
	 * A route left a packet to the broker. The exchange stays: the message is on its way
	 * until its PUBREL, and goes through the routes again when it is redelivered, or at
	 * once if it already has been.
	 * @return the packet that joined and now has to go through the routes itself, or
	 * {@code null}
	 */
	@Nullable Receipt left(Receipt receipt) {
		this.lock.lock();
		try {
			if (this.owner != receipt) {
				// Another route of the same packet had left it before.
				return null;
			}
			this.owner = this.joined;
			this.joined = null;
			return this.owner;
		}
		finally {
			this.lock.unlock();
		}
	}

}
