package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.PacketLimit;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreException.Kind;

import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Messages to retry later, in the application's database, shared by its instances. If two
 * instances want the same message, only one gets it: the update applies only to a row
 * that the other has not changed. Due times come from the clocks of the instances, which
 * must differ by less than the time for which a message is taken.
 */
public final class JdbcRetryStore implements RetryStore {

	private static final String INSERT = "INSERT INTO GOBRIDGE_RETRY (ID, OWNER, TOPIC, DUE_AT, RETRIES, TAKEN, CONTENT) "
			+ "VALUES (?, ?, ?, ?, 0, 0, ?)";

	private static final String EXISTS = "SELECT COUNT(*) FROM GOBRIDGE_RETRY WHERE ID = ?";

	private static final String TOO_LATE = "UPDATE GOBRIDGE_RETRY SET DUE_AT = ? WHERE OWNER = ? AND DUE_AT > ?";

	private static final String DUE = "SELECT ID, TAKEN, OCTET_LENGTH(CONTENT) FROM GOBRIDGE_RETRY "
			+ "WHERE OWNER = ? AND DUE_AT <= ? ORDER BY DUE_AT, ID LIMIT ?";

	private static final String READ = "SELECT CONTENT, RETRIES, TAKEN FROM GOBRIDGE_RETRY WHERE ID = ?";

	private static final String TAKE = "UPDATE GOBRIDGE_RETRY SET DUE_AT = ?, TAKEN = TAKEN + 1 "
			+ "WHERE ID = ? AND TAKEN = ? AND DUE_AT <= ?";

	private static final String SIZE = "SELECT COUNT(*), MIN(DUE_AT) FROM GOBRIDGE_RETRY WHERE OWNER = ?";

	/** A renewal that comes late must not postpone the retry after a failed attempt. */
	private static final String KEEP = "UPDATE GOBRIDGE_RETRY SET DUE_AT = ? "
			+ "WHERE ID = ? AND TAKEN = ? AND RETRIES = ?";

	private static final String FAILED = "UPDATE GOBRIDGE_RETRY SET DUE_AT = ?, RETRIES = ?, CONTENT = ? "
			+ "WHERE ID = ? AND TAKEN = ?";

	private static final String REMOVE = "DELETE FROM GOBRIDGE_RETRY WHERE ID = ?";

	private static final String IDS = "SELECT ID FROM GOBRIDGE_RETRY WHERE OWNER = ?";

	private final RetryArrivals arrivals = new RetryArrivals();

	private final JdbcStore store;

	private final JdbcText owner;

	private final RetryPoll watch;

	/** Counts what was added here. */
	private final AtomicLong added = new AtomicLong();

	/** That count when the store was last found empty. */
	private volatile long emptyAt = -1;

	private volatile boolean closed;

	/**
	 * Creates a store.
	 * @param store the database
	 * @param owner who owns the messages: the same for all instances that may handle them
	 */
	public JdbcRetryStore(JdbcStore store, String owner) {
		this(store, new RetryPoll(() -> store, SessionClock.SYSTEM::nanoTime), owner);
	}

	/** Creates one of several stores in a database. */
	public JdbcRetryStore(JdbcStore store, RetryPoll watch, String owner) {
		this.store = store;
		this.watch = watch;
		this.owner = JdbcText.of("GOBRIDGE_RETRY", "OWNER", owner);
		watch.add(this.owner);
	}

	@Override
	public CompletableFuture<Void> add(DeadLetter message, Instant due) {
		byte[] content = DeadLetterCodec.encode(message);
		return this.store.update((template) -> {
			PacketLimit.check(template, message.metadata().topic(), content);
			// An earlier attempt may have been committed even though it failed.
			if (JdbcClient.create(template).sql(EXISTS).param(message.id()).query(Long.class).single() == 0) {
				template.update(INSERT, message.id(), this.owner,
						JdbcText.of("GOBRIDGE_RETRY", "TOPIC", message.metadata().topic()), due.toEpochMilli(),
						content);
			}
			else {
				JdbcStatements.rewrite(template, "GOBRIDGE_RETRY", "RETRIES", "ID", message.id());
			}
		})
			.whenComplete((none, thrown) -> this.added.incrementAndGet())
			.exceptionallyCompose((thrown) -> CompletableFuture.failedFuture(whole(thrown)));
	}

	/** A message that will be handled again is never cut to fit. */
	private static Throwable whole(Throwable thrown) {
		return (Futures.unwrap(thrown) instanceof StoreException failure && failure.getKind() == Kind.TOO_LARGE)
				? new StoreException(Kind.REFUSED, failure.getLocation(), "does not take the message whole",
						failure.getRemedy(), null)
				: thrown;
	}

	@Override
	public CompletableFuture<Taken> take(Instant now, Instant until, Instant latest, int limit, LongPredicate room) {
		long added = this.added.get();
		CompletableFuture<Boolean> needed = (added == this.emptyAt) ? this.watch.hasMessages(this.owner)
				: CompletableFuture.completedFuture(true);
		if (this.closed) {
			// A late look has joined the watch again.
			close();
		}
		return needed
			.thenCompose((any) -> any ? takeAndCount(now, until, latest, limit, room)
					: CompletableFuture.completedFuture(new Taken(List.of(), 0, null)))
			.thenApply((taken) -> {
				this.emptyAt = (taken.records() == 0) ? added : -1;
				return taken;
			});
	}

	private CompletableFuture<Taken> takeAndCount(Instant now, Instant until, Instant latest, int limit,
			LongPredicate room) {
		return this.store.submit((template) -> {
			JdbcClient client = JdbcClient.create(template);
			List<StoredRetry> taken = new ArrayList<>();
			if (limit > 0) {
				client.sql(TOO_LATE).params(now.toEpochMilli(), this.owner, latest.toEpochMilli()).update();
				taken.addAll(takeDue(client, now, until, limit, room));
			}
			return client.sql(SIZE).param(this.owner).query((row, number) -> {
				long records = row.getLong(1);
				long next = row.getLong(2);
				return new Taken(taken, records, row.wasNull() ? null : Instant.ofEpochMilli(next));
			}).single();
		});
	}

	/** Reads the content row by row, because drivers load a whole result. */
	private List<StoredRetry> takeDue(JdbcClient client, Instant now, Instant until, int limit, LongPredicate room) {
		List<Due> candidates = client.sql(DUE)
			.params(this.owner, now.toEpochMilli(), limit)
			.query((row, number) -> new Due(row.getString(1), row.getInt(2), row.getLong(3)))
			.list();
		List<StoredRetry> taken = new ArrayList<>();
		long bytes = 0;
		for (Due due : candidates) {
			if (bytes >= PAGE_BYTES || !room.test(due.bytes())) {
				break;
			}
			if (client.sql(TAKE)
				.params(until.toEpochMilli(), due.id(), due.taken(), now.toEpochMilli())
				.update() == 1) {
				StoredRetry retry = client.sql(READ)
					.param(due.id())
					.query((row, number) -> new StoredRetry(DeadLetterCodec.decode(due.id(), row.getBytes(1)),
							row.getInt(2), row.getInt(3)))
					.single();
				taken.add(retry);
				bytes += retry.bytes();
			}
		}
		return taken;
	}

	@Override
	public CompletableFuture<Void> keep(Collection<StoredRetry> messages, Instant due) {
		List<StoredRetry> kept = List.copyOf(messages);
		return this.store.update((template) -> kept.forEach((message) -> template.update(KEEP, due.toEpochMilli(),
				message.id(), message.taken(), message.retries())));
	}

	@Override
	public CompletableFuture<Void> failed(StoredRetry message, DeadLetter failed, Instant due) {
		byte[] content = DeadLetterCodec.encode(failed);
		return this.store.update((template) -> {
			PacketLimit.check(template, failed.metadata().topic(), content);
			template.update(FAILED, due.toEpochMilli(), message.retries() + 1, content, message.id(), message.taken());
		});
	}

	@Override
	public CompletableFuture<Void> remove(String id) {
		return this.store.update((template) -> template.update(REMOVE, id));
	}

	@Override
	public CompletableFuture<Optional<Instant>> oldestArrival() {
		return this.store.submit((template) -> {
			JdbcClient client = JdbcClient.create(template);
			List<String> ids = client.sql(IDS).param(this.owner).query((row, number) -> row.getString(1)).list();
			return this.arrivals.oldest(ids,
					(id) -> client.sql(READ).param(id).query((row, number) -> row.getBytes(1)).optional());
		});
	}

	@Override
	public boolean isShared() {
		return true;
	}

	@Override
	public void close() {
		this.closed = true;
		this.watch.remove(this.owner);
	}

	private record Due(String id, int taken, long bytes) {
	}

}
