package io.gobridge.mqtt.chaos.replicated;

import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.chaos.replicated.History.Delivery;
import io.gobridge.mqtt.chaos.replicated.History.Failover;
import io.gobridge.mqtt.chaos.replicated.History.LeaseChange;
import io.gobridge.mqtt.chaos.replicated.History.LeaseState;
import io.gobridge.mqtt.chaos.replicated.History.Replica;
import io.gobridge.mqtt.chaos.replicated.History.Row;
import io.gobridge.mqtt.chaos.replicated.History.Span;

/**
 * Decides whether a documented limit ({@link Excuse}) explains a missing message or a
 * late handler call in a chaos round. It judges by the faults, the packets and the
 * databases' contents, never by the product's own reports.
 * <p>
 * After a database failover that loses commits, the leader recovers: it takes the lease
 * again with a higher number, and stores the lost messages again from memory.
 */
record Limits(History history) {

	/**
	 * A leader counts as recovered after this many renewals (3 s) of the lease that it
	 * took after a failover.
	 */
	private static final int RENEWALS_OF_RECOVERY = 12;

	/** The milliseconds within which a standby polls the lease several times. */
	private static final long LOOKS = 1000;

	/** The duration of a lease, in milliseconds. */
	private static final long LEASE = 3000;

	/** Why a message may have no row and no dead letter, or {@code null}. */
	Excuse ofMissing(int number) {
		if (fatalFailover(number) != null) {
			return Excuse.LEADER_LOST_IN_FAILOVER;
		}
		return ofLostRow(number, 0);
	}

	/**
	 * Why a message may lack its row of a replay, or {@code null}.
	 * @param replay the replay's number, or 0 for the ordinary row
	 */
	Excuse ofLostRow(int number, long replay) {
		return ofLostRow(number, (any) -> any == replay);
	}

	/** The same for the rows of several replays. */
	Excuse ofLostRow(int number, LongPredicate replays) {
		String session = this.history.setup().session(number);
		for (Failover failover : this.history.failovers()) {
			if (failover.lostRows()
				.stream()
				.anyMatch((row) -> Math.abs(row.number()) == number && replays.test(row.replay()))) {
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

	/**
	 * Returns the failover that may have lost the message and whose leader was gone
	 * before it recovered, or {@code null}.
	 */
	Failover fatalFailover(int number) {
		return this.history.failovers()
			.stream()
			.filter((failover) -> mayHaveTaken(failover, number)
					&& losesLeader(failover, this.history.setup().session(number)))
			.findFirst()
			.orElse(null);
	}

	/**
	 * Whether the message may have been stored in the inbox by a commit that the failover
	 * lost.
	 */
	boolean mayHaveTaken(Failover failover, int number) {
		Delivery delivery = this.history.deliveries().get(number);
		return failover.ofInbox() && delivery != null && delivery.deliveredAt() <= failover.cutAt()
				&& delivery.acknowledgedAt() >= failover.lagBegan();
	}

	/**
	 * Whether the session changed its leader or was restarted, between the start of the
	 * replication lag and the recovery.
	 */
	boolean losesLeader(Failover failover, String session) {
		if (!failover.ofInbox()) {
			return false;
		}
		Span exposed = new Span(failover.lagBegan(), recoveredAt(failover, session));
		String leader = failover.after().get(session).holder();
		// Restarts are checked separately, since a restarted session can retake its lease
		// before the test has seen the lease free.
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
		// If the next failover lost the recovery's commits, the recovery from that
		// failover counts instead.
		return this.history.failovers()
			.stream()
			.filter((next) -> next.ofInbox() && next.cutAt() > failover.cutAt() && next.lagBegan() <= recovered)
			.findFirst()
			.map((next) -> recoveredAt(next, session))
			.orElse(recovered);
	}

	/**
	 * Whether the next leader had seen lease renewals that the failover lost, and so
	 * could know of the loss.
	 */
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
		// If the old leader took the lease again before the takeover, its successor
		// assumes that it recovered and need not report a loss.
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
	 * Returns why a handler call may have overlapped another replica's calls, or
	 * {@code null}. A call is excused if it began around a fault that cost its replica
	 * the lease.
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
