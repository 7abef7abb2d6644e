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
 * The few connections outside the pool that the sessions of a replica share. One is for
 * the renewals alone. The others are lent for a statement at a time, and the stores,
 * which get theirs from {@link #getConnection()}, never have more than half of those. The
 * one that was idle longest is lent first, so a standby's looks keep all in use.
 * Thread-safe.
 */
public final class SharedConnections extends AbstractDataSource implements SmartDataSource, AutoCloseable {

	/**
	 * How long the database may usually be silent. A lease lasts just as long, so a later
	 * answer about one would prove nothing.
	 */
	public static final Duration TIMEOUT = Duration.ofSeconds(3);

	private static final Logger logger = LoggerFactory.getLogger(SharedConnections.class);

	/** How many the first, second and third session add to the renewals' connection. */
	private static final int[] LENT_PER_SESSION = { 2, 2, 1 };

	private static final int MAX_FOR_STORES = 2;

	private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);

	private static final Duration UPKEEP_INTERVAL = Duration.ofSeconds(1);

	/** A connection that nobody has used is tested after this. */
	private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

	/** Never a stepped one, since the waits for a connection take real time. */
	private static final SessionClock CLOCK = SessionClock.SYSTEM;

	final DataSource source;

	private final Semaphore lendable = new Semaphore(LENT_PER_SESSION[0], true);

	private final Semaphore forStores = new Semaphore(1, true);

	private final Mutex lock = new Mutex();

	private final Deque<PhysicalConnection> idle = new ArrayDeque<>();

	private final Map<Connection, PhysicalConnection> lentToStores = new IdentityHashMap<>();

	private int sessions;

	/** The most sessions that there have been at one time. Their connections stay. */
	private int peak;

	private int size = 1 + LENT_PER_SESSION[0];

	/** Idle, lent, or being opened. */
	private int open;

	private long generation;

	private int users;

	/** Whether a thread keeps all of them open. */
	private volatile boolean held;

	private volatile boolean readCommitted;

	private boolean closed;

	/**
	 * Opens no connection.
	 * @param source makes connections that no pool limits
	 */
	public SharedConnections(DataSource source) {
		this.source = source;
	}

	/** Returns the source itself if it is shared, and otherwise connections from it. */
	public static SharedConnections of(DataSource source) {
		return (source instanceof SharedConnections shared) ? shared : new SharedConnections(source);
	}

	/** Makes room for a session. */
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

	/** Leaves the room of a session to the next one. */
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
	 * Opens all that its sessions need, and keeps them usable until it is closed.
	 * @throws SQLException also if too few are left to renew a lease and use its inbox
	 */
	public void hold() throws SQLException {
		if (this.lock.get(() -> this.peak == 0 || (this.held && this.open > 1))) {
			return;
		}
		fill();
		this.lock.run(() -> {
			if (!this.held && !this.closed) {
				this.held = true;
				Threads.daemon("gobridge-mqtt-connections", null, this::keepUsable).start();
			}
		});
	}

	public boolean isHeld() {
		return this.held;
	}

	/** Whether the connections are at read committed without a transaction asking. */
	public boolean isReadCommitted() {
		return this.readCommitted;
	}

	/** The connection has to be {@link #giveBack given back}. Keeps an interrupt. */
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

	/** The caller has already counted the connection as open. */
	private PhysicalConnection connect() throws SQLException {
		PhysicalConnection own = null;
		boolean usable = false;
		try {
			long current = this.lock.get(() -> this.generation);
			own = new PhysicalConnection(this.source.getConnection(), current);
			own.jdbc.setAutoCommit(true);
			// Without a session, the source may be a pool whose settings must stay.
			if (this.lock.get(() -> this.peak > 0)) {
				own.setTimeout(TIMEOUT);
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
	 * Replaces all connections. After a failover they are all silent or read-only, and
	 * finding that out for each in turn would take many times as long.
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
			// Takes a permit, so that a borrower who finds none idle may always open one.
			acquire(this.lendable, TIMEOUT);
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
			// An interrupt would end every later pause at once.
			Thread.interrupted();
		}
	}

	/** A firewall may drop a quiet connection without a word. */
	private void testOldest() throws SQLException {
		if (this.lock
			.get(() -> !this.idle.isEmpty() && CLOCK.nanoTime() - this.idle.element().idleSince >= IDLE_NANOS)) {
			PhysicalConnection own = borrow(Use.STATEMENT, UPKEEP_INTERVAL);
			boolean valid = false;
			try {
				valid = own.jdbc.isValid((int) TIMEOUT.toSeconds());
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

	/** Lends a connection to a store, which must release it as Spring's classes do. */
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

	/** Closes the idle ones, and the others when they are given back. */
	@Override
	public void close() {
		this.lock.run(() -> this.closed = true);
		closeIdle();
	}

	/** What a connection is borrowed for. */
	public enum Use {

		/** The renewals, which wait for no other borrower and keep their connection. */
		RENEWAL,

		/** Another statement on a lease. As with a renewal, a failure replaces all. */
		LEASE,

		/** Any other statement. */
		STATEMENT

	}

}
