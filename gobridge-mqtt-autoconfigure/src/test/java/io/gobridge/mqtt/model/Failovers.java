package io.gobridge.mqtt.model;

import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.replica.volume.LaggingStandby;
import io.gobridge.mqtt.store.StoreException;

/**
 * Simulates database failovers in an {@link InboxRun}, which lose the last commits of the
 * inbox and the handlers. It also performs the engine's recovery, which suspends and
 * reopens the inbox.
 * <p>
 * The leader is the process that owns the inbox, and the standby is the lagging database
 * server. The failovers stay within what the engine can recover from: only commits of the
 * running leader are lost, and the leader is not killed before it has recovered.
 */
final class Failovers {

	private final InboxDatabase database;

	private final List<InboxMessage> messages;

	private final Violations violations;

	private final Consumer<InboxEvent> events;

	private final Runnable routesRestart;

	/** Returns what restores the present state of the application's tables. */
	private final Supplier<Runnable> tables;

	private final Random random;

	private final Map<InboxMessage, Effects> replicated = new HashMap<>();

	private InboxProcess process;

	private LaggingStandby standby;

	private Runnable restoreTables;

	private int statementsUntilStall = -1;

	private int statementsUntilFailover = -1;

	/** The number of failovers since the last completed recovery. */
	private int unrecovered;

	private int recoveries;

	/**
	 * Completes when the suspended inbox has closed. It is {@code null} except between
	 * the suspension and the reopening.
	 */
	private CompletableFuture<Void> closed;

	private boolean reopening;

	Failovers(InboxDatabase database, long seed, List<InboxMessage> messages, Violations violations,
			Consumer<InboxEvent> events, Runnable routesRestart, Supplier<Runnable> tables) {
		this.tables = tables;
		this.database = database;
		this.random = new Random(~seed);
		this.messages = messages;
		this.violations = violations;
		this.events = events;
		this.routesRestart = routesRestart;
	}

	/**
	 * Sets the process that has become the leader, or {@code null} when that process has
	 * ended.
	 */
	void leads(InboxProcess leader) {
		this.process = leader;
		this.recoveries = 0;
		end();
	}

	void end() {
		this.standby = null;
		this.statementsUntilStall = -1;
		this.statementsUntilFailover = -1;
	}

	boolean isUnrecovered() {
		return this.unrecovered > 0;
	}

	void stallSoon() {
		this.statementsUntilStall = this.random.nextInt(10);
	}

	void failOverSoon() {
		if (this.standby == null) {
			stallSoon();
		}
		this.statementsUntilFailover = this.random.nextInt(this.random.nextBoolean() ? 6 : 40);
	}

	/**
	 * Counts down to the next replication stall or failover. Called before each SQL
	 * statement, and between the statement's effect and its response.
	 */
	void reachStatement() {
		if (this.process == null) {
			return;
		}
		if (this.statementsUntilStall >= 0 && this.statementsUntilStall-- == 0) {
			stall();
		}
		if (this.standby != null && this.statementsUntilFailover >= 0 && this.statementsUntilFailover-- == 0) {
			failOver();
		}
	}

	private void stall() {
		this.violations.trace("the standby stalls");
		this.standby = this.database.standby();
		this.restoreTables = this.tables.get();
		this.replicated.clear();
		this.messages.forEach((message) -> this.replicated.put(message,
				new Effects(Set.copyOf(message.outcomes), Set.copyOf(message.servedDirectly))));
	}

	private void failOver() {
		if (!this.database.isAheadOf(this.standby)) {
			// Postpones the failover until it would lose a write of the leader, since the
			// leader detects a failover only by its own lost writes.
			this.statementsUntilFailover = 0;
			return;
		}
		this.violations.trace("failover");
		this.standby.promote();
		this.restoreTables.run();
		for (InboxMessage message : this.messages) {
			Effects kept = this.replicated.getOrDefault(message, new Effects(Set.of(), Set.of()));
			if (message.outcomes.retainAll(kept.outcomes()) | message.servedDirectly.retainAll(kept.served())) {
				this.events.accept(InboxEvent.HANDLER_COMMIT_LOST);
			}
		}
		this.events.accept((this.closed != null) ? InboxEvent.FAILOVER_DURING_RECOVERY
				: (this.recoveries > 0) ? InboxEvent.FAILOVER_AFTER_RECOVERY : InboxEvent.FAILOVER);
		this.unrecovered++;
		if (this.random.nextInt(3) == 0) {
			this.statementsUntilStall = this.random.nextBoolean() ? this.random.nextInt(30) : -1;
			this.statementsUntilFailover = this.random.nextInt(80);
		}
	}

	/**
	 * Suspends the inbox and its handlers if the leader has noticed a failover. Returns
	 * whether the inbox is suspended.
	 */
	boolean suspend() {
		if (this.closed == null && this.process != null && this.database.wentBack()) {
			this.violations.trace("the inbox is suspended");
			this.closed = this.process.router.suspendInbox();
		}
		return this.closed != null;
	}

	/**
	 * Takes the next step of a recovery.
	 * @param idle whether the process has no other task to run
	 * @return whether the inbox was reopened, or an attempt was made
	 */
	boolean advance(boolean idle) {
		if (idle && isUnrecovered() && this.closed == null) {
			this.database.renew();
		}
		if (this.reopening || !suspend() || !this.closed.isDone() || !(idle || this.random.nextInt(4) == 0)) {
			return false;
		}
		this.violations.trace("the inbox is opened again");
		int failovers = this.unrecovered;
		this.reopening = true;
		try {
			this.routesRestart.run();
			this.process.reopen(this.database.leadAgain());
		}
		catch (StoreException | UncheckedIOException ex) {
			this.violations.unless(this.database.wentBack(), "The recovery fails: ", ex);
		}
		finally {
			this.reopening = false;
			this.closed = null;
		}
		this.recoveries++;
		if (this.unrecovered == failovers && !this.database.wentBack()) {
			this.unrecovered = 0;
		}
		return true;
	}

	/**
	 * Completes any pending recovery at the end of a stop, since closing the inbox may
	 * have revealed a failover.
	 */
	void finishStop() {
		if (isUnrecovered()) {
			this.events.accept(InboxEvent.RECOVERY_DURING_STOP);
		}
		for (int turns = 0; isUnrecovered(); turns++) {
			if (turns == 1000) {
				throw new AssertionError("The leader does not notice a failover");
			}
			this.process.finishFileWork();
			advance(true);
			this.process.finishFileWork();
		}
		this.process.router.endTenure();
		this.violations.unless(this.process.lostInFailovers() == 0, "A loss is reported");
	}

	private record Effects(Set<Set<DeployedHandler>> outcomes, Set<DeployedHandler> served) {
	}

}
