package io.gobridge.mqtt.deduplication;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.IdleTransactionTimeout;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session's {@code route.transaction-idle-timeout}. The database enforces the timeout
 * by closing the connection. To the route, that looks like an outage, so this class logs
 * a warning that names the property.
 *
 * @param session the name of the session
 * @param duration how long a transaction may be idle; positive
 * @param clock measures the transactions
 * @param sentAlone whether the timeout must be set in a statement of its own, because the
 * connection pool has refused SQL that combined it with another statement
 */
record HandlerIdleTimeout(String session, Duration duration, SessionClock clock, AtomicBoolean sentAlone) {

	private static final Logger logger = LoggerFactory.getLogger(HandlerIdleTimeout.class);

	HandlerIdleTimeout(String session, Duration duration, SessionClock clock) {
		this(session, duration, clock, new AtomicBoolean());
	}

	IdleTransactionTimeout ofDatabase() {
		return IdleTransactionTimeout.ofHandlers(this.duration);
	}

	/**
	 * Times a transaction that begins now.
	 * @return a listener for the transaction's failure, which warns if this timeout can
	 * be the cause
	 */
	Consumer<Throwable> watch() {
		long begun = this.clock.nanoTime();
		return (failure) -> {
			Duration open = Duration.ofNanos(this.clock.nanoTime() - begun);
			if (open.compareTo(this.duration) >= 0 && DatabaseFailures.isUnavailable(failure)) {
				logger.warn(
						"Session '{}': a handler's transaction lost its connection after {} ms, which counts as an "
								+ "outage. The database ends a transaction that is idle for {} ms. If the handler "
								+ "needs that long between two statements, raise route.transaction-idle-timeout",
						this.session, open.toMillis(), this.duration.toMillis());
			}
		};
	}

}
