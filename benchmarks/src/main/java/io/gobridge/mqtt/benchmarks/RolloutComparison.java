package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import io.gobridge.mqtt.benchmarks.EndToEndOptions.Part;

import org.springframework.util.function.ThrowingConsumer;

/**
 * Replaces applications under traffic, and measures the lost messages and how long no
 * process is connected. The applications are replaced one after another, since starting
 * JVMs slow each other down.
 */
final class RolloutComparison {

	/**
	 * Messages per second for each instance. A shared subscription gets this rate for
	 * each member.
	 */
	private static final int RATE = 500;

	private static final int SECONDS_AROUND = 2;

	private static final int TARGET_MILLIS = 500;

	private static final Setup SPRING_INTEGRATION = Setup.SPRING_INTEGRATION.withReceiveMaximum(Setup.WIDE_WINDOW);

	private static final Setup HIVEMQ = Setup.HIVEMQ.withReceiveMaximum(Setup.WIDE_WINDOW);

	private static final String TAKEOVER = "peer.takeover=true";

	private static final List<Setup> STARTED_FIRST = List.of(Setup.DEFAULT, Setup.PRESET, Setup.REPLICATED,
			SPRING_INTEGRATION.with(TAKEOVER), HIVEMQ.with(TAKEOVER));

	/**
	 * The setups whose old process stops before the new one starts. With
	 * {@code preset=none}, a second GoBridge process cannot start on the same store.
	 */
	private static final List<Setup> STOPPED_FIRST = List.of(Setup.INBOX, Setup.GOBRIDGE, SPRING_INTEGRATION, HIVEMQ);

	private final Testbed testbed;

	/**
	 * The rows of the current result table, collected so that it is printed in one piece.
	 */
	private final List<String> rows = new ArrayList<>();

	RolloutComparison(Testbed testbed) {
		this.testbed = testbed;
	}

	void run() throws Exception {
		Set<Part> parts = this.testbed.options().parts();
		if (parts.contains(Part.DEPLOYMENT)) {
			compare(STARTED_FIRST, new Rollout("start, then stop", Deployment::startThenStop, 1, 1));
			compare(STOPPED_FIRST, new Rollout("stop, then start", Deployment::stopThenStart, 1, 1));
			print("**One deployment, 500 messages/s**");
		}
		int times = this.testbed.options().deployments();
		if (parts.contains(Part.GAP)) {
			repeat(Setup.PRESET, new Rollout("the only instance", Deployment::startThenStop, times, 1));
		}
		if (parts.contains(Part.SHARED_GAP)) {
			repeat(Setup.PRESET.with("group=readings"),
					new Rollout("one of two members", Deployment::startThenStop, times, 2));
		}
		print(String.format(Locale.ROOT,
				"**%d deployments in a row, 500 messages/s per instance** (target: gaps under %d ms)", times,
				TARGET_MILLIS));
	}

	private void compare(List<Setup> setups, Rollout rollout) throws Exception {
		this.testbed.deploy(setups, EventComparison.JVM, (all) -> measure(all, rollout));
	}

	private void repeat(Setup setup, Rollout rollout) throws Exception {
		this.testbed.deploy(List.of(setup), List.of("-Xmx256m"), (all) -> measure(all, rollout));
	}

	private void measure(List<Deployment> all, Rollout rollout) throws Exception {
		for (Deployment deployment : all) {
			this.testbed.note("Deploying %s: %s", deployment.setup().name(), rollout.name());
			for (int member = 1; member < rollout.members(); member++) {
				deployment.addMember();
				deployment.awaitRows(Ingest.ROW, Await.TIMEOUT);
			}
			RowTrace trace = new RowTrace(deployment.table());
			Traffic.Confirmed confirmed = replaceUnderTraffic(deployment, rollout);
			double seconds = Duration.between(confirmed.start(), Instant.now()).toNanos() / 1e9;
			deployment.awaitRows(Ingest.ROW, Await.TIMEOUT);
			ReadingTable.Count count = deployment.table().count(1, confirmed.readings());
			double[] gaps = deployment.brokerLog().gaps().stream().mapToDouble((nanos) -> nanos / 1e6).toArray();
			Spread gap = Spread.of(gaps);
			this.rows.add(String.format(Locale.ROOT,
					"| `%s` | %s | %,d in %.1f s | %,d | %,d | %,d | %d | %,.0f ms | %,.0f ms |",
					deployment.setup().name(), rollout.name(), confirmed.readings(), seconds, count.missing(),
					count.doubled(), trace.countOutOfOrder(), gaps.length, gap.median(), gap.max()));
		}
	}

	/**
	 * Replaces the application, and lets traffic run for a fixed time before, between and
	 * after the deployments.
	 */
	private Traffic.Confirmed replaceUnderTraffic(Deployment deployment, Rollout rollout) throws Exception {
		Traffic traffic = Traffic.start(List.of(deployment), Fleet.healthy(Ingest.ROW, 1), RATE * rollout.members(), 1,
				Long.MAX_VALUE);
		try {
			Thread.sleep(this.testbed.options().scaledMillis(SECONDS_AROUND));
			for (int time = 1; time <= rollout.times(); time++) {
				int gaps = deployment.brokerLog().gaps().size();
				rollout.step().acceptWithException(deployment);
				Await.until("the successor to connect", Track.TIMEOUT,
						() -> deployment.application().isAliveAnd(deployment.brokerLog().gaps().size() > gaps));
				this.testbed.note("Deployment %d of %d: a gap of %,d ms", time, rollout.times(),
						deployment.brokerLog().gaps().get(gaps) / 1_000_000);
				Thread.sleep(this.testbed.options().scaledMillis((time < rollout.times()) ? 1 : SECONDS_AROUND));
			}
		}
		finally {
			traffic.stop();
		}
		return traffic.await();
	}

	private void print(String title) {
		if (this.rows.isEmpty()) {
			return;
		}
		this.testbed.print("%n%s%n", title);
		this.testbed.print(
				"| Client | Deployment | Confirmed | Rows missing | Rows doubled | Out of order | Gaps | Median gap | Longest gap |");
		this.testbed.print("|---|---|---|---|---|---|---|---|---|");
		this.rows.forEach((row) -> this.testbed.print("%s", row));
		this.rows.clear();
	}

	/**
	 * How an application is replaced.
	 *
	 * @param name the label in the result table
	 * @param step replaces the application once
	 * @param times how often in a row
	 * @param members how many applications share the subscription; only one of them is
	 * replaced
	 */
	private record Rollout(String name, ThrowingConsumer<Deployment> step, int times, int members) {
	}

}
