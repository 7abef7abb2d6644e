package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

import javax.sql.DataSource;

import io.gobridge.mqtt.transaction.RoutingTargets;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;

/**
 * The databases behind the {@link DataSource} of a transaction manager: either a single
 * database, or the targets of an {@link AbstractRoutingDataSource}. Each database has its
 * own table of de-duplication keys.
 */
final class KeyDatabases {

	/**
	 * The routing data source of baomidou's dynamic-datasource library. It does not
	 * extend Spring's class of the same name.
	 */
	private static final String BAOMIDOU_ROUTER = "com.baomidou.dynamic.datasource.ds.AbstractRoutingDataSource";

	private final DataSource dataSource;

	private final @Nullable AbstractRoutingDataSource router;

	private final Predicate<Connection> creates;

	private final SortedKeyFormat.KeyRange sortedRange;

	private final Map<DataSource, Target> databases = new ConcurrentHashMap<>();

	KeyDatabases(DataSource dataSource, Predicate<Connection> creates, String application) {
		this.dataSource = dataSource;
		this.router = routerIn(dataSource);
		this.creates = creates;
		this.sortedRange = new SortedKeyFormat(application).range();
	}

	/**
	 * Whether a data source is or wraps a routing data source, either Spring's or that of
	 * the dynamic-datasource library.
	 */
	static boolean choosesByThread(DataSource dataSource) {
		ClassLoader loader = dataSource.getClass().getClassLoader();
		return routerIn(dataSource) != null || (ClassUtils.isPresent(BAOMIDOU_ROUTER, loader)
				&& unwrap(dataSource, ClassUtils.resolveClassName(BAOMIDOU_ROUTER, loader)) != null);
	}

	boolean isRouted() {
		return this.router != null;
	}

	/**
	 * The table that a transaction on the calling thread would use.
	 * @throws IllegalStateException if the thread selects no database
	 */
	KeyTable current() {
		DataSource target = this.dataSource;
		for (AbstractRoutingDataSource next = this.router; next != null; next = routerIn(target)) {
			target = RoutingTargets.selectedBy(next);
		}
		return database(target, "a routed database").selected;
	}

	/**
	 * Returns the databases that exist at present. A routing data source may gain and
	 * lose targets at run time. A target that the data source does not list is included
	 * too, if it was used since the last call of this method.
	 */
	List<Target> all() {
		Map<DataSource, String> listed = new LinkedHashMap<>();
		collect(this.dataSource, "the database", listed);
		listed.forEach((target, name) -> database(target, name).name = name);
		List<Target> all = List.copyOf(this.databases.values());
		this.databases.keySet().retainAll(listed.keySet());
		return all;
	}

	private static void collect(DataSource dataSource, String name, Map<DataSource, String> targets) {
		AbstractRoutingDataSource router = routerIn(dataSource);
		if (router == null) {
			targets.putIfAbsent(dataSource, name);
			return;
		}
		RoutingTargets.of(router).forEach((key, target) -> collect(target, "database '" + key + "'", targets));
		DataSource fallback = router.getResolvedDefaultDataSource();
		if (fallback != null) {
			collect(fallback, "the default database", targets);
		}
	}

	private Target database(DataSource target, String name) {
		return this.databases.computeIfAbsent(target, (absent) -> {
			KeyCensus census = new KeyCensus(this.sortedRange);
			KeyTable selected = new KeyTable(this.dataSource, this.creates, census);
			return new Target(name, selected, isRouted() ? new KeyTable(target, this.creates, census) : selected);
		});
	}

	private static @Nullable AbstractRoutingDataSource routerIn(DataSource dataSource) {
		return unwrap(dataSource, AbstractRoutingDataSource.class);
	}

	private static <T> @Nullable T unwrap(DataSource dataSource, Class<T> type) {
		if (type.isInstance(dataSource)) {
			return type.cast(dataSource);
		}
		DataSource target = (dataSource instanceof DelegatingDataSource proxy) ? proxy.getTargetDataSource() : null;
		if (target != null) {
			return unwrap(target, type);
		}
		try {
			return dataSource.isWrapperFor(type) ? dataSource.unwrap(type) : null;
		}
		catch (SQLException | RuntimeException ex) {
			// Some drivers and proxies do not support unwrapping.
			return null;
		}
	}

	/** One database, with its table of keys and the state of its clean-up. */
	static final class Target {

		/**
		 * The table as reached through the transaction manager's data source. Its
		 * statements join the calling thread's transaction, so use it only on a thread
		 * that is routed to this database.
		 */
		final KeyTable selected;

		/** The table as reached without routing. Any thread can use it. */
		final KeyTable direct;

		/** Deletes expired keys. Used only by the task of the {@link KeyCleaner}. */
		final ExpirySweep sweep;

		final OverdueKeys overdue = new OverdueKeys();

		/**
		 * Whether a task of the {@link KeyCleaner} is queued or running for this
		 * database.
		 */
		final AtomicBoolean busy = new AtomicBoolean();

		/**
		 * Whether a failure to delete keys has been logged as a warning since the last
		 * success.
		 */
		volatile boolean warned;

		/** How log messages name this database. */
		volatile String name;

		Target(String name, KeyTable selected, KeyTable direct) {
			this.name = name;
			this.selected = selected;
			this.direct = direct;
			this.sweep = new ExpirySweep(direct);
		}

	}

}
