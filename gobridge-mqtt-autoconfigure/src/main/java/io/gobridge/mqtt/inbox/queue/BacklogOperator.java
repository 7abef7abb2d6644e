package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.queue.BacklogOrder.Action;
import org.jspecify.annotations.Nullable;

/**
 * Stores and carries out each {@link BacklogOrder}: an operator's request to discard,
 * move or dead-letter the backlog of a route. This class runs the discards itself. The
 * next {@link QueueSweep} carries out a move, and a separate reader writes the dead
 * letters. Any thread may call {@link #attach}, and may list, submit or end orders; the
 * other methods are for the thread of the inbox.
 * <p>
 * An operator counts the messages before a discard. If a move or a rename adds messages
 * to the backlog after that count, they are not discarded.
 * <p>
 * The target route of a move gets the moved messages before its own newer messages. Only
 * newer messages that the route already has in memory come first.
 * <p>
 * After a restart, an unfinished discard or move is completed before the route gets any
 * of the affected messages.
 */
public final class BacklogOperator {

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final BacklogOrderBook orders;

	private final InboxReadScheduler scheduler;

	private final Host host;

	private final Queue<BacklogOrder> submitted = new ConcurrentLinkedQueue<>();

	/** The unfinished discards, which run one after the other. */
	private final Deque<QueueDiscard> discards = new ArrayDeque<>();

	private volatile @Nullable OperatedRoutes routes;

	private volatile boolean closed;

	public BacklogOperator(InboxLog<InboxQueue> log, QueueTable queues, InboxReadScheduler scheduler, Host host) {
		this.log = log;
		this.queues = queues;
		this.orders = queues.orders();
		this.scheduler = scheduler;
		this.host = host;
	}

	/**
	 * Sets the routes, and resumes the discards that a restart has interrupted. Call it
	 * once, before any new order.
	 */
	public void attach(OperatedRoutes routes) {
		this.routes = routes;
		List<BacklogOrder> resumed = this.orders.running(Action.DISCARD);
		if (!resumed.isEmpty()) {
			this.host.run(() -> resumed.forEach(this::beginDiscard));
		}
	}

	OperatedRoutes routes() {
		return Objects.requireNonNull(this.routes);
	}

	/** The orders with their present progress, oldest first. */
	public List<BacklogOrder> orders() {
		this.orders.all().forEach(this::updateProgress);
		return this.orders.all();
	}

	/** The orders of one kind that are stored and have not ended. */
	public List<BacklogOrder> running(Action action) {
		return this.orders.running(action);
	}

	private void updateProgress(BacklogOrder order) {
		synchronized (order) {
			if (order.outcome() == null && (order.action() == Action.MOVE || order.action() == Action.DEAD_LETTER)) {
				order.progress(order.total() - stranded(order.route()));
			}
		}
	}

	/**
	 * How many messages are stored under a route's id, but have no running route that
	 * reads them.
	 */
	public long stranded(String route) {
		return this.queues.strandedOf(route);
	}

	/**
	 * Submits an order, which the thread of the inbox stores and then carries out.
	 * @throws IllegalStateException if another order for the same route is running
	 */
	public void submit(BacklogOrder order) {
		this.orders.add(order);
		this.submitted.add(order);
		if (this.closed) {
			close();
		}
		else {
			this.host.run(this::acceptSubmitted);
		}
	}

	private void acceptSubmitted() {
		for (BacklogOrder order = this.submitted.poll(); order != null; order = this.submitted.poll()) {
			try {
				this.host.checkpoint();
			}
			catch (IOException ex) {
				order.stored().completeExceptionally(this.log.explain("written", ex));
			}
			catch (RuntimeException | OutOfMemoryError ex) {
				order.stored().completeExceptionally(ex);
			}
			if (order.stored().isDone()) {
				this.orders.remove(order);
				// The order has failed or was cancelled, so release any reader that waits
				// for it.
				this.host.changed();
			}
			else {
				accept(order);
			}
		}
	}

	private void accept(BacklogOrder order) {
		order.accept();
		try {
			if (order.action() == Action.DISCARD) {
				this.orders.discardsFrom(order).forEach(this.scheduler::hold);
				beginDiscard(order);
			}
			else if (order.action() == Action.MOVE) {
				this.scheduler.hold(Objects.requireNonNull(order.target()));
			}
		}
		finally {
			order.stored().complete(null);
		}
	}

	private void beginDiscard(BacklogOrder order) {
		QueueDiscard discard = new QueueDiscard(this.log, this.queues, order, routes(), this.host::applySettlements);
		this.discards.add(discard);
		discard.begin();
	}

	public boolean isDiscarding() {
		return !this.discards.isEmpty();
	}

	public boolean isMoving() {
		return !running(Action.MOVE).isEmpty();
	}

	/**
	 * Whether a sweep has to wait, since it could move away records that a running
	 * discard is to delete.
	 */
	public boolean delays(QueueSweep sweep) {
		return running(Action.DISCARD).stream().anyMatch((order) -> sweep.includesPartOf(order.selection()));
	}

	/**
	 * Takes a step of the first discard, and returns whether more can be done without
	 * waiting.
	 */
	public boolean discard() throws IOException {
		QueueDiscard discard = this.discards.element();
		BacklogCursor.Step step = discard.advance();
		if (step == BacklogCursor.Step.STOPPED) {
			discard.rewrite();
			this.scheduler.rewritten();
			this.host.yieldToIntake();
		}
		else if (step == BacklogCursor.Step.ENDED) {
			this.discards.remove();
			endDiscard(discard.order());
		}
		return step != BacklogCursor.Step.AWAITS_REPAIR;
	}

	private void endDiscard(BacklogOrder order) {
		if (order.isResumed()) {
			// The order was interrupted by a restart, and a crash may have lost the last
			// updates of its progress. So count all its messages as discarded.
			order.progress(order.total());
		}
		long spared = order.total() - order.done();
		end(order, true,
				(spared > 0) ? spared + " of the counted messages were in a handler, or had left the backlog" : null);
	}

	/**
	 * Ends the move orders that a finished sweep has carried out, or whose target route
	 * is gone.
	 */
	public void swept(RecordSorter sorter) {
		for (BacklogOrder move : running(Action.MOVE)) {
			RecordSorter.MoveResult result = sorter.resultOf(move);
			long left = stranded(move.route());
			if (result == RecordSorter.MoveResult.TARGET_MISSING) {
				end(move, false, "Route '" + move.target() + "' no longer exists. The rest stays stranded");
			}
			else if (result == RecordSorter.MoveResult.MOVED) {
				end(move, true, (left > 0) ? left + " messages stay stranded: route '" + move.target()
						+ "' does not match their topics, or may have had them already" : null);
			}
		}
	}

	/** Ends an order. The next checkpoint stores its outcome. */
	public void end(BacklogOrder order, boolean completed, @Nullable String message) {
		this.host.run(() -> endNow(order, completed, message));
	}

	void endNow(BacklogOrder order, boolean completed, @Nullable String message) {
		if (order.outcome() == null) {
			this.host.applySettlements();
			synchronized (order) {
				updateProgress(order);
				this.orders.end(order, new BacklogOrder.Outcome(completed, routes().now(), message));
			}
			routes().ended(order);
			this.host.changed();
		}
	}

	/**
	 * Refuses the orders that are not stored yet, and all orders that are submitted
	 * later.
	 */
	public void close() {
		this.closed = true;
		for (BacklogOrder order = this.submitted.poll(); order != null; order = this.submitted.poll()) {
			this.orders.remove(order);
			order.stored().completeExceptionally(new IllegalStateException("The session is stopped. Start it first"));
		}
	}

	/** A task that completes its future, at once or in a later step of the inbox. */
	public interface Request<T> {

		void run(CompletableFuture<T> result) throws IOException;

	}

	/** The operations of the inbox that the {@link BacklogOperator} needs. */
	public interface Host {

		/** Runs a command on the thread of the inbox, unless the inbox is closed. */
		void run(Runnable command);

		/**
		 * Runs a request on the thread of the inbox. Its future fails if the request
		 * throws, or if the inbox closes first.
		 */
		<T> CompletableFuture<T> call(Request<T> request);

		void applySettlements();

		/** Stores the progress and the orders now. */
		void checkpoint() throws IOException;

		/**
		 * Pauses the discard after a long step, so that messages which have piled up at
		 * the broker can be stored.
		 */
		void yieldToIntake();

		/**
		 * Called when an order was removed or has ended, so that readers which waited for
		 * it can continue.
		 */
		void changed();

	}

}
