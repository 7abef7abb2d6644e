package io.gobridge.mqtt.transaction;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A transaction of the application, with the acknowledgements and durable publishes (its
 * participants) that depend on its outcome. The transaction is called tracked if
 * {@link TransactionTracker} listens to its transaction manager. Only the transaction's
 * thread may use this object.
 *
 * @see TransactionTracker
 */
public final class ApplicationTransaction implements TransactionSynchronization, PriorityOrdered {

	private static final Logger logger = LoggerFactory.getLogger(ApplicationTransaction.class);

	private final boolean tracked;

	private final List<Consumer<Outcome>> participants = new ArrayList<>();

	private final Map<Object, Runnable> checks = new LinkedHashMap<>();

	private final Map<Object, Runnable> lastSteps = new LinkedHashMap<>();

	/** The number of participants at each savepoint. */
	private final Map<Object, Integer> savepoints = new HashMap<>();

	private int participantsAtCommit;

	private int acknowledgments;

	private boolean suspended;

	private boolean prepared;

	private boolean doubtful;

	private @Nullable Outcome outcome;

	/** Set if the transaction writes within a handler's call. */
	private @Nullable GuardedTransaction guard;

	ApplicationTransaction(boolean tracked) {
		this.tracked = tracked;
	}

	/**
	 * Whether work can still join the transaction.
	 * @return {@code false} once its outcome has been reported
	 */
	public boolean isOpen() {
		return this.outcome == null;
	}

	/**
	 * Whether it is certain that the transaction has no work pending.
	 * @return {@code true} after a successful commit or rollback
	 */
	public boolean hasEndedCleanly() {
		return this.outcome == Outcome.COMMITTED || this.outcome == Outcome.ROLLED_BACK;
	}

	/**
	 * Registers a callback that learns whether the work just done in the open transaction
	 * is committed or rolled back.
	 * @param participant called once: when the transaction completes, or when it is
	 * rolled back to a savepoint from before this call
	 */
	public void enlist(Consumer<Outcome> participant) {
		this.participants.add(participant);
	}

	/**
	 * Like {@link #enlist}, for the acknowledgement of a message.
	 * @param participant called once
	 */
	public void enlistAcknowledgment(Consumer<Outcome> participant) {
		this.acknowledgments++;
		enlist(participant);
	}

	/**
	 * Whether the transaction acknowledges several messages. If so, an SQL error that the
	 * handler catches for one message may silently undo the work for the other messages.
	 */
	boolean acknowledgesSeveral() {
		return this.acknowledgments > 1;
	}

	/**
	 * Records that the database has aborted the transaction, and so will ignore the
	 * commit.
	 */
	void aborted() {
		this.doubtful = true;
	}

	/**
	 * Returns the check that is registered under a key, and first creates it if there is
	 * none. Checks run right before the commit, and can prevent the commit by throwing.
	 * @param <T> the type of the check
	 * @param key identifies the check
	 * @param factory creates the check
	 * @return the check
	 */
	@SuppressWarnings("unchecked")
	public <T extends Runnable> T check(Object key, Supplier<T> factory) {
		return (T) this.checks.computeIfAbsent(key, (absent) -> factory.get());
	}

	/**
	 * Like {@link #check}, for a step that a rollback cannot undo. It runs once, after
	 * all checks have passed.
	 */
	@SuppressWarnings("unchecked")
	public <T extends Runnable> T lastStep(Object key, Supplier<T> factory) {
		return (T) this.lastSteps.computeIfAbsent(key, (absent) -> factory.get());
	}

	/** Whether there is a {@link #lastStep} under a key. */
	public boolean hasLastStep(Object key) {
		return this.lastSteps.containsKey(key);
	}

	/** Whether the manager is committing, so that no further check or step will run. */
	public boolean isCommitting() {
		return this.prepared;
	}

	/** Notes a durable publish, so that the transaction has something to lose. */
	public void countWrite() {
		if (this.guard != null) {
			this.guard.countWrite();
		}
	}

	@Nullable GuardedTransaction guard() {
		return this.guard;
	}

	void guardWith(@Nullable GuardedTransaction guard) {
		this.guard = guard;
	}

	boolean isTracked() {
		return this.tracked;
	}

	boolean isSuspended() {
		return this.suspended;
	}

	/**
	 * Runs the checks and the last steps.
	 * @param flush sends the pending changes of JPA, which would otherwise fail only
	 * after the last steps
	 */
	void prepare(Runnable flush) {
		if (this.guard != null) {
			this.guard.check(flush);
		}
		if (!this.lastSteps.isEmpty()) {
			flush.run();
		}
		this.checks.values().forEach(Runnable::run);
		this.lastSteps.values().forEach(Runnable::run);
		this.prepared = true;
	}

	/**
	 * Runs this synchronization first, so that its state is up to date when the
	 * application's callbacks run.
	 */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public void suspend() {
		this.suspended = true;
	}

	@Override
	public void resume() {
		this.suspended = false;
	}

	@Override
	public void savepoint(Object savepoint) {
		if (!this.participants.isEmpty()) {
			this.savepoints.put(savepoint, this.participants.size());
		}
	}

	@Override
	public void savepointRollback(Object savepoint) {
		int size = this.participants.size();
		List<Consumer<Outcome>> tail = this.participants
			.subList(Math.min(this.savepoints.getOrDefault(savepoint, 0), size), size);
		List<Consumer<Outcome>> undone = List.copyOf(tail);
		tail.clear();
		undone.forEach((participant) -> report(participant, Outcome.ROLLED_BACK));
	}

	@Override
	public void beforeCommit(boolean readOnly) {
		if (!this.tracked) {
			this.checks.values().forEach(Runnable::run);
			this.lastSteps.values().forEach(Runnable::run);
		}
	}

	@Override
	public void beforeCompletion() {
		if (!this.tracked) {
			try {
				this.checks.values().forEach(Runnable::run);
			}
			catch (RuntimeException ex) {
				// The checks passed in beforeCommit, but a later callback has made one of
				// them fail. It is too late to prevent the commit, so report the outcome
				// as unknown.
				this.doubtful = true;
			}
		}
	}

	@Override
	public void afterCommit() {
		this.participantsAtCommit = this.participants.size();
		if (this.participantsAtCommit > 0) {
			for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
				this.doubtful |= CancelledCommits.takeReportOfResource(resource);
			}
		}
		if (this.tracked) {
			afterCompletion(STATUS_COMMITTED);
		}
	}

	@Override
	public void afterCompletion(int status) {
		if (!isOpen()) {
			return;
		}
		Outcome result = switch (status) {
			case STATUS_COMMITTED -> this.doubtful ? Outcome.UNKNOWN : Outcome.COMMITTED;
			// If the commit was attempted, it may have succeeded: a commit whose answer
			// was lost can be reported as a rollback.
			case STATUS_ROLLED_BACK -> (this.prepared && (this.guard == null || this.guard.mayHaveSentCommit()))
					? Outcome.UNKNOWN : Outcome.ROLLED_BACK;
			default -> Outcome.UNKNOWN;
		};
		this.outcome = result;
		for (int i = 0; i < this.participants.size(); i++) {
			boolean late = !this.tracked && result == Outcome.COMMITTED && i >= this.participantsAtCommit;
			report(this.participants.get(i), late ? Outcome.COMMITTED_EARLIER : result);
		}
		this.participants.clear();
	}

	private static void report(Consumer<Outcome> participant, Outcome outcome) {
		try {
			participant.accept(outcome);
		}
		catch (RuntimeException ex) {
			logger.error("Failed to process transaction outcome {}", outcome, ex);
		}
	}

	/** The outcome of a participant's work. */
	public enum Outcome {

		/** The work was committed. */
		COMMITTED,

		/**
		 * The participant joined too late: the transaction had already committed. This
		 * happens only with a transaction manager that is not tracked.
		 */
		COMMITTED_EARLIER,

		/** The work was rolled back. */
		ROLLED_BACK,

		/** The work may or may not have been committed. */
		UNKNOWN

	}

}
