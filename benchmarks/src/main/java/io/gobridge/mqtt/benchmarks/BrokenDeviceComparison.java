package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.LongStream;

import io.gobridge.mqtt.benchmarks.EndToEndOptions.Part;
import io.gobridge.mqtt.benchmarks.Fleet.Defect;

/**
 * Mixes readings that can never be stored with good ones, and measures how long the good
 * ones are delayed.
 */
final class BrokenDeviceComparison {

	private final Testbed testbed;

	private final EndToEndOptions options;

	BrokenDeviceComparison(Testbed testbed) {
		this.testbed = testbed;
		this.options = testbed.options();
	}

	void run() throws Exception {
		Set<Part> parts = this.options.parts();
		if (parts.contains(Part.METERS)) {
			String title = "**One of two meters breaks a foreign key**, 2 messages/s for %s s"
				.formatted(this.options.scaledSeconds(40));
			this.testbed.deploy(EventComparison.DEFAULT_QUEUE, EventComparison.JVM,
					(all) -> measure(all, title, Fleet.withBrokenDevices(2, 1, Defect.CONSTRAINT), 0, 40));
		}
		if (parts.contains(Part.FLEET_CONSTRAINT)) {
			measureFleet("break a foreign key", Defect.CONSTRAINT);
		}
		if (parts.contains(Part.FLEET_EXCEPTION)) {
			measureFleet("cause a `NullPointerException`", Defect.EXCEPTION);
		}
	}

	private void measureFleet(String failure, Defect defect) throws Exception {
		String title = "**50 of 1,000 devices %s**, 1,000 messages/s for %s s after a warm-up of %s s (target: p99 under 1,000 ms)"
			.formatted(failure, this.options.scaledSeconds(20), this.options.scaledSeconds(10));
		this.testbed.deploy(List.of(Setup.PRESET), List.of("-Xmx256m"),
				(all) -> measure(all, title, Fleet.withBrokenDevices(1000, 50, defect), 10, 20));
	}

	/**
	 * Lets each device publish once a second, and prints the delays of the good readings.
	 */
	private void measure(List<Deployment> all, String title, Fleet fleet, int warmUpSeconds, int seconds)
			throws Exception {
		this.testbed.note("%s", title);
		List<RowTrace> traces = new ArrayList<>();
		for (Deployment deployment : all) {
			deployment.table().requireRegisteredSites(Math.max(fleet.devices(), Ingest.SITES));
			traces.add(new RowTrace(deployment.table()));
		}
		long warmUp = fleet.devices() * this.options.scaledMillis(warmUpSeconds) / 1000;
		long total = warmUp + Math.max(2, fleet.devices() * this.options.scaledMillis(seconds) / 1000);
		long bad = LongStream.rangeClosed(1, total).filter(fleet::isBad).count();
		Traffic.Confirmed confirmed = Traffic.startOnSchedule(all, fleet, fleet.devices(), total).await();
		Await.all(all, (deployment) -> awaitOutcome(deployment, total, bad));
		this.testbed.print("%n%s%n", title);
		this.testbed.print(
				"| Client | Good rows stored | Rows doubled | Dead letters | Delay, p50 | p99 | Longest | p99 in the warm-up |");
		this.testbed.print("|---|---|---|---|---|---|---|---|");
		for (int i = 0; i < all.size(); i++) {
			Deployment deployment = all.get(i);
			List<Double> early = traces.get(i).delays(confirmed.start(), fleet.devices(), 1, warmUp);
			List<Double> delays = traces.get(i).delays(confirmed.start(), fleet.devices(), warmUp + 1, total);
			this.testbed.print("| `%s` | %,d of %,d | %,d | %,d of %,d | %s | %s | %s | %s |",
					deployment.setup().name(), early.size() + delays.size(), total - bad,
					deployment.table().count(1, total).doubled(), deployment.application().ask("dead-letters"), bad,
					percentile(delays, 50), percentile(delays, 99), percentile(delays, 100), percentile(early, 99));
		}
	}

	/**
	 * Waits until every reading is stored or is a dead letter. Returns normally at the
	 * deadline, so that a client that is still behind gets a result too.
	 */
	private void awaitOutcome(Deployment deployment, long total, long bad) throws Exception {
		long deadline = System.nanoTime() + this.options.patience().toNanos();
		Await.until("the outcome of " + deployment.setup().name(), this.options.patience().plus(Await.TIMEOUT),
				() -> System.nanoTime() > deadline || deployment.application().ask("dead-letters") >= bad
						&& deployment.table().count(1, total).missing() <= bad);
	}

	private static String percentile(List<Double> sortedSeconds, int percent) {
		if (sortedSeconds.isEmpty()) {
			return "n/a";
		}
		int rank = (sortedSeconds.size() * percent + 99) / 100;
		return String.format(Locale.ROOT, "%,.1f ms", sortedSeconds.get(rank - 1) * 1000);
	}

}
