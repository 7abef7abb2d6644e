package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.runtime.SessionTimer;
import io.gobridge.mqtt.session.ConnectionClosedException;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.Reconciler;
import org.jspecify.annotations.Nullable;

/**
 * Makes the subscriptions at the broker match the plan, on every connection and after
 * every change. It is a loop: an event turns a filter into another {@link ManagedFilter};
 * from all filters follows what is covered ({@link Covering}), what to ask of the broker
 * next ({@link NextSteps}), and what is shown ({@link ReconcileSnapshot}). Only the
 * filters are remembered from one step to the next, so a lost answer, a failed write and
 * a new connection are events like any other, and a crash just loses all filters except
 * those in the ledger.
 * <p>
 * Owned by the session's thread: everything except the snapshots and counters is called
 * and runs there.
 */
public final class FilterReconciler implements Reconciler {

	private final ReconcilePorts ports;

	private final FilterNotices notices;

	private final FilterBook book;

	private final FilterUpkeep upkeep;

	private final OrphanRemovals orphans;

	private final SessionTimer wakeUp;

	private SubscriptionPlan plan = SubscriptionPlan.empty();

	/** Callers waiting for a plan to be applied, in the order of the plans. */
	private final Queue<CompletableFuture<Void>> waiting = new ConcurrentLinkedQueue<>();

	/** Completes with the pending, current or last run. */
	private CompletableFuture<Outcome> run = CompletableFuture.completedFuture(Outcome.IDLE);

	/** A run will follow without another request. */
	private boolean expected;

	private boolean changeDue;

	private volatile @Nullable ConnectionEpoch epoch;

	private volatile ReconcileSnapshot snapshot = ReconcileSnapshot.NOTHING;

	/**
	 * Creates a reconciler with an empty plan.
	 */
	public FilterReconciler(ReconcilePorts ports) {
		this.ports = ports;
		this.notices = new FilterNotices(ports);
		this.book = new FilterBook(ports, this.notices, this::changed);
		this.upkeep = new FilterUpkeep(ports, this.book, this::awake);
		this.orphans = new OrphanRemovals(ports, this.book, () -> this.run);
		this.wakeUp = new SessionTimer(ports.loop());
		if (ports.history() != null) {
			ports.history().readBy(this.upkeep::found);
			ports.history().plannedBy(() -> this.plan);
		}
	}

	/**
	 * Replaces the plan. The next reconciliation applies it, now or on a later
	 * connection; what it covers is covered at once.
	 * @param plan the subscriptions wanted from now on
	 * @return completes when the broker has answered for this plan or a later one;
	 * whether it granted everything is shown by {@link #snapshot()}
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	public CompletableFuture<Void> plan(SubscriptionPlan plan) {
		CompletableFuture<Void> applied = new CompletableFuture<>();
		this.waiting.removeIf(CompletableFuture::isCancelled);
		this.waiting.add(applied);
		this.plan = plan;
		// Not a task on the loop: the first plan is set on another thread, before the
		// session's thread starts.
		this.changeDue = true;
		this.book.plan(plan);
		this.changeDue = false;
		// A filter that is no longer wanted may have a window to end.
		awake();
		return applied;
	}

	/**
	 * The application is ready: routes registered at run time are registered again by
	 * now, or will be soon. Any thread.
	 */
	public void applicationReady() {
		this.upkeep.applicationReady();
	}

	/** Records the filters again, after the database has lost commits. Any thread. */
	public void recordAgain() {
		RecordedHistory history = this.ports.history();
		if (history != null) {
			this.ports.loop().execute(() -> this.upkeep.recordAgain(history));
		}
	}

	/**
	 * Whether the application has said that all its routes are registered. Any thread.
	 */
	public boolean isApplicationReady() {
		return this.upkeep.isApplicationReady();
	}

	/**
	 * The session has stopped: no plan will be applied any more. Call it after the
	 * session's thread has ended.
	 */
	public void stopped() {
		this.orphans.stopped();
		this.wakeUp.cancel();
		this.run.complete(Outcome.FAILED);
		this.changeDue = false;
		ConnectionClosedException stopped = new ConnectionClosedException("The session was stopped");
		this.waiting.removeIf((plan) -> plan.completeExceptionally(stopped));
	}

	/**
	 * How far reconciling has come. May be called from any thread.
	 */
	public ReconcileSnapshot snapshot() {
		ReconcileSnapshot current = this.snapshot;
		return (connection() != null) ? current : current.disconnected();
	}

	private @Nullable ConnectionEpoch connection() {
		ConnectionEpoch epoch = this.epoch;
		return (epoch == null || epoch.isRetired()) ? null : epoch;
	}

	/**
	 * Removes the subscriptions behind unwanted deliveries.
	 */
	public OrphanRemovals orphans() {
		return this.orphans;
	}

	/**
	 * Reports that a message of a removed filter became a dead letter. Any thread.
	 */
	public void deadLettered(String removedFilter) {
		this.ports.loop().execute(() -> {
			ConnectionEpoch connection = connection();
			if (connection != null) {
				this.upkeep.deadLettered(removedFilter, connection);
			}
		});
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public CompletableFuture<Outcome> reconcile(ConnectionEpoch epoch) {
		ConnectionEpoch before = this.epoch;
		if (before == null || before.number() != epoch.number()) {
			this.epoch = epoch;
			this.upkeep.connected(epoch);
			this.expected = true;
			awake();
			this.orphans.connected(epoch);
		}
		CompletableFuture<Outcome> run = new CompletableFuture<>();
		this.run = run;
		CompletableFuture<Outcome> ended = run.whenComplete((outcome, failure) -> ended(outcome));
		this.orphans.removal().thenRun(() -> this.ports.loop().execute(() -> begin(epoch, run)));
		return ended;
	}

	private void begin(ConnectionEpoch epoch, CompletableFuture<Outcome> run) {
		List<CompletableFuture<Void>> plans = List.copyOf(this.waiting);
		run.thenAccept((outcome) -> {
			if (outcome != Outcome.FAILED) {
				this.waiting.removeAll(plans);
				plans.forEach((plan) -> plan.complete(null));
			}
		});
		new ReconcileRun(this.ports, epoch, this.plan, this.book, this.upkeep, run).begin();
	}

	private void ended(Outcome outcome) {
		if (connection() != null) {
			this.upkeep.decide();
		}
		// After a failure the session retries by itself, with increasing delays.
		this.expected = outcome == Outcome.FAILED;
		awake();
	}

	private void refresh() {
		this.book.publish();
		ConnectionEpoch epoch = this.epoch;
		this.snapshot = ReconcileSnapshot.of(this.book.all(), this.upkeep.steps(), this.notices.refused(),
				this.notices.downgraded(), epoch != null && epoch.connAck().subscriptionIdentifiersAvailable(),
				this.ports.clock().now());
		this.ports.listener().changed(snapshot());
	}

	/**
	 * Several filters change at a time and building a coverage is expensive, so it is
	 * deferred until the tasks that are ready have run.
	 */
	private void changed() {
		if (!this.changeDue) {
			this.changeDue = true;
			this.ports.loop().execute(() -> {
				this.changeDue = false;
				awake();
			});
		}
	}

	/**
	 * Something may be due. Without a connection, removal windows continue and questions
	 * become due with the next connection.
	 */
	private void awake() {
		ConnectionEpoch connection = connection();
		if (connection != null) {
			this.upkeep.look(this.upkeep.steps());
		}
		refresh();
		this.wakeUp.cancel();
		if (connection == null || this.upkeep.isUndecided()) {
			return;
		}
		NextSteps steps = this.upkeep.steps();
		List<ManagedFilter> filters = this.book.all();
		if (!this.expected && this.run.isDone()
				&& NextSteps.hasCome(steps.nextDue(filters, NextSteps.Step.Kind::isPacket), steps.now())) {
			this.expected = true;
			this.ports.listener().reconcileDue();
		}
		boolean asking = this.expected || !this.run.isDone();
		Long due = steps.nextDue(filters, (kind) -> kind.isPacket() ? !asking : this.ports.displaced().areTaken());
		if (due != null) {
			this.wakeUp.set(this::awake, this.ports.clock().realTime(Duration.ofNanos(Math.max(0, due - steps.now()))));
		}
	}

}
