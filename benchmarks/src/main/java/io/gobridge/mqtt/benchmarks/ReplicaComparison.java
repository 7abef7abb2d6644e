package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.gobridge.mqtt.benchmarks.EndToEndOptions.Part;

/**
 * Measures replicas: the messages lost when the leader is killed, the time of a takeover
 * with a large backlog, and the growth of the inbox and lease tables.
 */
final class ReplicaComparison {

	private static final List<Setup> WITH_STANDBY = List.of(Setup.DEFAULT, Setup.PRESET, Setup.REPLICATED);

	/**
	 * The setups that have no standby. They are restarted at once after the kill, as by a
	 * supervisor.
	 */
	private static final List<Setup> RESTARTED = List.of(Setup.GOBRIDGE, Setup.SPRING_INTEGRATION, Setup.HIVEMQ);

	private static final List<String> SMALL_HEAP = List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError");

	private static final Fleet READINGS = Fleet.healthy(Ingest.ROW, 1);

	private static final int KILL_RATE = 200;

	private static final int FILL_RATE = 10_000;

	private static final int GROWTH_RATE = 1000;

	private static final int GROWTH_PERIODS = 6;

	private static final int SAMPLES_PER_PERIOD = 30;

	private final Testbed testbed;

	private long nextId = 1;

	ReplicaComparison(Testbed testbed) {
		this.testbed = testbed;
	}

	void run() throws Exception {
		Set<Part> parts = this.testbed.options().parts();
		if (parts.contains(Part.LEADER)) {
			List<String> rows = new ArrayList<>();
			for (Setup setup : Stream.concat(WITH_STANDBY.stream(), RESTARTED.stream()).toList()) {
				this.testbed.deploy(List.of(setup), EventComparison.JVM, (all) -> rows.add(kill(all.get(0))));
			}
			print("The leader killed, 200 messages/s",
					"| Client | Successor | Confirmed | Rows missing | Rows doubled | Out of order |", rows);
		}
		if (parts.contains(Part.TAKEOVER)) {
			// The broker needs a raised queue limit: the backlog is published too fast
			// for the default.
			this.testbed.deploy(List.of(Setup.REPLICATED.withRaisedQueue()), SMALL_HEAP, (all) -> takeOver(all.get(0)));
		}
		if (parts.contains(Part.GROWTH)) {
			this.testbed.deploy(List.of(Setup.REPLICATED), SMALL_HEAP, (all) -> watchGrowth(all.get(0)));
		}
	}

	private String kill(Deployment deployment) throws Exception {
		this.testbed.note("Killing %s", deployment.setup().name());
		boolean standby = WITH_STANDBY.contains(deployment.setup());
		RowTrace trace = new RowTrace(deployment.table());
		ApplicationProcess leader = standby ? deployment.startSuccessor() : deployment.application();
		Traffic traffic = Traffic.start(List.of(deployment), READINGS, KILL_RATE, 1, Long.MAX_VALUE);
		try {
			// Steady traffic runs for a fixed time before and after the kill.
			Thread.sleep(this.testbed.options().scaledMillis(3));
			leader.kill();
			if (!standby) {
				deployment.relaunch();
			}
			long rows = deployment.stored();
			Await.until("the successor's first row",
					() -> deployment.application().isAliveAnd(deployment.stored() > rows));
			Thread.sleep(this.testbed.options().scaledMillis(3));
		}
		finally {
			leader.kill();
			traffic.stop();
		}
		long readings = traffic.await().readings();
		deployment.awaitRows(Ingest.ROW, Await.TIMEOUT);
		ReadingTable.Count count = deployment.table().count(1, readings);
		return String.format(Locale.ROOT, "| `%s` | %s | %,d | %,d | %,d | %,d |", deployment.setup().name(),
				standby ? "a standby" : "a restart", readings, count.missing(), count.doubled(),
				trace.countOutOfOrder());
	}

	private void takeOver(Deployment deployment) throws Exception {
		List<String> rows = new ArrayList<>();
		for (int backlog : new int[] { 0, this.testbed.options().takeoverBacklog() }) {
			double[] seconds = new double[this.testbed.options().kills()];
			for (int kill = 0; kill < seconds.length; kill++) {
				fill(deployment, backlog);
				seconds[kill] = deployment.timeTakeover();
			}
			Spread spread = Spread.of(seconds);
			rows.add(String.format(Locale.ROOT, "| %,d | %.2f s | %.2f s |", backlog, spread.median(), spread.max()));
		}
		print("From a kill of the leader until its successor handles a new message, `-Xmx128m`",
				"| Backlog | Median | Longest |", rows);
	}

	/**
	 * Pauses the route and tops the backlog up to the given size, since each new leader
	 * drains part of it.
	 */
	private void fill(Deployment deployment, int backlog) throws Exception {
		deployment.application().ask("pause");
		long lacking = backlog - deployment.application().ask("backlog");
		if (lacking > 0) {
			this.testbed.note("Adding %,d messages to the backlog", lacking);
			this.nextId += Traffic.start(List.of(deployment), READINGS, FILL_RATE, this.nextId, lacking)
				.await()
				.readings();
		}
		deployment.awaitAlarms();
	}

	private void watchGrowth(Deployment deployment) throws Exception {
		Duration period = this.testbed.options().growth().dividedBy(GROWTH_PERIODS);
		List<String> rows = new ArrayList<>();
		Traffic traffic = Traffic.start(List.of(deployment), Fleet.healthy(Ingest.BATCH, 1), GROWTH_RATE, 1,
				Long.MAX_VALUE);
		try {
			for (int number = 1; number <= GROWTH_PERIODS; number++) {
				long largest = 0;
				for (int sample = 0; sample < SAMPLES_PER_PERIOD; sample++) {
					// Samples at fixed intervals, since the size rises and falls with
					// PostgreSQL's periodic autovacuum.
					Thread.sleep(period.dividedBy(SAMPLES_PER_PERIOD).toMillis());
					largest = Math.max(largest, tableBytes(deployment));
				}
				rows.add(String.format(Locale.ROOT, "| %,d s | %.1f MiB |", period.multipliedBy(number).toSeconds(),
						largest / 1024.0 / 1024));
				this.testbed.note("%s", rows.get(rows.size() - 1));
			}
		}
		finally {
			traffic.stop();
		}
		long readings = traffic.await().readings();
		deployment.awaitRows(Ingest.BATCH, Await.TIMEOUT);
		ReadingTable.Count count = deployment.table().count(1, readings);
		print(String.format(Locale.ROOT,
				"Inbox and lease with their indexes, 1,000 messages/s: of %,d rows, %,d missing and %,d doubled",
				readings, count.missing(), count.doubled()), "| Period until | Largest size |", rows);
	}

	private static long tableBytes(Deployment deployment) {
		return Objects.requireNonNull(PostgreSql.sql(deployment.table().url())
			.queryForObject(
					"select pg_total_relation_size('gobridge_inbox') + pg_total_relation_size('gobridge_session_lease')",
					Long.class));
	}

	private void print(String title, String header, List<String> rows) {
		if (!rows.isEmpty()) {
			this.testbed.print("%n**%s**%n%n%s%n%s", title, header, header.replaceAll("[^|]+", "---"));
			rows.forEach((row) -> this.testbed.print("%s", row));
		}
	}

}
