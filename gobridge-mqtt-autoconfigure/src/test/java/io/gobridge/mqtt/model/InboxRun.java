package io.gobridge.mqtt.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogPage;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.model.HandlerFaults.Failure;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.inbox.SkipResult;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * Plays one script of {@link InboxStep steps} on a real router and inbox, with a
 * simulated broker, disk, clock and handlers. It then ends the faults, lets the inbox
 * drain, and checks that no message is lost. A killed process runs until its step ends,
 * but nothing that it does has an effect.
 * <p>
 * A key is what a route orders messages by, normally the topic. A backlog is stranded if
 * no route may take it, for example because its route was removed.
 */
final class InboxRun implements Repairs.Host {

	private static final Duration TICK = Duration.ofMillis(500);

	/**
	 * While a thread waits, a tick is split into this many steps, to match the resolution
	 * of the scheduler that probes during outages.
	 */
	private static final int PARTS_OF_TICK = 5;

	/**
	 * Six minutes in ticks: more than the five after which a route tests whether a
	 * suspected outage is real.
	 */
	private static final int SIX_MINUTES = 720;

	private static final int ENDLESS = 200_000;

	/**
	 * The tasks after which a request that has no answer has to wait for time to pass.
	 */
	private static final int PROMPT_TASKS = 200;

	/**
	 * Enough ticks to outlast the inbox's wait for unreadable sectors, and the longest
	 * backoff.
	 */
	private static final int LONG_TICKS = 70;

	private static final int DRAIN_TICKS = 4 * LONG_TICKS;

	/**
	 * The ticks on a healthy disk after which the inbox must have recorded its progress.
	 * Repeating a failed checkpoint and reopening the journal each take one tick.
	 */
	private static final int TICKS_TO_RECOVER = 3;

	private final Violations violations;

	private final Map<InboxEvent, Long> counters;

	private final Set<InboxEvent> eventsOfStep = EnumSet.noneOf(InboxEvent.class);

	private final SteppedClock clock = new SteppedClock();

	private final HandlingRules rules;

	private final Deployment deployment;

	private final InboxVolume volume;

	/**
	 * The database that holds the inbox, or {@code null} if the inbox is on
	 * {@link #volume}.
	 */
	private final @Nullable InboxDatabase database;

	private final @Nullable Failovers failovers;

	private final FailingLetterStore letters = new FailingLetterStore(this::addLetter, this.eventsOfStep::add);

	private final FailedMessages failed = new FailedMessages(this::isKilled, this::addRetry);

	private final List<InboxMessage> messages = new ArrayList<>();

	/**
	 * The messages that the broker has yet to send. Once sent, they wait in
	 * {@link #inFlight} for their acknowledgement, by packet identifier.
	 */
	private final Deque<InboxMessage> queued = new ArrayDeque<>();

	private final TreeMap<Integer, InboxMessage> inFlight = new TreeMap<>();

	private final HandlerFaults faults = new HandlerFaults();

	private final HandlerCalls calls;

	private final Qos0Expectation qos0 = new Qos0Expectation();

	private final boolean preset;

	private final InboxSetup setup;

	private final IsolationRules isolation;

	private final BacklogRequests requests;

	private final Replays replays;

	private final RepairRules repairRules;

	/** Set only in runs with repairs, which also have stored retries. */
	private final @Nullable Repairs repairs;

	private final int largestPayload;

	private int processNumber;

	private int acknowledged;

	private Random random;

	private @Nullable InboxProcess process;

	private boolean connected;

	/** Whether the broker has a session. */
	private boolean sessionPresent;

	private boolean draining;

	private boolean killed;

	/**
	 * How many disk operations or ends of handler calls remain until the scheduled kill,
	 * or -1 if none is scheduled.
	 */
	private int momentsUntilKill = -1;

	private InboxEvent nextKill = InboxEvent.KILL_IN_HANDLER;

	private long failedWrites;

	private int healthyTicks;

	private boolean readsBroken;

	private boolean damageReported;

	private InboxRun(@Nullable DatabaseKind kind, long seed, boolean preset, boolean skips, boolean failsOver,
			boolean keeps, boolean repairs, InboxFiles files, Violations violations, Map<InboxEvent, Long> counters)
			throws IOException {
		this.random = new Random(seed * 0x9E3779B97F4A7C15L);
		this.violations = violations;
		this.counters = counters;
		this.preset = preset;
		this.rules = new HandlingRules(violations, this::count);
		this.volume = new InboxVolume(files.directory(), this.random, violations,
				() -> reachMoment(InboxEvent.KILL_AT_DISK_OPERATION));
		this.database = (kind != null) ? new InboxDatabase(kind, seed, this::reachStatement) : null;
		this.failovers = failsOver ? new Failovers(this.database, seed, this.messages, violations, this::count,
				this::wentBack, this::saveTables) : null;
		if (failsOver) {
			this.database.renews = seed % 2 == 0;
		}
		// Every 20th run has large payloads and a large volume, since other runs usually
		// fill the volume before the inbox reaches its maximum size.
		boolean bulky = seed % 20 == 0;
		if (bulky) {
			this.volume.enlarge();
		}
		this.deployment = new Deployment(this.random, preset, this::changed,
				(original, part) -> this.messages.forEach((message) -> message.followSplit(original, part)));
		this.largestPayload = bulky ? 60_000 : Deployment.pick(List.of(400, 4000, 12_000, 20_000), this.random);
		this.faults.percent = Deployment.pick(List.of(0, 5, 30), this.random);
		InboxSetup setup = preset ? InboxSetup.withPreset(this.random, this.largestPayload <= 400) : InboxSetup.PLAIN;
		this.setup = keeps ? setup.keeping((seed % 3 == 0) ? Duration.ofSeconds(20) : Duration.ofDays(1)) : setup;
		// An inbox is complete from its beginning only if the session is new.
		this.sessionPresent = !keeps || seed % 7 == 0;
		this.repairRules = new RepairRules(this.deployment, this.messages, this.failed, violations, this::count,
				this.volume.faults::failedReads);
		this.repairs = repairs
				? new Repairs(this, this.deployment, this.messages, this.failed, this.repairRules, violations) : null;
		this.replays = new Replays(this, this.deployment, violations, this.messages,
				() -> this.volume.faults.failedReads() > 0, this.repairRules);
		// IsolationRules are not enforced in runs with operator requests or failovers. A
		// skip or failover ends retries early, and lets an old handler call overlap later
		// ones, which those rules forbid.
		this.isolation = new IsolationRules((skips || failsOver) ? new Violations(false) : violations, this::count,
				this.clock, this.setup.maxRetries(), () -> this.volume.faults.failedReads() > 0);
		this.calls = new HandlerCalls(this, violations, this.rules, preset ? this.isolation : null, this.faults);
		this.requests = new BacklogRequests(this, this.deployment, this.rules, violations, this::messageOf);
		this.requests.erasesHandled = repairs;
		violations.trace(this.setup);
	}

	/**
	 * Plays a script with the inbox on disk, and returns the violations. Adds the events
	 * that occurred to the counters.
	 */
	static Violations play(long seed, boolean preset, List<InboxStep> script, Map<InboxEvent, Long> counters,
			boolean tracing) {
		return play(null, seed, preset, script, counters, tracing);
	}

	/**
	 * Plays a script with the inbox in the given kind of database, or on disk if
	 * {@code kind} is {@code null}.
	 */
	static Violations play(@Nullable DatabaseKind kind, long seed, boolean preset, List<InboxStep> script,
			Map<InboxEvent, Long> counters, boolean tracing) {
		Violations violations = new Violations(tracing);
		try (InboxFiles files = new InboxFiles()) {
			boolean skips = script.stream().anyMatch((step) -> step.action().isOfOperator());
			boolean failsOver = script.stream().anyMatch((step) -> step.action() == InboxStep.Action.FAIL_OVER);
			boolean repairs = script.stream()
				.anyMatch((step) -> step.action() == InboxStep.Action.REPAIR
						|| step.action() == InboxStep.Action.REDRIVE);
			boolean keeps = repairs || script.stream().anyMatch((step) -> step.action() == InboxStep.Action.REPLAY);
			InboxRun run = new InboxRun(kind, seed, preset, skips, failsOver, keeps, repairs, files, violations,
					counters);
			try {
				run.play(script);
			}
			finally {
				run.killed = true;
				run.endProcess();
			}
			if (run.database != null) {
				try (InboxDatabase database = run.database) {
					database.check(violations, run::count);
				}
			}
		}
		catch (TestAbortedException ex) {
			// The database is not installed, which skips the test and is no violation.
			throw ex;
		}
		catch (IOException | RuntimeException | AssertionError ex) {
			violations.add(ex + " at " + Arrays.stream(ex.getStackTrace()).limit(12).toList());
		}
		return violations;
	}

	private void play(List<InboxStep> script) {
		for (InboxStep step : script) {
			this.violations.trace("-- ", step.action());
			this.random = new Random(step.seed());
			observe(() -> take(step.action()));
			if (!this.violations.isEmpty()) {
				return;
			}
		}
		this.violations.trace("-- the faults end");
		observe(this::drain);
	}

	/**
	 * Runs a step. If the inbox had unhandled messages, counts once each kind of fault
	 * that occurred.
	 */
	private void observe(Runnable step) {
		boolean backlog = this.messages.stream()
			.anyMatch((message) -> !message.owedTo.isEmpty() && message.outcomes.isEmpty());
		long refusedWrites = this.volume.faults.refusedWrites();
		long failedReads = this.volume.faults.failedReads();
		long failedOperations = this.volume.failedOperations();
		step.run();
		noteIf(this.volume.faults.refusedWrites() > refusedWrites, InboxEvent.WRITE_WITHOUT_ROOM);
		noteIf(this.volume.faults.failedReads() > failedReads,
				this.readsBroken ? InboxEvent.UNREADABLE_VOLUME : InboxEvent.BAD_RANGE_READ);
		noteIf(this.volume.failedOperations() > failedOperations, InboxEvent.FAILED_VOLUME);
		if (this.process != null && this.process.reported(Reason.INBOX_BLOCKED).contains("full")) {
			InboxSnapshot inbox = this.process.router.inbox();
			this.eventsOfStep
				.add((inbox.bytes() > inbox.maxBytes() * 0.9) ? InboxEvent.INBOX_FULL : InboxEvent.VOLUME_FULL);
		}
		noteIf(this.process != null && !this.process.reported(Reason.HOLD_LIMIT).isEmpty(), InboxEvent.HOLD_LIMIT);
		noteIf(this.process != null && this.process.degradations.has(ProblemKind.RETENTION_SHORT, ""),
				InboxEvent.EVICTED);
		if (this.killed) {
			endProcess();
		}
		this.eventsOfStep.stream().filter((event) -> backlog || event.isOfReplay()).forEach(this::count);
		this.eventsOfStep.clear();
	}

	private void noteIf(boolean happened, InboxEvent event) {
		if (happened) {
			this.eventsOfStep.add(event);
		}
	}

	private void count(InboxEvent event) {
		this.counters.merge(event, 1L, Long::sum);
	}

	private void changed(InboxEvent change, DeployedHandler handler) {
		this.violations.trace(change, " of ", handler);
		if (change == InboxEvent.MERGE) {
			this.replays.routesMerged();
		}
		noteIf(this.messages.stream()
			.anyMatch((message) -> message.owedTo.contains(handler) && !message.servedDirectly.contains(handler)),
				change);
	}

	private void take(InboxStep.Action action) {
		switch (action) {
			case DEPLOY -> deploy();
			case KILL -> kill(InboxEvent.KILL_BETWEEN_STEPS);
			case KILL_LATER -> {
				boolean inHandler = this.random.nextInt(3) == 0;
				this.nextKill = inHandler ? InboxEvent.KILL_IN_HANDLER : InboxEvent.KILL_AT_DISK_OPERATION;
				this.momentsUntilKill = this.random.nextInt(inHandler ? 10 : 100);
			}
			case FILL_VOLUME -> this.volume.faults.fillUp();
			case BREAK_RANGE -> this.volume.breakRange(this.random);
			case BREAK_READS -> {
				this.readsBroken = true;
				this.volume.faults.failAllReads();
			}
			case BREAK_VOLUME -> this.volume.failSoon(this.random);
			case FAIL_STATEMENTS -> this.database.changeFailureRate();
			case BREAK_LETTERS -> this.letters.fault = this.random.nextBoolean() ? InboxEvent.LETTER_STORE_FULL
					: InboxEvent.LETTER_STORE_DOWN;
			case HEAL -> heal(this.random.nextBoolean());
			case BREAK_DEVICE -> breakTopics(Failure.UNKNOWN);
			case BREAK_TENANT -> breakTopics(Failure.OUTAGE);
			case BREAK_DEPENDENCY ->
				this.faults.breakAll((this.random.nextInt(4) == 0) ? Failure.OUTAGE : Failure.UNKNOWN);
			case MEND_HANDLERS -> this.faults.mendSome(this.random);
			default -> {
				if (start()) {
					takeInProcess(action);
				}
			}
		}
	}

	private void takeInProcess(InboxStep.Action action) {
		switch (action) {
			case PUBLISH -> publish();
			case STALL_STANDBY -> Optional.ofNullable(this.failovers).ifPresent(Failovers::stallSoon);
			case FAIL_OVER -> this.failovers.failOverSoon();
			case WORK -> runTasks(Integer.MAX_VALUE);
			case RUN_SOME_TASKS -> runTasks(1 + this.random.nextInt(6));
			case COMPLETE_CALLS -> this.calls.complete(1 + this.random.nextInt(12));
			case PASS_TIME ->
				pass((this.random.nextInt(10) == 0) ? LONG_TICKS : 1 + this.random.nextInt(4), () -> false);
			case PASS_MINUTES -> pass(this.faults.failsForAll() ? SIX_MINUTES : 1, () -> false);
			case REGISTER_AGAIN -> registerAgain();
			case SKIP -> skip();
			case DISCARD -> request(this.requests::discard);
			case MOVE -> request(this.requests::move);
			case REPLAY -> request(this.replays::request);
			case REPAIR -> this.repairs.repairAny();
			case REDRIVE -> request(this.repairs::redriveSome);
			case AWAIT_HEALTHY_KEYS -> awaitHealthyKeys();
			default -> {
				if (!this.deployment.handlers.isEmpty()) {
					DeployedHandler handler = Deployment.pick(this.deployment.handlers, this.random);
					this.process.setPaused(handler, !handler.paused);
					this.violations.trace(handler.describe());
				}
			}
		}
	}

	private void request(Runnable request) {
		request.run();
		runTasks(this.random.nextInt(8));
	}

	@Override
	public void await(CompletableFuture<?> request) {
		for (int i = 0; i < PROMPT_TASKS && !request.isDone(); i++) {
			runTasks(1);
		}
		if (!request.isDone()) {
			passUntil(LONG_TICKS, request::isDone);
		}
	}

	@Override
	public void interlude() {
		if (this.draining || this.killed || this.process == null) {
			return;
		}
		switch (this.random.nextInt(12)) {
			case 0, 1 -> publish();
			case 2 -> takeInProcess(InboxStep.Action.PASS_TIME);
			case 3, 4 -> takeInProcess(InboxStep.Action.REDRIVE);
			case 5 -> takeInProcess(InboxStep.Action.DISCARD);
			case 6 -> {
				kill(InboxEvent.KILL_BETWEEN_STEPS);
				if (this.killed) {
					endProcess();
					start();
				}
			}
			default -> runTasks(this.random.nextInt(4));
		}
	}

	/**
	 * Simulates an operator who lists a route's backlog and skips one message, often one
	 * that is in a handler. The request completes asynchronously.
	 */
	private void skip() {
		if (this.deployment.handlers.isEmpty()) {
			return;
		}
		publishSometimes();
		Router router = this.process.router;
		DeployedHandler handler = this.deployment.handlers.stream()
			.filter((busy) -> !router.backlogs().running(busy.id).isEmpty())
			.findFirst()
			.orElse(Deployment.pick(this.deployment.handlers, this.random));
		long running = router.backlogs().running(handler.id).keySet().stream().min(Long::compare).orElse(0L);
		long after = (running > 0 && this.random.nextInt(4) > 0) ? running - 1 : 0;
		int limit = (after > 0 || this.random.nextBoolean()) ? 1 : 100;
		int choice = this.random.nextInt(100);
		router.backlogs()
			.scanner()
			.page(new BacklogCursor(BacklogSelection.of(handler.id, null, null), after), limit)
			.thenAccept((page) -> {
				if (!page.messages().isEmpty()) {
					skip(router, handler, page.messages().get(choice % page.messages().size()));
				}
			});
		runTasks(this.random.nextInt(20));
	}

	private void skip(Router router, DeployedHandler handler, BacklogPage.Message listed) {
		InboxMessage message = messageOf(listed.delivery());
		this.violations.trace("skip of ", message, " for ", handler);
		this.rules.skipRequested(message);
		this.replays.removalRequested();
		router.skip(handler.id, listed.sequence()).thenAccept((result) -> {
			if (!this.killed && result instanceof SkipResult.Skipped) {
				this.violations.trace("skipped ", message);
				count(InboxEvent.SKIPPED);
				if (message.resends == 0 && !message.leftToBroker && this.volume.faults.failedReads() == 0
						&& HandlingRules.isEntitled(handler, message)) {
					message.skippedFor.add(handler);
				}
			}
		});
	}

	/**
	 * Makes the handlers fail on one random topic, or sometimes on more topics than a
	 * route can have messages in memory.
	 */
	private void breakTopics(Failure failure) {
		for (int i = (this.random.nextInt(4) == 0) ? 16 : 1; i > 0; i--) {
			String topic = Deployment.pick(Deployment.MANY_TOPICS, this.random);
			this.violations.trace(topic, " fails: ", failure);
			this.faults.breakTopic(topic, failure);
		}
	}

	/**
	 * Unregisters a random route and registers it again. The broker sends nothing in
	 * between, so the route must still get every message on its topics.
	 */
	private void registerAgain() {
		if (this.deployment.handlers.isEmpty()) {
			return;
		}
		DeployedHandler handler = Deployment.pick(this.deployment.handlers, this.random);
		this.violations.trace(handler.id, " is unregistered");
		this.connected = false;
		this.isolation.routeChanges(handler, true);
		this.rules.routesChange();
		CompletableFuture<?> removed = this.process.unregister(handler);
		// The removal takes time, since the route first retries the messages that it has
		// in memory.
		passUntil(DRAIN_TICKS, removed::isDone);
		if (!removed.isDone() && !this.killed) {
			this.violations.unless(
					this.volume.failedWrites() > 0 || this.letters.fault != null
							|| !this.process.reported(Reason.INBOX_BLOCKED).isEmpty(),
					"The removal of ", handler, " hangs");
			kill(InboxEvent.KILL_BETWEEN_STEPS);
		}
		if (!this.killed) {
			note(InboxEvent.REGISTERED_AGAIN);
			this.isolation.routeChanges(handler, false);
			this.process.declare(handler, this.calls, this::messageOf);
			runTasks(Integer.MAX_VALUE);
			this.connected = true;
		}
	}

	/**
	 * Ends the disk faults and random failures, and checks that failing keys do not hold
	 * back the messages of healthy keys.
	 */
	private void awaitHealthyKeys() {
		int percent = this.faults.percent;
		this.faults.percent = 0;
		heal(true);
		if (this.random.nextInt(4) > 0) {
			this.faults.mendDependency();
		}
		publishSometimes();
		// During an outage the route tries its keys in turn, so the wait continues as
		// long as there is progress.
		List<String> before;
		List<String> waiting = waitingOnHealthyKeys();
		do {
			before = waiting;
			passUntil(DRAIN_TICKS, () -> waitingOnHealthyKeys().isEmpty());
			waiting = waitingOnHealthyKeys();
		}
		while (!this.killed && !waiting.isEmpty() && !waiting.equals(before));
		this.faults.percent = percent;
		if (!this.killed && !isRewriteBlocked() && this.process.reported(Reason.HOLD_LIMIT).isEmpty()) {
			count(InboxEvent.HEALTHY_KEYS_CHECKED);
			this.violations.unless(waiting.isEmpty(), "Held back: ", waiting, ", ",
					this.process.degradations.current());
		}
	}

	/**
	 * Lists the unhandled messages that no failure explains. Routes with
	 * {@code OnFailure.REDELIVER} are left out: their failed messages count towards the
	 * route's limit of messages in memory, and so may hold back healthy keys.
	 */
	private List<String> waitingOnHealthyKeys() {
		return this.deployment.handlers.stream()
			.filter((handler) -> !handler.paused && !handler.redelivers)
			.flatMap((handler) -> this.messages.stream()
				.filter((message) -> isAwaitedBy(handler, message) && this.faults.lastingFailure(message) == null
						&& !this.isolation.isBehindLastingFailure(handler, message, this.faults)
						&& !mayFollowRepeatedFailure(handler, message))
				.map((message) -> message + " for " + handler))
			.toList();
	}

	/**
	 * Whether the message may wait behind an earlier message that fails again. A failover
	 * can repeat a message whose dead letter was already stored.
	 */
	private boolean mayFollowRepeatedFailure(DeployedHandler handler, InboxMessage message) {
		return this.failovers != null && this.messages.subList(0, message.number)
			.stream()
			.anyMatch((earlier) -> handler.subscribes(earlier.topic) && earlier.servedDirectly.contains(handler)
					&& this.faults.lastingFailure(earlier) != null);
	}

	private boolean isAwaitedBy(DeployedHandler handler, InboxMessage message) {
		boolean mayBeGone = this.qos0.mayBeDropped(message) || this.volume.endangered.contains(message.number);
		return !mayBeGone && HandlingRules.isEntitled(handler, message) && !message.servedDirectly.contains(handler);
	}

	/**
	 * Repairs the dead-letter store and the volume. Unreadable byte ranges stay, unless
	 * {@code badRanges} is set or the whole volume was unreadable.
	 */
	private void heal(boolean badRanges) {
		this.letters.fault = null;
		this.volume.recover();
		if (badRanges || this.readsBroken) {
			this.violations.trace("all bytes can be read");
			this.volume.heal();
			this.readsBroken = false;
		}
	}

	private void publish() {
		for (int i = 1 + this.random.nextInt(20); i > 0; i--) {
			String topic = Deployment.pick(this.preset ? Deployment.MANY_TOPICS : Deployment.TOPICS, this.random);
			int qos = (this.preset && this.random.nextInt(3) == 0) ? 0 : 1;
			InboxMessage message = new InboxMessage(this.messages.size(), topic, qos,
					this.random.nextInt(this.largestPayload));
			if (this.preset && this.random.nextInt(40) == 0) {
				this.faults.breakMessage(message, this.random.nextBoolean() ? Failure.UNKNOWN : Failure.NOT_RETRYABLE);
			}
			if ((this.preset || this.repairs != null) && this.random.nextInt(20) == 0) {
				message.expireSoon(this.clock.now());
			}
			this.messages.add(message);
			this.queued.add(message);
		}
		runTasks(this.random.nextBoolean() ? Integer.MAX_VALUE : this.random.nextInt(6));
	}

	/**
	 * Delivers queued messages up to the Receive Maximum. Messages that match no route
	 * are left out, since {@link RandomLivesTests} covers them.
	 */
	private void send() {
		while (this.connected && this.inFlight.size() < InboxProcess.WINDOW && !this.queued.isEmpty()) {
			InboxMessage message = this.queued.remove();
			if (this.deployment.subscribers(message.topic).isEmpty()) {
				continue;
			}
			if (!message.sent) {
				message.firstProcess = this.processNumber;
			}
			if (this.setup.retention() != null) {
				message.arrivesAt(this.clock.now());
			}
			if (message.qos == 0) {
				this.violations.trace("sent ", message);
				this.qos0.sent(message);
				this.process.receive(message.send(), 0);
			}
			else {
				message.postponed = this.failovers != null && this.failovers.suspend();
				this.inFlight.put(message.number + 1, message);
				this.process.receive(message.send(), message.number + 1);
			}
		}
	}

	private void acknowledged(int packetId) {
		if (!this.killed) {
			InboxMessage message = this.inFlight.remove(packetId);
			this.violations.trace("acknowledged ", message);
			owe(message);
			this.acknowledged++;
			count(InboxEvent.ACKNOWLEDGED);
		}
	}

	private void owe(InboxMessage message) {
		if (!message.expires()) {
			message.owedTo.addAll(this.deployment.subscribers(message.topic));
		}
		message.deployment = this.deployment.number;
		message.stored = true;
	}

	private void confirmQos0(InboxProcess receiver) {
		for (InboxMessage message : this.qos0.confirm(receiver.dropped())) {
			owe(message);
			count(InboxEvent.QOS_0_STORED);
		}
	}

	private InboxMessage messageOf(MqttDelivery delivery) {
		InboxMessage message = this.messages.get(InboxMessage.numberOf(delivery));
		if (FailedMessages.isSourceOf(delivery)) {
			InboxMessage stored = message.replayedBy(InboxMessage.FROM_STORE);
			stored.firstProcess = this.processNumber;
			return stored;
		}
		long replay = StoredDelivery.of(delivery).replay();
		return (replay != 0) ? message.replayedBy(replay) : message;
	}

	@Override
	public Replays replays() {
		return this.replays;
	}

	@Override
	public InboxProcess process() {
		return this.process;
	}

	@Override
	public Random random() {
		return this.random;
	}

	@Override
	public boolean isKilled() {
		return this.killed;
	}

	@Override
	public boolean mayWait(InboxMessage message) {
		return message.firstProcess == this.processNumber;
	}

	@Override
	public void reachEndOfCall() {
		reachMoment(InboxEvent.KILL_IN_HANDLER);
	}

	@Override
	public void note(InboxEvent event) {
		this.eventsOfStep.add(event);
	}

	private void addLetter(DeadLetter letter) {
		if (!this.killed) {
			this.failed.addLetter(letter);
			keep(letter);
		}
	}

	private void addRetry(DeadLetter message) {
		this.violations.trace("a retry is stored");
		note(InboxEvent.RETRY_STORED);
		keep(message);
	}

	private Runnable saveTables() {
		return this.repairRules.save();
	}

	private void keep(DeadLetter letter) {
		InboxMessage message = messageOf(letter.delivery());
		this.violations.trace("dead letter ", letter.metadata().code(), " of ", letter.metadata().route(), ": ",
				message);
		Set<DeployedHandler> lineage = Set.copyOf(this.deployment.lineageOf(letter.metadata().route()));
		this.replays.givenUp(lineage, letter.metadata().route(), message, message.replay);
		if (message.replay != 0) {
			return;
		}
		message.outcomes.add(lineage);
		if (letter.metadata().code() == DeadLetterCode.ROUTE_MISSING) {
			count(InboxEvent.STRANDED);
		}
		else {
			message.servedDirectly.addAll(lineage);
		}
		if (this.preset && letter.metadata().code() == DeadLetterCode.HANDLER_FAILED) {
			this.isolation.givenUp(lineage, message);
		}
	}

	private void runTasks(int limit) {
		for (int i = 0; i < limit && !this.killed; i++) {
			send();
			if (this.database != null) {
				this.database.mayWriteBack();
			}
			recover(false);
			if (!this.process.runTask(this.random) && !recover(true)) {
				idle();
				return;
			}
			if (i == ENDLESS) {
				throw new AssertionError("The process spins without time passing");
			}
		}
	}

	private boolean recover(boolean idle) {
		return this.failovers != null && !this.killed && this.failovers.advance(idle);
	}

	private boolean isUnrecovered() {
		return this.failovers != null && this.failovers.isUnrecovered();
	}

	private void wentBack() {
		this.rules.wentBack();
		this.replays.wentBack();
		if (this.repairs != null) {
			// A redrive, a stored retry or a skipped call outlasts the inbox.
			this.calls.failOpenCalls();
		}
		this.calls.processEnded();
		// The failover may have undone a skip or discard.
		this.messages.forEach((message) -> message.skippedFor.clear());
		// Unacknowledged messages may be stored twice, since their write may have
		// committed although its response was lost.
		this.inFlight.values().stream().filter((message) -> !message.postponed).forEach((message) -> message.resends++);
	}

	private void reachStatement() {
		if (this.failovers != null && !this.killed) {
			this.failovers.reachStatement();
		}
		reachMoment(InboxEvent.KILL_AT_DISK_OPERATION);
	}

	/**
	 * Called when a waiting handler finds that the process no longer holds its lease.
	 * Stops the router, unless a recovery from a failover follows.
	 */
	private void tenureEnded(Router router) {
		if (this.failovers == null || this.killed || !this.failovers.suspend()) {
			router.stop();
		}
	}

	private void idle() {
		if (!this.calls.isBusy()) {
			this.rules.idle();
		}
		boolean writes = this.healthyTicks >= 0 && this.volume.failedWrites() == this.failedWrites;
		if (this.preset && writes && !isUnrecovered() && this.process.reported(Reason.INBOX_BLOCKED).isEmpty()) {
			confirmQos0(this.process);
		}
	}

	private void tick() {
		int parts = this.process.hasWaitingThreads() ? PARTS_OF_TICK : 1;
		for (int i = 0; i < parts && !this.killed; i++) {
			this.process.loop.advance(TICK.dividedBy(parts));
			runTasks(Integer.MAX_VALUE);
		}
	}

	private void pass(int ticks, BooleanSupplier enough) {
		runTasks(Integer.MAX_VALUE);
		for (int i = 0; i < ticks && !this.killed && !enough.getAsBoolean(); i++) {
			int handled = this.rules.recentSuccesses();
			tick();
			noteFailedWrites();
			this.healthyTicks++;
			if (!this.killed && this.healthyTicks >= TICKS_TO_RECOVER && handled == this.rules.recentSuccesses()) {
				this.rules.checkpointed();
			}
		}
	}

	private void noteFailedWrites() {
		if (this.volume.failedWrites() > this.failedWrites) {
			this.failedWrites = this.volume.failedWrites();
			this.healthyTicks = -1;
			this.rules.journalFailed();
		}
	}

	/** Counts down to the scheduled kill, and returns whether the process is dead. */
	private boolean reachMoment(InboxEvent moment) {
		if (!this.killed && moment == this.nextKill && this.momentsUntilKill >= 0 && this.momentsUntilKill-- == 0) {
			kill(this.connected ? moment : InboxEvent.KILL_DURING_START_OR_STOP);
		}
		return this.killed;
	}

	private void kill(InboxEvent moment) {
		if (this.process != null && !isUnrecovered()) {
			this.violations.trace(moment, ": ", this.volume);
			this.killed = true;
			this.eventsOfStep.add(moment);
			if (this.database != null) {
				this.database.takeLease();
				// In a database, the journal of handled messages is written with a delay,
				// so a kill may repeat recent calls.
				this.rules.journalFailed();
			}
			crashed();
		}
	}

	private void crashed() {
		noteFailedWrites();
		this.rules.crashed();
		this.replays.mayRepeat();
		this.inFlight.values().forEach((message) -> message.resends++);
	}

	private void endProcess() {
		if (this.process != null) {
			this.connected = false;
			this.process.close();
			this.process = null;
		}
		leads(null);
		this.killed = false;
		this.calls.processEnded();
		this.inFlight.descendingMap().values().forEach(this.queued::addFirst);
		this.inFlight.clear();
	}

	private void leads(@Nullable InboxProcess leader) {
		if (this.failovers != null) {
			this.failovers.leads(leader);
		}
	}

	/** Starts a process unless one is running, and returns whether one runs now. */
	private boolean start() {
		if (this.process != null) {
			return true;
		}
		this.violations.trace("start of ", this.deployment, " on ", this.volume);
		this.rules.processStarts();
		this.isolation.processStarts(this.deployment.handlers);
		this.qos0.processStarts();
		this.processNumber++;
		this.healthyTicks = 0;
		if (this.setup.retention() != null) {
			// The inbox relies on a start taking longer than a millisecond.
			this.clock.advance(Duration.ofMillis(2));
		}
		if (this.repairs != null) {
			this.deployment.handlers.forEach((handler) -> handler.retriesLater = handler.id.hashCode() % 2 == 0);
		}
		this.process = new InboxProcess(this.clock, this.letters, this.setup,
				(this.repairs != null) ? this.failed : null);
		this.process.sessionPresent = this.sessionPresent;
		long failedReads = this.volume.faults.failedReads();
		long failedOperations = this.volume.failedOperations();
		try {
			Router router = this.process.router;
			Path directory = (this.database != null) ? this.database.lead(() -> tenureEnded(router))
					: this.volume.directory;
			this.process.start(directory, this.deployment, this.calls, this::messageOf, this::acknowledged);
			this.connected = true;
			this.sessionPresent = true;
			leads(this.process);
		}
		catch (StoreException | UncheckedIOException ex) {
			this.violations.trace("refused: ", ex.getMessage());
			boolean unreadable = this.volume.faults.failedReads() > failedReads
					|| this.volume.failedOperations() > failedOperations;
			this.violations.unless(this.killed || unreadable, "The start fails on a readable volume: ", ex);
			noteIf(!this.killed, InboxEvent.REFUSED_START);
			endProcess();
		}
		if (this.volume.faults.failedReads() > failedReads) {
			this.rules.replayFailed();
		}
		noteFailedWrites();
		return this.connected && !this.killed;
	}

	private void deploy() {
		if (this.process != null && this.random.nextInt(4) == 0 && !isUnrecovered()) {
			kill(InboxEvent.KILL_BETWEEN_STEPS);
		}
		else if (this.process != null) {
			stop();
		}
		endProcess();
		this.deployment.advance(this.random);
		start();
	}

	private void stop() {
		long refusedWrites = this.volume.faults.refusedWrites();
		long failedOperations = this.volume.failedOperations();
		if (this.preset) {
			windDownWhileReceiving();
		}
		else {
			this.connected = false;
			this.process.quiesce();
			finishCalls(this.process.router::isIdle);
		}
		if (this.killed) {
			return;
		}
		InboxProcess stopped = this.process;
		stopped.close();
		if (this.failovers != null && !this.killed) {
			this.failovers.finishStop();
		}
		this.process = null;
		if (this.killed) {
			return;
		}
		if (this.volume.failedOperations() > failedOperations) {
			// A stop on a failed volume can record nothing, so it looks like a crash to
			// the next start.
			this.eventsOfStep.add(InboxEvent.STOP_ON_FAILED_VOLUME);
			crashed();
		}
		else {
			this.eventsOfStep.add(InboxEvent.ORDERLY_STOP);
			confirmQos0(stopped);
			noteFailedWrites();
			if (this.volume.faults.refusedWrites() > refusedWrites && this.volume.hasJournal()) {
				this.rules.stoppedWithJournal();
				this.replays.mayRepeat();
			}
			else {
				this.rules.checkpointed();
			}
		}
	}

	/**
	 * Stops as a closing application does, first the handlers and then the receiving,
	 * with traffic between the steps.
	 */
	private void windDownWhileReceiving() {
		Router router = this.process.router;
		int acknowledged = this.acknowledged;
		router.finishHandlers();
		publishSometimes();
		finishCalls(router::areHandlersIdle);
		router.interruptHandlers();
		publishSometimes();
		this.connected = false;
		router.closeIntake();
		pass(10, router::isIntakeIdle);
		noteIf(this.acknowledged > acknowledged, InboxEvent.RECEIVED_WHILE_STOPPING);
		// The order of unacknowledged messages is no longer checked. A stopping process
		// leaves them for the broker to redeliver, but still stores later QoS 0 messages,
		// which overtake them.
		this.inFlight.values().forEach((message) -> message.leftToBroker = true);
	}

	private void publishSometimes() {
		if (this.random.nextBoolean()) {
			publish();
		}
	}

	private void finishCalls(BooleanSupplier idle) {
		pass(20, () -> {
			this.calls.complete(Integer.MAX_VALUE);
			runTasks(Integer.MAX_VALUE);
			return idle.getAsBoolean();
		});
	}

	private void drain() {
		this.draining = true;
		this.momentsUntilKill = -1;
		this.faults.end();
		Optional.ofNullable(this.failovers).ifPresent(Failovers::end);
		heal(false);
		// First drains with the unreadable byte ranges still in place. That start may
		// fail if they cover a whole file that the inbox needs.
		if (start()) {
			this.deployment.handlers.forEach((handler) -> this.process.setPaused(handler, false));
			passUntil(LONG_TICKS, this::isDrained);
		}
		heal(true);
		if (!start()) {
			return;
		}
		this.deployment.handlers.forEach((handler) -> this.process.setPaused(handler, false));
		passUntil(DRAIN_TICKS, () -> (isDrained() && !isRewriteBlocked()) || needsLargerVolume());
		if (needsLargerVolume()) {
			count(InboxEvent.VOLUME_ENLARGED);
			this.volume.enlarge();
		}
		if (this.setup.retention() != null) {
			stopStrandedReplays();
		}
		require(this.requests::haveEnded, "A discard or move does not end");
		require(this::isDrained, "The backlogs do not drain");
		require(() -> stranded().equals(this.process.reported(Reason.INBOX_STRANDED)),
				"The stranded backlogs are not those reported");

		this.violations.trace("-- an operator gives up what is stranded, and removes damaged copies");
		stranded().forEach(this.process.router::deadLetterBacklog);
		require(() -> {
			answerDamageReport();
			return isDrained() && stranded().isEmpty() && this.queued.isEmpty() && this.inFlight.isEmpty()
					&& !hasProblems();
		}, "The problems do not clear");
		this.messages.stream()
			.filter((message) -> !HandlingRules.isAccountedFor(message))
			.forEach(this.requests::creditMoves);
		this.messages.stream().filter((message) -> !HandlingRules.isAccountedFor(message)).forEach(this::checkLoss);
		if (this.setup.retention() != null && this.violations.isEmpty()) {
			this.replays.checkTotals();
			this.deployment.handlers.forEach((this.repairs != null) ? this::repairAll : this::replayAll);
		}
		if (this.repairs != null && this.violations.isEmpty()) {
			this.repairs.redriveAll();
			checkRows();
		}
	}

	private void repairAll(DeployedHandler handler) {
		checkRows();
		this.repairs.repairAll(handler);
		checkRows();
	}

	private void checkRows() {
		require(() -> this.requests.haveEnded() && isDrained() && !this.failed.hasRetries()
				&& !this.repairs.isRedriving(), "A replay, redrive or stored retry does not end");
		this.repairRules.check();
	}

	private void stopStrandedReplays() {
		stranded().forEach((route) -> {
			this.replays.removalRequested();
			this.process.router.backlogs().stopReplay(route);
		});
	}

	private void replayAll(DeployedHandler handler) {
		this.replays.begin(handler);
		runTasks(Integer.MAX_VALUE);
		Instant oldestKept = this.process.router.inbox().oldestKept();
		require(() -> this.requests.haveEnded() && isDrained(), "The last replay does not end");
		this.replays.checkLast(handler, oldestKept);
	}

	/**
	 * Whether the session still reports a problem. {@code REDELIVERY_REPEATS} is ignored
	 * in runs with expiring messages, since it takes minutes to clear if the redelivered
	 * message has expired.
	 */
	private boolean hasProblems() {
		boolean expiry = this.messages.stream().anyMatch(InboxMessage::expires);
		return this.process.degradations.current()
			.stream()
			.anyMatch((problem) -> !expiry || problem.reason() != Reason.REDELIVERY_REPEATS);
	}

	private void answerDamageReport() {
		if (!this.process.reported(Reason.INBOX_DAMAGED).isEmpty()) {
			this.violations.unless(this.volume.faults.failedReads() > 0, "Damage without a failed read");
			this.damageReported = true;
			this.eventsOfStep.add(InboxEvent.DAMAGE_REPORTED);
			this.volume.removeDamagedCopies();
		}
	}

	private void checkLoss(InboxMessage message) {
		boolean damaged = this.damageReported && this.volume.endangered.contains(message.number);
		if (!damaged && this.qos0.explainsLossOf(message)) {
			count(InboxEvent.QOS_0_DROPPED);
			return;
		}
		count(InboxEvent.LOST_WITH_DAMAGE_REPORT);
		this.violations.unless(damaged, "Lost: ", message, " was owed to ", message.owedTo, " and went to ",
				message.outcomes);
	}

	private boolean isRewriteBlocked() {
		List<String> blocked = this.process.reported(Reason.INBOX_BLOCKED);
		return blocked.contains("sorted") || blocked.contains("repaired");
	}

	/**
	 * Whether the inbox lacks the space to copy a segment file, which it does to repair
	 * the file or to hand a backlog to another route.
	 */
	private boolean needsLargerVolume() {
		return isRewriteBlocked() && !this.volume.hasRoomForSegment();
	}

	/**
	 * Whether all messages are handled, apart from stranded backlogs. The broker may
	 * still have messages only if stranded backlogs or damaged files block the inbox.
	 */
	private boolean isDrained() {
		InboxSnapshot inbox = this.process.router.inbox();
		boolean read = inbox.unrouted() == 0 && inbox.routes().size() == stranded().size();
		boolean needsOperator = !stranded().isEmpty() || !this.process.reported(Reason.INBOX_DAMAGED).isEmpty();
		boolean blocked = needsOperator && !this.process.reported(Reason.INBOX_BLOCKED).isEmpty();
		return read && !this.calls.hasOpenFutures() && (blocked || (this.queued.isEmpty() && this.inFlight.isEmpty()));
	}

	private List<String> stranded() {
		return this.process.router.inbox()
			.routes()
			.entrySet()
			.stream()
			.filter((backlog) -> backlog.getValue().missing())
			.map(Map.Entry::getKey)
			.sorted()
			.toList();
	}

	private void passUntil(int ticks, BooleanSupplier condition) {
		int[] calmTicks = { 0 };
		pass(ticks, () -> {
			while (!this.killed && this.calls.hasOpenFutures()) {
				this.calls.complete(Integer.MAX_VALUE);
				runTasks(Integer.MAX_VALUE);
			}
			calmTicks[0] = condition.getAsBoolean() ? calmTicks[0] + 1 : 0;
			return calmTicks[0] > 1;
		});
	}

	private void require(BooleanSupplier condition, String problem) {
		passUntil(DRAIN_TICKS, condition);
		if (!condition.getAsBoolean()) {
			this.violations.add(problem + ": " + this.process.router.inbox() + ", " + this.inFlight.size()
					+ " in flight, " + this.process.degradations.current() + ", " + this.volume);
		}
	}

}
