package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.benchmarks.EndToEndOptions.Part;

import org.springframework.util.function.ThrowingFunction;

/**
 * Measures rows and messages a second, one contender at a time in interleaved rounds, and
 * holds GoBridge against its targets.
 */
final class RateComparison {

	private static final List<Setup> SETUPS = List.of(Setup.SPRING_INTEGRATION, Setup.HIVEMQ, Setup.GOBRIDGE,
			Setup.INBOX, Setup.PRESET, Setup.INBOX_DEDUP);

	/**
	 * The default, and never reached. Mosquitto 2.0 exceeds a window once it is full, and
	 * the HiveMQ client then disconnects.
	 */
	static final int RECEIVE_MAXIMUM = 10_000;

	private static final String STUB = "Intake from a stub server";

	private static final String BROKER = "Intake through Mosquitto";

	private static final String ROW = "Single rows";

	private static final String BATCH = "Batches of " + Ingest.BATCH_SIZE;

	private static final List<Target> TARGETS = List.of(new Target(STUB, Setup.INBOX.name(), "bare-synced", 70),
			new Target(BROKER, Setup.INBOX.name(), "bare-synced", 70),
			new Target(ROW, Setup.INBOX.name(), Setup.GOBRIDGE.name(), 90),
			new Target(BATCH, Setup.INBOX_DEDUP.name(), JdbcLoop.WITH_KEYS, 70),
			new Target(BATCH, Setup.GOBRIDGE.name(), Setup.SPRING_INTEGRATION.name(), 100),
			new Target(BATCH, Setup.GOBRIDGE.name(), Setup.HIVEMQ.name(), 100),
			new Target(STUB, Setup.PRESET.name(), Setup.INBOX.name(), 90),
			new Target(BROKER, Setup.PRESET.name(), Setup.INBOX.name(), 90),
			new Target(ROW, Setup.PRESET.name(), Setup.INBOX.name(), 90),
			new Target(BATCH, Setup.PRESET.name(), Setup.INBOX.name(), 90));

	private final Testbed testbed;

	private final Options options;

	/** The rates of all rounds, by comparison and contender. */
	private final Map<List<String>, double[]> rates = new HashMap<>();

	RateComparison(Testbed testbed) {
		this.testbed = testbed;
		this.options = testbed.options().common();
	}

	void run() throws Exception {
		Set<Part> parts = this.testbed.options().parts();
		if (parts.contains(Part.ROW) || parts.contains(Part.BATCH)) {
			this.testbed.deploy(SETUPS.stream().map(this::withWindow).map(Setup::withRaisedQueue).toList(),
					List.of("-Xms512m", "-Xmx512m"), (all) -> {
						this.testbed.note("Warming up the applications");
						// Only batches pass enough messages for the compiler to finish in
						// time.
						for (Deployment deployment : all) {
							warmUp(new StoringTrack(deployment, Ingest.BATCH), this.options.warmup().multipliedBy(2));
						}
						if (parts.contains(Part.BATCH)) {
							compare(BATCH, "Rows", storing(all, Ingest.BATCH));
						}
						if (parts.contains(Part.ROW)) {
							compare(ROW, "Rows", storing(all, Ingest.ROW));
						}
					});
		}
		if (parts.contains(Part.INTAKE)) {
			int window = this.options.receiveMaximum();
			Workload workload = Workload.readings(1, 10, ReadingPublisher.PAYLOAD_SIZE);
			compare(BROKER, "Messages", intake((contender) -> new IntakeTrack(contender, window)));
			compare(STUB, "Messages", intake((contender) -> new ReceivingTrack(contender, workload, window)));
		}
		printTargets();
	}

	private Setup withWindow(Setup setup) {
		return setup.withReceiveMaximum(setup.isGoBridge() ? this.testbed.options().routeWindow() : RECEIVE_MAXIMUM);
	}

	private List<Track> storing(List<Deployment> all, Ingest ingest) throws SQLException {
		List<Track> tracks = new ArrayList<>();
		all.forEach((deployment) -> tracks.add(new StoringTrack(deployment, ingest)));
		for (String loop : List.of(JdbcLoop.WITH_KEYS, JdbcLoop.PLAIN)) {
			if (this.testbed.options().includes(loop)) {
				tracks.add(new JdbcLoop(loop, this.testbed.database(), ingest));
			}
		}
		return tracks;
	}

	private List<Track> intake(ThrowingFunction<Contender, Track> track) throws IOException {
		Path directory = this.testbed.newDirectory("intake");
		return Stream
			.of(GoBridgeContender.inbox(Setup.INBOX, directory.resolve("inbox")),
					GoBridgeContender.inbox(Setup.PRESET, directory.resolve("preset")),
					new BareSocketContender(directory.resolve("journal")))
			.map(track)
			.toList();
	}

	private void compare(String title, String unit, List<Track> tracks) throws InterruptedException {
		try {
			this.testbed.note("%s: warm-up", title);
			for (Track track : tracks) {
				warmUp(track, this.options.warmup().dividedBy(2));
			}
			List<Track> order = new ArrayList<>(tracks);
			for (int round = 1; round <= this.options.runs(); round++) {
				this.testbed.note("%s: round %d of %d", title, round, this.options.runs());
				for (Track track : order) {
					track.measure(track.messagesIn(this.options.runTime()));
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
	}

	private static void warmUp(Track track, Duration time) throws InterruptedException {
		track.start();
		track.warmUp(time);
	}

	private void printTargets() {
		String header = "%n**Targets**, as ratios within each round%n%n| Comparison | Client | Against | Median | Range | Target |%n|---|---|---|---|---|---|%n";
		for (Target target : TARGETS) {
			double[] ours = this.rates.get(List.of(target.comparison(), target.contender()));
			double[] theirs = this.rates.get(List.of(target.comparison(), target.yardstick()));
			if (ours != null && theirs != null) {
				Spread ratio = Spread
					.of(IntStream.range(0, ours.length).mapToDouble((i) -> 100 * ours[i] / theirs[i]).toArray());
				this.testbed.print(header + "| %s | `%s` | `%s` | %.0f %% | %.0f–%.0f %% | %d %%, %s |",
						target.comparison(), target.contender(), target.yardstick(), ratio.median(), ratio.min(),
						ratio.max(), target.percent(), (ratio.median() >= target.percent()) ? "met" : "missed");
				header = "";
			}
		}
	}

	private record Target(String comparison, String contender, String yardstick, int percent) {
	}

}
