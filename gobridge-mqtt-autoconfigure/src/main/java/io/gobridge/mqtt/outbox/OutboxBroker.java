package io.gobridge.mqtt.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.gobridge.mqtt.store.BrokerName;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreRule;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Records which broker an outbox is sent to, and applies the {@link StoreRule} to it. A
 * session's lease records its broker too, but only for one client identifier. Sessions
 * with different client identifiers may share an outbox, so the outbox needs its own
 * record. Thread-safe.
 */
public final class OutboxBroker {

	private static final String TABLE = "GOBRIDGE_OUTBOX_BROKER";

	private static final String READ = "SELECT ADDRESSES, CLUSTER_ID FROM " + TABLE + " WHERE OUTBOX = ?";

	private static final String CREATE = "INSERT INTO " + TABLE + " (ADDRESSES, CLUSTER_ID, OUTBOX) VALUES (?, ?, ?)";

	private static final String CHANGE = "UPDATE " + TABLE + " SET ADDRESSES = ?, CLUSTER_ID = ? WHERE OUTBOX = ?";

	private static final Duration PAUSE = Duration.ofMillis(200);

	private final String outbox;

	private final StoreRule rule;

	/** The last read of the record. Guarded by this object. */
	private CompletableFuture<List<BrokerName>> lastRead = CompletableFuture.completedFuture(List.of());

	/** Whether the outbox was once found to be this replica's. */
	private volatile boolean admitted;

	/**
	 * Creates the record without reading it.
	 * @param outbox the name of the outbox
	 */
	public OutboxBroker(String outbox, StoreRule rule) {
		this.outbox = outbox;
		this.rule = rule;
		this.admitted = rule.takesAnyOutbox();
	}

	/**
	 * Fails if a message that is stored now could be sent to another broker.
	 * @param maxWait how long to wait for another broker's outbox to pass to this one
	 */
	void checkWrite(JdbcStore store, Duration maxWait) {
		List<BrokerName> recorded = null;
		for (Duration left = maxWait;; left = left.minus(PAUSE)) {
			StoreException refusal = this.rule.refusal();
			if (refusal != null) {
				throw refusal;
			}
			if (this.admitted) {
				return;
			}
			// Reads only once, since the waiting publishers may hold all connections.
			// The rule and prepare() notice a change of the owner.
			recorded = (recorded != null) ? recorded : store.home().await(sharedRead(store), this::query);
			if (!admitIfOwn(recorded)) {
				if (left.compareTo(Duration.ZERO) <= 0 || Thread.currentThread().isInterrupted()) {
					throw refusal(recorded.get(0));
				}
				LockSupport.parkNanos(PAUSE.toNanos());
			}
		}
	}

	/** Reads the record in the background, until it is known whose the outbox is. */
	void prepare(JdbcStore store) {
		if (!this.admitted && this.rule.refusal() == null) {
			sharedRead(store).thenAccept(this::admitIfOwn);
		}
	}

	/** Reads the record, unless a read is under way. */
	private synchronized CompletableFuture<List<BrokerName>> sharedRead(JdbcStore store) {
		if (this.lastRead.isDone()) {
			this.lastRead = read(store);
		}
		return this.lastRead;
	}

	private boolean admitIfOwn(List<BrokerName> recorded) {
		boolean own = recorded.isEmpty() || this.rule.maySend(recorded.get(0));
		if (own) {
			this.admitted = true;
		}
		return own;
	}

	/**
	 * Takes the outbox, and records the broker before anything is sent.
	 * @param take takes the outbox's lease if that is free
	 * @return whether this replica holds the outbox; fails if it is another broker's
	 */
	CompletableFuture<Boolean> hold(JdbcStore store, Supplier<CompletableFuture<Boolean>> take,
			Supplier<CompletableFuture<Outbox.Size>> size) {
		return read(store).thenCompose((recorded) -> {
			CompletableFuture<Boolean> taken = admitIfOwn(recorded) ? take.get()
					: takeIfAbandoned(recorded.get(0), take, size);
			return taken.thenCompose((held) -> {
				this.rule.refuseOutbox(null);
				return (held && !recorded.contains(this.rule.broker())) ? store.submitJointly(this::record)
						: CompletableFuture.completedFuture(held);
			});
		});
	}

	/** Ends a refusal, since a replica that does not send no longer checks it. */
	void released() {
		this.rule.refuseOutbox(null);
	}

	private CompletableFuture<Boolean> takeIfAbandoned(BrokerName owner, Supplier<CompletableFuture<Boolean>> take,
			Supplier<CompletableFuture<Outbox.Size>> size) {
		return size.get().thenCompose((waiting) -> {
			if (waiting.records() > 0) {
				throw refuse(owner);
			}
			return take.get();
		}).thenApply((held) -> {
			if (!held) {
				throw refuse(owner);
			}
			return true;
		});
	}

	private StoreException refuse(BrokerName owner) {
		StoreException refusal = refusal(owner);
		this.rule.refuseOutbox(refusal);
		return refusal;
	}

	private StoreException refusal(BrokerName owner) {
		return this.rule.refusal("the outbox '" + this.outbox + "'", "publish.outbox.name", this.rule.application(),
				owner);
	}

	private CompletableFuture<List<BrokerName>> read(JdbcStore store) {
		return store.submitJointly((sql) -> sql.execute(this::query));
	}

	private List<BrokerName> query(Connection connection) throws SQLException {
		return JdbcStatements.query(connection, READ, BrokerName::of, text("OUTBOX", this.outbox));
	}

	private boolean record(JdbcTemplate sql) {
		BrokerName broker = this.rule.broker();
		Object[] values = { text("ADDRESSES", broker.addresses()), text("CLUSTER_ID", broker.clusterId()),
				text("OUTBOX", this.outbox) };
		sql.update(sql.execute(this::query).isEmpty() ? CREATE : CHANGE, values);
		return true;
	}

	private static JdbcText text(String column, @Nullable String value) {
		return JdbcText.of(TABLE, column, value);
	}

}
