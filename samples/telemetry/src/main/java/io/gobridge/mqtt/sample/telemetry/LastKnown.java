package io.gobridge.mqtt.sample.telemetry;

import java.util.function.Supplier;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.dao.DataAccessException;

/**
 * The result of a query, or its last result while the database is down, so that the page
 * keeps working during an outage.
 *
 * @param <T> the type of the result
 */
final class LastKnown<T> {

	private static final Log logger = LogFactory.getLog(LastKnown.class);

	private final EmbeddedDatabase database;

	private final Supplier<T> query;

	private volatile T result;

	LastKnown(EmbeddedDatabase database, Supplier<T> query) {
		this.database = database;
		this.query = query;
		this.result = query.get();
	}

	T get() {
		try {
			if (this.database.isUp()) {
				this.result = this.query.get();
			}
		}
		catch (DataAccessException ex) {
			// Keeps the last result, since the pool takes a few seconds to reconnect
			// after an outage.
			logger.debug("The database does not answer yet", ex);
		}
		return this.result;
	}

}
