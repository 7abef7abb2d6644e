package io.gobridge.mqtt.benchmarks;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.util.Assert;

/**
 * Compares this build of the engine with another one. Two JVMs take turns, so that a
 * disturbance of the machine hits both. Several such pairs follow each other, because JIT
 * decisions and heap layout make one JVM faster than the next for its whole life.
 */
final class BaselineComparison {

	private static final String ENGINE = "gobridge-mqtt-autoconfigure";

	private final Properties properties;

	private final Options options;

	private final PrintStream out;

	private final String classPath = System.getProperty("java.class.path");

	private final String baselineClassPath;

	BaselineComparison(Properties properties, PrintStream out) {
		this.properties = properties;
		this.options = Options.from(properties);
		this.out = out;
		this.baselineClassPath = classPathWith(properties.getProperty("bench.baseline"));
		Assert.isTrue(this.options.direction() != Options.Direction.LATENCY,
				"bench.baseline compares throughput: set bench.direction to in or out");
	}

	/** This JVM's class path with another build of the engine. */
	static String classPathWith(String baseline) {
		Assert.isTrue(Files.exists(Path.of(baseline)),
				"bench.baseline does not exist: give the absolute path of another build's " + ENGINE + " jar");
		return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
			.map((entry) -> entry.contains(ENGINE) ? baseline : entry)
			.collect(Collectors.joining(File.pathSeparator));
	}

	void run() throws IOException {
		this.out.println("| QoS | threads | contender | baseline | this build | ratio | baseline's own spread |");
		this.out.println("|---|---|---|---|---|---|---|");
		boolean inbound = this.options.direction() == Options.Direction.IN;
		for (int qos : this.options.qos()) {
			for (int threads : inbound ? List.of(1) : this.options.threads()) {
				Map<String, List<Rates>> forks = new LinkedHashMap<>();
				for (int i = Integer.parseInt(this.properties.getProperty("bench.forks", "6")); i > 0; i--) {
					// The JVM that starts first tends to be faster, so the builds take
					// turns.
					measure(qos, threads, i % 2 == 0)
						.forEach((contender, runs) -> add(forks, contender, Rates.median(runs)));
				}
				forks.forEach((contender, rates) -> print(qos, threads, contender, rates));
			}
		}
	}

	private Map<String, List<Rates>> measure(int qos, int threads, boolean baselineLeads) throws IOException {
		Map<String, List<Rates>> runs = new LinkedHashMap<>();
		try (BenchmarkProcess earlier = start(baselineLeads, qos, threads);
				BenchmarkProcess later = start(!baselineLeads, qos, threads)) {
			BenchmarkProcess baseline = baselineLeads ? earlier : later;
			BenchmarkProcess current = baselineLeads ? later : earlier;
			for (int run = 0; run < this.options.runs(); run++) {
				boolean baselineFirst = (run % 2 == 0) == baselineLeads;
				for (String contender : current.contenders()) {
					double first = (baselineFirst ? baseline : current).messagesPerSecond(contender);
					double second = (baselineFirst ? current : baseline).messagesPerSecond(contender);
					add(runs, contender, baselineFirst ? new Rates(first, second) : new Rates(second, first));
				}
			}
		}
		return runs;
	}

	private BenchmarkProcess start(boolean baseline, int qos, int threads) throws IOException {
		return new BenchmarkProcess(baseline ? this.baselineClassPath : this.classPath, this.properties, qos, threads);
	}

	private void print(int qos, int threads, String contender, List<Rates> forks) {
		Rates median = Rates.median(forks);
		List<Double> spread = forks.stream().map((fork) -> fork.baseline() / median.baseline()).toList();
		this.out.printf(Locale.ROOT, "| %d | %d | %s | %,.0f | %,.0f | %.2f | %.2f - %.2f |%n", qos, threads, contender,
				median.baseline(), median.current(),
				ResultTable.median(forks, (fork) -> fork.current() / fork.baseline()), Collections.min(spread),
				Collections.max(spread));
	}

	private static void add(Map<String, List<Rates>> table, String contender, Rates rates) {
		table.computeIfAbsent(contender, (key) -> new ArrayList<>()).add(rates);
	}

	private record Rates(double baseline, double current) {

		static Rates median(List<Rates> rates) {
			return new Rates(ResultTable.median(rates, Rates::baseline), ResultTable.median(rates, Rates::current));
		}

	}

}
