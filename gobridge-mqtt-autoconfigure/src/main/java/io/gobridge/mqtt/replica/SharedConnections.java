package io.gobridge.mqtt.replica;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.store.JdbcRefusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.SmartDataSource;

/**
 * The few database connections, outside the application's pool, that the sessions of a
 * replica share. One connection is reserved for renewing the leases. The rest are lent
 * for one statement at a time. The JDBC stores, which call {@link #getConnection()}, get
 * at most half of the lendable connections. The connection that was idle longest is lent
 * first, so that a standby's polls use all connections in rotation. Thread-safe.
 * <p>
 * If a statement hangs on each of the lent connections, all sessions wait up to 10 s, but
 * their leases are still renewed on the reserved connection.
 */
public final class SharedConnections extends AbstractDataSource implements SmartDataSource, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SharedConnections.class);

	/**
	 * How many lendable connections the first, second and third session add. Further
	 * sessions add none.
	 */
	private static final int[] LENT_PER_SESSION = { 2, 2, 1 };

	private static final int MAX_FOR_STORES = 2;

	private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);

	private static final Duration UPKEEP_INTERVAL = Duration.ofSeconds(1);

	/** A connection that has been idle for this long is tested. */
	private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

	/**
	 * Always the system clock, also in tests, since waiting for a connection takes real
	 * time.
	 */
	private static final SessionClock CLOCK = SessionClock.SYSTEM;

	private final DataSource source;

	private final Semaphore lendable = new Semaphore(LENT_PER_SESSION[0], true);

	private final Semaphore forStores = new Semaphore(1, true);

	private final Mutex lock = new Mutex();

	private final Deque<PhysicalConnection> idle = new ArrayDeque<>();

	private final Map<Connection, PhysicalConnection> lentToStores = new IdentityHashMap<>();

	private int sessions;

	/**
	 * The highest number of sessions so far. The number of connections does not shrink
	 * when sessions are removed.
	 */
	private int peak;

	private int size = 1 + LENT_PER_SESSION[0];

	/** The number of connections that are idle, lent, or being opened. */
	private int open;

	private long generation;

	private int users;

	/** Whether {@link #hold} has started the thread that keeps all connections open. */
	private volatile boolean held;

	private volatile boolean readCommitted;

	private boolean closed;

	/**
	 * Opens no connection yet.
	 * @param source opens connections outside any pool
	 */
	public SharedConnections(DataSource source) {
		this.source = source;
	}

	/** Wraps a data source, unless it already is a {@code SharedConnections}. */
	public static SharedConnections of(DataSource source) {
		return (source instanceof SharedConnections shared) ? shared : new SharedConnections(source);
	}

	/** Returns the data source that opens these connections. */
	public DataSource source() {
		return this.source;
	}

	/** Registers a session, which may raise the number of connections. */
	public void addSession() {
		this.lock.run(() -> {
			if (this.sessions == this.peak && this.sessions > 0 && this.sessions < LENT_PER_SESSION.length) {
				this.size += LENT_PER_SESSION[this.sessions];
				this.lendable.release(LENT_PER_SESSION[this.sessions]);
				this.forStores.release((this.sessions < MAX_FOR_STORES) ? 1 : 0);
			}
			this.sessions++;
			this.peak = Math.max(this.peak, this.sessions);
		});
	}

	/**
	 * Unregisters a session. The number of connections stays the same, so a session that
	 * is added later finds them open.
	 */
	public void removeSession() {
		this.lock.run(() -> this.sessions--);
	}

	/** How many sessions share the connections; at least one. */
	public int sessions() {
		return this.lock.get(() -> Math.max(1, this.sessions));
	}

	/** Keeps idle connections open until {@link #release}. */
	void retain() {
		this.lock.run(() -> this.users++);
	}

	void release() {
		this.lock.run(() -> this.users--);
		if (!this.lock.get(this::isWanted)) {
			closeIdle();
		}
	}

	/**
	 * Opens all connections that the sessions need, and keeps them usable until
	 * {@link #close}.
	 * @throws SQLException if a connection cannot be opened. After one successful call,
	 * this method does nothing as long as at least two connections are open, since a
	 * leader can work with two
	 */
	public void hold() throws SQLException {
		if (this.lock.get(() -> this.peak == 0 || (this.held && this.open > 1))) {
			return;
		}
		fill();
		this.lock.run(() -> {
			if (!this.held && !this.closed) {
				this.held = true;
				Threads.start("gobridge-mqtt-connections", null, this::keepUsable);
			}
		});
	}

	public boolean isHeld() {
		return this.held;
	}

	/**
	 * Whether the connections are at read committed, so that a transaction need not set
	 * that level.
	 */
	public boolean isReadCommitted() {
		return this.readCommitted;
	}

	/**
	 * Lends a connection, which must be {@link #giveBack given back}. An interrupt does
	 * not end the wait, and the thread's interrupt status is kept.
	 */
	PhysicalConnection borrow(Use use, Duration timeout) throws SQLException {
		if (use != Use.RENEWAL) {
			acquire(this.lendable, timeout);
		}
		try {
			PhysicalConnection own = this.lock.<@Nullable PhysicalConnection>get(() -> {
				this.open += this.idle.isEmpty() ? 1 : 0;
				return this.idle.poll();
			});
			return (own != null) ? own : connect();
		}
		catch (SQLException | RuntimeException | Error ex) {
			this.lendable.release((use != Use.RENEWAL) ? 1 : 0);
			throw ex;
		}
	}

	private static void acquire(Semaphore permits, Duration timeout) throws SQLException {
		long deadline = CLOCK.nanoTime() + timeout.toNanos();
		boolean interrupted = false;
		try {
			while (true) {
				try {
					if (permits.tryAcquire(deadline - CLOCK.nanoTime(), TimeUnit.NANOSECONDS)) {
						return;
					}
					throw new SQLTransientConnectionException("All connections wait for the database", "08001");
				}
				catch (InterruptedException ex) {
					interrupted = true;
				}
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	/** Opens a connection, which the caller has already counted in {@link #open}. */
	private PhysicalConnection connect() throws SQLException {
		PhysicalConnection own = null;
		boolean usable = false;
		try {
			long current = this.lock.get(() -> this.generation);
			own = new PhysicalConnection(this.source.getConnection(), current);
			own.jdbc.setAutoCommit(true);
			// Without a registered session, the source may be the application's pool,
			// whose connections must keep their settings.
			if (this.lock.get(() -> this.peak > 0)) {
				own.setTimeout(StatementRunner.TIMEOUT);
				this.readCommitted = own.isolate();
			}
			usable = true;
			return own;
		}
		catch (SQLException ex) {
			throw JdbcRefusal.whileConnecting(ex);
		}
		catch (RuntimeException ex) {
			throw new SQLException("The driver or the DataSource has failed", ex);
		}
		finally {
			if (!usable) {
				discard(own);
			}
		}
	}

	void giveBack(PhysicalConnection own, Use use) {
		try {
			shelve(own);
		}
		finally {
			this.lendable.release((use != Use.RENEWAL) ? 1 : 0);
		}
	}

	private void shelve(PhysicalConnection own) {
		own.idleSince = CLOCK.nanoTime();
		if (!own.isUsable()
				|| !this.lock.get(() -> own.generation == this.generation && isWanted() && this.idle.add(own))) {
			discard(own);
		}
	}

	private void discard(@Nullable PhysicalConnection own) {
		if (own != null) {
			own.close();
		}
		this.lock.run(() -> this.open--);
	}

	private boolean isWanted() {
		return !this.closed && (this.held || this.users > 0);
	}

	/**
	 * Replaces all connections. After a database failover, they all hang or are
	 * read-only, and letting each fail in turn would delay the recovery.
	 */
	public void distrust() {
		this.lock.run(() -> this.generation++);
		closeIdle();
	}

	private void closeIdle() {
		this.lock.get(() -> {
			List<PhysicalConnection> all = List.copyOf(this.idle);
			this.idle.clear();
			return all;
		}).forEach(this::discard);
	}

	private synchronized void fill() throws SQLException {
		while (this.lock.get(this::lacksOne)) {
			// Take a permit as a borrower does. Otherwise a borrower could open a
			// connection at the same time, and the two together could exceed the limit.
			acquire(this.lendable, StatementRunner.TIMEOUT);
			try {
				if (this.lock.get(this::reserveLacking)) {
					shelve(connect());
				}
			}
			finally {
				this.lendable.release();
			}
		}
	}

	private boolean lacksOne() {
		return isWanted() && this.open < this.size;
	}

	private boolean reserveLacking() {
		boolean lacking = lacksOne();
		this.open += lacking ? 1 : 0;
		return lacking;
	}

	private void keepUsable() {
		while (this.lock.get(this::isWanted)) {
			try {
				testOldest();
				fill();
			}
			catch (SQLException ex) {
				logger.debug("A connection could not be replaced: {}", StatementRunner.describe(ex));
			}
			LockSupport.parkNanos(UPKEEP_INTERVAL.toNanos());
			// Clear an interrupt, which would end every later pause at once.
			Thread.interrupted();
		}
	}

	/**
	 * Tests the connection that has been idle longest, since a firewall may silently drop
	 * idle connections.
	 */
	private void testOldest() throws SQLException {
		if (this.lock
			.get(() -> !this.idle.isEmpty() && CLOCK.nanoTime() - this.idle.element().idleSince >= IDLE_NANOS)) {
			PhysicalConnection own = borrow(Use.STATEMENT, UPKEEP_INTERVAL);
			boolean valid = false;
			try {
				valid = own.jdbc.isValid((int) StatementRunner.TIMEOUT.toSeconds());
			}
			catch (RuntimeException ex) {
				logger.debug("A connection could not be tested", ex);
			}
			finally {
				if (!valid) {
					own.spoil();
				}
				giveBack(own, Use.STATEMENT);
			}
		}
	}

	/**
	 * Lends a connection to a store. The store must return it through
	 * {@link #shouldClose}, as Spring's {@code DataSourceUtils} does.
	 */
	@Override
	public Connection getConnection() throws SQLException {
		acquire(this.forStores, STORE_TIMEOUT);
		PhysicalConnection own;
		try {
			own = borrow(Use.STATEMENT, STORE_TIMEOUT);
		}
		catch (SQLException | RuntimeException | Error ex) {
			this.forStores.release();
			throw ex;
		}
		this.lock.run(() -> this.lentToStores.put(own.jdbc, own));
		try {
			own.setTimeout(STORE_TIMEOUT);
			return own.jdbc;
		}
		catch (SQLException | RuntimeException ex) {
			own.spoil();
			shouldClose(own.jdbc);
			throw ex;
		}
	}

	/** Takes back the connection of a store. */
	@Override
	public boolean shouldClose(Connection connection) {
		PhysicalConnection own = this.lock
			.<@Nullable PhysicalConnection>get(() -> this.lentToStores.remove(connection));
		if (own != null) {
			giveBack(own, Use.STATEMENT);
			this.forStores.release();
		}
		return false;
	}

	@Override
	public Connection getConnection(String username, String password) throws SQLException {
		throw new SQLFeatureNotSupportedException("The credentials are those of the original DataSource");
	}

	/**
	 * Closes the idle connections now, and the lent connections when they are given back.
	 */
	@Override
	public void close() {
		this.lock.run(() -> this.closed = true);
		closeIdle();
	}

	/** What a connection is borrowed for. */
	public enum Use {

		/**
		 * Renewing the leases. A renewal never waits for another borrower, and keeps its
		 * connection between statements.
		 */
		RENEWAL,

		/**
		 * Any other statement on a lease. As with a renewal, a failure replaces all
		 * connections.
		 */
		LEASE,

		/** Any other statement. */
		STATEMENT

	}

}
