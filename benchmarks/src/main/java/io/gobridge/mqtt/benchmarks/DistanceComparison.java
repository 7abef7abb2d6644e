package io.gobridge.mqtt.benchmarks;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.gobridge.mqtt.benchmarks.EndToEndOptions.Part;
import io.gobridge.mqtt.benchmarks.RateRounds.Target;

/**
 * Measures rows and acknowledgements per second with a network delay of some milliseconds
 * to the database, and compares GoBridge's results with its targets.
 */
final class DistanceComparison {

	/** Enough devices to spread their topics evenly over eight handler threads. */
	private static final int DEVICES = 1000;

	/** How far the publisher runs ahead of the handlers: four batches for each thread. */
	private static final int AHEAD = 4 * 8 * Ingest.BATCH_SIZE;

	private static final List<Setup> PRESETS = List.of(Setup.PRESET, Setup.REPLICATED);

	private static final Match ONE_THREAD = new Match(PRESETS, List.of(Setup.SPRING_INTEGRATION, Setup.HIVEMQ));

	private static final List<Setup> PEERS_X8 = List.of(Setup.SPRING_INTEGRATION_X8, Setup.HIVEMQ_X8);

	private static final Match BATCHES_X8 = new Match(List.of(Setup.PRESET_X8, Setup.REPLICATED_X8), PEERS_X8);

	private static final Match SHARING_X8 = new Match(List.of(Setup.PRESET_TX_X8, Setup.REPLICATED_TX_X8), PEERS_X8);

	private static final List<Setup> BATCHES = Stream
		.of(ONE_THREAD.setups(), Stream.of(Setup.HIVEMQ_LATE), BATCHES_X8.setups())
		.flatMap(Function.identity())
		.toList();

	private static final List<Setup> ROWS = Stream
		.of(ONE_THREAD.setups(), Stream.of(Setup.PRESET_DEDUP, Setup.PRESET_TX), SHARING_X8.setups())
		.flatMap(Function.identity())
		.toList();

	private static final Map<Part, List<Setup>> SETUPS = Map.of(Part.DISTANT_ROW, ROWS, Part.DISTANT_BATCH, BATCHES,
			Part.DISTANT_INTAKE, PRESETS);

	private final EndToEndOptions options;

	private final RateRounds rounds;

	private final List<Target> targets = new ArrayList<>();

	DistanceComparison(Testbed testbed) {
		this.options = testbed.options();
		this.rounds = new RateRounds(testbed);
	}

	void run() throws Exception {
		Set<Part> parts = this.options.parts();
		Stream<Setup> setups = parts.stream().flatMap((part) -> SETUPS.getOrDefault(part, List.of()).stream());
		this.rounds.deploy(setups.distinct()
			.map((setup) -> parts.contains(Part.DISTANT_INTAKE) ? setup.countingAcknowledgments() : setup)
			.toList(), (all) -> {
				if (parts.contains(Part.DISTANT_ROW)) {
					hold(store("Single rows", all, ROWS, Ingest.ROW), ONE_THREAD, SHARING_X8);
				}
				if (parts.contains(Part.DISTANT_BATCH)) {
					String title = store("Batches of " + Ingest.BATCH_SIZE, all, BATCHES, Ingest.BATCH);
					hold(title, ONE_THREAD, BATCHES_X8);
					this.targets.add(new Target(title, Setup.HIVEMQ_LATE.name(), Setup.HIVEMQ.name(), Target.NONE));
				}
				if (parts.contains(Part.DISTANT_INTAKE)) {
					acknowledge(all);
				}
			});
		this.rounds.printTargets(this.targets);
	}

	/**
	 * Compares the setups' rows per second with a delayed database, and returns the title
	 * under which the results are kept.
	 */
	private String store(String name, List<Deployment> all, List<Setup> setups, Ingest ingest) throws Exception {
		Duration delay = this.options.delay();
		String title = title(name, delay);
		all.forEach((deployment) -> deployment.link().delay(delay));
		this.rounds.compare(title, "Rows",
				tracks(all, setups, (deployment) -> new StoringTrack(deployment, fleet(ingest), AHEAD)));
		all.forEach((deployment) -> deployment.link().delay(Duration.ZERO));
		this.targets.addAll(Target.ofBaselines(title, setups));
		return title;
	}

	private void hold(String title, Match... matches) {
		for (Match match : matches) {
			List<String> peers = match.peers().stream().map(Setup::name).toList();
			String faster = "the faster of " + String.join(" and ", peers);
			this.rounds.addFastest(title, faster, peers);
			match.ours()
				.forEach((setup) -> this.targets
					.add(new Target(title, setup.name(), faster, setup.isReplicated() ? 95 : 100)));
		}
	}

	private void acknowledge(List<Deployment> all) throws Exception {
		Duration delay = this.options.intakeDelay();
		String title = title("Acknowledgements", delay);
		this.rounds.compare(title, "Messages",
				tracks(all, PRESETS, (deployment) -> new AcknowledgingTrack(deployment, fleet(Ingest.BATCH), delay)));
		this.targets.add(new Target(title, Setup.REPLICATED.name(), Setup.PRESET.name(), 80));
		this.targets.addAll(Target.ofBaselines(title, PRESETS));
	}

	private static List<Track> tracks(List<Deployment> all, List<Setup> setups, Function<Deployment, Track> track) {
		List<String> names = setups.stream().map(Setup::name).toList();
		return all.stream().filter((each) -> names.contains(each.setup().nameInOptions())).map(track).toList();
	}

	private static Fleet fleet(Ingest ingest) {
		return new Fleet(ingest, 1, DEVICES, 0, Fleet.Defect.CONSTRAINT);
	}

	private static String title(String name, Duration delay) {
		return name + " at " + BigDecimal.valueOf(delay.toNanos(), 6).stripTrailingZeros().toPlainString() + " ms";
	}

	/**
	 * Setups of GoBridge, and the other MQTT clients (peers) whose rate they must reach.
	 */
	private record Match(List<Setup> ours, List<Setup> peers) {

		Stream<Setup> setups() {
			return Stream.concat(this.peers.stream(), this.ours.stream());
		}

	}

}
