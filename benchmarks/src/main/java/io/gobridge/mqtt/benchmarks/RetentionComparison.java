package io.gobridge.mqtt.benchmarks;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.benchmarks.RateRounds.Target;
import tools.jackson.databind.JsonNode;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Compares an application that keeps many handled messages with one that keeps none, and
 * a replay with a backlog of the same size.
 */
final class RetentionComparison {

	private static final Fleet FLEET = Fleet.healthy(Ingest.BATCH, 1);

	/** A replay has this fraction of the kept messages. */
	private static final int REPLAYED_PART = 5;

	/** The inbox grows by this factor between two replays of one range. */
	private static final int GROWTH = 10;

	private final Testbed testbed;

	private final RateRounds rounds;

	private final Figures figures = new Figures();

	RetentionComparison(Testbed testbed) {
		this.testbed = testbed;
		this.rounds = new RateRounds(testbed);
	}

	void run() throws Exception {
		List<Target> targets = new ArrayList<>();
		for (List<Setup> pair : List.of(List.of(Setup.PRESET, Setup.PRESET_KEEPING),
				List.of(Setup.REPLICATED, Setup.REPLICATED_KEEPING),
				List.of(Setup.PRESET_DEDUP, Setup.PRESET_DEDUP_KEEPING))) {
			String title = "Batches with " + pair.get(1).name();
			targets.add(new Target(title, pair.get(1).name(), pair.get(0).name(), 97));
			this.rounds.deploy(pair.stream().map(Setup::withEndpoints).toList(), (all) -> compare(title, all));
		}
		this.rounds.printTargets(targets);
		this.figures.print(this.testbed, "Retention");
	}

	private void compare(String title, List<Deployment> all) throws Exception {
		int kept = this.testbed.options().kept();
		int part = Math.max(1, kept / REPLAYED_PART / Ingest.BATCH_SIZE) * Ingest.BATCH_SIZE;
		for (Deployment deployment : all) {
			this.testbed.note("Sending %,d messages to %s", kept, deployment.setup().name());
			deployment.stopKeyCleaner();
			fill(deployment, Math.max(1, kept / GROWTH / Ingest.BATCH_SIZE) * Ingest.BATCH_SIZE);
		}
		for (int round = 0; round < this.testbed.options().kills(); round++) {
			for (Deployment deployment : all) {
				restart(deployment);
			}
		}
		this.rounds.compare(title, "Rows",
				all.stream().<Track>map((deployment) -> new StoringTrack(deployment, Ingest.BATCH)).toList());
		for (Deployment deployment : all) {
			for (int round = 0; deployment.setup().keeps() && round < this.testbed.options().common().runs(); round++) {
				compareReplay(deployment, part);
			}
		}
	}

	/**
	 * Sends the kept messages, and replays the first step before and after the others.
	 */
	private void fill(Deployment deployment, int step) throws Exception {
		Instant from = Instant.now();
		flood(deployment, step);
		Instant until = Instant.now();
		double alone = deployment.setup().keeps() ? timeRange(deployment, from, until, step) : 0;
		for (int i = 1; i < GROWTH; i++) {
			flood(deployment, step);
		}
		if (deployment.setup().keeps()) {
			this.figures.add("Time of a replay with ten times the kept messages, %", deployment,
					100 * timeRange(deployment, from, until, step) / alone);
		}
	}

	private static void flood(Deployment deployment, int messages) throws Exception {
		long before = deployment.stored();
		deployment.publisher().flood(FLEET, messages, RateTrack.AHEAD, () -> deployment.stored() - before);
		deployment.table().verifyAndClear(messages);
	}

	/** The median time of both requests and the replay. */
	private double timeRange(Deployment deployment, Instant from, Instant until, int messages) throws Exception {
		OperatedRoute route = new OperatedRoute(deployment, Ingest.BATCH);
		double[] seconds = new double[this.testbed.options().common().runs()];
		for (int round = 0; round < seconds.length; round++) {
			long start = System.nanoTime();
			JsonNode counted = route.countReplay(from, until);
			seconds[round] = OperatedRoute.secondsSince(start) + route.timeReplay(counted, messages);
			deployment.table().verifyAndClear(messages);
		}
		return Spread.of(seconds).median();
	}

	private void compareReplay(Deployment deployment, int messages) throws Exception {
		OperatedRoute route = new OperatedRoute(deployment, Ingest.BATCH);
		Instant from = Instant.now();
		double before = route.timeBacklog(1, messages);
		deployment.table().verify(messages);
		deployment.table().clearReadings();

		long start = System.nanoTime();
		JsonNode counted = route.countReplay(from);
		this.figures.add("Count of the replay, s", deployment, OperatedRoute.secondsSince(start));
		double replay = route.timeReplay(counted, messages);
		deployment.table().verify(messages);
		deployment.table().clearReadings();

		// Inserts slow down as the table of keys grows, so a backlog runs on either side.
		double after = route.timeBacklog(messages + 1, messages);
		deployment.awaitStored(messages + 1, messages);
		deployment.table().clear();
		this.figures.add("Replay, rows a second", deployment, messages / replay);
		this.figures.add("Replay against a backlog, %", deployment, 100 * (before + after) / 2 / replay);
		this.figures.add("Replay against the backlog before it, %", deployment, 100 * before / replay);

		start = System.nanoTime();
		JsonNode whole = route.countReplay(Instant.EPOCH);
		this.figures.add("Count of all kept messages, s", deployment, OperatedRoute.secondsSince(start));
		this.figures.add("Kept messages", deployment, whole.required("count").asDouble());
	}

	private void restart(Deployment deployment) throws Exception {
		deployment.stopThenStart();
		ApplicationProcess application = deployment.application();
		this.figures.add("Start, s", deployment, (application.startedAt() - application.startingAt()) / 1e9);
		deployment.awaitRows(Ingest.BATCH, Track.TIMEOUT);
		this.figures.add("Heap, MiB", deployment, application.ask("heap") / 1024.0 / 1024);
		this.figures.add("Takeover after a kill, s", deployment, deployment.timeTakeover());
		if (deployment.setup().isReplicated()) {
			this.figures.add("Recovery from a failover, s", deployment, timeRecovery(deployment));
		}
	}

	/** Takes back renewals of the lease, as a failover that loses commits does. */
	private static double timeRecovery(Deployment deployment) throws Exception {
		JdbcTemplate sql = PostgreSql.sql(deployment.table().url());
		Long tenure = sql.queryForObject("select lease_number from gobridge_session_lease", Long.class);
		// The lower half of the counter has the renewals. The last may be unconfirmed.
		Await.until("two renewals", () -> sql
			.update("update gobridge_session_lease set beat = beat - 2 where beat % 4294967296 >= 2") == 1);
		double seconds = deployment.timeAlarm();
		if (sql.queryForList("select 1 from gobridge_session_lease where lease_number > ?", tenure).isEmpty()) {
			throw new IllegalStateException("The leader has not recovered in a new tenure");
		}
		return seconds;
	}

}
