package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

/**
 * Measures tracks one at a time in interleaved rounds, and prints their rates and ratios.
 */
final class RateRounds {

	private final Testbed testbed;

	private final Options options;

	/** The rates of all rounds, by comparison and contender. */
	private final Map<List<String>, double[]> rates = new HashMap<>();

	RateRounds(Testbed testbed) {
		this.testbed = testbed;
		this.options = testbed.options().common();
	}

	void compare(String title, String unit, List<Track> tracks, ToIntFunction<Track> messages)
			throws InterruptedException {
		try {
			this.testbed.note("%s: warm-up", title);
			for (Track track : tracks) {
				warmUp(track, this.options.warmup().dividedBy(2));
			}
			List<Track> order = new ArrayList<>(tracks);
			for (int round = 1; round <= this.options.runs(); round++) {
				this.testbed.note("%s: round %d of %d", title, round, this.options.runs());
				for (Track track : order) {
					track.measure(messages.applyAsInt(track));
				}
				Collections.reverse(order);
			}
		}
		finally {
			for (Track track : tracks) {
				track.stop();
			}
		}
		this.testbed.print(
				"%n**%s**, %d rounds%n%n| Client | %s/s, median | Slowest round | Fastest round |%n|---|---|---|---|",
				title, this.options.runs(), unit);
		for (Track track : tracks) {
			Result result = track.result();
			if (!result.complete()) {
				throw new IllegalStateException(title + ": " + track.id() + " failed", result.failure());
			}
			double[] rates = result.samples().stream().mapToDouble(Sample::messagesPerSecond).toArray();
			this.rates.put(List.of(title, track.id()), rates);
			Spread spread = Spread.of(rates);
			this.testbed.print("| `%s` | %,.0f | %,.0f | %,.0f |", track.id(), spread.median(), spread.min(),
					spread.max());
		}
		printProcessorTimes(tracks);
	}

	private void printProcessorTimes(List<Track> tracks) {
		String header = "%n| Processor time for each row in us, median | Application | PostgreSQL | Mosquitto | Publisher |%n|---|---|---|---|---|%n";
		for (Track track : tracks) {
			if (track instanceof RateTrack timed && !timed.processorTimes().get(0).isEmpty()) {
				this.testbed.print(header + "| %s | %s |", track.id(),
						Stream.of(Role.values())
							.map((role) -> median(timed.processorTimes(), role))
							.collect(Collectors.joining(" | ")));
				header = "";
			}
		}
	}

	private static String median(List<Map<Role, Double>> runs, Role role) {
		double[] times = runs.stream().mapToDouble((run) -> run.getOrDefault(role, 0.0)).toArray();
		return String.format(Locale.ROOT, "%.1f", Spread.of(times).median());
	}

	/** Adds a yardstick that has, in each round, the best rate of some contenders. */
	void addFastest(String title, String name, List<String> contenders) {
		for (String contender : contenders) {
			double[] rates = this.rates.get(List.of(title, contender));
			if (rates != null) {
				this.rates.merge(List.of(title, name), rates,
						(one, other) -> IntStream.range(0, one.length)
							.mapToDouble((i) -> Math.max(one[i], other[i]))
							.toArray());
			}
		}
	}

	static void warmUp(Track track, Duration time) throws InterruptedException {
		track.start();
		track.warmUp(time);
	}

	void printTargets(List<Target> targets) {
		String header = "%n**Targets**, as ratios within each round%n%n| Comparison | Client | Against | Median | Range | Target |%n|---|---|---|---|---|---|%n";
		for (Target target : targets) {
			double[] ours = this.rates.get(List.of(target.comparison(), target.contender()));
			double[] theirs = this.rates.get(List.of(target.comparison(), target.yardstick()));
			if (ours != null && theirs != null) {
				Spread ratio = Spread
					.of(IntStream.range(0, ours.length).mapToDouble((i) -> 100 * ours[i] / theirs[i]).toArray());
				this.testbed.print(header + "| %s | `%s` | `%s` | %.0f %% | %.0f–%.0f %% | %s |", target.comparison(),
						target.contender(), target.yardstick(), ratio.median(), ratio.min(), ratio.max(),
						target.verdict(ratio.median()));
				header = "";
			}
		}
	}

	record Target(String comparison, String contender, String yardstick, int percent) {

		/** The percentage of a ratio that is only reported. */
		static final int NONE = 0;

		String verdict(double measured) {
			if (this.percent == NONE) {
				return "none";
			}
			return this.percent + ((measured >= this.percent) ? " %, met" : " %, missed");
		}

	}

}
