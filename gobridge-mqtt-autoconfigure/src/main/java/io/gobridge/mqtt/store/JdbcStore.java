package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedRuntimeException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionException;

/**
 * The application's database as a store. Every operation is a transaction of its own,
 * even if the calling thread is in one: what is written stays written when the
 * application rolls back.
 * <p>
 * Instances that write the same thing at the same time do no harm: an operation that hits
 * a duplicate key, or loses against another transaction, is run again.
 */
public final class JdbcStore {

	private static final int ATTEMPTS = 8;

	private final JdbcTransactions transactions;

	private final DataSource dataSource;

	private final BooleanSupplier selfCommitting;

	private final Executor executor;

	private final JdbcFailures failures;

	private final StoreHome home;

	private final JointBorrowing joint;

	private volatile boolean reached;

	/**
	 * Creates a store. Opens no connection.
	 * @param dataSource the database
	 * @param executor runs what is submitted; its threads wait for the database
	 */
	public JdbcStore(DataSource dataSource, Executor executor) {
		this(dataSource, executor, () -> false);
	}

	/**
	 * Creates a store on connections of our own.
	 * @param selfCommitting whether a statement on them commits by itself, at the
	 * isolation of the stores
	 */
	public JdbcStore(DataSource dataSource, Executor executor, BooleanSupplier selfCommitting) {
		this.selfCommitting = selfCommitting;
		this.dataSource = dataSource;
		this.transactions = new JdbcTransactions(dataSource);
		this.executor = executor;
		this.failures = new JdbcFailures(dataSource);
		this.home = new StoreHome(this, dataSource);
		this.joint = new JointBorrowing(this, this.failures);
	}

	/**
	 * Runs an operation on the executor, unless its future has ended by then.
	 * @param <T> the type of the result
	 * @param operation uses the template; may be run more than once
	 * @return its result, once the transaction is committed; fails with what it threw, or
	 * with a {@link StoreException}
	 */
	public <T extends @Nullable Object> CompletableFuture<T> submit(Function<JdbcTemplate, T> operation) {
		return onExecutor(() -> callHere(operation));
	}

	/**
	 * Like {@link #submit}, for one statement or only reads, which may need no
	 * transaction.
	 */
	public <T extends @Nullable Object> CompletableFuture<T> submitStatements(Function<JdbcTemplate, T> statement) {
		return onExecutor(() -> {
			try {
				return this.selfCommitting.getAsBoolean() ? AutoCommitTemplate.run(this.dataSource, statement)
						: callHere(statement);
			}
			catch (DataAccessException ex) {
				throw this.failures.of(ex);
			}
		});
	}

	/**
	 * Like {@link #submit}, for frequent operations of many sessions, which share their
	 * wait for the pool. The future completes while the connection is still borrowed, so
	 * its callbacks must neither block nor run the application's code.
	 */
	public <T extends @Nullable Object> CompletableFuture<T> submitJointly(Function<JdbcTemplate, T> operation) {
		return this.joint.submit(operation);
	}

	/** Like {@link #submitJointly}, for an operation without a result. */
	public CompletableFuture<Void> updateJointly(Consumer<JdbcTemplate> operation) {
		return this.<@Nullable Void>submitJointly((template) -> {
			operation.accept(template);
			return null;
		});
	}

	<T extends @Nullable Object> CompletableFuture<T> onExecutor(Supplier<T> operation) {
		CompletableFuture<T> result = new CompletableFuture<>();
		try {
			this.executor.execute(() -> {
				try {
					// In an outage, each abandoned operation would wait for the pool.
					if (!result.isDone()) {
						result.complete(operation.get());
					}
				}
				catch (RuntimeException | Error ex) {
					result.completeExceptionally(ex);
				}
			});
		}
		catch (RejectedExecutionException ex) {
			result.completeExceptionally(this.failures.rejected(ex));
		}
		return result;
	}

	/** Like {@link #submit}, for an operation without a result. */
	public CompletableFuture<Void> update(Consumer<JdbcTemplate> operation) {
		return this.<@Nullable Void>submit((template) -> {
			operation.accept(template);
			return null;
		});
	}

	/**
	 * Runs an operation once, in the calling thread's transaction on this database if it
	 * has one, otherwise in a transaction of its own.
	 * @param <T> the type of the result
	 * @param operation uses the template
	 * @return its result; durable once the thread's transaction is committed
	 * @throws StoreException if the database failed
	 */
	public <T extends @Nullable Object> T join(Function<JdbcTemplate, T> operation) {
		if (this.transactions.current() == null) {
			// A publish only inserts, so it holds no lock that others wait for, and any
			// isolation level will do.
			return withRetries(() -> this.transactions.executeSeparately(false, operation));
		}
		try {
			return operation.apply(this.transactions.template());
		}
		catch (DataAccessException ex) {
			throw this.failures.of(ex);
		}
	}

	/**
	 * Returns the transactions of the database.
	 * @return the transactions that {@link #join} takes part in
	 */
	public JdbcTransactions transactions() {
		return this.transactions;
	}

	/** Returns the place that the executor's threads reach. */
	public StoreHome home() {
		return this.home;
	}

	/**
	 * Runs an operation and waits for it. It usually runs on another thread, since the
	 * caller may have selected a tenant's database.
	 * @param <T> the type of the result
	 * @param operation uses the template; may be run more than once
	 * @return its result; the transaction was committed
	 * @throws StoreException if the database failed
	 */
	public <T extends @Nullable Object> T call(Function<JdbcTemplate, T> operation) {
		return this.home.isHeldByCaller() ? callHere(operation)
				: StoreThreads.<T>callDetached(() -> callHere(operation));
	}

	/** Like {@link #call}, on the calling thread, which must select no tenant. */
	public <T extends @Nullable Object> T callHere(Function<JdbcTemplate, T> operation) {
		return callOn(null, operation);
	}

	<T extends @Nullable Object> T callOn(@Nullable Connection borrowed, Function<JdbcTemplate, T> operation) {
		Function<JdbcTemplate, T> guarded = (template) -> {
			learnLocation(template);
			IdleTransactionTimeout.apply(template);
			return operation.apply(template);
		};
		return withRetries(() -> (borrowed != null) ? this.transactions.executeOnBorrowed(borrowed, guarded)
				: this.transactions.executeSeparately(true, guarded));
	}

	private <T extends @Nullable Object> T withRetries(Supplier<T> transaction) {
		for (int attempt = 1;; attempt++) {
			try {
				return transaction.get();
			}
			catch (DataAccessException | TransactionException ex) {
				if (attempt == ATTEMPTS
						|| !(ex instanceof DuplicateKeyException || DatabaseFailures.mayBeConflict(ex))) {
					throw this.failures.of(ex);
				}
			}
		}
	}

	/**
	 * Asks for the URL and the schema once, early: after a failure there may be no
	 * connection to ask.
	 */
	private void learnLocation(JdbcTemplate template) {
		if (!this.reached) {
			this.reached = true;
			try {
				template.execute((ConnectionCallback<Boolean>) (connection) -> {
					this.failures.connected(connection);
					return true;
				});
			}
			catch (NestedRuntimeException ex) {
				// Messages are less specific without it.
			}
		}
	}

}
