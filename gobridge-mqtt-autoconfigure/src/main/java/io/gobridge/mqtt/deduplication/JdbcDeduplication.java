package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.transaction.CannotCreateTransactionException;

import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.transaction.DatabaseFailures;

/**
 * The message keys of an application, each in the database of its handler's transaction
 * manager. One thread deletes the expired keys, whoever wrote them.
 */
public final class JdbcDeduplication implements MessageKeys.Factory, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(JdbcDeduplication.class);

	private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(1);

	private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(1);

	/** Longer than any deployment, and short enough not to overflow. */
	private static final Duration FOREVER = ChronoUnit.MILLENNIA.getDuration();

	private final ListableBeanFactory beans;

	private final String application;

	private final Function<String, Duration> retention;

	private final Predicate<Connection> creates;

	private final SessionClock clock;

	private final Map<DataSource, KeyTable> tables = new ConcurrentHashMap<>();

	private final Set<Duration> intervals = ConcurrentHashMap.newKeySet();

	/** Databases that could not be reached at startup; asking again would delay it. */
	private final Set<KeyTable> unreachable = ConcurrentHashMap.newKeySet();

	private final ScheduledExecutorService cleaner = Threads
		.scheduler((task) -> Threads.daemon("gobridge-mqtt-keys", JdbcDeduplication.class.getClassLoader(), task));

	/**
	 * Creates the stores. Opens no connection.
	 * @param beans has the transaction managers
	 * @param application part of every key; may be empty
	 * @param retention how long keys are kept, by the name of the session
	 * @param creates whether a missing table may be created in a database
	 * @param clock tells when keys expire
	 */
	public JdbcDeduplication(ListableBeanFactory beans, String application, Function<String, Duration> retention,
			Predicate<Connection> creates, SessionClock clock) {
		this.beans = beans;
		this.application = application;
		this.retention = retention;
		this.creates = creates;
		this.clock = clock;
	}

	@Override
	public MessageKeys open(String session, @Nullable MethodTarget method) {
		HandlerTransaction transaction = HandlerTransaction.of(this.beans, method);
		if (this.application.isEmpty() && this.tables.isEmpty()) {
			logger.warn("Set spring.application.name: without it, de-duplication shares its keys with every unnamed "
					+ "application that has the same database and route id");
		}
		KeyTable table = this.tables.computeIfAbsent(transaction.dataSource(),
				(dataSource) -> new KeyTable(dataSource, this.creates));
		prepare(table);
		Duration kept = Collections.min(List.of(this.retention.apply(session), FOREVER));
		Duration interval = (kept.compareTo(LONGEST_INTERVAL) < 0) ? SHORTEST_INTERVAL : LONGEST_INTERVAL;
		if (this.intervals.add(interval)) {
			this.cleaner.scheduleWithFixedDelay(this::deleteExpired, interval.toMillis(), interval.toMillis(),
					TimeUnit.MILLISECONDS);
		}
		return new JdbcMessageKeys(table, transaction, this.application,
				() -> this.clock.now().plus(kept).toEpochMilli());
	}

	private void prepare(KeyTable table) {
		try {
			if (!this.unreachable.contains(table)) {
				table.schema().prepare();
			}
		}
		catch (CannotCreateTransactionException ex) {
			throw new InvalidHandlerException(KeySchema.UNUSABLE, table.schema().remedy(), ex.getCause());
		}
		catch (RuntimeException ex) {
			this.unreachable.add(table);
			logger.warn("The database cannot be reached: {}. The table of de-duplication keys is checked once it can",
					NestedExceptionUtils.getMostSpecificCause(ex).getMessage());
		}
	}

	/** Deletes in steps, so that no transaction holds many locks. */
	void deleteExpired() {
		long now = this.clock.now().toEpochMilli();
		for (KeyTable table : this.tables.values()) {
			try {
				table.schema().prepare();
				boolean more = true;
				while (more && !this.cleaner.isShutdown()) {
					more = table.deleteExpired(now);
				}
			}
			catch (RuntimeException ex) {
				// The routes report an outage.
				boolean quiet = this.cleaner.isShutdown() || DatabaseFailures.isUnavailable(ex);
				logger.atLevel(quiet ? Level.DEBUG : Level.WARN)
					.setCause(ex)
					.log("Expired de-duplication keys cannot be deleted. The database user must be allowed to delete from GOBRIDGE_MESSAGE_KEY");
			}
		}
	}

	@Override
	public void close() {
		// No interrupt, which would close the file of an embedded database.
		this.cleaner.shutdown();
	}

	/** What a native image needs. */
	public static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.resources().registerPattern(KeySchema.SCRIPTS + "*/*.sql");
			for (String type : List.of("org.springframework.jdbc.datasource.DataSourceTransactionManager",
					"org.springframework.orm.jpa.JpaTransactionManager",
					"org.springframework.orm.jpa.hibernate.HibernateTransactionManager")) {
				hints.reflection()
					.registerTypeIfPresent(classLoader, type,
							(hint) -> hint.withMethod("getDataSource", List.of(), ExecutableMode.INVOKE));
			}
		}

	}

}
