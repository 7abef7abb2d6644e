package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.model.Arrival.Why;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.session.MigrationRequired;

/**
 * What must not happen in the life of a process, whatever fails. Coarse, so that it holds
 * for every order in which things may be done.
 */
final class LifeRules implements BrokerWatch {

	private final Surroundings world;

	private final Violations violations;

	private final Life life;

	/** What the ledger had when the process began. */
	private final Set<String> inherited;

	/** What has come on this connection at QoS 1 or 2. */
	private final Set<Copy> received = new HashSet<>();

	/** What has come on this connection and is not acknowledged. */
	private final List<Arrival> open = new ArrayList<>();

	/**
	 * What was or could be dropped at QoS 2. It is dropped once: when it comes again, on
	 * another connection and perhaps wanted by then, only the PUBREC is owed.
	 */
	private final Set<Copy> dropped = new HashSet<>();

	/** What the broker was asked to remove. */
	private final Set<String> givenUp = new HashSet<>();

	private Coverage coverage = Coverage.unknown();

	/** How many packets about subscriptions have left. */
	private long asked;

	private boolean undecided;

	LifeRules(Surroundings world, Life life) {
		this.world = world;
		this.violations = world.violations;
		this.life = life;
		this.inherited = Set.copyOf(world.ledger.filters());
	}

	long asked() {
		return this.asked;
	}

	boolean isUndecided() {
		return this.undecided;
	}

	void opened() {
		this.received.clear();
		this.open.clear();
	}

	void accepted(Arrival arrival) {
		// A retransmission on the same connection is owed nothing: the first packet
		// decides, and one acknowledgement answers both.
		if (arrival.qos() > 0 && this.received.add(arrival.copy)) {
			this.open.add(arrival);
			if (this.world.inbox != null) {
				this.world.inbox.arrived(this.life, arrival.copy);
			}
			arrival.wanted = Filters.matchesAny(this.life.conversation.wanted.keySet(), arrival.topic());
			if (this.dropped.contains(arrival.copy)) {
				arrival.settled = Why.REPEATED;
			}
			look();
		}
	}

	/**
	 * Marks what may be dropped by now. An acknowledgement may leave much later than it
	 * was decided, when its turn has come. Where there is a dead-letter store what was
	 * wanted when it came is never dropped.
	 */
	void look() {
		for (Arrival arrival : this.open) {
			boolean kept = arrival.wanted && this.world.keeping;
			if (arrival.settled == null && !kept && !isPromised(arrival.copy)) {
				arrival.settled = Why.ORPHAN;
				if (arrival.qos() == 2) {
					this.dropped.add(arrival.copy);
				}
			}
		}
	}

	/**
	 * Whether a message must not be dropped: it is wanted, or it comes from a filter that
	 * is recorded and that this process has not wanted and removed itself.
	 */
	private boolean isPromised(Copy copy) {
		Conversation told = this.life.conversation;
		return Filters.matchesAny(told.wanted.keySet(), copy.topic) || copy.filters.stream()
			.anyMatch((filter) -> this.world.ledger.filters().contains(filter) && !isRemoved(filter));
	}

	/** Whether this process has wanted a filter, and the broker has removed it since. */
	private boolean isRemoved(String filter) {
		Conversation told = this.life.conversation;
		return told.asked.contains(filter) && told.gone.containsKey(filter);
	}

	/** Whether it is known that a recorded filter will soon be registered again. */
	private boolean isComing(String filter) {
		long end = Math.max(this.life.readyAt, this.life.conversation.connectedAt) + Life.GRACE.toNanos();
		return Version.isAlwaysRegistered(filter) && this.inherited.contains(filter)
				&& !this.life.conversation.asked.contains(filter) && !this.givenUp.contains(filter)
				&& this.life.late.stream()
					.anyMatch((late) -> late.route().filters.contains(filter) && this.life.dueOf(late) < end);
	}

	@Override
	public void published(Copy copy) {
	}

	@Override
	public void acknowledged(int qos, int packetId) {
		for (Arrival arrival : this.open) {
			if (arrival.qos() == qos && arrival.packetId == packetId) {
				this.open.remove(arrival);
				if (this.world.inbox != null && arrival.settled == null) {
					this.world.inbox.acknowledged(arrival.copy);
					return;
				}
				this.violations.unless(arrival.settled != null || this.world.isTakenCareOf(arrival.copy),
						"Acknowledged, and neither handled nor kept: ", arrival.copy);
				return;
			}
		}
		this.violations.add("Packet " + packetId + " is acknowledged and never came");
	}

	@Override
	public void refused(int qos, int packetId) {
	}

	@Override
	public void subscribing(List<String> filters) {
		this.asked++;
		this.life.conversation.subscribing(filters);
		for (String filter : filters) {
			this.violations.unless(this.world.ledger.filters().contains(filter), "SUBSCRIBE of '", filter,
					"', which is not recorded");
		}
	}

	@Override
	public Consumer<List<Integer>> unsubscribing(Link link, List<String> filters) {
		this.asked++;
		for (String filter : filters) {
			this.violations.unless(!this.life.conversation.wanted.containsKey(filter), "UNSUBSCRIBE of '", filter,
					"', which is wanted");
			this.violations.unless(!isRemoved(filter), "UNSUBSCRIBE of '", filter, "', which this process has removed");
			this.violations.unless(!isComing(filter), "UNSUBSCRIBE of '", filter, "', which is about to be registered");
		}
		this.givenUp.addAll(filters);
		return this.life.conversation.unsubscribing(link, filters);
	}

	@Override
	public void ended() {
	}

	/** A dead letter is to be written. */
	void deadLetter(DeadLetter letter) {
		if (letter.metadata().code() != DeadLetterCode.SUBSCRIPTION_REMOVED) {
			return;
		}
		Copy copy = this.world.broker.copies.get(UnreliableDeadLetters.copyOf(letter));
		this.violations.trace("dead letter of ", copy);
		if (this.world.inbox != null) {
			// The inbox may have decided that long ago, in another process.
			this.world.inbox.givenUp(copy);
			return;
		}
		this.violations.unless(!Filters.matchesAny(this.life.conversation.wanted.keySet(), copy.topic),
				"Dead letter, and wanted: ", copy);
		this.violations.unless(copy.filters.stream().noneMatch(this::isComing),
				"Dead letter, and its filter is about to be registered: ", copy);
	}

	/**
	 * Reconciling asks for a new connection: to see what comes of what others have left.
	 */
	void reconnecting() {
		this.violations.unless(
				this.inherited.stream().anyMatch((filter) -> !this.life.conversation.asked.contains(filter)),
				"A new connection for nothing that was left behind");
	}

	void migrationRequired(MigrationRequired migration) {
		this.undecided = true;
		this.violations.unless(!this.world.keeping, "Somebody is to decide, although there is a dead-letter store: ",
				migration);
	}

	void coverage(Coverage next) {
		this.violations.trace("coverage changes");
		this.coverage = next;
		look();
	}

	/**
	 * What holds after every step.
	 * @param caughtUp whether the session's thread has nothing to do
	 */
	void now(boolean caughtUp) {
		look();
		this.violations.unless(this.world.ledger.filters().containsAll(this.world.broker.subscriptions.keySet()),
				"The broker has ", this.world.broker.subscriptions.keySet(), ", recorded is ",
				this.world.ledger.filters());
		for (Copy copy : this.world.broker.queued()) {
			this.violations.unless(copy.filters.stream().noneMatch(this::isForgotten),
					"Its filter is forgotten while the broker still queues ", copy);
		}
		if (caughtUp && this.world.broker.isConnected()) {
			Version.TOPICS.forEach(this::checkCoverage);
		}
	}

	/** Whether a filter that only older processes wanted has left the ledger. */
	private boolean isForgotten(String filter) {
		return this.inherited.contains(filter) && !this.life.conversation.asked.contains(filter)
				&& !this.world.ledger.filters().contains(filter);
	}

	private void checkCoverage(String topic) {
		Conversation told = this.life.conversation;
		boolean covered = this.coverage.covers(topic);
		this.violations.unless(covered || !Filters.matchesAny(told.wanted.keySet(), topic), "Wanted and not covered: ",
				topic);
		this.violations.unless(
				covered || this.coverage.displacedBy(topic, new int[0]) != null
						|| !Filters.matchesAny(remaining(this.world.broker.subscriptions.keySet()), topic),
				"Subscribed, and neither covered nor displaced: ", topic);
		this.violations.unless(!covered || this.coverage == Coverage.unknown()
				|| Filters.matchesAny(told.wanted.keySet(), topic) || Filters.matchesAny(remaining(told.asked), topic)
				|| Filters.matchesAny(remaining(this.inherited), topic), "Covered by nothing: ", topic);
	}

	private List<String> remaining(Set<String> filters) {
		return filters.stream().filter((filter) -> !this.life.conversation.gone.containsKey(filter)).toList();
	}

}
