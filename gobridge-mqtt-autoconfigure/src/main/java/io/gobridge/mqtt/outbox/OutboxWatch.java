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

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JointPoll;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Does what the outboxes of one database need while they are idle, with one statement for
 * all: it counts their messages, and renews their leases. Thread-safe.
 */
public final class OutboxWatch {

	private static final String COUNT = "SELECT %d, STATE, COUNT(*), MIN(STORED_AT) FROM GOBRIDGE_OUTBOX "
			+ "WHERE OUTBOX = ? GROUP BY STATE";

	/** A renewal is due 5 s before its tenure ends, and waits this long for others. */
	private static final Duration BETWEEN_RENEWALS = Duration.ofSeconds(2);

	/** After this, each outbox still has time to ask by itself. */
	private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(1);

	private final Supplier<JdbcStore> store;

	private final SessionClock clock;

	private final JointPoll<JdbcOutbox, Boolean> counts;

	/** The renewal that has not begun yet. */
	private @Nullable Renewal next;

	private long renewedAt;

	/**
	 * Opens no connection.
	 * @param store the way to the database for the next statement
	 */
	public OutboxWatch(Supplier<JdbcStore> store, SessionClock clock) {
		this.store = store;
		this.clock = clock;
		this.counts = new JointPoll<>(clock::nanoTime);
		this.renewedAt = clock.nanoTime() - BETWEEN_RENEWALS.toNanos();
	}

	/** Completes when the outbox has been told a recent count. */
	CompletableFuture<Boolean> count(JdbcOutbox outbox) {
		return this.counts.next(outbox, DurableOutbox.LOOK_INTERVAL,
				(all) -> this.store.get().submitStatements((template) -> count(template, all)));
	}

	private static boolean count(JdbcTemplate template, List<JdbcOutbox> all) {
		Outbox.Size[] waiting = new Outbox.Size[all.size()];
		Arrays.fill(waiting, Outbox.Size.EMPTY);
		Outbox.Size[] receipts = waiting.clone();
		String query = IntStream.range(0, all.size())
			.mapToObj((index) -> COUNT.replace("%d", Integer.toString(index)))
			.collect(Collectors.joining(" UNION ALL "));
		template.query(query, (row) -> {
			Outbox.Size[] sizes = (row.getInt(2) == JdbcOutbox.WAITING) ? waiting : receipts;
			sizes[row.getInt(1)] = new Outbox.Size(row.getLong(3), Instant.ofEpochMilli(row.getLong(4)));
		}, all.stream().map(JdbcOutbox::name).toArray());
		for (int index = 0; index < all.size(); index++) {
			all.get(index).counted(waiting[index], receipts[index]);
		}
		return true;
	}

	/** Completes with whether it is certain that the lease was renewed after the call. */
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
			wait = this.renewedAt + BETWEEN_RENEWALS.toNanos() - this.clock.nanoTime();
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
		renewal.result().completeOnTimeout(false, RENEWAL_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
		this.store.get()
			.submitStatements((template) -> JdbcLease.renew(template, renewal.leases()))
			.whenComplete((all, failure) -> renewal.result().complete(failure == null && all));
	}

	private record Renewal(List<JdbcLease> leases, CompletableFuture<Boolean> result) {
	}

}
