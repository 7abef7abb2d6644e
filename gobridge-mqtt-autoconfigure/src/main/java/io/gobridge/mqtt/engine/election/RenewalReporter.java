package io.gobridge.mqtt.engine.election;

import org.jspecify.annotations.Nullable;

/**
 * Reports the renewals of a leader's lease to the {@link ElectionCoordinator}, and passes
 * the resulting facts to the {@link BrokerRowWriter} and the {@link LeaseYielder}.
 * Thread-safe.
 */
public final class RenewalReporter {

	private final ElectionCoordinator coordinator;

	private final BrokerRowWriter rowWriter;

	private final LeaseYielder yielder;

	/** The facts after the last renewal that was reported. */
	private volatile @Nullable ElectionFacts reported;

	RenewalReporter(ElectionCoordinator coordinator, BrokerRowWriter rowWriter, LeaseYielder yielder) {
		this.coordinator = coordinator;
		this.rowWriter = rowWriter;
		this.yielder = yielder;
	}

	/**
	 * Reports that the lease has been taken or renewed. Does not wait, since the calling
	 * thread reports the renewals of other sessions too.
	 * @param release gives up the lease. Called if the {@link ElectionDecision} is that
	 * this replica must yield
	 */
	public void renewed(long leaseNumber, Runnable release) {
		if (isUnchanged(leaseNumber)) {
			return;
		}
		this.coordinator.submit(ElectionFacts::leaseRenewed).thenAccept((facts) -> {
			this.reported = facts;
			this.rowWriter.store(facts.ownRow(), leaseNumber);
			this.yielder.yieldIfDue(facts, release);
		});
	}

	/**
	 * Whether reporting this renewal would change nothing. Skipping the report avoids
	 * waking a thread.
	 */
	private boolean isUnchanged(long leaseNumber) {
		ElectionFacts last = this.reported;
		// A leader that does not connect by a deadline must give up its lease. No timer
		// fires at that deadline, and only a reported renewal checks it. So report every
		// renewal while the session waits to reconnect.
		return last != null && !last.has(ElectionFlag.SESSION_BACKING_OFF) && this.coordinator.isCurrent(last)
				&& this.rowWriter.isStored(last.ownRow(), leaseNumber);
	}

}
