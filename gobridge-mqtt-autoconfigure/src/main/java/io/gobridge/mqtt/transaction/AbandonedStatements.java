package io.gobridge.mqtt.transaction;

import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the statements that a handler's call has left running in a database. A socket
 * timeout ends only the client's wait, and not the statement. Without this class, each
 * retry of the handler would occupy one more of the server's connections for as long as
 * writes are blocked.
 * <p>
 * The statements are not cancelled. They are recognized only by database user and age,
 * and so may belong to other code. Also, a commit that is cancelled while it waits for
 * the database's standby leaves its rows visible but not replicated, and an idempotent
 * handler would take them as safely stored.
 * <p>
 * This class waits only if the handler has thrown on its own thread, and the
 * {@code DataSource} is a bean. A restart or an operator's skip ends the wait. The
 * statement then stays blocked in the database, and the handler's next call may add a
 * second blocked statement.
 */
final class AbandonedStatements {

	private static final Logger logger = LoggerFactory.getLogger(AbandonedStatements.class);

	/**
	 * How long to wait for the first list of running statements. If a database does not
	 * answer in that time, its statements are not awaited, so that the handler's failure
	 * can report the outage.
	 */
	private static final Duration FIRST_ANSWER = Duration.ofSeconds(3);

	private static final Duration INTERVAL = Duration.ofSeconds(1);

	/**
	 * The tolerance when ages are compared, since MySQL gives the age of a statement in
	 * whole seconds.
	 */
	private static final long PRECISION_MILLIS = 1000;

	/**
	 * Always the real clock and never a test's clock, since its times are compared with
	 * the database's.
	 */
	private static final SessionClock CLOCK = SessionClock.SYSTEM;

	private final long calledAt;

	private final long failedAt = CLOCK.nanoTime();

	/**
	 * Creates an instance for a handler's call that has just failed.
	 * @param calledAt when the call began, in monotonic time
	 */
	AbandonedStatements(long calledAt) {
		this.calledAt = calledAt;
	}

	/**
	 * Whether a failure is a driver's socket timeout, after which the statement may still
	 * be running in the database.
	 */
	static boolean mayRemainAfter(Throwable failure) {
		return DatabaseFailures.has(failure, (cause) -> cause instanceof SQLException
				&& DatabaseFailures.has(cause, SocketTimeoutException.class::isInstance));
	}

	/**
	 * Blocks until the call's statements have ended, or their database no longer answers.
	 */
	void await(String route, List<DataSource> pools) throws InterruptedException {
		Map<DataSource, Map<Long, Long>> found = new HashMap<>(findInAll(pools));
		// A pool that has not answered may be exhausted by other blocked statements, so
		// ask its database again on a connection outside the pool.
		found.putAll(findInAll(pools.stream()
			.filter((pool) -> !found.containsKey(pool))
			.flatMap((pool) -> Stream.ofNullable(PoolBypass.of(pool)))
			.toList()));
		for (Map.Entry<DataSource, Map<Long, Long>> pool : found.entrySet()) {
			Map<Long, Long> waiting = pool.getValue();
			if (!waiting.isEmpty()) {
				logger.warn("MQTT route '{}': a statement has exceeded the socket timeout, but still runs in the "
						+ "database's connections {}. The handler is called again once it has ended. Look there for "
						+ "a lock, or for a synchronous standby that is down", route, waiting.keySet());
			}
			while (!waiting.isEmpty()) {
				CLOCK.await(new CountDownLatch(1), INTERVAL);
				Map<Long, Long> running = find(pool.getKey(), false);
				// A statement has ended if its connection is idle, or now runs a younger
				// statement.
				waiting.entrySet().removeIf((first) -> running.getOrDefault(first.getKey(), -1L) < first.getValue());
			}
		}
	}

	/**
	 * Finds the call's statements in all pools in parallel, since an exception does not
	 * say which pool it came from.
	 */
	private Map<DataSource, Map<Long, Long>> findInAll(List<DataSource> pools) throws InterruptedException {
		Map<DataSource, Map<Long, Long>> found = new ConcurrentHashMap<>();
		CountDownLatch answers = new CountDownLatch(pools.size());
		for (DataSource pool : pools) {
			// The thread inherits the handler's inheritable thread-locals, since the
			// tenant in them may select the database.
			Threads.start(Threads.daemon("gobridge-mqtt-jdbc-activity", null, () -> {
				found.put(pool, find(pool, true));
				answers.countDown();
			}));
		}
		CLOCK.await(answers, FIRST_ANSWER);
		return found;
	}

	/**
	 * Returns the ages of running statements in milliseconds, by their connection.
	 * @param ofCall whether to list only statements that can have timed out during the
	 * handler's call
	 */
	private Map<Long, Long> find(DataSource pool, boolean ofCall) {
		Map<Long, Long> ages = new HashMap<>();
		try (Connection connection = pool.getConnection(); Statement statement = connection.createStatement()) {
			String query = Database.of(connection).sql().runningStatements();
			int timeout = connection.getNetworkTimeout();
			if (query == null || timeout == 0) {
				return ages;
			}
			long youngest = millisSince(this.failedAt) + timeout - PRECISION_MILLIS;
			try (ResultSet rows = statement.executeQuery(query)) {
				long oldest = millisSince(this.calledAt) + PRECISION_MILLIS;
				while (rows.next()) {
					long age = rows.getLong(2);
					if (!ofCall || (age >= youngest && age <= oldest)) {
						ages.put(rows.getLong(1), age);
					}
				}
			}
		}
		catch (SQLException | RuntimeException ex) {
			logger.debug("The running statements of a database cannot be listed: {}", ex.getClass().getName());
		}
		return ages;
	}

	private static long millisSince(long nanoTime) {
		return TimeUnit.NANOSECONDS.toMillis(CLOCK.nanoTime() - nanoTime);
	}

}
