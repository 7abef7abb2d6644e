package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

import org.springframework.util.function.ThrowingConsumer;

/**
 * Runs throughput measurements ({@link Track}) one at a time in interleaved rounds, and
 * prints their rates and ratios. A baseline is the same setup on another build of the
 * engine.
 */
final class RateRounds {

	private final Testbed testbed;

	private final Options options;

	/** The rate of each round, keyed by the comparison's title and the client's name. */
	private final Map<List<String>, double[]> rates = new HashMap<>();

	RateRounds(Testbed testbed) {
		this.testbed = testbed;
		this.options = testbed.options().common();
	}

	/**
	 * Deploys the setups that the options select, and runs the action. With
	 * {@code bench.baseline}, each GoBridge setup is followed by two copies of its
	 * baseline, so that a disturbance of the machine hits all three.
	 */
	void deploy(List<Setup> setups, ThrowingConsumer<List<Deployment>> action) throws Exception {
		EndToEndOptions chosen = this.testbed.options();
		List<Setup> deployed = new ArrayList<>();
		for (Setup setup : setups) {
			Setup ready = setup.forRates();
			deployed.add(ready);
			if (setup.isGoBridge() && !chosen.baseline().isEmpty()) {
				deployed.add(ready.baseline());
				deployed.add(ready.baselineAgain());
			}
		}
		this.testbed.deploy(deployed, List.of("-Xms512m", "-Xmx512m"), action);
	}

	void compare(String title, String unit, List<Track> tracks) throws Exception {
		compare(title, unit, tracks, (track) -> track.messagesIn(this.options.runTime()));
	}

	void compare(String title, String unit, List<Track> tracks, ToIntFunction<Track> messages) throws Exception {
		Map<Track, WarmUp> warmUps = new LinkedHashMap<>();
		try {
			for (Track track : tracks) {
				this.testbed.note("%s: warming %s up", title, track.id());
				track.start();
				if (track instanceof RateTrack timed) {
					warmUps.put(track, new WarmUp(timed, this.options.warmup()));
				}
				else {
					track.warmUp(this.options.warmup().multipliedBy(2));
				}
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
		printCosts(tracks);
		this.testbed.printTable("Warm-up", "Client | Seconds | Rate at first | Seconds under 90 % of the rate",
				warmUps.entrySet()
					.stream()
					.map((each) -> "| " + each.getKey().id() + " | "
							+ each.getValue().cells(median(title, each.getKey().id())) + " |")
					.toList());
	}

	private double median(String title, String client) {
		return Spread.of(Objects.requireNonNull(this.rates.get(List.of(title, client)))).median();
	}

	private void printCosts(List<Track> tracks) {
		String header = "%n| For each row, median | Application, us | PostgreSQL, us | Kafka, us | Mosquitto, us | Publisher, us | Requests | Compiler's share of the application, %% |%n|---|---|---|---|---|---|---|---|%n";
		for (Track track : tracks) {
			if (track instanceof RateTrack timed && !timed.costs().get(0).microseconds().isEmpty()) {
				String times = Stream.of(Role.values())
					.map((role) -> median(timed, "%.1f", (cost) -> cost.microseconds().getOrDefault(role, 0.0)))
					.collect(Collectors.joining(" | "));
				this.testbed.print(header + "| %s | %s | %s | %s |", track.id(), times,
						median(timed, "%.3f", RateTrack.Cost::requests),
						median(timed, "%.1f", RateTrack.Cost::compilerPercent));
				header = "";
			}
		}
	}

	private static String median(RateTrack track, String format, ToDoubleFunction<RateTrack.Cost> value) {
		double median = Spread.of(track.costs().stream().mapToDouble(value).toArray()).median();
		return Double.isNaN(median) ? "not counted" : String.format(Locale.ROOT, format, median);
	}

	/**
	 * Gives a further name to the client with the highest median rate, for targets to
	 * compare with. Taking the best rate of each round instead would turn the noise of
	 * the rounds into speed.
	 */
	void addFastest(String title, String name, List<String> contenders) {
		contenders.stream()
			.filter((contender) -> this.rates.containsKey(List.of(title, contender)))
			.max(Comparator.comparingDouble((contender) -> median(title, contender)))
			.ifPresent((fastest) -> this.rates.put(List.of(title, name),
					Objects.requireNonNull(this.rates.get(List.of(title, fastest)))));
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

		/** The {@code percent} of a ratio that is reported without a target. */
		static final int NONE = 0;

		/**
		 * Returns targets that compare each setup with its baseline, and the two copies
		 * of each baseline with each other to show the noise.
		 */
		static List<Target> ofBaselines(String comparison, List<Setup> setups) {
			return setups.stream()
				.flatMap((setup) -> Stream.of(new Target(comparison, setup.name(), setup.baseline().name(), 95),
						new Target(comparison, setup.baselineAgain().name(), setup.baseline().name(), NONE)))
				.toList();
		}

		String verdict(double measured) {
			if (this.percent == NONE) {
				return "none";
			}
			return this.percent + ((measured >= this.percent) ? " %, met" : " %, missed");
		}

	}

}
