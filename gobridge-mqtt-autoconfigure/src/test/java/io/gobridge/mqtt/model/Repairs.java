package io.gobridge.mqtt.model;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.UnnotedRedriveException;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.inbox.queue.ReplayPlan;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an operator who redrives dead letters during an {@link InboxRun}, and repairs
 * rows by the procedure of {@code replay.md}: count, pause, confirm, delete and resume.
 * {@link RepairRules} checks the result.
 */
final class Repairs {

	private static final List<String> FILTERS = List.of("s/1/+", "s/+/t");

	private final Host run;

	private final Deployment deployment;

	private final List<InboxMessage> messages;

	private final FailedMessages failed;

	private final RepairRules rules;

	private final Violations violations;

	/** The process that is redriving a dead letter, by the dead letter's id. */
	private final Map<String, InboxProcess> redriving = new HashMap<>();

	Repairs(Host run, Deployment deployment, List<InboxMessage> messages, FailedMessages failed, RepairRules rules,
			Violations violations) {
		this.run = run;
		this.deployment = deployment;
		this.messages = messages;
		this.failed = failed;
		this.rules = rules;
		this.violations = violations;
	}

	/** Begins to redrive about half of the dead letters. */
	void redriveSome() {
		this.failed.letters().stream().filter((letter) -> this.run.random().nextBoolean()).forEach(this::redrive);
	}

	void redriveAll() {
		this.failed.letters().forEach(this::redrive);
	}

	boolean isRedriving() {
		return this.redriving.containsValue(this.run.process());
	}

	private void redrive(DeadLetter letter) {
		InboxProcess process = this.run.process();
		if (this.redriving.put(letter.id(), process) == process) {
			return;
		}
		int number = InboxMessage.numberOf(letter.delivery());
		String route = targetOf(letter, number);
		this.violations.trace("redrive of ", this.messages.get(number), " to ", route);
		process.router.redrive(letter.id(), letter.delivery(), letter.delivery(), route)
			.whenComplete((none, failure) -> {
				this.redriving.remove(letter.id(), process);
				if (failure != null && Futures.unwrap(failure) instanceof UnnotedRedriveException) {
					this.rules.mayRepeat(number);
				}
				else if (failure == null && this.run.process() == process && !this.run.isKilled()) {
					this.violations.trace("the dead letter of ", this.messages.get(number), " is deleted");
					this.failed.deleteLetter(letter);
					this.run.note(InboxEvent.REDRIVEN);
				}
			});
	}

	/** Gives the dead letter of a removed route to another route. */
	private String targetOf(DeadLetter letter, int number) {
		String route = letter.metadata().route();
		List<DeployedHandler> others = this.deployment.subscribers(letter.delivery().topic());
		if (others.isEmpty() || this.deployment.handlers.stream()
			.anyMatch((handler) -> !Collections.disjoint(handler.lineage, this.deployment.lineageOf(route)))) {
			return route;
		}
		this.rules.mayRepeat(number);
		return Deployment.pick(others, this.run.random()).id;
	}

	/** Repairs a random range of a random route. */
	void repairAny() {
		if (this.deployment.handlers.isEmpty()) {
			return;
		}
		Random random = this.run.random();
		DeployedHandler handler = Deployment.pick(this.deployment.handlers, random);
		Instant from = (random.nextInt(3) == 0) ? Instant.EPOCH : anyArrival();
		Instant until = anyArrival();
		TopicFilter filter = (random.nextInt(5) == 0) ? TopicFilter.of(Deployment.pick(FILTERS, random)) : null;
		repair(handler,
				BacklogSelection.of(handler.id, filter, (until.isAfter(from) && random.nextBoolean()) ? until : null)
					.since(from));
	}

	/** A time at which a message has arrived, or the next millisecond. */
	private Instant anyArrival() {
		Random random = this.run.random();
		return this.messages.isEmpty() ? Instant.EPOCH
				: Deployment.pick(this.messages, random).firstArrival.truncatedTo(ChronoUnit.MILLIS)
					.plusMillis(random.nextInt(2));
	}

	/** Repairs the longest range that the inbox calls complete. */
	void repairAll(DeployedHandler handler) {
		List<Instant> starts = new ArrayList<>(List.of(Instant.EPOCH));
		this.messages.stream()
			.map((message) -> message.firstArrival.truncatedTo(ChronoUnit.MILLIS))
			.distinct()
			.forEach(starts::add);
		int first = 0;
		for (int end = starts.size() - 1; first < end;) {
			int middle = (first + end) / 2;
			BacklogCount count = count(BacklogSelection.of(handler.id, null, null).since(starts.get(middle)));
			if (count != null && count.complete()) {
				end = middle;
			}
			else {
				first = middle + 1;
			}
		}
		repair(handler, BacklogSelection.of(handler.id, null, null).since(starts.get(first)));
	}

	private void repair(DeployedHandler handler, BacklogSelection range) {
		this.violations.trace("repair of ", range);
		BacklogControl control = control();
		BacklogCount count = count(range);
		if (count == null || !count.complete()) {
			this.run.note((count != null) ? InboxEvent.REPAIR_INCOMPLETE : InboxEvent.REPAIR_REFUSED);
			return;
		}
		boolean wasPaused = handler.paused;
		this.run.interlude();
		boolean repaired = false;
		// A token is valid only for the inbox that has issued it.
		if (isOpen(control)) {
			this.run.await(this.run.process().setPaused(handler, true));
			this.run.interlude();
			repaired = isOpen(control) && confirmAndDelete(handler, count);
		}
		this.run.note(repaired ? InboxEvent.REPAIRED : InboxEvent.REPAIR_REFUSED);
		handler.paused = wasPaused && !repaired;
		if (this.run.process() != null) {
			this.run.process().setPaused(handler, handler.paused);
		}
	}

	private @Nullable BacklogCount count(BacklogSelection range) {
		BacklogCount count = answer(control().count(control().plan(range)));
		this.violations.trace("counted ", count);
		return count;
	}

	private boolean confirmAndDelete(DeployedHandler handler, BacklogCount count) {
		ReplayPlan plan = control().plan(count.selection());
		plan.requireComplete();
		CompletableFuture<?> accepted = this.run.replays().begin(handler, plan);
		RepairRules.Repair repair = this.rules.confirmed(handler, count.selection());
		if (answer(accepted) == null) {
			return false;
		}
		this.run.interlude();
		this.rules.deleteRows(repair);
		return true;
	}

	private <T> @Nullable T answer(CompletableFuture<T> request) {
		this.run.await(request);
		request.cancel(false);
		if (request.state() == Future.State.FAILED) {
			this.violations.trace("refused: ", request.exceptionNow());
		}
		return (request.state() == Future.State.SUCCESS && !this.run.isKilled()) ? request.resultNow() : null;
	}

	private boolean isOpen(BacklogControl control) {
		return this.run.process() != null && !this.run.isKilled() && control() == control;
	}

	private BacklogControl control() {
		return this.run.process().router.backlogs();
	}

	/** The parts of an {@link InboxRun} that a repair uses. */
	interface Host extends HandlerCalls.Host {

		/** Lets the process work until a request is answered, or takes too long. */
		void await(CompletableFuture<?> request);

		/** May let something happen between two commands, such as a kill. */
		void interlude();

	}

}
