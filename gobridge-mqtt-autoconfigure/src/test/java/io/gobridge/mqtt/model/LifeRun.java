package io.gobridge.mqtt.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.reconcile.SubscriptionState;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;

/**
 * Plays one script and then lets everything come to rest, checking all the way.
 */
final class LifeRun {

	private static final int ROUNDS = 300;

	private static final Duration ROUND = Duration.ofSeconds(4);

	/** How many rounds nothing happens until there is rest. */
	private static final int CALM = 12;

	private static final int QUIET_ROUNDS = 15;

	private final Random random;

	private final Violations violations;

	private final Surroundings world;

	/** What the next process is. */
	private Version version;

	private @Nullable Life life;

	private LifeRun(long seed, @Nullable InboxFiles files, boolean tracing) {
		this.random = new Random(seed ^ 0x5DEECE66DL);
		this.violations = new Violations(tracing);
		Random choice = new Random(seed);
		Setup any = Setup.of(choice);
		int receiveMaximum = 3 + choice.nextInt(4);
		Setup setup = new Setup(true, any.identifiers(), any.copies(), receiveMaximum,
				receiveMaximum + any.window() - any.receiveMaximum(), false, any.buffering(), any.truthful(), false,
				any.settledOrder(), any.careless());
		// Without a store, an inbox keeps the messages of a removed filter forever.
		boolean keeping = choice.nextInt(3) != 0 || files != null;
		this.version = Version.of(choice);
		setup = setup.withAnyWindow(seed, choice);
		this.violations.trace("seed ", seed, ", ", setup, keeping ? "" : ", no dead-letter store");
		this.world = new Surroundings(setup, keeping, files, this.random, this.violations);
	}

	/**
	 * Plays a script.
	 * @return what was violated
	 */
	static Violations play(long seed, List<LifeStep> steps, boolean inbox, boolean tracing) {
		InboxFiles files = inbox ? new InboxFiles() : null;
		LifeRun run = new LifeRun(seed, files, tracing);
		try (files) {
			run.play(steps);
			if (run.life != null) {
				run.life.releaseInbox();
			}
		}
		catch (RuntimeException | Error ex) {
			run.violations.add(ex + " at "
					+ List.of(ex.getStackTrace())
						.stream()
						.map((frame) -> frame.getFileName() + ":" + frame.getLineNumber())
						.limit(12)
						.toList());
		}
		return run.violations;
	}

	private void play(List<LifeStep> steps) {
		begin();
		for (LifeStep step : steps) {
			this.violations.trace("-- ", step);
			take(step);
			check(step.action() == LifeStep.Action.LOOP || step.action() == LifeStep.Action.ADVANCE);
			if (!this.violations.isEmpty()) {
				return;
			}
		}
		rest();
	}

	private void check(boolean caughtUp) {
		Life current = this.life;
		if (current != null) {
			current.rules.now(caughtUp);
		}
	}

	private Life begin() {
		Life current = this.life;
		if (current == null) {
			this.violations.trace("a process starts: ", this.version);
			current = new Life(this.world, this.version);
			this.life = current;
		}
		return current;
	}

	private void take(LifeStep step) {
		int a = step.a();
		int b = step.b();
		switch (step.action()) {
			case PUBLISH -> publish(a, b);
			case FORGET -> this.world.broker.forget();
			case DAMAGE -> this.world.broker.damage(a);
			case BROKER_MOOD -> this.world.broker.good = a % 3 == 0;
			case LEDGER_MOOD -> this.world.ledger.requests.good = a % 3 == 0;
			case LETTERS_MOOD -> this.world.letters.requests.good = a % 3 == 0;
			case START -> begin();
			case GO_ON -> goOn(begin());
			default -> {
				Life current = this.life;
				if (current != null) {
					take(current, step.action(), a, b);
				}
			}
		}
	}

	private void take(Life current, LifeStep.Action action, int a, int b) {
		switch (action) {
			case REGISTER -> current.register(Version.route(Version.atRunTime(a), new Random(b)));
			case UNREGISTER -> one(current.registered(), a, current::unregister);
			case PAUSE ->
				one(current.registered().stream().filter((route) -> !route.paused).toList(), a, current::pause);
			case RESUME ->
				one(current.registered().stream().filter((route) -> route.paused).toList(), a, current::resume);
			case LOOP_ONE -> current.loop.runOne();
			case LOOP -> current.loop.runReady();
			case LANES -> lanesOrDisk(current, a);
			case WIRE -> this.world.broker.read(1 + a % 4);
			case BROKER -> this.world.broker.write(1 + a % 4);
			case ACCEPT -> this.world.broker.accept();
			case REFUSE -> this.world.broker.refuse();
			case DROP -> this.world.broker.drop(b % 4);
			case CRASH -> {
				if (this.world.inbox != null && b % 5 < 2) {
					stop(current);
				}
				crash(a, b);
			}
			case ADVANCE -> current.advance(Duration.ofMillis(100L * (a % 150)));
			case FINISH -> one(current.unfinished, a, (end) -> finish(current, end));
			case LEDGER -> this.world.ledger.requests.carryOut(a, b);
			case LETTERS -> this.world.letters.requests.carryOut(a, b);
			case RECONCILE -> current.session.reconcile();
			default -> throw new IllegalArgumentException(action.name());
		}
	}

	private static <T> void one(List<T> candidates, int which, Consumer<T> action) {
		if (!candidates.isEmpty()) {
			action.accept(candidates.get(which % candidates.size()));
		}
	}

	private static void finish(Life current, Runnable end) {
		current.unfinished.remove(end);
		end.run();
	}

	private void publish(int a, int b) {
		for (int i = 0; i <= b % 7 / 4; i++) {
			this.world.broker.publish(Version.TOPICS.get(a % Version.TOPICS.size()), 1 + b % 2);
		}
	}

	private void crash(int a, int b) {
		Life killed = this.life;
		if (killed != null) {
			this.violations.trace("the process is killed");
			Link link = this.world.broker.link;
			if (link != null) {
				link.write(a % 3);
				link.abandon();
			}
			killed.kill();
			this.world.ledger.requests.crash(this.random);
			this.world.letters.requests.crash(this.random);
			this.life = null;
			if (a % 3 != 0) {
				this.version = Version.of(new Random(a * 1000 + b));
			}
			else {
				this.version = this.version.again();
			}
			if (b % 3 != 0) {
				begin();
			}
		}
	}

	/** Everything that has begun ends in time. */
	private void stop(Life current) {
		boolean good = this.world.letters.requests.good;
		this.world.letters.requests.good = true;
		CompletableFuture<Void> stopped = current.beginStop();
		for (int rounds = 0; !stopped.isDone() && rounds < ROUNDS; rounds++) {
			while (!current.unfinished.isEmpty()) {
				finish(current, current.unfinished.get(0));
			}
			move(current);
			current.loop.advance(Duration.ofMillis(100));
		}
		this.violations.unless(stopped.isDone(), "The stop does not end");
		this.world.letters.requests.good = good;
		current.releaseInbox();
	}

	private void lanesOrDisk(Life current, int which) {
		if (this.world.inbox != null && which % 2 == 0) {
			current.runDisk();
		}
		else {
			lanes(current);
		}
	}

	private void lanes(Life current) {
		while (!current.lanes.isEmpty()) {
			current.lanes.remove().run();
		}
		if (this.world.inbox != null) {
			this.world.inbox.lanesRan();
		}
	}

	/** Everything that can go on does, but for handlers that have not ended. */
	private void goOn(Life current) {
		move(current);
		current.rules.now(true);
	}

	private void move(Life current) {
		this.world.broker.accept();
		for (int i = 0; i < 3; i++) {
			this.world.broker.write(Integer.MAX_VALUE);
			current.loop.runReady();
			this.world.broker.read(Integer.MAX_VALUE);
			current.loop.runReady();
			current.runDisk();
			lanes(current);
			this.world.ledger.requests.carryOut(0, this.random.nextInt(10));
			this.world.letters.requests.carryOut(0, this.random.nextInt(10));
			current.loop.runReady();
		}
	}

	/** Nothing fails any more, and everything goes on until nothing is left to do. */
	private void rest() {
		this.violations.trace("-- comes to rest");
		this.world.broker.good = true;
		this.world.ledger.requests.good = true;
		this.world.letters.requests.good = true;
		this.world.calm = true;
		Life current = begin();
		List<String> unrest;
		int calm = 0;
		long limit = ROUNDS;
		for (int rounds = 0; this.violations.isEmpty() && calm < CALM; rounds++) {
			if (current.rules.isUndecided()) {
				current = decide();
			}
			calmly(current);
			unrest = unrest(current);
			calm = unrest.isEmpty() ? calm + 1 : 0;
			if (awaitsQosRecheck(current)) {
				limit = ROUNDS + Life.QOS_RECHECK.dividedBy(ROUND);
			}
			if (rounds > limit) {
				this.violations.add("No rest: " + unrest);
			}
		}
		long asked = current.rules.asked();
		for (int i = 0; this.violations.isEmpty() && i < QUIET_ROUNDS; i++) {
			calmly(current);
			unrest = unrest(current);
			this.violations.unless(unrest.isEmpty(), "Rest ends: ", unrest);
			this.violations.equal("packets about subscriptions", current.rules.asked(), asked);
		}
		if (this.world.inbox != null && this.violations.isEmpty()) {
			this.world.inbox.atRest();
		}
	}

	/** Three equal answers are accepted, and not questioned before the next recheck. */
	private boolean awaitsQosRecheck(Life current) {
		return current.reconciling.snapshot()
			.subscriptions()
			.stream()
			.anyMatch((status) -> status.state() == SubscriptionState.BEST_EFFORT
					&& this.world.broker.downgrades(status.filter(), status.grantedQos()) >= 3);
	}

	/** An operator gives it a dead-letter store. */
	private Life decide() {
		this.violations.trace("-- somebody decides");
		this.world.keeping = true;
		crash(0, 0);
		return begin();
	}

	/** A backlog waits until its route returns. */
	private void bringBackMissingRoutes(Life current) {
		InboxSnapshot inbox = current.router.inbox();
		if (inbox != null) {
			new TreeMap<>(inbox.routes()).forEach((id, backlog) -> {
				if (backlog.missing()) {
					current.register(Version.route(id.replace("shared", "$share/g"), this.random));
				}
			});
		}
	}

	private void calmly(Life current) {
		bringBackMissingRoutes(current);
		current.registered().stream().filter((route) -> route.paused).forEach(current::resume);
		goOn(current);
		while (!current.unfinished.isEmpty()) {
			finish(current, current.unfinished.get(0));
		}
		goOn(current);
		current.advance(ROUND);
		current.rules.now(true);
	}

	private List<String> unrest(Life current) {
		List<String> unrest = new ArrayList<>();
		SimulatedBroker broker = this.world.broker;
		if (!current.late.isEmpty()) {
			unrest.add("routes are to be registered");
		}
		if (!broker.isIdle()) {
			unrest.add("the broker has " + broker.backlog());
		}
		if (!this.world.ledger.requests.isIdle() || !this.world.letters.requests.isIdle() || !current.lanes.isEmpty()) {
			unrest.add("stores or handlers are at work");
		}
		Map<String, Integer> subscribed = new HashMap<>();
		broker.subscriptions.forEach((filter, subscription) -> subscribed.put(filter, subscription.qos()));
		if (!subscribed.equals(current.conversation.wanted)) {
			unrest.add("the broker has " + subscribed + " and " + current.conversation.wanted + " is wanted");
		}
		if (!this.world.ledger.filters().equals(current.conversation.wanted.keySet())) {
			unrest.add("the ledger has " + this.world.ledger.filters() + " and " + current.conversation.wanted
					+ " is wanted");
		}
		if (current.session.state() != SessionState.ACTIVE) {
			unrest.add("the session is " + current.session.state());
		}
		if (current.reconciling.snapshot().state() != ReconcileState.CONVERGED) {
			unrest.add("reconciling is " + current.reconciling.snapshot());
		}
		if (current.router.snapshot().unsettled() > 0 || current.router.snapshot().pending() > 0) {
			unrest.add("the router has " + current.router.snapshot());
		}
		InboxSnapshot inbox = current.router.inbox();
		if (inbox != null && (!inbox.routes().isEmpty() || inbox.unrouted() > 0)) {
			unrest.add("the inbox has " + inbox);
		}
		for (ModelRoute route : current.routes) {
			if (route.unregistered != null && !route.isGone()) {
				unrest.add("the removal of " + route + " does not end");
			}
		}
		return unrest;
	}

}
