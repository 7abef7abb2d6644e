package io.gobridge.mqtt.integration;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.integration.acks.AcknowledgmentCallback.Status;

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

	private final Map<Integer, DeliveryAcknowledgment> open = new ConcurrentHashMap<>();

	/** The tokens that were open when the last connection came up. */
	private volatile Set<Integer> older = Set.of();

	/** Returns a new number that settles nothing; never 0. */
	int next() {
		int next = LAST.incrementAndGet();
		return (next != 0) ? next : LAST.incrementAndGet();
	}

	int issue(DeliveryAcknowledgment acknowledgment) {
		int token = next();
		acknowledgment.onFailed(() -> take(token));
		this.open.put(token, acknowledgment);
		return token;
	}

	/**
	 * Acknowledges the message with a number. After the connection has ended the call is
	 * stale, and a second call does nothing.
	 */
	void acknowledge(int token) {
		DeliveryAcknowledgment acknowledgment = take(token);
		if (acknowledgment != null) {
			acknowledgment.acknowledge(Status.ACCEPT);
		}
		else {
			logger.debug("Nothing is acknowledged with the token {}: it was used before, or its connection has ended",
					token);
		}
	}

	@Nullable DeliveryAcknowledgment find(int token) {
		return this.open.get(token);
	}

	@Nullable DeliveryAcknowledgment take(int token) {
		return this.open.remove(token);
	}

	/**
	 * A connection is up. Forgets the unacknowledged messages of the connection before
	 * the last: they may never be acknowledged, and the broker has delivered them again.
	 * Those of the last one are kept, as messages may arrive before this call, and so are
	 * those that the inbox still waits for.
	 */
	void connected() {
		Set<Integer> older = this.older;
		this.open.entrySet().removeIf((token) -> older.contains(token.getKey()) && !token.getValue().isOwed());
		this.older = Set.copyOf(this.open.keySet());
	}

}
