package io.gobridge.mqtt.reconcile;

import java.time.Duration;

import io.gobridge.mqtt.RunsOn;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spaces out SUBSCRIBE and UNSUBSCRIBE packets for a broker that ends the connection if
 * they come too fast. Azure Event Grid allows five a second. Each connection subscribes
 * all filters again, so without a pace such a session would never become active.
 * <p>
 * The broker need not say why it ends a connection. So the pace begins once two
 * connections in a row have ended before their packets were answered. It lasts until a
 * connection ends with nothing left unanswered.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class PacketPace {

	private static final Logger logger = LoggerFactory.getLogger(FilterReconciler.class);

	private static final int ALLOWED_PER_SECOND = 5;

	/** One packet less than allowed, since the network may bring packets closer. */
	private static final long GAP = Duration.ofSeconds(1).toNanos() / (ALLOWED_PER_SECOND - 1);

	private static final int CUTS_BEFORE_PACING = 2;

	private final String session;

	/** How many connections in a row may have ended for too many packets. */
	private int cuts;

	private long sentOnConnection;

	private long lastSentAt;

	PacketPace(String session) {
		this.session = session;
	}

	/**
	 * Judges the previous connection when a new one is up.
	 * @param cut whether earlier connections have left packets unanswered
	 */
	void connected(boolean cut) {
		if (!cut) {
			this.cuts = 0;
		}
		else if (this.sentOnConnection > ALLOWED_PER_SECOND && ++this.cuts == CUTS_BEFORE_PACING) {
			logger.info("Session '{}' subscribes and unsubscribes more slowly, since two connections have ended before "
					+ "the broker answered", this.session);
		}
		this.sentOnConnection = 0;
	}

	void sent(long now) {
		this.sentOnConnection++;
		this.lastSentAt = now;
	}

	/**
	 * Returns the nanoseconds until the next packet may be sent, or 0 if it may be now.
	 * @param longestGap the longest time between two packets that the caller can afford
	 */
	long delay(long now, long longestGap) {
		return (this.cuts < CUTS_BEFORE_PACING) ? 0 : Math.max(0, Math.min(GAP, longestGap) - (now - this.lastSentAt));
	}

}
