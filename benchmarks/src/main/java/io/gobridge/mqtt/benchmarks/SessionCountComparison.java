package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

import io.gobridge.mqtt.benchmarks.SiteDeployment.Instance;

/**
 * Measures the resources that sessions from a topology provider use while idle and at
 * their peak, how long a standby takes to take them over, and their joint rate.
 */
final class SessionCountComparison {

	private static final int BURST_READINGS = 50;

	private final Testbed testbed;

	private final List<String> rests = new ArrayList<>();

	private final List<String> changes = new ArrayList<>();

	private final List<String> rates = new ArrayList<>();

	private final List<String> peaks = new ArrayList<>();

	SessionCountComparison(Testbed testbed) {
		this.testbed = testbed;
	}

	void run() throws Exception {
		for (Setup setup : List.of(Setup.PRESET, Setup.REPLICATED)) {
			if (this.testbed.options().includes(setup.name())) {
				for (int sessions : this.testbed.options().sessions()) {
					compare(setup, sessions);
				}
			}
		}
		print("Provided sessions while idle, `-Xmx512m`",
				"Role | Threads | Heap | Share of a processor | Database connections | Requests/s", this.rests);
		print("Provided sessions: until all are subscribed",
				"After the launch | After a stop of the leader | That stop takes | Handed over while connected | After a kill",
				this.changes);
		print("Provided sessions: the successor of a leader that is killed under traffic",
				"Until all are subscribed | Most threads | Most resident memory", this.peaks);
		print("Provided sessions: a burst for all", "Rate", this.rates);
	}

	private void compare(Setup setup, int sessions) throws Exception {
		for (Setup build : this.testbed.options().withBaseline(setup)) {
			try (SiteDeployment sites = new SiteDeployment(this.testbed, build.withEndpoints(), sessions)) {
				measure(sites, "| `" + build.name() + "` | " + sessions + " |");
			}
		}
	}

	private void measure(SiteDeployment sites, String row) throws Exception {
		this.testbed.note("%s starting", row);
		long launched = System.nanoTime();
		Instance first = sites.launch();
		sites.awaitLead(first);
		double start = secondsSince(launched);
		sites.verify();
		Instance second = sites.startStandby();
		this.testbed.note("%s idle", row);
		Thread.sleep(this.testbed.options().common().warmup().toMillis());
		List<String> cells = rest(sites, List.of(first, second));
		this.rests.add(row + " leader |" + cells.get(0));
		this.rests.add(row + " standby |" + cells.get(1));

		this.testbed.note("%s stopping the leader", row);
		long stopped = System.nanoTime();
		FutureTask<Double> stop = new FutureTask<>(() -> {
			first.process().stop();
			return secondsSince(stopped);
		});
		new Thread(stop, "stop").start();
		sites.awaitLead(second);
		double handover = secondsSince(stopped);
		sites.verify();
		String stops = String.format(Locale.ROOT, "%s %.1f s | %.1f s | %.1f s | %d | ", row, start, handover,
				stop.get(), sites.directTakeovers());

		Instance third = sites.startStandby();
		this.changes.add(stops + String.format(Locale.ROOT, "%.1f s |", kill(sites, second, third)));
		sites.verify();
		this.peaks.add(row + killsUnderTraffic(sites, third));
		this.rates.add(row + " " + spread(bursts(sites), "rows/s") + " |");
	}

	private double[] bursts(SiteDeployment sites) throws Exception {
		// The first burst warms the JVM up.
		sites.burst(BURST_READINGS);
		double[] rounds = new double[this.testbed.options().common().runs()];
		for (int run = 0; run < rounds.length; run++) {
			rounds[run] = sites.burst(BURST_READINGS);
		}
		return rounds;
	}

	/** Returns the seconds until the standby leads all sessions. */
	private double kill(SiteDeployment sites, Instance leader, Instance standby) throws Exception {
		this.testbed.note("Killing %s", leader.name());
		long killed = System.nanoTime();
		leader.process().kill();
		sites.awaitLead(standby);
		return secondsSince(killed);
	}

	private String killsUnderTraffic(SiteDeployment sites, Instance first) throws Exception {
		int kills = this.testbed.options().kills();
		double[] seconds = new double[kills];
		double[] threads = new double[kills];
		double[] memory = new double[kills];
		Instance leader = first;
		for (int kill = 0; kill < kills; kill++) {
			Instance standby = sites.startStandby();
			try (Peak peak = new Peak(() -> standby.process().status("Threads"))) {
				seconds[kill] = killUnderTraffic(sites, leader, standby);
				sites.verify();
				threads[kill] = peak.finish();
			}
			memory[kill] = standby.process().status("VmHWM") >> 10;
			leader = standby;
		}
		return " " + spread(seconds, "s") + " | " + spread(threads, "threads") + " | " + spread(memory, "MiB") + " |";
	}

	private double killUnderTraffic(SiteDeployment sites, Instance leader, Instance standby) throws Exception {
		long margin = this.testbed.options().common().runTime().toMillis();
		return sites.underTraffic(() -> {
			// The time under traffic before and after the kill is an input of the
			// measurement.
			Thread.sleep(margin);
			double takeover = kill(sites, leader, standby);
			Thread.sleep(margin);
			return takeover;
		});
	}

	/** Measures the idle instances, and returns the result table's cells for each. */
	private List<String> rest(SiteDeployment sites, List<Instance> instances) throws Exception {
		Options options = this.testbed.options().common();
		List<List<Usage>> samples = new ArrayList<>();
		samples.add(instances.stream().map(Usage::of).toList());
		for (int run = 0; run < options.runs(); run++) {
			Thread.sleep(options.runTime().toMillis());
			samples.add(instances.stream().map(Usage::of).toList());
		}
		List<String> cells = new ArrayList<>();
		for (Instance instance : instances) {
			List<Usage> own = samples.stream().map((sample) -> sample.get(instances.indexOf(instance))).toList();
			double[] shares = IntStream.range(0, options.runs())
				.mapToDouble((run) -> own.get(run + 1).percentSince(own.get(run)))
				.toArray();
			cells.add(String.format(Locale.ROOT, " %,d | %d MiB | %s | %d | %.1f |", instance.process().ask("threads"),
					instance.process().ask("heap") >> 20, spread(shares, "%"), sites.connections(instance),
					own.get(options.runs()).requestRateSince(own.get(0))));
		}
		return cells;
	}

	private static double secondsSince(long start) {
		return (System.nanoTime() - start) / 1e9;
	}

	private static String spread(double[] values, String unit) {
		Spread spread = Spread.of(values);
		return String.format(Locale.ROOT, "%.1f %s (%.1f to %.1f)", spread.median(), unit, spread.min(), spread.max());
	}

	private void print(String title, String columns, List<String> rows) {
		this.testbed.printTable(title, "Client | Sessions | " + columns, rows);
	}

	/**
	 * The resources that a process has used so far.
	 *
	 * @param processor nanoseconds of processor time
	 * @param requests the number of requests to the database
	 * @param time when the usage was read
	 */
	private record Usage(long processor, long requests, long time) {

		static Usage of(Instance instance) {
			return new Usage(instance.process().cpuTime().toNanos(), instance.link().requests(), System.nanoTime());
		}

		double percentSince(Usage before) {
			return 100.0 * (this.processor - before.processor) / (this.time - before.time);
		}

		double requestRateSince(Usage before) {
			return 1e9 * (this.requests - before.requests) / (this.time - before.time);
		}

	}

}
