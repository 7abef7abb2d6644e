package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JointPoll;
import io.gobridge.mqtt.store.PollPace;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Counts the messages and renews the leases of the idle outboxes in one database, with
 * one statement for all outboxes. Thread-safe.
 * <p>
 * A count also scans the deleted rows that the database still keeps, so it can be slow.
 * After a slow count, counting pauses for a while; {@link PollPace} calls this pause a
 * rest. Meanwhile the cheaper {@code peek} query looks only for rows after the last
 * message that was read. A peek misses a row that commits late or reuses an id after a
 * failover; the next count or read finds that row.
 */
public final class OutboxPoll {

	private static final String COUNT = "SELECT %d, STATE, COUNT(*), MIN(STORED_AT) FROM GOBRIDGE_OUTBOX "
			+ "WHERE OUTBOX = ? GROUP BY STATE";

	private static final String PEEK = "SELECT %d, COUNT(*) FROM GOBRIDGE_OUTBOX WHERE OUTBOX = ? AND STATE = 0 AND ID > ?";

	/**
	 * The minimum time between two renewal statements, so that each statement collects
	 * the leases of several outboxes. An outbox can afford this wait, since it requests
	 * its renewal 5 s before its lease ends.
	 */
	private static final Duration BETWEEN_RENEWALS = Duration.ofSeconds(2);

	/**
	 * A joint renewal is given up after this time, which leaves each outbox enough time
	 * to renew its lease alone.
	 */
	private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(1);

	private final Supplier<JdbcStore> store;

	private final SessionClock clock;

	private final JointPoll<JdbcOutbox, Boolean> counts;

	private final PollPace countPace;

	private final PollPace peekPace;

	/**
	 * The next joint renewal, which still collects leases, or {@code null} if none is
	 * scheduled.
	 */
	private @Nullable Renewal next;

	private long renewedAt;

	/**
	 * Creates the poll without opening a connection.
	 * @param store supplies the database access for each statement
	 */
	public OutboxPoll(Supplier<JdbcStore> store, SessionClock clock) {
		this.store = store;
		this.clock = clock;
		this.counts = new JointPoll<>(clock::nanoTime);
		String advice = "Durable messages of other instances may wait as long. " + PollPace.OLD_SNAPSHOT;
		this.countPace = new PollPace("GOBRIDGE_OUTBOX", DurableOutbox.LOOK_INTERVAL, advice, clock::nanoTime);
		this.peekPace = new PollPace("GOBRIDGE_OUTBOX", DurableOutbox.LOOK_INTERVAL, advice, clock::nanoTime);
		this.renewedAt = clock.nanoTime() - BETWEEN_RENEWALS.toNanos();
	}

	/**
	 * Gives an outbox a recent count of its messages. Completes with {@code false} if no
	 * count was made, because counting is paused after slow counts.
	 */
	CompletableFuture<Boolean> count(JdbcOutbox outbox) {
		return this.counts.next(outbox, DurableOutbox.LOOK_INTERVAL, this::poll);
	}

	void remove(JdbcOutbox outbox) {
		this.counts.leave(outbox);
	}

	boolean isResting() {
		return this.countPace.isResting();
	}

	/**
	 * Lengthens the current pause in counting. An outbox calls this after it has read its
	 * messages in place of a failed count, since that read loads the database too.
	 */
	void charge(long nanos) {
		this.countPace.charge(nanos);
	}

	private CompletableFuture<Boolean> poll(List<JdbcOutbox> all) {
		if (!isResting() || all.stream().anyMatch(JdbcOutbox::needsCount)) {
			return this.store.get()
				.submitStatements((template) -> this.countPace.run(template::execute, () -> count(template, all)));
		}
		List<JdbcOutbox> senders = all.stream().filter((outbox) -> outbox.lastPosition() > 0).toList();
		if (senders.isEmpty() || this.peekPace.isResting()) {
			return CompletableFuture.completedFuture(false);
		}
		// Ignore a failed peek. If the failure were passed on, the outbox would treat it
		// as a failed count, and read its messages instead. The duration of that read
		// would then be added to the pause in counting (see charge).
		return this.store.get()
			.<Boolean>submitStatements(
					(template) -> this.peekPace.run(template::execute, () -> peek(template, senders)))
			.exceptionally((failure) -> false);
	}

	private static boolean peek(JdbcTemplate template, List<JdbcOutbox> senders) {
		template.query(union(PEEK, senders.size()), (row) -> {
			if (row.getLong(2) > 0) {
				senders.get(row.getInt(1)).found();
			}
		}, senders.stream().flatMap((outbox) -> Stream.of(outbox.name(), outbox.lastPosition())).toArray());
		return false;
	}

	private static String union(String query, int outboxes) {
		return IntStream.range(0, outboxes)
			.mapToObj((index) -> query.replace("%d", Integer.toString(index)))
			.collect(Collectors.joining(" UNION ALL "));
	}

	private static boolean count(JdbcTemplate template, List<JdbcOutbox> all) {
		Outbox.Size[] waiting = new Outbox.Size[all.size()];
		Arrays.fill(waiting, Outbox.Size.EMPTY);
		Outbox.Size[] receipts = waiting.clone();
		template.query(union(COUNT, all.size()), (row) -> {
			Outbox.Size[] sizes = (row.getInt(2) == JdbcOutbox.WAITING) ? waiting : receipts;
			sizes[row.getInt(1)] = new Outbox.Size(row.getLong(3), Instant.ofEpochMilli(row.getLong(4)));
		}, all.stream().map(JdbcOutbox::name).toArray());
		for (int index = 0; index < all.size(); index++) {
			all.get(index).counted(waiting[index], receipts[index]);
		}
		return true;
	}

	/**
	 * Adds a lease to the next joint renewal. Completes with {@code true} only if the
	 * lease was certainly renewed after this call.
	 */
	CompletableFuture<Boolean> renew(JdbcLease lease) {
		Renewal renewal;
		long wait;
		synchronized (this) {
			if (this.next != null) {
				this.next.leases().add(lease);
				return this.next.result();
			}
			renewal = new Renewal(new ArrayList<>(List.of(lease)), new CompletableFuture<>());
			this.next = renewal;
			wait = this.renewedAt + this.clock.leaseTime(BETWEEN_RENEWALS).toNanos() - this.clock.nanoTime();
		}
		CompletableFuture
			.delayedExecutor(this.clock.realTime(Duration.ofNanos(wait)).toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
			.execute(() -> begin(renewal));
		return renewal.result();
	}

	private void begin(Renewal renewal) {
		synchronized (this) {
			this.next = null;
			this.renewedAt = this.clock.nanoTime();
		}
		renewal.result()
			.completeOnTimeout(false, this.clock.leaseTime(RENEWAL_TIMEOUT).toNanos(), TimeUnit.NANOSECONDS);
		this.store.get()
			.submitStatements((template) -> JdbcLease.renew(template, renewal.leases()))
			.whenComplete((all, failure) -> renewal.result().complete(failure == null && all));
	}

	private record Renewal(List<JdbcLease> leases, CompletableFuture<Boolean> result) {
	}

}
