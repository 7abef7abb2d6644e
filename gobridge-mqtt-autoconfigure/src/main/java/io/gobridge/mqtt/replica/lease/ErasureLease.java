package io.gobridge.mqtt.replica.lease;

import java.util.List;
import java.util.UUID;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcText;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The lease of a removed session, held in order to erase that session. Each transaction
 * that deletes the session's data in the same database also renews the lease, and so
 * fails once a replica has taken the lease.
 * <p>
 * The lease is never freed: a finished erasure deletes its row. If the erasure does not
 * finish, the lease runs out, and the holder's name shows the standbys that an erasure
 * had begun. For one thread at a time.
 */
public final class ErasureLease {

	/**
	 * The prefix of the holder's name in the lease. The 1 is the version of the stored
	 * format.
	 */
	static final String HOLDER_PREFIX = "gobridge:erasure-1:";

	private static final String HELD = " WHERE INBOX_ID = ? AND HOLDER = ?";

	private final String holder = HOLDER_PREFIX + UUID.randomUUID();

	private final LeaseExpiryDetector expiry;

	private final ReplicaIdentity identity;

	private final SessionClock clock;

	public ErasureLease(ReplicaIdentity identity, SessionClock clock) {
		this.identity = identity;
		this.clock = clock;
		this.expiry = new LeaseExpiryDetector(clock);
	}

	/** Renews the lease, or takes it if it is free or has run out. */
	public boolean hold(JdbcTemplate transaction) {
		long inbox = this.identity.inbox();
		JdbcText application = Fence.text("APPLICATION_NAME", this.identity.application());
		List<LeaseRow> rows = transaction.query(LeaseTable.READ + "= ?", (row, number) -> LeaseRow.of(row), inbox);
		if (rows.isEmpty()) {
			return transaction.update(LeaseTable.CREATE, inbox, 1, this.holder,
					Fence.text("CLIENT_ID", this.identity.clientId()), application) == 1;
		}
		LeaseRow row = rows.get(0);
		if (this.holder.equals(row.holder())) {
			return renew(transaction);
		}
		return this.expiry.saw(row, this.clock.nanoTime()) && transaction.update(LeaseTable.TAKE, row.number() + 1,
				row.firstBeatOfNext(), this.holder, application, inbox, row.number(), row.beat()) == 1;
	}

	/** Returns {@code false} if the lease has passed to a replica or another erasure. */
	public boolean renew(JdbcTemplate transaction) {
		return transaction.update("UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = BEAT + 1" + HELD, this.identity.inbox(),
				this.holder) == 1;
	}

	public void delete(JdbcTemplate transaction) {
		transaction.update("DELETE FROM GOBRIDGE_SESSION_LEASE" + HELD, this.identity.inbox(), this.holder);
	}

}
