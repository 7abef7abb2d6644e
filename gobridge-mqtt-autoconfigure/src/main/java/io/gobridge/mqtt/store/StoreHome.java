package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.transaction.PoolBypass;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Gives an application's thread access to the <i>home</i> of a store: the place that the
 * store's threads reach, which select no tenant. The caller may hold the pool's last
 * connection, so each wait for those threads is bounded. Thread-safe. Internal.
 */
public final class StoreHome {

	/** How long a caller waits for the pool before it tries to do without. */
	private static final Duration POOL_WAIT = Duration.ofMillis(250);

	private static final Duration TIMEOUT = Duration.ofSeconds(10);

	private final JdbcStore store;

	private final DataSource pool;

	private volatile @Nullable TablePlace known;

	private @Nullable CompletableFuture<TablePlace> question;

	StoreHome(JdbcStore store, DataSource pool) {
		this.store = store;
		this.pool = pool;
	}

	/** Returns the last answer of a store's thread. */
	public @Nullable TablePlace known() {
		return this.known;
	}

	/** Asks a store's thread for its place, unless that question is already open. */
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
	 * Returns the home, for a comparison with the caller's place. If they seem to differ,
	 * it asks again, since a restart or failover changes the home.
	 * @throws StoreException if the home cannot be reached
	 */
	public TablePlace seenFrom(TablePlace caller) {
		TablePlace last = this.known;
		if (last != null && last.schema() != null && last.hasTablesOf(caller)) {
			return last;
		}
		CompletableFuture<TablePlace> answer = ask();
		TablePlace found = succeeds(answer, POOL_WAIT) ? null
				: StoreThreads.<@Nullable TablePlace>callDetached(() -> withoutPool(caller, last));
		return (found != null) ? found : Futures.join(answer.exceptionally((failure) -> {
			throw (failure instanceof RuntimeException cause) ? cause : timedOut();
		}));
	}

	/**
	 * Whether the caller still holds a connection to the home after its transaction. It
	 * should use that one, since the pool may have no other.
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

	/** Finds the home if it is on the caller's server, whose pool may be exhausted. */
	private @Nullable TablePlace withoutPool(TablePlace caller, @Nullable TablePlace last) {
		String schema = (last != null) ? last.schema() : null;
		if (last != null && schema != null && last.hasServerOf(caller)) {
			return last;
		}
		DataSource unpooled = PoolBypass.of(this.pool);
		try (Connection connection = (unpooled != null) ? unpooled.getConnection() : null) {
			if (connection == null) {
				return null;
			}
			TablePlace direct = TablePlace.of(connection);
			// The pool, or a wrapper around it, may choose another schema than the login.
			if (schema != null) {
				return direct.hasServerOf(caller) ? new TablePlace(direct.server(), schema, direct.user()) : null;
			}
			return direct.hasTablesOf(caller) ? direct : null;
		}
		catch (SQLException | RuntimeException ex) {
			// The store's thread reports the cause.
			return null;
		}
	}

	/**
	 * Has a store's thread commit a write, and waits for that. A write that has not begun
	 * in time is never made. Once it has begun, the deadlines of its statements apply.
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
			// The task stays in the queue, and must not retain payloads there.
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

	private static StoreException timedOut() {
		return new StoreException(StoreException.Kind.UNAVAILABLE, "in the default database",
				"got no connection within " + TIMEOUT.toSeconds() + " s",
				"Check that this database can be reached, and that transactions leave a connection of its pool free.",
				new SQLTransientConnectionException("No connection", "08001"));
	}

}
