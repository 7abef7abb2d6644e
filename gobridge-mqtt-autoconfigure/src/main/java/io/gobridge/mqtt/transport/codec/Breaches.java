package io.gobridge.mqtt.transport.codec;

import java.util.concurrent.atomic.AtomicBoolean;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which rules the broker of a session has broken in this process with packets that came
 * whole. The first breach, of whatever rule, ends the connection, as MQTT 5, section
 * 4.13.1, demands. What a broker has let through once, it lets through again on every
 * connection: from then on, such a packet is used as far as it can be read.
 */
public final class Breaches {

	private static final Logger logger = LoggerFactory.getLogger(Breaches.class);

	private final AtomicBoolean known = new AtomicBoolean();

	private final AtomicBoolean warned = new AtomicBoolean();

	/**
	 * A packet breaks a rule.
	 * @param cause which
	 * @throws MalformedPacketException the cause, if it is the first in this process
	 */
	void note(MalformedPacketException cause) throws MalformedPacketException {
		if (this.known.compareAndSet(false, true)) {
			throw cause;
		}
	}

	/**
	 * Like {@link #note}, for a packet about which nothing else will be logged.
	 * @param cause which rule it breaks
	 * @throws MalformedPacketException the cause, if it is the first in this process
	 */
	public void passOver(MalformedPacketException cause) throws MalformedPacketException {
		note(cause);
		if (this.warned.compareAndSet(false, true)) {
			logger.warn("The broker broke the protocol again: {}. The packet is used as far as it can be read, "
					+ "and so are later ones, which are logged at the level DEBUG only", cause.getMessage());
		}
		else {
			logger.debug("The broker broke the protocol: {}", cause.getMessage());
		}
	}

}
