package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SerialQueue;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.transaction.PoolBypass;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Lets an application's thread find, read and write to a store's home: the server and
 * schema ({@link TablePlace}) that the store's own threads reach. The store's threads
 * select no tenant. An application's thread may have selected a tenant, and then reaches
 * another schema or server. The caller may hold the pool's last connection, so each wait
 * for the store's threads has a timeout. Thread-safe. Internal.
 */
public final class StoreHome {

	/**
	 * How long a caller waits for the pool before it tries a connection outside the pool.
	 */
	private static final Duration POOL_WAIT = Duration.ofMillis(250);

	private static final Duration TIMEOUT = Duration.ofSeconds(10);

	private static final String THREAD = "gobridge-mqtt-jdbc-call";

	private static final Executor NEW_THREAD = (task) -> Threads.start(THREAD, null, task);

	private final Executor unpooledReads = new SerialQueue(THREAD, NEW_THREAD);

	private final JdbcStore store;

	private final DataSource pool;

	private volatile @Nullable TablePlace known;

	private @Nullable CompletableFuture<TablePlace> question;

	private volatile @Nullable Login login;

	private @Nullable CompletableFuture<Void> bypass;

	StoreHome(JdbcStore store, DataSource pool) {
		this.store = store;
		this.pool = pool;
	}

	/**
	 * Returns the home as a store's thread has last found it, or {@code null} if no such
	 * thread has found it yet.
	 */
	public @Nullable TablePlace known() {
		return this.known;
	}

	/**
	 * Like {@link #seenFrom}, but uses only what is already known, and does not wait. If
	 * the home was found with a connection outside the pool, a store's thread is asked in
	 * the background to confirm it.
	 */
	public @Nullable TablePlace knownTo(TablePlace caller) {
		TablePlace found = onServerOf(caller);
		if (found != null && found != this.known) {
			ask();
		}
		return (found != null) ? found : this.known;
	}

	/** Has a store's thread find the home, unless such a query is already pending. */
	public synchronized CompletableFuture<TablePlace> ask() {
		if (this.question == null || this.question.isDone()) {
			this.question = this.store.<TablePlace>submit((template) -> {
				TablePlace place = template.execute((Connection connection) -> TablePlace.of(connection));
				this.known = place;
				return place;
			}).orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
		}
		return this.question;
	}

	/**
	 * Returns the home, so that the caller can compare it with its own server and schema.
	 * If the two seem to differ, the home is queried again, since a restart or failover
	 * of the database changes the server's identity.
	 * @throws StoreException if the home cannot be reached
	 */
	public TablePlace seenFrom(TablePlace caller) {
		TablePlace last = knownTo(caller);
		if (last != null && last.schema() != null && last.hasTablesOf(caller)) {
			return last;
		}
		CompletableFuture<TablePlace> answer = ask();
		if (!succeeds(answer, POOL_WAIT) && onServerOf(caller) == null) {
			CompletableFuture<Void> unpooled = askWithoutPool(caller);
			succeeds(answer.isCompletedExceptionally() ? unpooled : CompletableFuture.anyOf(unpooled, answer), TIMEOUT);
		}
		TablePlace found = onServerOf(caller);
		return (found != null) ? found : join(answer);
	}

	/**
	 * Waits for a read by a store's thread. If that is late while the caller holds a
	 * connection, a connection outside the pool completes the read, provided that it
	 * reaches the home. Callers that wait for the same read share that connection.
	 * @param query makes the same read on a given connection
	 * @throws StoreException if the read failed or timed out
	 */
	public <T> T await(CompletableFuture<T> read, ConnectionCallback<T> query) {
		JdbcTransactions transactions = this.store.transactions();
		if (!succeeds(read, POOL_WAIT) && !read.isDone()
				&& (transactions.current() != null || transactions.holdsIdleConnection())) {
			TablePlace caller = this.store.join((template) -> template.execute(TablePlace::of));
			this.unpooledReads.execute(() -> {
				if (!read.isDone()) {
					logIn((connection) -> isHome(connection, caller)
							&& read.complete(query.doInConnection(connection)));
				}
			});
		}
		return join(read.copy().orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
	}

	private boolean isHome(Connection connection, TablePlace caller) throws SQLException {
		TablePlace home = onServerOf(caller);
		return home != null && home.hasTablesOf(TablePlace.of(connection));
	}

	/**
	 * Whether the caller still holds a connection to the home after its transaction. The
	 * caller should then use that connection, since the pool may have no other.
	 */
	boolean isHeldByCaller() {
		JdbcTransactions transactions = this.store.transactions();
		if (!transactions.holdsIdleConnection()) {
			return false;
		}
		try {
			TablePlace held = transactions.withConnection(TablePlace::of);
			return seenFrom(held).hasTablesOf(held);
		}
		catch (SQLException ex) {
			return false;
		}
	}

	/**
	 * Returns the home if it is known to be on the caller's server, otherwise
	 * {@code null}.
	 */
	private @Nullable TablePlace onServerOf(TablePlace caller) {
		TablePlace last = this.known;
		Login seen = this.login;
		TablePlace direct = (seen != null && seen.after() == last) ? seen.place() : null;
		// A connection outside the pool may get another schema than the store's threads,
		// since the pool or a wrapper may select the schema. So while no store's thread
		// has found the schema, trust that connection's result only if it has the
		// caller's server and schema.
		if (last == null || last.schema() == null) {
			return (direct != null && direct.hasTablesOf(caller)) ? direct : null;
		}
		if (last.hasServerOf(caller)) {
			return last;
		}
		return (direct != null && direct.hasServerOf(caller))
				? new TablePlace(direct.server(), last.schema(), direct.user()) : null;
	}

	/**
	 * Finds the home with a connection outside the pool. All waiting callers share one
	 * such query.
	 */
	private synchronized CompletableFuture<Void> askWithoutPool(TablePlace caller) {
		// Check again, since the previous connection outside the pool may have found the
		// home after the caller's own check.
		if (this.bypass == null || (this.bypass.isDone() && onServerOf(caller) == null)) {
			this.bypass = CompletableFuture.runAsync(() -> logIn((connection) -> true), NEW_THREAD);
		}
		return this.bypass;
	}

	/** Notes the place of a connection outside the pool, and then passes it on. */
	private void logIn(ConnectionCallback<Boolean> then) {
		TablePlace last = this.known;
		DataSource unpooled = PoolBypass.of(this.pool);
		if (unpooled == null) {
			return;
		}
		try (Connection connection = unpooled.getConnection()) {
			this.login = new Login(TablePlace.of(connection), last);
			then.doInConnection(connection);
		}
		catch (SQLException ex) {
			// The store's thread reports the cause.
		}
	}

	/**
	 * Has a store's thread commit a write, and waits for that. If the write has not begun
	 * within the timeout, it is cancelled and never runs. Once it has begun, only the
	 * deadlines of its statements limit the wait.
	 * @throws StoreException if the write failed
	 */
	public void write(Consumer<JdbcTemplate> write) {
		CompletableFuture<Boolean> begun = new CompletableFuture<>();
		AtomicReference<@Nullable Consumer<JdbcTemplate>> queued = new AtomicReference<>(write);
		CompletableFuture<Void> done = this.store.update((template) -> {
			begun.complete(true);
			if (begun.join()) {
				Objects.requireNonNull(queued.get()).accept(template);
			}
		});
		if (!succeeds(done, TIMEOUT) && !done.isDone() && begun.complete(false)) {
			// The cancelled task stays in the executor's queue, so clear its reference to
			// the write, which may hold large payloads.
			queued.set(null);
			done.cancel(false);
			throw timedOut();
		}
		Futures.join(done);
	}

	private static boolean succeeds(CompletableFuture<?> future, Duration wait) {
		return future.handle((result, failure) -> failure == null)
			.completeOnTimeout(false, wait.toMillis(), TimeUnit.MILLISECONDS)
			.join();
	}

	private static <T> T join(CompletableFuture<T> timed) {
		return Futures.join(timed.exceptionally((failure) -> {
			throw (failure instanceof RuntimeException cause) ? cause : timedOut();
		}));
	}

	private static StoreException timedOut() {
		return new StoreException(StoreException.Kind.UNAVAILABLE, "in the default database",
				"got no connection within " + TIMEOUT.toSeconds() + " s",
				"Check that this database can be reached, and that transactions leave a connection of its pool free.",
				new SQLTransientConnectionException("No connection", "08001"));
	}

	/**
	 * The server and schema that a connection outside the pool has reached. Like the
	 * store's threads, that connection selects no tenant.
	 *
	 * @param after the home that a store's thread had last found when the connection was
	 * opened. This record is outdated as soon as a store's thread finds the home again,
	 * even with the same result
	 */
	private record Login(TablePlace place, @Nullable TablePlace after) {
	}

}
