package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.benchmarks.RateRounds.Target;

/**
 * Measures batches with de-duplication on an empty table of keys and on a large one.
 */
final class KeyComparison {

	private static final String TITLE = "Batches with de-duplication";

	/**
	 * The messages per run. The number is fixed, since each run begins with a PostgreSQL
	 * checkpoint, whose cost is spread over the run's rows.
	 */
	private static final int MESSAGES = 100_000;

	private final Testbed testbed;

	private final Options options;

	private final int storedKeys;

	KeyComparison(Testbed testbed) {
		this.testbed = testbed;
		this.options = testbed.options().common();
		this.storedKeys = testbed.options().storedKeys();
	}

	void run() throws Exception {
		List<Setup> setups = Stream.of(Setup.DIGESTS, Setup.SORTED).map(Setup::forRates).toList();
		this.testbed.deploy(setups, List.of("-Xms512m", "-Xmx512m"), this::compare);
	}

	private void compare(List<Deployment> deployments) throws Exception {
		List<KeyTrack> tracks = deployments.stream().flatMap((deployment) -> tracks(deployment).stream()).toList();
		this.testbed.note("Loading %,d keys into each large table", this.storedKeys);
		Await.all(tracks.stream().map(KeyTrack::keys).distinct().toList(), StoredKeys::load);
		int messages = (this.options.messages() > 0) ? this.options.messages() : MESSAGES;
		RateRounds rounds = new RateRounds(this.testbed);

		rounds.compare(TITLE, "Rows", List.copyOf(tracks), (track) -> messages);
		this.testbed.print("%n| Client | WAL bytes a row, in the last %,d | Bytes per stored key |%n|---|---|---|",
				messages);
		tracks.forEach((track) -> this.testbed.print("| `%s` | %,.0f | %.0f |", track.id(), track.walPerRow(),
				track.keys().bytesPerKey()));
		rounds.printTargets(targets());
	}

	private List<KeyTrack> tracks(Deployment deployment) {
		String url = deployment.table().url();
		boolean sorted = deployment.setup().name().equals(Setup.SORTED.name());
		StoredKeys counted = new StoredKeys(url, sorted, KeyedTraffic.COUNTING, this.storedKeys);
		// With hashed keys, counters and UUIDs are spread over the index in the same way,
		// so both kinds of traffic share one large table. Sorted keys need a table for
		// each kind.
		StoredKeys random = sorted ? new StoredKeys(url, true, KeyedTraffic.RANDOM, this.storedKeys) : counted;
		List<KeyTrack> tracks = new ArrayList<>();
		for (KeyedTraffic traffic : KeyedTraffic.values()) {
			tracks.add(new KeyTrack(deployment, traffic, new StoredKeys(url, sorted, traffic, 0)));
			tracks.add(new KeyTrack(deployment, traffic, (traffic == KeyedTraffic.COUNTING) ? counted : random));
		}
		return tracks;
	}

	private List<Target> targets() {
		return List.of(target(Setup.SORTED, Setup.SORTED, KeyedTraffic.COUNTING, 80),
				target(Setup.SORTED, Setup.DIGESTS, KeyedTraffic.COUNTING, Target.NONE),
				target(Setup.DIGESTS, Setup.DIGESTS, KeyedTraffic.COUNTING, Target.NONE),
				target(Setup.SORTED, Setup.SORTED, KeyedTraffic.RANDOM, Target.NONE),
				target(Setup.DIGESTS, Setup.DIGESTS, KeyedTraffic.RANDOM, Target.NONE));
	}

	private Target target(Setup large, Setup empty, KeyedTraffic traffic, int percent) {
		return new Target(TITLE, KeyTrack.id(large, traffic, this.storedKeys), KeyTrack.id(empty, traffic, 0), percent);
	}

}
