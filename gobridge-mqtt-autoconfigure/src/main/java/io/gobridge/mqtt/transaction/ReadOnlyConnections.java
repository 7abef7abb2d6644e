package io.gobridge.mqtt.transaction;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;

/**
 * Makes connection pools replace their connections after a write was refused as
 * read-only. Around a failover, new connections may lead to a standby. Such connections
 * pass every validation, so a pool would keep them long after the database's address
 * leads to the primary again. Thread-safe.
 */
public final class ReadOnlyConnections implements Consumer<Throwable> {

	/**
	 * The advice for operators after a write was refused as read-only. This class can
	 * evict connections only from HikariCP, so other pools need the operator's help.
	 */
	public static final String REMEDY = "Connections that were opened to a read-only server stay so. Those of HikariCP "
			+ "are replaced; with another pool, evict its idle connections, or limit their lifetime.";

	/**
	 * The delay before an eviction. All writes that are refused during the delay cause
	 * only one eviction, so that the pool does not keep reconnecting.
	 */
	private static final Duration DELAY = Duration.ofSeconds(1);

	private static final Logger logger = LoggerFactory.getLogger(ReadOnlyConnections.class);

	private static final boolean HIKARI = isPresent("com.zaxxer.hikari.HikariDataSource");

	private static final boolean SPRING_JDBC = isPresent("org.springframework.jdbc.datasource.DelegatingDataSource");

	private final Supplier<Collection<DataSource>> sources;

	private final SessionClock clock;

	private final AtomicBoolean due = new AtomicBoolean();

	/**
	 * Creates an instance, which starts a thread only for an eviction.
	 * @param sources all data sources that may have caused a failure, since an exception
	 * does not name its pool
	 */
	public ReadOnlyConnections(Supplier<Collection<DataSource>> sources, SessionClock clock) {
		this.sources = sources;
		this.clock = clock;
	}

	private static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, ReadOnlyConnections.class.getClassLoader());
	}

	/**
	 * Schedules an eviction if the failure is a write that was refused as read-only. Does
	 * not block.
	 */
	@Override
	public void accept(Throwable failure) {
		if (HIKARI && DatabaseFailures.isReadOnly(failure) && this.due.compareAndSet(false, true)) {
			Threads.start("gobridge-mqtt-evict", null, this::evictLater);
		}
	}

	private void evictLater() {
		try {
			this.clock.await(new CountDownLatch(1), DELAY);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		this.due.set(false);
		pools().forEach(Hikari::evict);
	}

	/** The pools behind all data sources, each once. */
	List<DataSource> pools() {
		return this.sources.get().stream().flatMap(ReadOnlyConnections::targets).distinct().toList();
	}

	/** The pools behind a proxy or a routing data source. */
	private static Stream<DataSource> targets(DataSource source) {
		return SPRING_JDBC ? Spring.targets(source) : Stream.of(source);
	}

	/**
	 * The code that uses {@code spring-jdbc}, in a separate class because that dependency
	 * is optional.
	 */
	private static final class Spring {

		/**
		 * Returns all pools behind a data source. JDBC's {@code unwrap} would find only
		 * the routing target of the current thread.
		 */
		static Stream<DataSource> targets(DataSource source) {
			if (source instanceof AbstractRoutingDataSource routing) {
				return Stream
					.concat(RoutingTargets.of(routing).values().stream(),
							Stream.ofNullable(routing.getResolvedDefaultDataSource()))
					.flatMap(Spring::targets);
			}
			return (source instanceof DelegatingDataSource proxy)
					? Stream.ofNullable(proxy.getTargetDataSource()).flatMap(Spring::targets) : Stream.of(source);
		}

	}

	/**
	 * The code that uses HikariCP, in a separate class because that dependency is
	 * optional.
	 */
	private static final class Hikari {

		/** Closes the idle connections now, and the others once they are returned. */
		static void evict(DataSource source) {
			try {
				HikariPoolMXBean pool = source.isWrapperFor(HikariDataSource.class)
						? source.unwrap(HikariDataSource.class).getHikariPoolMXBean() : null;
				if (pool != null) {
					pool.softEvictConnections();
				}
			}
			catch (SQLException | RuntimeException ex) {
				logger.debug("The connections of a {} could not be evicted", source.getClass().getName(), ex);
			}
		}

	}

}
