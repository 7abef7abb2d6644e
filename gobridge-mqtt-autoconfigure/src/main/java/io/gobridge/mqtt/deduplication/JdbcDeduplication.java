package io.gobridge.mqtt.deduplication;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.transaction.RouteTransaction;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.ExpiryHold;
import io.gobridge.mqtt.transaction.RoutingTargets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.util.ClassUtils;

/**
 * Provides the de-duplication keys and the transactions of an application's routes. A
 * route's keys are stored in the database of its handler's transaction manager.
 */
public final class JdbcDeduplication implements MessageKeys.Factory, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(JdbcDeduplication.class);

	/**
	 * How long the startup waits for the table of keys to be checked in the targets of a
	 * routing data source.
	 */
	private static final Duration TARGET_TIMEOUT = Duration.ofSeconds(5);

	/**
	 * The upper limit of the retention, so that computing an expiry time cannot overflow.
	 */
	private static final Duration FOREVER = ChronoUnit.MILLENNIA.getDuration();

	private final ListableBeanFactory beans;

	private final String application;

	private final Function<String, Duration> retention;

	private final Function<String, DeduplicationKeys> kind;

	private final Function<String, Duration> idleTimeout;

	private final Predicate<Connection> creates;

	private final SessionClock clock;

	private final Map<DataSource, KeyDatabases> databases = new ConcurrentHashMap<>();

	/**
	 * The tables whose database could not be reached at startup. They are not tried again
	 * for each further route, since that would delay the startup.
	 */
	private final Set<KeyTable> unreachable = ConcurrentHashMap.newKeySet();

	private final KeyCleaner cleaner;

	/**
	 * Creates the factory without opening a connection.
	 * @param beans the bean factory that contains the transaction managers
	 * @param application the application's name, which is part of every key; may be empty
	 * @param retention how long keys are kept, by the name of the session
	 * @param kind how new keys are stored, by the name of the session
	 * @param idleTimeout the idle timeout of transactions, by the name of the session;
	 * zero for none
	 * @param creates whether a missing table may be created in a database
	 * @param clock the clock for the expiry times of keys
	 * @param oldestWaiting supplies the arrival time of the oldest message that waits for
	 * a handler, or {@code null} if no message waits. The time is {@code Instant.EPOCH}
	 * if it is unknown
	 */
	public JdbcDeduplication(ListableBeanFactory beans, String application, Function<String, Duration> retention,
			Function<String, DeduplicationKeys> kind, Function<String, Duration> idleTimeout,
			Predicate<Connection> creates, SessionClock clock, Supplier<@Nullable ExpiryHold> oldestWaiting) {
		this.beans = beans;
		this.application = application;
		this.retention = retention;
		this.kind = kind;
		this.idleTimeout = idleTimeout;
		this.creates = creates;
		this.clock = clock;
		this.cleaner = new KeyCleaner(this.databases.values(), new ExpiryCutoff(clock, oldestWaiting), clock);
	}

	@Override
	public MessageKeys open(String session, @Nullable MethodTarget method) {
		HandlerTransaction transaction = HandlerTransaction.of(this.beans, method).with(idleTimeout(session));
		if (this.application.isEmpty() && this.databases.isEmpty()) {
			logger.warn("Set spring.application.name: without it, de-duplication shares its keys with every unnamed "
					+ "application that has the same database and route id");
		}
		DataSource dataSource = transaction.dataSource();
		KeyDatabases created = new KeyDatabases(dataSource, this.creates, this.application);
		KeyDatabases databases = Objects.requireNonNullElse(this.databases.putIfAbsent(dataSource, created), created);
		prepareCurrent(databases);
		if (databases == created && KeyDatabases.choosesByThread(dataSource)) {
			warnOfRouting("deduplicateBy", "keys and rows");
		}
		if (databases == created && databases.isRouted()) {
			prepareTargets(databases);
		}
		Duration kept = Collections.min(List.of(this.retention.apply(session), FOREVER));
		this.cleaner.schedule(kept);
		return new JdbcMessageKeys(databases, transaction, this.application, this.kind.apply(session),
				() -> this.clock.now().plus(kept).toEpochMilli());
	}

	@Override
	public RouteTransaction transaction(String session, @Nullable MethodTarget method) {
		HandlerTransaction transaction = HandlerTransaction.shared(this.beans, method);
		DataSource dataSource = transaction.dataSource();
		if (!this.databases.containsKey(dataSource) && KeyDatabases.choosesByThread(dataSource)) {
			warnOfRouting("transactionSize", "rows");
		}
		return transaction.with(idleTimeout(session));
	}

	private @Nullable HandlerIdleTimeout idleTimeout(String session) {
		Duration duration = this.idleTimeout.apply(session);
		return duration.isZero() ? null : new HandlerIdleTimeout(session, duration, this.clock);
	}

	@Override
	public SessionClock clock() {
		return this.clock;
	}

	private void warnOfRouting(String setting, String writes) {
		if (Stream.of(this.beans.getBeanNamesForType(MqttHandlerInterceptor.class)).anyMatch(this::maySetUpAttempts)) {
			return;
		}
		logger.warn("{} begins its transaction before the handler and its aspects run, and the DataSource is "
				+ "an AbstractRoutingDataSource. If they choose the database, {} go to the default one. "
				+ "Choose it in beforeAttempt of an MqttHandlerInterceptor bean, which runs before the transaction",
				setting, writes);
	}

	/**
	 * Returns whether an interceptor bean may override {@code beforeAttempt}. Returns
	 * {@code true} if the bean's class is unknown, which is possible before the bean is
	 * created.
	 */
	private boolean maySetUpAttempts(String interceptor) {
		Class<?> type = this.beans.getType(interceptor);
		if (type == null || Modifier.isAbstract(type.getModifiers())) {
			return true;
		}
		Method setUp = ClassUtils.getMethodIfAvailable(ClassUtils.getUserClass(type), "beforeAttempt",
				MqttAttempt.class);
		return setUp == null || setUp.getDeclaringClass() != MqttHandlerInterceptor.class;
	}

	/**
	 * Finds or creates the table in each target of a routing data source. A missing table
	 * only causes a warning, because a target may be a read replica or unused.
	 */
	private void prepareTargets(KeyDatabases databases) {
		this.cleaner.inEach(databases.all(), (database) -> {
			KeySchema schema = database.direct.schema();
			try {
				schema.prepare();
			}
			catch (CannotCreateTransactionException ex) {
				logger.warn("{} in {}, so messages for that database count as an outage. {}", KeySchema.UNUSABLE,
						database.name, schema.remedy());
			}
			catch (RuntimeException ex) {
				logger.warn("The table of de-duplication keys in {} is checked once it can be reached: {}",
						database.name, NestedExceptionUtils.getMostSpecificCause(ex).getMessage());
			}
		}).completeOnTimeout(null, TARGET_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
	}

	private void prepareCurrent(KeyDatabases databases) {
		KeyTable table;
		try {
			table = databases.current();
		}
		catch (RuntimeException ex) {
			logger.debug("The routing DataSource selects no database outside a handler", ex);
			return;
		}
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

	/** Deletes the expired keys now, and waits until that is done. */
	void deleteExpired() {
		this.cleaner.deleteExpired().join();
	}

	@Override
	public void close() {
		this.cleaner.close();
	}

	/** Registers the SQL scripts and reflective calls for a native image. */
	public static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.resources().registerPattern(KeySchema.SCRIPTS + "*/*.sql");
			hints.reflection()
				.registerType(AbstractRoutingDataSource.class,
						(hint) -> hint.withMethod(RoutingTargets.DETERMINE_TARGET, List.of(), ExecutableMode.INVOKE));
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
