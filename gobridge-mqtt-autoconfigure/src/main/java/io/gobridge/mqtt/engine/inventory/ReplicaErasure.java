package io.gobridge.mqtt.engine.inventory;

import io.gobridge.mqtt.replica.lease.ArrivalTable;
import io.gobridge.mqtt.replica.lease.ErasureLease;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The {@link DatabaseErasure} of a replicated session. It also holds the session's lease,
 * and deletes the inbox and the other rows that belong to that lease.
 */
final class ReplicaErasure extends DatabaseErasure {

	private final ErasureLease lease;

	ReplicaErasure(StoreInventory inventory, String session, SessionClock clock) {
		super(inventory, session);
		this.lease = new ErasureLease(this.identity, clock);
	}

	@Override
	boolean hold() {
		return this.database.store().<Boolean>callHere(this.lease::hold) && super.hold();
	}

	@Override
	boolean renewLease(JdbcTemplate transaction) {
		return this.lease.renew(transaction);
	}

	@Override
	void deleteMessages() {
		deleteInParts(this.database, "FILE_ID", 1, "GOBRIDGE_INBOX WHERE INBOX_ID = ?", this.identity.inbox());
		super.deleteMessages();
	}

	@Override
	void deleteLeases() {
		deleteOptional(this.database, "GOBRIDGE_OPERATOR_REQUEST", "INBOX_ID", this.identity.inbox());
		deleteOptional(this.database, "GOBRIDGE_SESSION_BROKER", "INBOX_ID", this.identity.inbox());
		deleteOptional(this.database, "GOBRIDGE_OUTBOX_LEASE", "OUTBOX", ArrivalTable.key(this.identity));
		super.deleteLeases();
		Futures.join(this.database.store().update(this.lease::delete));
	}

}
