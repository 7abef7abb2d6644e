package io.gobridge.mqtt.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.inbox.queue.ReplayPlan;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * Simulates an operator who begins and stops replays during an {@link InboxRun}, and
 * checks what the replays deliver. The other rules do not see replayed messages, so they
 * check that a replay disturbs no other message.
 */
final class Replays {

	private final HandlerCalls.Host run;

	private final Deployment deployment;

	private final Violations violations;

	private final List<InboxMessage> messages;

	/** Whether the disk has hidden data, which may lose or repeat any message. */
	private final BooleanSupplier damaged;

	private final RepairRules repairs;

	/** The replays by their number. */
	private final Map<Long, Replay> replays = new HashMap<>();

	/** The messages that a handler has had, and those that became its dead letters. */
	private final Set<Work> handled = new HashSet<>();

	private final Set<Work> givenUp = new HashSet<>();

	/** The dead letters since the last crash, which no later replay may bring back. */
	private final Set<Work> surelyGivenUp = new HashSet<>();

	/** The messages that were redriven, or handled as a stored retry. */
	private final Set<Integer> redriven = new HashSet<>();

	/** The replayed messages that a handler has begun. */
	private final Set<List<Number>> begun = new HashSet<>();

	private final List<Erasure> erasures = new ArrayList<>();

	/** Counts the events after which work may be repeated. */
	private int crashes;

	/** The first message that was published after the last of those events. */
	private int sentSinceCrash;

	private int requests;

	private boolean asked;

	Replays(HandlerCalls.Host run, Deployment deployment, Violations violations, List<InboxMessage> messages,
			BooleanSupplier damaged, RepairRules repairs) {
		this.repairs = repairs;
		this.run = run;
		this.deployment = deployment;
		this.violations = violations;
		this.messages = messages;
		this.damaged = damaged;
	}

	/** Begins a replay for a random route, or sometimes stops its replay. */
	void request() {
		if (this.deployment.handlers.isEmpty()) {
			return;
		}
		Random random = this.run.random();
		DeployedHandler handler = Deployment.pick(this.deployment.handlers, random);
		if (random.nextInt(4) > 0) {
			begin(handler);
			return;
		}
		this.violations.trace("stop of the replay for ", handler);
		this.requests++;
		this.repairs.takenFromReplays((owner, message) -> handler.lineage.contains(owner));
		control().stopReplay(handler.id).thenRun(() -> this.run.note(InboxEvent.REPLAY_STOPPED));
	}

	void begin(DeployedHandler handler) {
		begin(handler, control().plan(BacklogSelection.of(handler.id, null, null).since(Instant.EPOCH)));
	}

	CompletableFuture<BacklogOrder> begin(DeployedHandler handler, ReplayPlan plan) {
		Set<Work> excluded = Set.copyOf(this.surelyGivenUp);
		this.repairs.replayRequested(handler);
		this.violations.trace("replay for ", handler);
		this.asked = true;
		// The handler may inherit a replay, and then gets each message once for both.
		boolean inherits = control().orders()
			.stream()
			.anyMatch((order) -> order.outcome() == null && !order.route().equals(handler.id)
					&& !Collections.disjoint(this.deployment.lineageOf(order.route()), handler.lineage));
		CompletableFuture<BacklogOrder> accepted = control().replay(plan);
		accepted.thenAccept((order) -> {
			if (!this.run.isKilled()) {
				this.violations.trace("replay of ", order.total(), " for ", handler);
				this.replays.put(order.startedAt().toEpochMilli(), new Replay(handler, order, excluded));
				this.requests += inherits ? 1 : 0;
			}
		});
		return accepted;
	}

	private BacklogControl control() {
		return this.run.process().router.backlogs();
	}

	void begins(DeployedHandler handler, InboxMessage message) {
		Replay replay = this.replays.get(message.replay);
		// A call that an erasure finds running may be retried.
		if (message.replay > 0 && this.begun.add(List.of(message.replay, message.number))) {
			this.violations.unless(this.erasures.stream().noneMatch((erasure) -> erasure.hasErased(message)),
					"An erased message is replayed: ", message);
		}
		if (message.replay == 0) {
			this.replays.values()
				.stream()
				.filter((any) -> any.handler == handler && message.keepsItsPlace())
				.forEach((any) -> any.newest.merge(message.topic, message.number, Math::max));
		}
		else if (replay != null && replay.handler == handler && !this.damaged.getAsBoolean()) {
			replay.check(this.messages.get(message.number));
		}
	}

	void succeeds(DeployedHandler handler, HandlerInput input) {
		InboxMessage message = input.message();
		this.handled.add(new Work(handler, message.number));
		if (message.replay == 0) {
			this.handled.add(new Work(handler, message.number, handler.id));
		}
		if (message.replay == InboxMessage.FROM_STORE) {
			this.violations.trace(handler.id, " has handled the stored ", message);
			this.redriven.add(message.number);
		}
		Replay replay = this.replays.get(message.replay);
		if (replay != null) {
			this.violations.trace(handler.id, " replays ", message);
			this.run.note(InboxEvent.REPLAYED);
			if (this.messages.get(message.number).hasExpired(this.run.process().now())) {
				this.run.note(InboxEvent.EXPIRED_REPLAYED);
			}
			boolean mayRepeat = replay.crashes != this.crashes || !this.messages.get(message.number).keepsItsPlace()
					|| replay.handler != handler || this.damaged.getAsBoolean();
			this.violations.unless(!replay.done.contains(message.number) || mayRepeat, "Replayed twice: ", message);
			replay.done.add(message.number);
		}
		this.repairs.succeeds(handler, input);
	}

	void givenUp(Set<DeployedHandler> lineage, String route, InboxMessage message, long number) {
		lineage.forEach((handler) -> this.givenUp.add(new Work(handler, message.number)));
		this.deployment.handlers.stream()
			// After a crash, the handler may have had a message again, and succeeded.
			.filter((handler) -> handler.id.equals(route) && message.number >= this.sentSinceCrash)
			.forEach((handler) -> this.surelyGivenUp.add(new Work(handler, message.number, route)));
		if (this.replays.containsKey(number)) {
			this.replays.get(number).done.add(message.number);
		}
	}

	/** The numbers of the messages that the inbox is sure to have stored. */
	Set<Integer> storedSoFar() {
		return this.messages.stream()
			.filter((message) -> message.stored)
			.map((message) -> message.number)
			.collect(Collectors.toSet());
	}

	/** An operator skips or discards messages, possibly of a running replay. */
	void removalRequested() {
		this.requests++;
	}

	void discardRequested(BacklogOrder order, List<InboxMessage> listed, Set<Integer> stored) {
		removalRequested();
		Set<DeployedHandler> lineage = this.deployment.lineageOf(order.route());
		for (InboxMessage message : listed) {
			if (message.replay == 0) {
				lineage.forEach((handler) -> this.repairs.discarded(handler, message));
			}
			else {
				this.repairs.takenFromReplays((owner, any) -> lineage.contains(owner) && any.number == message.number);
			}
		}
		TopicFilter filter = order.selection().topicFilter();
		if (filter != null && !order.selection().sparesHandled()) {
			this.run.note(InboxEvent.ERASED);
			this.erasures.add(new Erasure(order, filter, stored));
			this.repairs.takenFromReplays((owner, message) -> filter.matches(message.topic));
		}
	}

	/**
	 * A merged route gets a message once if a replay and another backlog both have it. It
	 * then comes from that backlog, although a part of the route has handled it.
	 */
	void routesMerged() {
		if (this.asked) {
			this.messages.forEach((message) -> message.resends++);
		}
	}

	void mayRepeat() {
		this.crashes++;
		this.repairs.mayRepeatAll();
		this.sentSinceCrash = this.messages.size();
		this.surelyGivenUp.clear();
	}

	/** Forgets what a database may have lost in a failover. */
	void wentBack() {
		mayRepeat();
		this.requests++;
		// The stop of a replay may be lost, and the replay then continues.
		this.replays.values().forEach((replay) -> replay.newest.clear());
		this.erasures.replaceAll((erasure) -> new Erasure(erasure.order, erasure.filter, Set.of()));
	}

	/** Checks, once all replays have ended, that each has delivered its messages. */
	void checkTotals() {
		for (BacklogOrder order : control().orders()) {
			Replay replay = this.replays.get(order.startedAt().toEpochMilli());
			// A renamed route gets a message once if its inherited backlog has it too.
			if (order.action() == BacklogOrder.Action.REPLAY && replay != null
					&& replay.handler.formerly.containsAll(replay.handler.earlierIds)
					&& replay.requests == this.requests && replay.deployment == this.deployment.number
					&& !this.damaged.getAsBoolean()
					&& (replay.crashes == this.crashes || order.outcome().message() == null)) {
				this.run.note(InboxEvent.REPLAY_COMPLETE);
				this.violations.unless(replay.done.size() >= order.done(), "The replay for ", replay.handler,
						" has delivered ", replay.done.size(), " of ", order.done());
			}
		}
	}

	/**
	 * Checks that a handler's last replay had all that the handler has had since a time.
	 */
	void checkLast(DeployedHandler handler, Instant oldestKept) {
		Replay last = this.replays.entrySet()
			.stream()
			.max(Map.Entry.comparingByKey())
			.map(Map.Entry::getValue)
			.orElse(null);
		if (last == null || last.handler != handler) {
			this.violations.add("The last replay for " + handler + " has not begun");
			return;
		}
		for (InboxMessage message : this.messages) {
			Work work = new Work(handler, message.number);
			// A crash may put a handled message back into the backlog, where it expires.
			// An expired message also stays out if the route has had it only in a replay.
			boolean mayHaveExpired = message.expires() && (message.number < this.sentSinceCrash
					|| !this.handled.contains(new Work(handler, message.number, handler.id)));
			boolean mayBeGone = mayHaveExpired || message.skips > 0
					|| handler.lineage.stream()
						.anyMatch((part) -> this.givenUp.contains(new Work(part, message.number)))
					|| this.damaged.getAsBoolean() || oldestKept == null
					|| !message.firstArrival.isAfter(oldestKept.plusMillis(1))
					|| this.erasures.stream().anyMatch((erasure) -> erasure.filter.matches(message.topic));
			if (this.handled.contains(work) && handler.subscribes(message.topic) && !mayBeGone) {
				this.run.note(InboxEvent.KEPT_CHECKED);
				this.violations.unless(last.done.contains(message.number), "Not replayed for ", handler, ": ", message,
						" of ", message.firstArrival, ", kept since ", oldestKept);
			}
		}
	}

	private record Work(DeployedHandler handler, int message, String route) {

		Work(DeployedHandler handler, int message) {
			this(handler, message, "");
		}

	}

	/** A discard of the stored messages on some topics, including the handled ones. */
	private record Erasure(BacklogOrder order, TopicFilter filter, Set<Integer> stored) {

		boolean hasErased(InboxMessage message) {
			return this.order.outcome() != null && this.stored.contains(message.number)
					&& this.filter.matches(message.topic);
		}

	}

	private final class Replay {

		final DeployedHandler handler;

		final int crashes = Replays.this.crashes;

		final int requests = Replays.this.requests;

		final int deployment = Replays.this.deployment.number;

		final String route;

		final Set<Work> excluded;

		final List<Integer> done = new ArrayList<>();

		final Set<Integer> begun = new HashSet<>();

		/** By topic, the newest message that the handler has begun since the start. */
		final Map<String, Integer> newest = new HashMap<>();

		Replay(DeployedHandler handler, BacklogOrder order, Set<Work> excluded) {
			this.handler = handler;
			this.route = order.route();
			this.excluded = excluded;
		}

		void check(InboxMessage message) {
			if (!message.keepsItsPlace() || !this.begun.add(message.number)) {
				return;
			}
			Violations violations = Replays.this.violations;
			violations.unless(!this.excluded.contains(new Work(this.handler, message.number, this.route))
					|| Replays.this.redriven.contains(message.number), "A dead letter is replayed: ", message);
			int newest = this.newest.merge(message.topic, message.number, Math::max);
			violations.unless(newest == message.number || this.deployment != Replays.this.deployment.number,
					"Replayed after message ", newest, ": ", message);
		}

	}

}
