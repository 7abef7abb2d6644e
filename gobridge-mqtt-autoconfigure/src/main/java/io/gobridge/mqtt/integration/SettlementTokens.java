package io.gobridge.mqtt.integration;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.message.Acknowledgment;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The numbers that messages of the facade carry in place of packet identifiers. Each
 * number is used only once, so that one from an ended connection can never settle a
 * message of the next. Thread-safe.
 */
final class SettlementTokens {

	private static final Logger logger = LoggerFactory.getLogger(SettlementTokens.class);

	/**
	 * Tokens differ from packet identifiers and between sessions, whose flows share an
	 * error channel.
	 */
	private static final AtomicInteger LAST = new AtomicInteger(0xFFFF);

	private volatile Map<Integer, Acknowledgment> current = new ConcurrentHashMap<>();

	private volatile Map<Integer, Acknowledgment> previous = new ConcurrentHashMap<>();

	/** Returns a new number that settles nothing; never 0. */
	int next() {
		int next = LAST.incrementAndGet();
		return (next != 0) ? next : LAST.incrementAndGet();
	}

	int issue(Acknowledgment acknowledgment) {
		int token = next();
		this.current.put(token, acknowledgment);
		return token;
	}

	/**
	 * Acknowledges the message with a number. After the connection has ended the call is
	 * stale, and a second call does nothing.
	 */
	void acknowledge(int token) {
		Acknowledgment acknowledgment = take(token);
		if (acknowledgment != null) {
			acknowledgment.acknowledge();
		}
		else {
			logger.debug("Nothing is acknowledged with the token {}: it was used before, or its connection has ended",
					token);
		}
	}

	@Nullable Acknowledgment take(int token) {
		Acknowledgment acknowledgment = this.current.remove(token);
		return (acknowledgment != null) ? acknowledgment : this.previous.remove(token);
	}

	/**
	 * A connection is up. Forgets the unacknowledged messages of the connection before
	 * the last: they may never be acknowledged, and the broker has delivered them again.
	 * Those of the last one are kept, as messages may arrive before this call.
	 */
	void connected() {
		this.previous = this.current;
		this.current = new ConcurrentHashMap<>();
	}

}
