package io.gobridge.mqtt.chaos.replicated;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.gobridge.mqtt.application.replicas.EngineVersion;
import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.chaos.World;
import io.gobridge.mqtt.chaos.replicated.History.Span;
import io.gobridge.mqtt.chaos.replicated.Step.Action;
import io.gobridge.mqtt.chaos.replicated.Step.Role;
import io.gobridge.mqtt.chaos.replicated.Step.Server;
import io.gobridge.mqtt.store.WriteBlock;
import org.awaitility.Awaitility;

import org.springframework.dao.DataAccessException;

/**
 * Injects the faults and operator requests of a chaos round's {@link Schedule}, each step
 * on a thread of its own.
 */
final class Injector {

	private static final double SECONDS_BETWEEN_FLAPS = 3;

	final List<History.Failover> failovers = new CopyOnWriteArrayList<>();

	final Requests requests = new Requests();

	/**
	 * The steps that were carried out. A step that finds no target, such as a serving
	 * replica, is skipped.
	 */
	final List<Step> injected = new CopyOnWriteArrayList<>();

	/**
	 * How many publishes were in the outbox each time that a deployment stopped a
	 * replica.
	 */
	final List<Integer> unsentAtStops = new CopyOnWriteArrayList<>();

	/**
	 * A description of each time that a database had too many connections while its
	 * writes were blocked.
	 */
	final List<String> crowdedBlocks = new CopyOnWriteArrayList<>();

	private final Cluster cluster;

	private final EngineVersion engine;

	private final Consumer<String> log;

	/**
	 * Whether a step is pausing a route, by route id. This keeps pauses of one route from
	 * overlapping.
	 */
	private final Map<String, AtomicBoolean> pausing = new ConcurrentHashMap<>();

	private final AtomicInteger pauses = new AtomicInteger();

	private final AtomicInteger replays = new AtomicInteger();

	private final Queue<CompletableFuture<Void>> running = new ConcurrentLinkedQueue<>();

	/** Creates an injector that starts replacement replicas with the given engine. */
	Injector(Cluster cluster, EngineVersion engine, Consumer<String> log) {
		this.cluster = cluster;
		this.engine = engine;
		this.log = log;
	}

	/** Returns when all faults have ended. */
	void run(List<Step> steps) {
		for (Step step : steps) {
			later(step.at(), () -> {
				if (inject(step)) {
					this.injected.add(step);
				}
			});
		}
		for (CompletableFuture<Void> step = this.running.poll(); step != null; step = this.running.poll()) {
			step.orTimeout(5, TimeUnit.MINUTES).join();
		}
	}

	private void later(double seconds, Runnable task) {
		this.running.add(CompletableFuture.runAsync(() -> {
			last(seconds);
			task.run();
		}, (work) -> new Thread(work, "fault").start()));
	}

	private boolean inject(Step step) {
		ReplicaProcess replica = (step.replica() != null) ? this.cluster.find(step.replica()) : null;
		if (step.replica() != null && replica == null) {
			this.log.accept(step + " finds no replica");
			return false;
		}
		this.log.accept(step + ((replica != null) ? " strikes " + replica.name : ""));
		Link link = (replica != null) ? replica.links.get(Objects.requireNonNullElse(step.server(), Server.BROKER))
				: null;
		switch (step.action()) {
			case KILL -> kill(replica, step.seconds());
			case FREEZE -> hinder(step, replica, replica::freeze);
			case CUT -> hinder(step, replica, (begins) -> cut(link, begins));
			case SILENCE -> hinder(step, replica, link::silence);
			case SLOW -> hinder(step, replica, link::slow);
			case FLAP -> flap(link, step.seconds());
			case NARROW_UP -> during(step, (begins) -> link.narrow(Direction.TO_BROKER, begins));
			case NARROW_DOWN -> during(step, (begins) -> link.narrow(Direction.TO_CLIENT, begins));
			case RESTART, CRASH -> restart(step);
			case FAILOVER, SILENT_FAILOVER, ZONE -> failOver(step);
			case BLOCK -> block(step);
			case BURST -> during(step, (begins) -> replica.order(begins ? "burst" : "steady"));
			case EDIT -> replica.order("edit");
			case GUEST -> replica.order("guest");
			case REPLAY -> replay(step, replica);
			case ERASE -> erase(step, replica);
			case DEPLOY -> {
				return deploy(replica);
			}
			case PAUSE -> {
				return pause(step, replica);
			}
			case REDRIVE -> {
				return redrive(replica);
			}
		}
		return true;
	}

	private static void cut(Link link, boolean begins) {
		if (begins) {
			link.cut(false);
		}
		else {
			link.welcome();
		}
	}

	private static void flap(Link link, double seconds) {
		for (double left = seconds; left > 0; left -= SECONDS_BETWEEN_FLAPS) {
			link.reset();
			last(Math.min(left, SECONDS_BETWEEN_FLAPS));
		}
	}

	private void hinder(Step step, ReplicaProcess replica, Consumer<Boolean> fault) {
		Span time = during(step, fault);
		if (step.server() != Server.BROKER) {
			replica.wasHindered(time);
		}
	}

	private Span during(Step step, Consumer<Boolean> fault) {
		long began = System.currentTimeMillis();
		fault.accept(true);
		last(step.seconds());
		fault.accept(false);
		return new Span(began, System.currentTimeMillis());
	}

	private void kill(ReplicaProcess replica, double untilReplaced) {
		replica.kill();
		if (replica.claimReplacement()) {
			later(untilReplaced, () -> this.cluster.start(this.engine));
		}
	}

	private boolean deploy(ReplicaProcess old) {
		if (!old.claimReplacement()) {
			return false;
		}
		ReplicaProcess next = this.cluster.start(this.engine);
		Awaitility.await("the readiness of " + next.name)
			.atMost(Duration.ofMinutes(3))
			.dontCatchUncaughtExceptions()
			.until(() -> next.isServing() || !next.isAlive());
		this.log.accept(next.name + " replaces " + old.name);
		old.terminate();
		try {
			this.unsentAtStops.add(this.cluster.application.unsentPublishes());
		}
		catch (DataAccessException ex) {
			// The database is down.
		}
		return true;
	}

	private void restart(Step step) {
		if (step.server() == Server.BROKER) {
			synchronized (this.cluster.broker) {
				this.cluster.broker.stop();
				last(step.seconds());
				this.cluster.broker.start();
			}
			return;
		}
		long began = System.currentTimeMillis();
		this.cluster.database(step.server()).restart(step.action() == Action.CRASH, () -> last(step.seconds()));
		Span down = new Span(began, System.currentTimeMillis());
		this.cluster.replicas.forEach((replica) -> replica.wasHindered(down));
	}

	private void block(Step step) {
		Database database = this.cluster.database(step.server());
		long began = System.currentTimeMillis();
		long ended = this.cluster.replicas.stream().filter((replica) -> !replica.isAlive()).count();
		int most = database.blockWrites(Duration.ofMillis((long) (step.seconds() * 1000)));
		Span blocked = new Span(began, System.currentTimeMillis());
		this.cluster.replicas.forEach((replica) -> replica.wasHindered(blocked));
		// A replica that was killed during the block still counts, since its statements
		// keep waiting. The extra connection is the test's, which polls the leases.
		long allowed = 1
				+ (this.cluster.replicas.size() - ended) * (database.connectionsOfReplica() + WriteBlock.ALLOWANCE);
		String result = step + " had " + most + " connections of " + allowed + " allowed";
		this.log.accept(result);
		if (most > allowed) {
			this.crowdedBlocks.add(result);
		}
	}

	private void failOver(Step step) {
		History.Failover failover = this.cluster.database(step.server())
			.failOver(step.action() != Action.FAILOVER, () -> {
				last(step.seconds());
				ReplicaProcess leader = this.cluster.find(Role.LEADER);
				if (step.action() == Action.ZONE && leader != null) {
					this.log.accept(leader.name + " dies with the primary");
					kill(leader, 2);
					this.injected.add(new Step(step.at() + step.seconds(), Action.KILL, Role.LEADER, null, 2));
				}
				this.log.accept("the primary is lost");
			});
		this.failovers.add(failover);
		this.log.accept("the new primary lacks " + failover.lostRows().size() + " rows. Leases " + failover.before()
				+ " are now " + failover.after());
	}

	private boolean pause(Step step, ReplicaProcess through) {
		List<String> routes = this.cluster.setup.configuredSessions();
		String route = routes.get(this.pauses.getAndIncrement() % routes.size());
		return whilePaused(route, through, (confirmed) -> last(step.seconds()));
	}

	/**
	 * Pauses a route, runs an action and resumes the route, unless another step is
	 * pausing it.
	 * @param action is told whether the pause was confirmed
	 */
	private boolean whilePaused(String route, ReplicaProcess through, Consumer<Boolean> action) {
		AtomicBoolean taken = this.pausing.computeIfAbsent(route, (name) -> new AtomicBoolean());
		if (!taken.compareAndSet(false, true)) {
			return false;
		}
		boolean confirmed = this.requests.change(through, route, "pause");
		this.log.accept("pause " + route + " confirmed: " + confirmed);
		action.accept(confirmed);
		AtomicInteger attempts = new AtomicInteger();
		Awaitility.await("the resume of " + route)
			.atMost(Duration.ofMinutes(3))
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(500))
			.dontCatchUncaughtExceptions()
			.until(() -> {
				ReplicaProcess any = this.cluster.find(Role.values()[attempts.incrementAndGet() % 2]);
				return any != null && this.requests.change(any, route, "resume");
			});
		this.log.accept("resume " + route + " confirmed");
		taken.set(false);
		return true;
	}

	private void replay(Step step, ReplicaProcess through) {
		int index = this.replays.getAndIncrement();
		Setup setup = this.cluster.setup;
		String route = setup.configuredSessions().get(index % setup.sessions());
		long now = System.currentTimeMillis();
		long range = (long) (step.seconds() * 1000);
		if (index % 2 == 0) {
			redriveUnchanged(through);
		}
		Requests.Count count = this.requests.count(through, route, now - range,
				(index % 4 == 2) ? now - range / 3 : Long.MAX_VALUE, (index % 4 == 3) ? firstTopicOf(route) : null,
				this.log);
		AtomicBoolean deleted = new AtomicBoolean();
		long pausedAt = System.currentTimeMillis();
		boolean begun = count != null && count.complete() && whilePaused(route, through,
				(paused) -> deleted.set(paused && confirmAndDelete(through, count, pausedAt)));
		if (!deleted.get()) {
			this.requests.refusedRepairs.incrementAndGet();
		}
		if (count != null && !begun) {
			this.requests.confirm(through, count, this.log);
		}
	}

	private boolean confirmAndDelete(ReplicaProcess through, Requests.Count count, long pausedAt) {
		History.Replay replay = this.requests.confirm(through, count, this.log);
		if (replay == null) {
			return false;
		}
		Set<String> deleted = Awaitility.await("the rows of " + replay)
			.atMost(Duration.ofMinutes(3))
			.pollDelay(Duration.ZERO)
			.dontCatchUncaughtExceptions()
			.ignoreExceptionsInstanceOf(DataAccessException.class)
			.until(this.cluster.application::rows, Objects::nonNull)
			.stream()
			.filter((row) -> replay.selects(row, this.cluster.setup))
			.map(History.Row::token)
			.collect(Collectors.toSet());
		this.requests.repairs.add(new Repair(replay, new Span(pausedAt, System.currentTimeMillis()), deleted));
		this.log.accept(deleted.size() + " rows of " + count.route() + " are deleted");
		return true;
	}

	private void erase(Step step, ReplicaProcess through) {
		// The next replay goes to this route.
		String route = this.cluster.setup.configuredSessions().get(this.replays.get() % this.cluster.setup.sessions());
		this.log.accept("erasure of " + firstTopicOf(route) + ": " + this.requests.erase(through, route,
				firstTopicOf(route), System.currentTimeMillis() - (long) (step.seconds() * 1000)));
	}

	private String firstTopicOf(String route) {
		Setup setup = this.cluster.setup;
		return IntStream.range(0, Setup.DEVICES)
			.filter((device) -> setup.session(device).equals(route))
			.mapToObj(setup::topic)
			.findFirst()
			.orElseThrow();
	}

	private void redriveUnchanged(ReplicaProcess through) {
		try {
			this.requests.redriveUnchanged(through, this.cluster.inbox.deadLetters(), this.cluster.serving());
		}
		catch (DataAccessException ex) {
			// The database is down, so the repair follows no redrive.
		}
	}

	private boolean redrive(ReplicaProcess through) {
		try {
			return this.requests.redrive(through, this.cluster.inbox.deadLetters());
		}
		catch (DataAccessException ex) {
			// The database is down, so an operator could not list the dead letters
			// either.
			return false;
		}
	}

	private static void last(double seconds) {
		World.pause((long) (seconds * 1000));
	}

}
