package io.gobridge.mqtt.store;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.Tenure;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A database row that one instance holds at a time. Clocks are never compared: each
 * renewal increments a counter, and an instance that wants to take over has to see the
 * counter unchanged for the duration of a lease.
 */
public final class JdbcLease {

	/** How long an instance holds the lease without renewing it. */
	public static final Duration DURATION = Tenure.STORE_LEASE;

	private static final Duration LOOK_INTERVAL = Duration.ofMillis(500);

	private static final String FIND = "SELECT HOLDER, RENEWAL FROM GOBRIDGE_OUTBOX_LEASE WHERE OUTBOX = ?";

	private static final String BEGIN = "INSERT INTO GOBRIDGE_OUTBOX_LEASE (OUTBOX, HOLDER, RENEWAL) VALUES (?, ?, 1)";

	private static final String RENEW = "UPDATE GOBRIDGE_OUTBOX_LEASE SET HOLDER = ?, RENEWAL = RENEWAL + 1 "
			+ "WHERE OUTBOX = ? AND RENEWAL = ?";

	private static final String RELEASE = "UPDATE GOBRIDGE_OUTBOX_LEASE SET HOLDER = NULL, RENEWAL = RENEWAL + 1 "
			+ "WHERE OUTBOX = ? AND HOLDER = ?";

	private final JdbcText name;

	private final Duration duration;

	private final LongSupplier nanoTime;

	private final String holder;

	private volatile Seen seen = new Seen(null, 0);

	/**
	 * Creates a lease that is not held.
	 * @param name what is held; up to 200 characters
	 * @param nanoTime the time for intervals
	 */
	public JdbcLease(String name, LongSupplier nanoTime) {
		this(name, nanoTime, DURATION, "");
	}

	/**
	 * The same with a duration, and a suffix of up to 28 characters to this holder's
	 * random name.
	 */
	public JdbcLease(String name, LongSupplier nanoTime, Duration duration, String suffix) {
		this.duration = duration;
		this.holder = UUID.randomUUID() + suffix;
		this.name = JdbcText.of("GOBRIDGE_OUTBOX_LEASE", "OUTBOX", name);
		this.nanoTime = nanoTime;
	}

	/**
	 * Takes or renews the lease. Called by one thread at a time.
	 * @param template has the transaction
	 * @return whether this instance holds it once the transaction is committed
	 */
	public boolean hold(JdbcTemplate template) {
		return hold(template, () -> true);
	}

	/** Like {@link #hold(JdbcTemplate)}, but asks before it creates a missing row. */
	public boolean hold(JdbcTemplate template, BooleanSupplier mayCreate) {
		long now = this.nanoTime.getAsLong();
		List<Row> rows = find(template);
		if (rows.isEmpty()) {
			return mayCreate.getAsBoolean() && template.update(BEGIN, this.name, this.holder) == 1;
		}
		Row row = rows.get(0);
		if (row.holder() != null && !row.holder().equals(this.holder) && !isOver(row, now)) {
			return false;
		}
		return template.update(RENEW, this.holder, this.name, row.renewal()) == 1;
	}

	/**
	 * Takes the lease unless its holder is alive. If another instance has it, that shows
	 * only at its next renewal, so this blocks for up to the {@link #DURATION}.
	 * @return whether this instance holds it
	 */
	public boolean holdUnlessRenewed(JdbcStore store) {
		Seen first = null;
		while (!store.<Boolean>call(this::hold)) {
			Seen latest = this.seen;
			if ((first != null && !first.equals(latest)) || Thread.currentThread().isInterrupted()) {
				return false;
			}
			first = latest;
			LockSupport.parkNanos(LOOK_INTERVAL.toNanos());
		}
		return true;
	}

	private List<Row> find(JdbcTemplate template) {
		return template.query(FIND, (row, number) -> new Row(row.getString(1), row.getLong(2)), this.name);
	}

	/**
	 * Renews leases with one statement.
	 * @return whether all of them were held
	 */
	public static boolean renew(JdbcTemplate template, List<JdbcLease> leases) {
		String held = String.join(" OR ", Collections.nCopies(leases.size(), "(OUTBOX = ? AND HOLDER = ?)"));
		Object[] arguments = leases.stream().flatMap((lease) -> Stream.of(lease.name, lease.holder)).toArray();
		return template.update("UPDATE GOBRIDGE_OUTBOX_LEASE SET RENEWAL = RENEWAL + 1 WHERE " + held,
				arguments) == leases.size();
	}

	/** Whether it has gone without renewal for long enough. */
	private boolean isOver(Row row, long now) {
		Seen before = this.seen;
		if (!row.equals(before.row())) {
			this.seen = new Seen(row, now);
			return false;
		}
		return now - before.since() >= this.duration.toNanos();
	}

	/**
	 * Gives the lease back, if this instance holds it.
	 * @param template has the transaction
	 */
	public void release(JdbcTemplate template) {
		template.update(RELEASE, this.name, this.holder);
	}

	/**
	 * The row in the database.
	 *
	 * @param holder the instance that holds it, or {@code null}
	 * @param renewal counts renewals
	 */
	private record Row(@Nullable String holder, long renewal) {
	}

	/**
	 * The lease of another instance, and when we first saw it in this state.
	 */
	private record Seen(@Nullable Row row, long since) {
	}

}
