package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.queue.BacklogOrder.Action;
import io.gobridge.mqtt.runtime.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Begins, follows and stops replays. A replay is a new queue of its route, which adopts
 * the kept records that a {@link ReplayPlan} has chosen. The records keep their sequence
 * numbers, so the route's reader hands them out in order, and before its newer backlog.
 * <p>
 * Any thread may call {@link #plan}, {@link #count}, {@link #start} and {@link #stop}.
 * The other methods are for the thread of the inbox.
 */
public final class ReplayOperator {

	/** How long the start of a replay waits for the route's running handlers. */
	private static final Duration PATIENCE = Duration.ofSeconds(20);

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final InboxReadScheduler scheduler;

	private final BacklogScanner scanner;

	private final Retention retention;

	private final BacklogOperator operator;

	private final BacklogOperator.Host host;

	/**
	 * How many replays each route has begun. A count carries that number, so that
	 * confirming it twice cannot replay the messages twice.
	 */
	private final Map<String, Long> begun = new ConcurrentHashMap<>();

	private final List<Start> starts = new ArrayList<>();

	public ReplayOperator(InboxLog<InboxQueue> log, QueueTable queues, InboxReadScheduler scheduler,
			BacklogScanner scanner, Retention retention, BacklogOperator operator, BacklogOperator.Host host) {
		this.log = log;
		this.queues = queues;
		this.scheduler = scheduler;
		this.scanner = scanner;
		this.retention = retention;
		this.operator = operator;
		this.host = host;
	}

	public ReplayPlan plan(BacklogSelection selection, ReplayPlan.Target target) {
		boolean counted = selection.endQueue() != Long.MAX_VALUE;
		return new ReplayPlan(counted ? selection : selection.endingAt(Long.MAX_VALUE, begun(selection.route())),
				target, this.queues, this.retention);
	}

	private long begun(String route) {
		return this.begun.getOrDefault(route, 0L);
	}

	/** Counts the messages of a replay, unless the route's last replay is running. */
	public CompletableFuture<BacklogCount> count(ReplayPlan plan) {
		return (runningFor(plan.selection().route()) != null) ? CompletableFuture.failedFuture(stillRunning())
				: this.scanner.choose(plan);
	}

	private static IllegalStateException stillRunning() {
		return new IllegalStateException(
				"A replay of this route is still running. Stop it, or ask again when inbox.operations shows its end");
	}

	private Instant now() {
		return this.operator.routes().now();
	}

	/** Begins a replay. The future completes once it is stored, and may be cancelled. */
	public CompletableFuture<BacklogOrder> start(ReplayPlan plan) {
		String route = plan.selection().route();
		return this.host.call((result) -> {
			if (runningFor(route) != null || this.queues.orders().preparing.contains(route)) {
				throw stillRunning();
			}
			if (plan.selection().endQueue() != begun(route)) {
				throw new IllegalStateException("The route has had a replay since this count. Ask for a new token");
			}
			this.queues.orders().preparing.add(route);
			Start start = new Start(plan, result, now().plus(PATIENCE));
			this.starts.add(start);
			this.scheduler.hold(route);
			start.tryPass();
		});
	}

	private @Nullable BacklogOrder runningFor(String route) {
		return this.operator.running(Action.REPLAY)
			.stream()
			.filter((order) -> order.route().equals(route)
					|| queuesOf(order).stream().anyMatch((queue) -> queue.key.route().equals(route)))
			.findFirst()
			.orElse(null);
	}

	/** A replay has several queues if its route was renamed or edited meanwhile. */
	private List<InboxQueue> queuesOf(BacklogOrder replay) {
		return this.queues.all().stream().filter((queue) -> replay.isReplayOf(queue.key)).toList();
	}

	/** Continues the starts of replays, and returns whether any is unfinished. */
	public boolean advance() {
		for (Start start : List.copyOf(this.starts)) {
			try {
				start.advance();
			}
			catch (IOException ex) {
				start.result.completeExceptionally(this.log.explain("written", ex));
			}
			catch (RuntimeException | OutOfMemoryError ex) {
				start.result.completeExceptionally(Futures.unwrap(ex));
			}
			if (start.result.isDone()) {
				start.end();
			}
		}
		return !this.starts.isEmpty();
	}

	/**
	 * Called periodically. Updates the progress, and ends the replays that are complete.
	 */
	public void follow() {
		this.starts.forEach(Start::tryPass);
		for (BacklogOrder replay : this.operator.running(Action.REPLAY)) {
			if (updateProgress(replay) == 0) {
				this.operator.endNow(replay, true, (replay.missed == 0) ? null
						: replay.missed + " messages were left out, since an operator has discarded them");
			}
		}
	}

	/** Returns how many messages are left. */
	private long updateProgress(BacklogOrder replay) {
		long left = queuesOf(replay).stream().mapToLong(InboxQueue::backlog).sum();
		replay.progress(replay.total() - replay.missed - left);
		return left;
	}

	/** Stops the replay of a route. The future completes once that is stored. */
	public CompletableFuture<BacklogOrder> stop(String route) {
		return this.host.call((result) -> {
			BacklogOrder replay = runningFor(route);
			if (replay == null) {
				throw new IllegalStateException("No replay of this route is running");
			}
			for (InboxQueue queue : queuesOf(replay)) {
				this.operator.routes()
					.takeBack(queue.key.route(),
							(sequence) -> queue.isUnfinished(sequence) && !queue.isUnread(sequence));
			}
			this.host.applySettlements();
			updateProgress(replay);
			queuesOf(replay).forEach(this::abandon);
			this.operator.endNow(replay, true, "An operator has stopped the replay");
			this.host.checkpoint();
			result.complete(replay);
		});
	}

	private void abandon(InboxQueue queue) {
		InboxReader reader = queue.reader;
		if (reader != null) {
			reader.queues.remove(queue);
		}
		queue.finishAll();
		this.log.abandon(queue);
		this.queues.remove(queue);
		this.scheduler.rewritten();
	}

	/**
	 * The start of one replay. Its route is suspended meanwhile, so that it handles no
	 * newer message before the replayed ones.
	 */
	private final class Start {

		private final ReplayPlan plan;

		private final String route;

		private final CompletableFuture<BacklogOrder> result;

		private final Instant deadline;

		private @Nullable CompletableFuture<BacklogCount> pass;

		Start(ReplayPlan plan, CompletableFuture<BacklogOrder> result, Instant deadline) {
			this.plan = plan;
			this.route = plan.selection().route();
			this.result = result;
			this.deadline = deadline;
		}

		/**
		 * Begins the pass over the log, as soon as no handler of the route is running.
		 */
		void tryPass() {
			if (this.pass == null && emptyRoute()) {
				this.pass = ReplayOperator.this.scanner.choose(this.plan);
			}
		}

		void advance() throws IOException {
			if (this.pass == null && now().isAfter(this.deadline)) {
				throw new IllegalStateException(
						"Nothing was replayed, since a handler of the route has not ended or acknowledged within "
								+ PATIENCE.toSeconds() + " s. Wait for it or skip its message, and ask again");
			}
			else if (this.pass != null && this.pass.isDone() && !this.result.isDone()) {
				this.pass.join();
				store();
			}
		}

		/**
		 * Puts the messages that wait in the route's memory back into its backlog, and
		 * returns whether none is left in a handler.
		 */
		private boolean emptyRoute() {
			Set<Long> inHandlers = ReplayOperator.this.operator.routes().takeBack(this.route, (sequence) -> true);
			ReplayOperator.this.host.applySettlements();
			for (InboxQueue queue : ReplayOperator.this.queues.all()) {
				if (queue.reader != null && queue.key.route().equals(this.route)) {
					queue.putBackAllExcept(inHandlers);
				}
			}
			return inHandlers.isEmpty() && !ReplayOperator.this.operator.routes().finishesRedrives(this.route);
		}

		private void store() throws IOException {
			QueueTable queues = ReplayOperator.this.queues;
			InboxLog<InboxQueue> log = ReplayOperator.this.log;
			this.plan.judge();
			if (this.plan.mustBeComplete() && !this.plan.isComplete()) {
				throw new IllegalStateException("Nothing was replayed, since the range is no longer complete. Ask for "
						+ "a new token, or choose a later 'from'");
			}
			// The time is the replay's number, so it has to differ from that of the last.
			long number = queues.orders()
				.all()
				.stream()
				.mapToLong((order) -> order.startedAt().toEpochMilli() + 1)
				.reduce(Math.max(1, now().toEpochMilli()), Math::max);
			InboxQueue queue = queues.create(this.plan.target.key().replaying(number));
			BacklogOrder order = null;
			try {
				for (Segment<InboxQueue> segment : log.segments().values()) {
					this.plan.adopt(segment, log, queue);
				}
				if (queue.backlog() > 0 && log.unfinishedBytes((any) -> true) > log.space().limitForReplayed()) {
					throw new IllegalStateException("Nothing was replayed, since the inbox would lack room for new "
							+ "messages. Let its backlogs shrink, or replay a shorter range");
				}
				order = new BacklogOrder(Action.REPLAY, this.plan.selection(), null, queue.backlog(),
						Instant.ofEpochMilli(number));
				queues.orders().add(order);
				queues.kept().history.rounds.add(number, this.plan.selection(), this.plan.target.ids());
				this.plan.noteAdoptions();
				ReplayOperator.this.host.checkpoint();
				order.accept();
				ReplayOperator.this.begun.merge(this.route, 1L, Long::sum);
				order.stored().complete(null);
				this.result.complete(order);
			}
			finally {
				if (this.result.state() != Future.State.SUCCESS) {
					abandon(queue);
					queues.kept().history.rounds.remove(number);
					if (order != null) {
						queues.orders().remove(order);
					}
				}
			}
		}

		void end() {
			if (this.pass != null) {
				this.pass.cancel(false);
			}
			ReplayOperator.this.starts.remove(this);
			ReplayOperator.this.queues.orders().preparing.remove(this.route);
			ReplayOperator.this.scheduler.hold(this.route);
			ReplayOperator.this.scheduler.rewritten();
			ReplayOperator.this.host.changed();
		}

	}

}
