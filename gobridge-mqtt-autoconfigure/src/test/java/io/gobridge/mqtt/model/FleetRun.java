package io.gobridge.mqtt.model;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.model.FleetMessage.Kind;
import io.gobridge.mqtt.model.FleetSetup.Handler;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.SteppedClock;
import org.jspecify.annotations.Nullable;

import static io.gobridge.mqtt.model.Deployment.pick;

/**
 * Plays a script of {@link FleetStep steps}, in which simulated devices send good and bad
 * messages to one route that keeps dead letters. The clock jumps from one event to the
 * next, so every wait has its exact length.
 * <p>
 * The route must tell runs of consecutive bad messages from an outage. {@link WaitRules}
 * checks how long good messages wait, and {@link FleetOutage} how many dead letters an
 * outage causes.
 */
final class FleetRun {

	private static final String ROUTE = "readings";

	private static final String FILTER = "s/+";

	private static final long SECOND = Duration.ofSeconds(1).toNanos();

	private static final Duration BLAME = Duration.ofHours(1);

	private static final int ENDLESS = 500_000;

	private final FleetSetup setup;

	private final InboxFiles files;

	private final Violations violations;

	private final Map<FleetEvent, Long> counters;

	private final SteppedClock clock = new SteppedClock();

	private final WaitRules waits;

	private final List<FleetMessage> messages = new ArrayList<>();

	private final Queue<Planned> planned = new PriorityQueue<>(
			Comparator.comparingLong(Planned::time).thenComparingInt(Planned::place));

	/** The queue of the broker. */
	private final Queue<FleetMessage> queued = new ArrayDeque<>();

	/** Decides the order of tasks, and how a batch fails. */
	private final Random turns;

	private int places;

	private int inFlight;

	private int open;

	private InboxProcess process;

	private boolean connected;

	private @Nullable FleetOutage outage;

	/**
	 * When the handler last threw the exception of bad messages and outages in this
	 * process.
	 */
	private @Nullable Long lastFailure;

	private FleetRun(long seed, FleetSetup setup, InboxFiles files, Violations violations,
			Map<FleetEvent, Long> counters) {
		this.turns = new Random(seed);
		this.setup = setup;
		this.files = files;
		this.violations = violations;
		this.counters = counters;
		this.waits = new WaitRules(setup, this.clock, violations, this::count);
	}

	/**
	 * Plays a script and returns the violations. Adds the events that occurred to the
	 * counters.
	 */
	static Violations play(long seed, FleetSetup setup, List<FleetStep> script, Map<FleetEvent, Long> counters,
			boolean tracing) {
		Violations violations = new Violations(tracing);
		violations.trace(setup);
		try (InboxFiles files = new InboxFiles()) {
			FleetRun run = new FleetRun(seed, setup, files, violations, counters);
			run.start();
			try {
				run.play(script);
			}
			finally {
				run.process.close();
			}
		}
		catch (RuntimeException | AssertionError ex) {
			violations.add(ex + " at " + Arrays.stream(ex.getStackTrace()).limit(12).toList());
		}
		return violations;
	}

	private void play(List<FleetStep> script) {
		for (FleetStep step : script) {
			if (this.violations.isEmpty()) {
				trace("-- ", step.action());
				take(step.action(), new Random(step.seed()));
			}
		}
		trace("-- the script ends", "");
		drain();
	}

	private void take(FleetStep.Action action, Random random) {
		long interval = this.setup.interval().toNanos();
		switch (action) {
			case RUNS -> {
				planRuns(random, pick(List.of(0L, SECOND / 100, SECOND / 5, SECOND, interval / 4), random));
				pass(pick(List.of(0L, SECOND, interval / 2, interval), random));
			}
			case BACKLOG_OF_RUNS -> {
				for (int i = 2 + random.nextInt(2); i > 0; i--) {
					planRuns(random, 0);
				}
				pass(0);
			}
			case READINGS -> {
				planGood(random, 80, 1 + random.nextInt(3), pick(List.of(0L, SECOND), random));
				pass(SECOND);
			}
			case HEARTBEATS -> planGood(random, 20, 8, interval / 4);
			case PASS_TIME -> pass((long) (random.nextDouble() * 1.2 * interval));
			case AWAIT_GOOD_MESSAGES -> awaitGoodMessages();
			case PASS_AN_HOUR -> {
				awaitGoodMessages();
				while (this.waits.isInCall() && this.violations.isEmpty()) {
					pass(SECOND / 20);
				}
				// Skips the hour in one jump, since simulating each timer tick of the
				// outage probes would take most of the test's time.
				this.clock.advance(BLAME.plusMinutes(1));
				pass(0);
			}
			case RESTART -> restart(random.nextInt(3) * interval / 2);
			case PAUSE -> {
				this.waits.suspend();
				this.process.setPaused(ROUTE, true);
				pass((long) (random.nextDouble() * 1.2 * interval));
				this.process.setPaused(ROUTE, false);
				this.waits.resume();
			}
			case OUTAGE -> passOutage(random, 0);
			case OUTAGE_WITH_LUCKY_CALL -> passOutage(random, 1 + random.nextInt(WaitRules.RUN));
		}
	}

	/**
	 * Schedules for each device a run of bad messages, usually followed by good ones. The
	 * last devices may be left out, so that they send only good messages.
	 */
	private void planRuns(Random random, long period) {
		int devices = this.setup.keys() - pick(List.of(0, 0, 1, this.setup.keys() / 4), random);
		int longest = pick(List.of(1, 2, 2, 3, 5, 8, 8), random);
		boolean equal = random.nextBoolean();
		int silent = pick(List.of(0, 0, 0, 30, 90), random);
		int ownFaults = pick(List.of(0, 0, 10), random);
		for (int key = 0; key < devices; key++) {
			long time = (long) (random.nextDouble() * period);
			int bad = equal ? longest : random.nextInt(longest + 1);
			int good = (random.nextInt(100) < silent) ? 0 : 1 + random.nextInt(2);
			for (int i = 0; i < bad + good; i++, time += period) {
				if (random.nextInt(100) < ownFaults) {
					plan(time, key, Kind.OWN_FAULT);
				}
				plan(time, key, (i < bad) ? Kind.BAD : Kind.GOOD);
			}
		}
	}

	/**
	 * Schedules good messages from the given percentage of the devices, taking those with
	 * the highest numbers.
	 */
	private void planGood(Random random, int percent, int each, long period) {
		for (int key = this.setup.keys() * (100 - percent) / 100; key < this.setup.keys(); key++) {
			long first = (long) (random.nextDouble() * period);
			for (int i = 0; i < each; i++) {
				plan(first + i * period, key, Kind.GOOD);
			}
		}
	}

	private void plan(long delay, int key, Kind kind) {
		plan(delay, () -> publish(key, kind));
	}

	private void plan(long delay, Runnable action) {
		this.planned.add(new Planned(this.clock.nanoTime() + delay, this.places++, action));
	}

	private void publish(int key, Kind kind) {
		if (kind != Kind.BAD || !this.waits.hasFullRun(key)) {
			FleetMessage message = new FleetMessage(this.messages.size(), key, kind);
			trace("   published ", message);
			this.messages.add(message);
			this.open++;
			this.queued.add(message);
			this.waits.arrives(message);
		}
	}

	/**
	 * Simulates an outage while the devices send good messages in turn. Each device sends
	 * more messages than may become dead letters, so that the route stays busy.
	 * @param lucky which message, counted from 1, succeeds despite the outage once the
	 * route tests it, or 0 for none
	 */
	private void passOutage(Random random, int lucky) {
		drain();
		long interval = this.setup.interval().toNanos();
		long length = (long) ((((lucky > 0) ? 1.6 : 0.3) + 2 * random.nextDouble()) * interval);
		boolean mayBeBlamed = this.lastFailure != null && this.clock.nanoTime() - this.lastFailure <= BLAME.toNanos();
		int rounds = 11 + (mayBeBlamed ? 9 : 0) + ((lucky > 0) ? 9 : 0) + random.nextInt(4);
		long period = Math.min(length, interval) / rounds / pick(List.of(1, 1, 10), random);
		for (int i = 0; i < rounds * this.setup.keys(); i++) {
			plan(i * period / this.setup.keys(), i % this.setup.keys(), Kind.GOOD);
		}
		this.waits.suspend();
		this.outage = new FleetOutage(this.setup, this.clock, this.violations, this::count, mayBeBlamed, lucky);
		pass(length);
		trace("-- the outage ends", "");
		this.outage = null;
		this.waits.resume();
	}

	private void awaitGoodMessages() {
		passUntil(() -> this.planned.isEmpty() && !this.waits.hasGoodMessages());
	}

	/**
	 * Has every device send a good message, and checks that all bad messages then end as
	 * dead letters.
	 */
	private void drain() {
		awaitGoodMessages();
		// Repeats, since with asynchronous handlers a good message may overtake the bad
		// ones. Without a good message behind them, the route cannot tell them from an
		// outage.
		for (int round = 0; round < 100 && (round == 0 || this.open > 0) && this.violations.isEmpty(); round++) {
			for (int key = 0; key < this.setup.keys(); key++) {
				publish(key, Kind.GOOD);
			}
			awaitGoodMessages();
			long end = this.clock.nanoTime() + this.setup.interval().toNanos();
			passUntil(() -> this.open == 0 || this.clock.nanoTime() > end);
		}
		this.violations.unless(this.open == 0 || !this.violations.isEmpty(), "No dead letter: ",
				this.messages.stream().filter((message) -> !message.ended).toList());
	}

	private void start() {
		this.process = new InboxProcess(this.clock, new FailingLetterStore(this::keep, (event) -> {
		}), new InboxSetup(true, this.setup.maxRetries(), false), this.setup.window(), this.setup.firstPause(),
				new RouterSettings.Outages(OnOutage.DEFAULT, List.of(), RouterSettings.Outages.DEFAULT.timeout(),
						this.setup.interval(), false));
		this.process.start(this.files.directory(), define(), FILTER, (packetId) -> this.inFlight--);
		this.connected = true;
		this.lastFailure = null;
	}

	private void restart(long downtime) {
		this.waits.suspend();
		Router router = this.process.router;
		router.finishHandlers();
		passUntil(router::areHandlersIdle);
		router.interruptHandlers();
		this.connected = false;
		router.closeIntake();
		passUntil(router::isIntakeIdle);
		this.process.close();
		pass(downtime);
		start();
		this.waits.resume();
	}

	private void passUntil(BooleanSupplier condition) {
		long end = this.clock.nanoTime() + Duration.ofDays(1).toNanos();
		pass(0);
		while (this.violations.isEmpty() && !condition.getAsBoolean()) {
			pass(SECOND);
			this.waits.checkAll();
			this.violations.unless(this.clock.nanoTime() < end, "The run does not end");
		}
	}

	private void pass(long nanos) {
		long end = this.clock.nanoTime() + nanos;
		runTasks();
		while (this.clock.nanoTime() < end && this.violations.isEmpty()) {
			long next = this.planned.isEmpty() ? end : Math.min(end, this.planned.element().time());
			this.clock.advance(Duration.ofNanos(this.process.nextEventBefore(next) - this.clock.nanoTime()));
			runTasks();
		}
	}

	private void runTasks() {
		for (int tasks = 0; tasks < ENDLESS; tasks++) {
			while (!this.planned.isEmpty() && this.planned.element().time() <= this.clock.nanoTime()) {
				this.planned.remove().action().run();
			}
			while (this.connected && this.inFlight < this.setup.window() && !this.queued.isEmpty()) {
				FleetMessage message = this.queued.remove();
				this.inFlight++;
				this.process.receive(message.deliver(this.clock.now()), message.number + 1);
			}
			if (!this.process.runTask(this.turns)) {
				return;
			}
		}
		throw new AssertionError("The process spins without time passing");
	}

	private MqttRouteDefinition define() {
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder(ROUTE)
			.topic(FILTER)
			.concurrency(this.setup.concurrency())
			.awaitCompletion(this.setup.handler() == Handler.AWAITED_FUTURE);
		return (switch (this.setup.handler()) {
			case PLAIN -> route.handler((delivery) -> call(List.of(messageOf(delivery))));
			case BATCH -> route.batchSize(5).batchTimeout(FleetSetup.BATCH_TIMEOUT).asyncHandler(new Batches());
			case MANUAL -> route.ackMode(AckMode.MANUAL).asyncHandler(this::callAndSettle);
			case LATE_MANUAL -> route.ackMode(AckMode.MANUAL).asyncHandler(this::settleLater);
			case AWAITED_FUTURE, FUTURE -> route.asyncHandler((delivery, none) -> beginFuture(messageOf(delivery)));
		}).build();
	}

	private @Nullable CompletionStage<?> callAndSettle(MqttDelivery delivery, Acknowledgment acknowledgment) {
		call(List.of(messageOf(delivery)));
		acknowledgment.acknowledge();
		return null;
	}

	private @Nullable CompletionStage<?> settleLater(MqttDelivery delivery, Acknowledgment acknowledgment) {
		beginFuture(messageOf(delivery))
			.handle((none, failure) -> (failure != null) ? acknowledgment.fail(failure) : acknowledgment.acknowledge());
		return null;
	}

	/**
	 * Simulates a handler call. A failing batch either reports the index of its failing
	 * message, or fails as a whole without handling any.
	 */
	private void call(List<FleetMessage> batch) {
		Duration length = begin(batch);
		if (!length.isZero()) {
			this.process.sleep(length);
		}
		this.waits.callsChange(-1);
		int good = 0;
		while (good < batch.size() && succeeds(batch.get(good), batch.size() == 1)) {
			good++;
		}
		boolean named = good < batch.size() && batch.size() > 1 && this.turns.nextBoolean();
		if (good == batch.size() || named) {
			batch.subList(0, good).forEach(this::handled);
		}
		if (good < batch.size()) {
			RuntimeException failure = fail(batch.get(good), named || batch.size() == 1);
			throw named ? new MqttBatchException(good, failure) : failure;
		}
	}

	private CompletionStage<?> beginFuture(FleetMessage message) {
		CompletableFuture<@Nullable Void> result = this.process.newFuture();
		plan(begin(List.of(message)).toNanos(), () -> {
			this.waits.callsChange(-1);
			if (succeeds(message, true)) {
				handled(message);
				result.complete(null);
			}
			else {
				result.completeExceptionally(fail(message, true));
			}
		});
		return result;
	}

	/** Records the start of a handler call, and returns how long the call takes. */
	private Duration begin(List<FleetMessage> batch) {
		for (FleetMessage message : batch) {
			this.violations.unless(!message.ended && !message.passed, "Order: ", message,
					" is tried after its end, or after a later message of its key");
		}
		this.waits.callsChange(1);
		boolean fails = this.outage != null || batch.stream().anyMatch((message) -> message.kind == Kind.BAD);
		return fails ? this.setup.failedCall() : this.setup.call();
	}

	private boolean succeeds(FleetMessage message, boolean alone) {
		return message.kind == Kind.GOOD && (this.outage == null || (alone && this.outage.spares(message)));
	}

	/**
	 * Records a failure and returns its exception. Bad messages and outages use the same
	 * line of code, since the engine tells causes apart by exception class and line.
	 * @param known whether the route can tell which message has failed
	 */
	private RuntimeException fail(FleetMessage message, boolean known) {
		trace(known ? "fails " : "a batch fails with ", message);
		if (known) {
			passEarlierOnes(message);
			message.failed = true;
		}
		if (message.kind == Kind.OWN_FAULT) {
			return new HandlerFaults.NotRetryableException();
		}
		this.lastFailure = this.clock.nanoTime();
		return new IllegalStateException("failed as it should");
	}

	private void handled(FleetMessage message) {
		trace("HANDLED ", message);
		count(FleetEvent.HANDLED);
		passEarlierOnes(message);
		end(message);
		this.waits.handled(message);
	}

	private void keep(DeadLetter letter) {
		FleetMessage message = messageOf(letter.delivery());
		trace("DEAD LETTER ", message);
		count(FleetEvent.GIVEN_UP);
		// Only a failed message may be a dead letter, and a good message only during an
		// outage.
		this.violations.unless(message.failed && (message.kind != Kind.GOOD || this.outage != null), "Dead letter: ",
				message);
		end(message);
		this.waits.givenUp(message);
		if (this.outage != null) {
			this.outage.givenUp(message);
		}
	}

	/**
	 * Checks that a message overtakes only failed messages of its device. Those may have
	 * been given up, with their dead letters not yet written.
	 */
	private void passEarlierOnes(FleetMessage message) {
		if (this.setup.handler().keepsOrder()) {
			for (FleetMessage earlier : this.waits.ahead(message)) {
				this.violations.unless(earlier.failed, "Order: ", message, " passes ", earlier);
				earlier.passed = true;
			}
		}
	}

	private void end(FleetMessage message) {
		this.violations.unless(!message.ended, "Ends twice: ", message);
		message.ended = true;
		this.open--;
	}

	private FleetMessage messageOf(MqttDelivery delivery) {
		return this.messages.get(FleetMessage.numberOf(delivery));
	}

	private void count(FleetEvent event) {
		this.counters.merge(event, 1L, Long::sum);
	}

	private void trace(String what, Object subject) {
		this.violations.trace(this.clock.nanoTime() / 1_000_000, " ", what, subject);
	}

	private record Planned(long time, int place, Runnable action) {
	}

	private final class Batches implements BatchRouteHandler {

		@Override
		public Object read(MqttDelivery delivery) {
			return messageOf(delivery);
		}

		@Override
		public @Nullable CompletionStage<?> handle(List<Object> elements) {
			call(elements.stream().map(FleetMessage.class::cast).toList());
			return null;
		}

	}

}
