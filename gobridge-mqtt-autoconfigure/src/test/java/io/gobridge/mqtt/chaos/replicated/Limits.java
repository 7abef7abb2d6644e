package io.gobridge.mqtt.chaos.replicated;

import java.util.Objects;
import java.util.stream.Stream;

import io.gobridge.mqtt.chaos.replicated.History.Delivery;
import io.gobridge.mqtt.chaos.replicated.History.Failover;
import io.gobridge.mqtt.chaos.replicated.History.LeaseChange;
import io.gobridge.mqtt.chaos.replicated.History.LeaseState;
import io.gobridge.mqtt.chaos.replicated.History.Replica;
import io.gobridge.mqtt.chaos.replicated.History.Row;
import io.gobridge.mqtt.chaos.replicated.History.Span;

/**
 * Decides where an {@link Excuse} applies: from the faults, the packets and what the
 * databases held, never from a report of the product.
 */
record Limits(History history) {

	/**
	 * A leader that has renewed its next tenure for 3 s has stored its messages again.
	 */
	private static final int RENEWALS_OF_RECOVERY = 12;

	/** A standby looks at the lease several times in this many milliseconds. */
	private static final long LOOKS = 1000;

	/** In milliseconds. */
	private static final long LEASE = 3000;

	/** Why a message may have no row and no dead letter, or {@code null}. */
	Excuse ofMissing(int number) {
		if (fatalFailover(number) != null) {
			return Excuse.LEADER_LOST_IN_FAILOVER;
		}
		String session = this.history.setup().session(number);
		for (Failover failover : this.history.failovers()) {
			if (failover.lostRows().stream().anyMatch((row) -> Math.abs(row.number()) == number)) {
				if (!failover.ofInbox()) {
					return Excuse.APPLICATION_DATABASE_WENT_BACK;
				}
				if (failover.before().get(session).equals(failover.after().get(session))) {
					return Excuse.ONLY_HANDLER_COMMIT_LOST;
				}
			}
		}
		return null;
	}

	/** The failover that took a message and its leader, or {@code null}. */
	Failover fatalFailover(int number) {
		return this.history.failovers()
			.stream()
			.filter((failover) -> mayHaveTaken(failover, number)
					&& losesLeader(failover, this.history.setup().session(number)))
			.findFirst()
			.orElse(null);
	}

	/** Whether the inbox may have stored the message in the lost seconds. */
	boolean mayHaveTaken(Failover failover, int number) {
		Delivery delivery = this.history.deliveries().get(number);
		return failover.ofInbox() && delivery != null && delivery.deliveredAt() <= failover.cutAt()
				&& delivery.acknowledgedAt() >= failover.lagBegan();
	}

	/** Whether the lease changed hands between the start of the lag and the recovery. */
	boolean losesLeader(Failover failover, String session) {
		if (!failover.ofInbox()) {
			return false;
		}
		Span exposed = new Span(failover.lagBegan(), recoveredAt(failover, session));
		String leader = failover.after().get(session).holder();
		// A restarted session can have its lease back before the tester has seen it free.
		boolean restarts = this.history.replicas()
			.stream()
			.anyMatch((replica) -> replica.holder().equals(leader) && replica.started(session, exposed));
		return changes(session)
			.anyMatch((change) -> exposed.contains(change.at()) && !Objects.equals(change.state().holder(), leader))
				|| !Objects.equals(leader, failover.before().get(session).holder()) || leader == null || restarts;
	}

	private long recoveredAt(Failover failover, String session) {
		long recovered = changes(session)
			.filter((change) -> change.at() >= failover.promotedAt()
					&& change.state().number() > failover.after().get(session).number()
					&& change.state().renewals() >= RENEWALS_OF_RECOVERY)
			.mapToLong(LeaseChange::at)
			.findFirst()
			.orElse(Long.MAX_VALUE);
		// The next failover can take the recovery away.
		return this.history.failovers()
			.stream()
			.filter((next) -> next.ofInbox() && next.cutAt() > failover.cutAt() && next.lagBegan() <= recovered)
			.findFirst()
			.map((next) -> recoveredAt(next, session))
			.orElse(recovered);
	}

	/** Whether the next replica to take the lease had seen renewals that were lost. */
	boolean hasWitness(Failover failover, String session) {
		LeaseState survivor = failover.after().get(session);
		Span lastLooks = new Span(failover.cutAt() - LOOKS, failover.cutAt());
		boolean wasVisible = changes(session)
			.anyMatch((change) -> change.at() > failover.lagBegan() && change.at() < lastLooks.from()
					&& (change.state().number() > survivor.number() || (change.state().number() == survivor.number()
							&& change.state().renewals() > survivor.renewals())));
		LeaseChange takeover = changes(session)
			.filter((change) -> change.at() >= failover.promotedAt() && change.state().holder() != null
					&& !change.state().holder().equals(survivor.holder()))
			.findFirst()
			.orElse(null);
		// A further tenure of the leader tells its successor that it has recovered.
		return wasVisible && takeover != null
				&& changes(session).noneMatch((change) -> change.at() >= failover.promotedAt()
						&& change.at() < takeover.at() && change.state().number() > survivor.number())
				&& this.history.replicas()
					.stream()
					.anyMatch((replica) -> replica.holder().equals(takeover.state().holder())
							&& replica.life().contains(lastLooks.from())
							&& replica.life().contains(takeover.at() + LOOKS)
							&& !replica.started(session, new Span(lastLooks.from(), takeover.at() + LOOKS))
							&& replica.hindered().stream().noneMatch(lastLooks::overlaps));
	}

	/**
	 * Why a call may have run beside those of another replica, or {@code null}: it began
	 * around a fault of its replica, which cost that replica the lease.
	 */
	Excuse ofLateCall(Row row) {
		Replica replica = this.history.replicas()
			.stream()
			.filter((candidate) -> candidate.name().equals(row.process()))
			.findAny()
			.orElseThrow();
		for (Span fault : replica.hindered()) {
			Span around = new Span(fault.from() - LOOKS, fault.to() + LEASE);
			if (around.contains(row.calledAt()) && changes(this.history.setup().session(row.number()))
				.anyMatch((change) -> around.contains(change.at()) && change.at() >= row.calledAt() - LEASE
						&& !replica.holder().equals(change.state().holder()))) {
				return Excuse.HANDLER_OUTLIVED_LEASE;
			}
		}
		return null;
	}

	private Stream<LeaseChange> changes(String session) {
		return this.history.leases().stream().filter((change) -> change.session().equals(session));
	}

}
