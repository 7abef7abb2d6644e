package io.gobridge.mqtt.router.dispatch;

/**
 * Holds the state of one delivery. Its lane, its handler's threads and an operator race
 * for the moves, so a move that the table does not allow is refused and no error: the
 * caller has lost. The monitor guards all fields, and no other lock is taken under it.
 */
final class DeliveryProgress {

	private DeliveryState state = DeliveryState.QUEUED;

	/** Apart from the state, since its transaction may end during a call or after it. */
	private Acknowledged acknowledged = Acknowledged.NO;

	synchronized DeliveryState state() {
		return this.state;
	}

	/** Returns whether this call has made the move. */
	synchronized boolean moveTo(DeliveryState next) {
		boolean allowed = this.state.leadsTo(next);
		if (allowed) {
			this.state = next;
		}
		return allowed;
	}

	/** The same, only from one state. */
	synchronized boolean move(DeliveryState from, DeliveryState next) {
		return this.state == from && moveTo(next);
	}

	/** Withdraws it, unless somebody has the right to settle. */
	synchronized boolean revoke() {
		return this.state.isOpen() && moveTo(DeliveryState.WITHDRAWN);
	}

	/** An attempt begins, which makes up for an acknowledgement that was rolled back. */
	synchronized void beginAttempt() {
		moveTo(DeliveryState.RUNNING);
		if (this.acknowledged == Acknowledged.ROLLED_BACK) {
			this.acknowledged = Acknowledged.NO;
		}
	}

	synchronized Acknowledged acknowledged() {
		return this.acknowledged;
	}

	/** A transaction that ends late does not undo an acknowledgement that has counted. */
	synchronized void acknowledged(Acknowledged next) {
		if (this.acknowledged != Acknowledged.YES) {
			this.acknowledged = next;
		}
	}

	/** What has become of the handler's own acknowledgement. */
	enum Acknowledged {

		NO,

		/** It takes effect when its transaction commits. */
		DEFERRED,

		/** That transaction did not commit, and no attempt has followed. */
		ROLLED_BACK,

		YES

	}

}
