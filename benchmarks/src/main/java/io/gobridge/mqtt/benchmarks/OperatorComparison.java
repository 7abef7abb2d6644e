package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.benchmarks.RateRounds.Target;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.Assert;

/**
 * Measures the cost of operators' requests to a standby replica, which forwards them to
 * the leader: the throughput that the leader loses to open web consoles, and the extra
 * time of a request.
 */
final class OperatorComparison {

	/**
	 * After a standby's request, the leader keeps polling for further requests. After
	 * this time it has stopped.
	 */
	static final long UNTIL_ASLEEP_MILLIS = 600;

	/**
	 * How often the leader renews its lease. A leader that is not polling notices a
	 * request at its next renewal.
	 */
	private static final long RENEWAL_MILLIS = 250;

	private static final int WARMING_CALLERS = 12;

	/**
	 * The endpoints are warmed up this many times as long as the configured warm-up.
	 * Consoles poll too seldom to trigger JIT compilation during a measurement, whereas a
	 * real console has usually been open for hours.
	 */
	private static final int WARMING_FACTOR = 12;

	private static final String RESUME = "POST /actuator/mqtt/default/routes/row/resume";

	private static final String QUIET = "no console";

	private static final String WATCHED = "ten consoles";

	private static final String QUIET_AGAIN = "no console, again";

	private final Testbed testbed;

	private final Options options;

	OperatorComparison(Testbed testbed) {
		this.testbed = testbed;
		this.options = testbed.options().common();
	}

	void run() throws Exception {
		Setup setup = Setup.REPLICATED.withEndpoints().forRates();
		this.testbed.deploy(List.of(setup), List.of("-Xms512m", "-Xmx512m"), (all) -> {
			Deployment deployment = all.get(0);
			ApplicationProcess leader = deployment.startSuccessor();
			try {
				measure(deployment, new Endpoints(leader.ask("port")),
						new Endpoints(deployment.application().ask("port")));
			}
			finally {
				leader.kill();
			}
		});
	}

	private void measure(Deployment deployment, Endpoints leader, Endpoints standby) throws Exception {
		Await.until("the standby to see its leader", () -> isStandby(standby));
		warmUp(deployment, leader, standby);
		compareRates(deployment, standby);
		this.testbed.print("%n**Extra time of a request through the standby**, %d pairs each%n%n"
				+ "| Request | Load | At the leader, median | Extra, median | 90th percentile | Maximum |%n"
				+ "|---|---|---|---|---|---|", this.testbed.options().requests());
		timeRequests("idle", leader, standby);
		StoringTrack rows = new StoringTrack(deployment, Ingest.ROW);
		rows.start();
		rows.warmUp(this.options.warmup().dividedBy(4));
		AtomicBoolean timed = new AtomicBoolean();
		FutureTask<Boolean> load = new FutureTask<>(() -> {
			while (!timed.get()) {
				rows.transfer(rows.messagesIn(this.options.runTime()));
			}
			return true;
		});
		new Thread(load, "load").start();
		try {
			timeRequests("single rows, at full speed", leader, standby);
		}
		finally {
			timed.set(true);
			load.get();
		}
		Assert.state(isStandby(standby), "The standby has taken over, so the figures are void. Use an idle machine");
	}

	private static boolean isStandby(Endpoints replica) throws Exception {
		JsonNode session = JsonMapper.shared().readTree(replica.send("GET /actuator/mqtt/default"));
		return session.path("state").asString().equals("STANDBY") && session.hasNonNull("leaderName");
	}

	private void warmUp(Deployment deployment, Endpoints leader, Endpoints standby) throws Exception {
		this.testbed.note("Warming up the leader and the standby");
		long end = System.nanoTime() + this.options.warmup().multipliedBy(WARMING_FACTOR).toNanos();
		Callable<Boolean> caller = () -> {
			do {
				for (String request : List.of(Endpoints.LEADER_VIEW, Endpoints.SUMMARY)) {
					leader.send(request);
					standby.send(request);
				}
			}
			while (System.nanoTime() < end);
			return true;
		};
		// Many callers, since a single caller mostly waits and the JIT compilation would
		// then fall into the measured rounds.
		ExecutorService callers = Executors.newFixedThreadPool(WARMING_CALLERS);
		try {
			for (Future<Boolean> warmed : callers.invokeAll(Collections.nCopies(WARMING_CALLERS, caller))) {
				warmed.get();
			}
		}
		finally {
			callers.shutdown();
		}
		standby.send(RESUME);
		for (Ingest ingest : Ingest.values()) {
			StoringTrack rows = new StoringTrack(deployment, ingest);
			rows.start();
			rows.warmUp(this.options.warmup().multipliedBy(2));
		}
	}

	/**
	 * Compares the rows per second with and without consoles. The case without consoles
	 * is measured twice, to show the benchmark's noise.
	 */
	private void compareRates(Deployment deployment, Endpoints standby) throws Exception {
		RateRounds rounds = new RateRounds(this.testbed);
		List<Target> targets = new ArrayList<>();
		for (Ingest ingest : Ingest.values()) {
			String title = (ingest == Ingest.ROW) ? "Consoles and single rows" : "Consoles and batches";
			StoringTrack rows = new StoringTrack(deployment, ingest);
			rounds.compare(title, "Rows",
					List.of(new ConsoleTrack(QUIET, rows, standby, 0), new ConsoleTrack(WATCHED, rows, standby, 10),
							new ConsoleTrack(QUIET_AGAIN, rows, standby, 0)),
					(track) -> track.messagesIn(this.options.runTime()));
			targets.add(new Target(title, WATCHED, QUIET, Target.NONE));
			targets.add(new Target(title, QUIET_AGAIN, QUIET, Target.NONE));
		}
		rounds.printTargets(targets);
	}

	private void timeRequests(String load, Endpoints leader, Endpoints standby) throws Exception {
		for (String request : List.of(Endpoints.LEADER_VIEW, RESUME)) {
			double[] direct = new double[this.testbed.options().requests()];
			double[] extra = new double[direct.length];
			for (int pair = 0; pair < direct.length; pair++) {
				// Waits until the leader has stopped polling after the previous request.
				// While it polls, it answers sooner than it would answer an occasional
				// request.
				Thread.sleep(UNTIL_ASLEEP_MILLIS + ThreadLocalRandom.current().nextLong(RENEWAL_MILLIS));
				direct[pair] = millis(leader, request);
				extra[pair] = millis(standby, request) - direct[pair];
			}
			Arrays.sort(extra);
			Spread spread = Spread.of(extra);
			this.testbed.print("| `%s` | %s | %,.0f ms | %,.0f ms | %,.0f ms | %,.0f ms |", request, load,
					Spread.of(direct).median(), spread.median(), extra[(int) Math.ceil(extra.length * 0.9) - 1],
					spread.max());
		}
	}

	private static double millis(Endpoints replica, String request) throws Exception {
		long start = System.nanoTime();
		replica.send(request);
		return (System.nanoTime() - start) / 1e6;
	}

}
