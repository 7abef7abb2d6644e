package io.gobridge.mqtt.chaos.replicated;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.gobridge.mqtt.application.replicas.EngineVersion;
import io.gobridge.mqtt.application.replicas.Operator;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.chaos.Traffic;
import io.gobridge.mqtt.chaos.replicated.History.Row;
import io.gobridge.mqtt.chaos.replicated.Step.Role;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

import org.springframework.util.Assert;

/**
 * One round of the chaos test: runs a {@link Schedule} of faults on new servers and
 * replicas, and checks the delivery guarantees. The replicas' logs, the times of the
 * faults and the packets of a failed round stay in {@code target/replicas}.
 */
public final class Round {

	private static final Duration RECOVERY = Duration.ofMinutes(1);

	/** How many durable publishes each replica makes once the backlog has ended. */
	private static final int LAST_PUBLISHES = 30;

	private final String name;

	private final Schedule schedule;

	private EngineVersion firstEngine = EngineVersion.BUILD;

	private EngineVersion laterEngine = EngineVersion.BUILD;

	private Path logs;

	private List<Integer> unsentAtStops = List.of();

	private Round(String name, Schedule schedule) {
		this.name = name;
		this.schedule = schedule;
	}

	/**
	 * Creates the round of a seed.
	 * @param provided whether routes come from a topology provider, or {@code null} to
	 * let the seed choose
	 * @param mayRetain whether the seed may choose a retention, and with it replays
	 */
	public static Round ofSeed(long seed, Boolean provided, boolean mayRetain) {
		return new Round("seed-" + seed, RandomSchedule.of(seed, provided, mayRetain));
	}

	/**
	 * Creates a round from the schedule that an earlier round has printed. Steps may be
	 * left out.
	 */
	public static Round ofSchedule(String line) {
		return new Round("schedule", Schedule.parse(line));
	}

	/** Sets the engines of the first replicas, and of those that replace them. */
	public Round running(EngineVersion first, EngineVersion later) {
		this.firstEngine = first;
		this.laterEngine = later;
		return this;
	}

	/**
	 * Runs the round. If a guarantee is broken, fails with a message that has the
	 * schedule for a replay.
	 */
	public void run(Totals totals) {
		log(this.name + ": " + this.schedule);
		List<String> violations;
		try {
			this.logs = Files
				.createTempDirectory(Files.createDirectories(Path.of("target", "replicas")), "chaos-" + this.name + "-")
				.toAbsolutePath();
			violations = judge(totals);
		}
		catch (IOException | RuntimeException ex) {
			throw new AssertionError(failure("could not be completed"), ex);
		}
		if (!violations.isEmpty()) {
			throw new AssertionError(failure("has failed") + "\n" + String.join("\n", violations));
		}
	}

	/**
	 * Returns how many publishes were in the outbox each time that a deployment stopped a
	 * replica. Empty until the round has run.
	 */
	public List<Integer> unsentAtStops() {
		return this.unsentAtStops;
	}

	private String failure(String what) {
		return "The round %s %s, with logs in %s. Replay it with -Dchaos.schedule='%s'".formatted(this.name, what,
				this.logs, this.schedule);
	}

	private List<String> judge(Totals totals) {
		Setup setup = this.schedule.setup();
		try (Cluster cluster = new Cluster(this.schedule, this.logs);
				Traffic traffic = new Traffic(cluster.broker.port(), Setup.RATE, Setup.DEVICES, setup::topic,
						Setup::qos)) {
			IntStream.range(0, setup.replicas()).forEach((index) -> cluster.start(this.firstEngine));
			require(RECOVERY.multipliedBy(2), () -> healthProblems(cluster));
			require(RECOVERY, () -> cluster.serving().stream().anyMatch(cluster::leads) ? List.of()
					: List.of("the lease names no replica"));
			traffic.resume();
			require(RECOVERY, () -> silentDevices(cluster, setup.configuredSessions(), 0, 0));
			Injector injector = new Injector(cluster, this.laterEngine, this::log);
			injector.run(this.schedule.steps());
			log("the faults have ended");
			this.unsentAtStops = injector.unsentAtStops;
			Guest guest = Guest.read(cluster.application.jdbc());
			List<String> unhealthy = awaitRecovery(cluster, injector.requests);
			long healthyAt = System.currentTimeMillis();
			log("the recovery has ended");
			awaitRest(cluster, traffic);
			if (setup.retention() > 0 && unhealthy.isEmpty() && !injector.requests.hasDeletedRows()) {
				repairAtRest(cluster, traffic, injector);
			}
			History.CaughtUp caughtUp = new History.CaughtUp(healthyAt, System.currentTimeMillis());
			log("the backlog has ended");
			makeLastPublishes(cluster, caughtUp.drainedAt());
			awaitSubscriber(cluster, traffic);
			Map<Integer, History.Delivery> deliveries = History.Delivery.of(cluster.packets.passed());
			History history = new History(setup,
					Guest.sinceSubscription(setup, traffic.promised.keySet(), deliveries.keySet()), deliveries,
					cluster.application.rows(), cluster.inbox.deadLetters(),
					traffic.received().stream().map(TestClient.Received::payload).toList(),
					cluster.replicas.stream().map(ReplicaProcess::history).toList(),
					injector.failovers.stream().sorted(Comparator.comparing(History.Failover::cutAt)).toList(),
					List.copyOf(cluster.leaseChanges), List.copyOf(injector.requests.sent),
					List.copyOf(injector.requests.replays), List.copyOf(injector.requests.repairs),
					List.copyOf(injector.requests.erasures), unhealthy, cluster.inbox.deadPublishes(), caughtUp);
			Verdict verdict = Checker.check(history);
			verdict.reject(7, "blocks of writes with too many connections", injector.crowdedBlocks);
			if (setup.retention() > 0 && !injector.requests.hasDeletedRows()) {
				verdict.reject(11, "rounds in which no repair has deleted a row", List.of(this.name));
			}
			log(this.name + ": " + totals.add(history, injector.injected, traffic.bursts(),
					cluster.application.revision(), injector.requests.refusedRepairs.get(), guest, verdict));
			if (!verdict.violations().isEmpty()) {
				write("violations.log", verdict.violations());
				cluster.packets.write(this.logs.resolve("packets.log"));
				write("rows.log", history.rows());
				write("repairs.log", history.repairs());
				write("leases.log", history.leases());
				write("received.log", history.received());
			}
			return verdict.violations();
		}
	}

	/** The faults may have stopped every repair, but one without faults must work. */
	private void repairAtRest(Cluster cluster, Traffic traffic, Injector injector) {
		long since = System.currentTimeMillis();
		traffic.resume();
		await(RECOVERY, () -> silentDevices(cluster, cluster.setup.configuredSessions(), since, 0));
		await(RECOVERY, () -> {
			injector.run(List.of(new Step(0, Step.Action.REPLAY, Role.LEADER, null, 3)));
			return injector.requests.hasDeletedRows() ? List.of() : List.of("no repair has deleted a row");
		});
		awaitRest(cluster, traffic);
	}

	private List<String> awaitRecovery(Cluster cluster, Requests requests) {
		long ended = System.currentTimeMillis();
		return await(RECOVERY, () -> {
			List<String> problems = healthProblems(cluster);
			ReplicaProcess leader = cluster.find(Role.LEADER);
			if (leader != null) {
				cluster.setup.configuredSessions().forEach((route) -> requests.resumeIfPaused(leader, route));
			}
			problems.addAll(outdatedRoutes(cluster));
			if (cluster.setup.guest()) {
				// Adds the Guest session if it is absent, so that its messages are
				// handled. This is repeated at each poll, since a removal that a fault
				// has delayed may still commit.
				Guest.bringBack(cluster.application.jdbc());
				problems.addAll(outdatedGuests(cluster));
			}
			return problems.isEmpty()
					? silentDevices(cluster, cluster.setup.sessionNames(), ended, requests.erasures.size()) : problems;
		});
	}

	private static List<String> healthProblems(Cluster cluster) {
		List<String> problems = new ArrayList<>();
		for (ReplicaProcess replica : cluster.replicas) {
			if (replica.wasEnded() && !replica.isAlive()) {
				continue;
			}
			if (!replica.isServing()) {
				problems.add(replica.name + (replica.wasEnded() ? " has not stopped"
						: replica.isAlive() ? " is not ready" : " has exited"));
				continue;
			}
			Operator.Answer health = replica.operator().get("health/mqtt");
			if (!health.json().path("status").asString("").equals("UP")) {
				problems.add(replica.name + " is not healthy: " + health.text());
			}
		}
		return problems;
	}

	/**
	 * Returns a problem for each route whose last message was not handled by the route's
	 * latest revision.
	 */
	private static List<String> outdatedRoutes(Cluster cluster) {
		int revision = cluster.application.revision();
		return cluster.setup.sessionNames()
			.stream()
			.filter((route) -> !cluster.application.jdbc()
				.queryForList(
						"select revision from reading where number > 0 and route = ? order by position desc limit 1",
						Integer.class, route)
				.contains(revision))
			.map((route) -> "the route " + route + " does not run revision " + revision)
			.toList();
	}

	private static List<String> outdatedGuests(Cluster cluster) {
		Guest guest = Guest.read(cluster.application.jdbc());
		return cluster.serving()
			.stream()
			.filter((replica) -> !replica.runs(guest))
			.map((replica) -> replica.name + " does not run " + guest)
			.toList();
	}

	/**
	 * Returns a problem unless each device of the sessions has had a row inserted since
	 * the given time. The row may come from a backlog, but not from a replay.
	 * @param erased how many devices may be silent, since a long backlog has lost their
	 * messages to an erasure
	 */
	private static List<String> silentDevices(Cluster cluster, List<String> sessions, long since, int erased) {
		long expected = IntStream.range(0, Setup.DEVICES)
			.mapToObj(cluster.setup::session)
			.filter(sessions::contains)
			.count();
		int devices = cluster.application.jdbc()
			.queryForObject(
					"select count(distinct topic) from reading where number > 0 and replay = 0 and called_at > ?",
					Integer.class, since);
		return (devices >= expected - erased) ? List.of() : List.of("only " + devices + " devices have new rows");
	}

	/**
	 * Stops the traffic, and waits for the replicas to finish their work. Unfinished work
	 * is left for the {@link Checker} to report.
	 */
	private void awaitRest(Cluster cluster, Traffic traffic) {
		int steadyFrom = Collections.max(traffic.promised.keySet()) - Setup.DEVICES;
		traffic.pause();
		cluster.serving().forEach((replica) -> replica.order("quiet"));
		require(RECOVERY, () -> traffic.open().isEmpty() ? List.of() : List.of(traffic.open()));
		List<String> earlier;
		List<String> work = List.of();
		do {
			// A busy machine may need long for a backlog, so the wait continues as long
			// as there is progress.
			earlier = work;
			work = await(RECOVERY.dividedBy(3), () -> remainingWork(cluster, traffic, steadyFrom));
		}
		while (!work.isEmpty() && !work.equals(earlier));
	}

	/**
	 * Lets each replica publish durably again, and then waits for the end of all
	 * publishes. The {@link Checker} reports those that are missing or pending.
	 */
	private static void makeLastPublishes(Cluster cluster, long since) {
		cluster.serving().forEach((replica) -> replica.order("steady"));
		awaitEach(cluster, (replica) -> replica.durablePublishesSince(since) >= LAST_PUBLISHES);
		cluster.serving().forEach((replica) -> replica.order("finish"));
		awaitEach(cluster, ReplicaProcess::hasFinished);
	}

	private static void awaitEach(Cluster cluster, Predicate<ReplicaProcess> condition) {
		await(RECOVERY,
				() -> cluster.serving().stream().filter(condition.negate()).map((replica) -> replica.name).toList());
	}

	private static void awaitSubscriber(Cluster cluster, Traffic traffic) {
		// An end marker, which the subscriber receives after everything that the replicas
		// have published.
		try (TestClient client = TestClient.connect(cluster.broker.port())) {
			client.publish("out/end", 1, "end");
		}
		require(RECOVERY, () -> traffic.received().stream().anyMatch((message) -> message.payload().equals("end"))
				? List.of() : List.of("the subscriber is behind"));
	}

	private static List<String> remainingWork(Cluster cluster, Traffic traffic, int from) {
		Set<Integer> open = new HashSet<>(traffic.promised.keySet());
		open.removeIf((number) -> number < from);
		open.removeAll(cluster.inbox.deadLetters().values());
		List<Row> rows = cluster.application.rows();
		rows.stream().filter(Row::isOrdinary).map(Row::number).forEach(open::remove);
		boolean drained = cluster.serving().stream().allMatch(Round::hasEmptyInbox);
		int unsent = cluster.application.unsentPublishes();
		return (open.isEmpty() && drained && unsent == 0) ? List.of()
				: List.of(rows.stream().filter((row) -> row.number() > 0).count() + " rows", unsent + " unsent");
	}

	private static boolean hasEmptyInbox(ReplicaProcess replica) {
		return replica.operator()
			.get("mqtt")
			.json()
			.findValues("backlog")
			.stream()
			.allMatch((count) -> count.asInt(0) == 0);
	}

	private static void require(Duration patience, Supplier<List<String>> problems) {
		List<String> remaining = await(patience, problems);
		Assert.state(remaining.isEmpty(), remaining::toString);
	}

	/**
	 * Waits until there are no problems or the time is up, and returns the remaining
	 * problems.
	 */
	private static List<String> await(Duration patience, Supplier<List<String>> problems) {
		AtomicReference<List<String>> last = new AtomicReference<>(List.of("a replica does not answer"));
		try {
			Awaitility.await()
				.atMost(patience)
				.pollDelay(Duration.ZERO)
				.pollInterval(Duration.ofMillis(500))
				.dontCatchUncaughtExceptions()
				.until(() -> {
					last.set(problems.get());
					return last.get().isEmpty();
				});
		}
		catch (ConditionTimeoutException ex) {
			// The remaining problems are returned below.
		}
		return last.get();
	}

	private synchronized void log(String line) {
		if (line.startsWith(this.name)) {
			System.out.println("chaos: " + line);
		}
		if (this.logs != null) {
			write("faults.log", List.of(Instant.now() + " " + line));
		}
	}

	private void write(String file, List<?> lines) {
		try {
			Files.write(this.logs.resolve(file), lines.stream().map(Object::toString).toList(),
					StandardOpenOption.CREATE, StandardOpenOption.APPEND);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
