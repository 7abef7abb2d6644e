package io.gobridge.mqtt.engine;

import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.ledger.ExclusiveLedger;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.session.Election;
import io.gobridge.mqtt.session.SessionSnapshot;

/**
 * The {@link Leadership} of an exclusive session. Every instance opens the session's
 * stores, but only the holder of a lock from the application's registry connects.
 */
record LockLeadership(Election election) implements Leadership {

	@Override
	public SubscriptionLedger fence(SubscriptionLedger ledger, BooleanSupplier ours) {
		return new ExclusiveLedger(ledger, ours);
	}

	@Override
	public Boolean isLeader(SessionSnapshot session) {
		return session.isLeader();
	}

	@Override
	public boolean awaitsElection(SessionSnapshot session) {
		return !session.isLeader();
	}

	@Override
	public String drainRefusal(boolean lastReplica) {
		return "An exclusive session belongs to all instances, and the next leader continues it. Stop this instance "
				+ "without draining it";
	}

	@Override
	public String purgeRefusal() {
		return "Another instance would take an exclusive session over. Stop all of them, and name its client "
				+ "identifier in gobridge.mqtt.retired[0].client-id of an application that continues";
	}

}
