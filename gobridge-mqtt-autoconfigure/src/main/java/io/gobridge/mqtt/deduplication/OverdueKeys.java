package io.gobridge.mqtt.deduplication;

import java.time.Duration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns while a table has de-duplication keys that expired more than one retention period
 * ago but may not be deleted yet. The check queries the table instead of keeping a count.
 * It therefore also works after a restart, and a standby does not warn while another
 * process deletes the keys. Not thread-safe.
 */
final class OverdueKeys {

	private static final Logger logger = LoggerFactory.getLogger(JdbcDeduplication.class);

	private static final Duration REMINDER = Duration.ofHours(1);

	private boolean delayed;

	private ExpiryCutoff.@Nullable Round warned;

	void check(KeyTable table, String database, ExpiryCutoff.Round round) {
		// A round of deletions is delayed if its cutoff lags by more than a retention
		// period. Warn only after two such rounds in a row, because a new leader's first
		// round is always delayed.
		boolean before = this.delayed;
		this.delayed = round.expiredBy() < round.overdueBy();
		ExpiryCutoff.Round last = this.warned;
		boolean known = last != null && last.cause().equals(round.cause())
				&& round.nanoTime() - last.nanoTime() < REMINDER.toNanos();
		if (before && this.delayed && !known
				&& !table.findExpired(round.expiredBy() + 1, round.overdueBy(), 1).isEmpty()) {
			this.warned = round;
			logger.warn("GOBRIDGE_MESSAGE_KEY grows in {}: keys that expired more than one "
					+ "route.deduplication-retention ago are kept, because {}", database, round.cause());
		}
	}

}
