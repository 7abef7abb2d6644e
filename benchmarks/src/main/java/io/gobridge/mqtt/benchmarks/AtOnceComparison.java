package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Lets many devices publish all at once through a stock Mosquitto, and counts the
 * messages that each compared client loses or duplicates. The loss depends on a client's
 * speed, so the clients run one after another.
 */
final class AtOnceComparison {

	private static final Fleet FLEET = new Fleet(Ingest.ROW, 1, SimultaneousTraffic.CONNECTIONS, 0,
			Fleet.Defect.CONSTRAINT);

	private static final List<Integer> MESSAGES_PER_DEVICE = List.of(30, 300);

	private static final List<Setup> SETUPS = List.of(Setup.DEFAULT, Setup.PRESET, Setup.REPLICATED, Setup.GOBRIDGE,
			Setup.SPRING_INTEGRATION, Setup.HIVEMQ);

	private static final int DEFAULT_WINDOW = 0;

	/**
	 * Sorts by missing rows, then by duplicate rows. In a tie, the largest Receive
	 * Maximum wins, since it has the most headroom.
	 */
	private static final Comparator<Outcome> BEST_FIRST = Comparator.comparingLong(Outcome::missing)
		.thenComparingLong(Outcome::doubled)
		.thenComparing(Outcome::window, Comparator.reverseOrder());

	private final Testbed testbed;

	private final List<Outcome> outcomes = new ArrayList<>();

	AtOnceComparison(Testbed testbed) {
		this.testbed = testbed;
	}

	void run() throws Exception {
		for (Setup setup : SETUPS) {
			measure(setup, DEFAULT_WINDOW);
			if (!setup.isGoBridge()) {
				for (int window : this.testbed.options().peerWindows()) {
					measure(setup.withReceiveMaximum(window), window);
				}
			}
		}
		if (!this.outcomes.isEmpty()) {
			MESSAGES_PER_DEVICE.forEach(this::print);
		}
	}

	/**
	 * Measures each burst size with a new broker and application, so that a queue
	 * overflow cannot affect the next measurement.
	 */
	private void measure(Setup setup, int window) throws Exception {
		for (int size : MESSAGES_PER_DEVICE) {
			this.testbed.deploy(List.of(setup), List.of("-Xmx256m"), (all) -> {
				Deployment deployment = all.get(0);
				long readings = readings(size);
				this.testbed.note("%,d messages at once to %s", readings, setup.name());
				long complete = deployment.stored() + readings;
				SimultaneousTraffic.publish(deployment.brokerPort(), FLEET::topic, 1, readings);
				awaitLastRow(deployment, complete);
				ReadingTable.Count count = countWithLateRows(deployment, readings);
				this.outcomes.add(new Outcome(setup.name(), window, size, count.missing(), count.doubled(),
						deployment.application().ask("dead-letters")));
			});
		}
	}

	/**
	 * Publishes markers until they bring no further row. A marker shows GoBridge that
	 * Mosquitto has skipped messages, which it then fetches.
	 */
	private ReadingTable.Count countWithLateRows(Deployment deployment, long readings) throws Exception {
		while (true) {
			deployment.awaitRows(FLEET, Await.TIMEOUT);
			long missing = deployment.table().count(1, readings).missing();
			awaitLastRow(deployment, deployment.stored() + missing);
			ReadingTable.Count count = deployment.table().count(1, readings);
			if (count.missing() == missing) {
				return count;
			}
		}
	}

	/**
	 * Waits until no more rows are inserted. {@link Deployment#awaitRows} must not be
	 * called earlier: its marker messages would add to the burst, and can overtake queued
	 * messages.
	 */
	private void awaitLastRow(Deployment deployment, long complete) throws Exception {
		Await.until("the last row of " + deployment.setup().name(), () -> {
			long before = deployment.stored();
			long end = System.nanoTime() + this.testbed.options().patience().toNanos();
			Await.until("further rows", () -> deployment.stored() == complete || System.nanoTime() >= end);
			return deployment.stored() == before;
		});
	}

	private long readings(int size) {
		return FLEET.devices() * Math.max(1, Math.round(size * this.testbed.options().scale()));
	}

	private void print(int size) {
		this.testbed.print("%n**%d connections send %,d messages each at once**%n", FLEET.devices(),
				readings(size) / FLEET.devices());
		this.testbed.print("| Client | Receive Maximum | Confirmed | Rows missing | Rows doubled | Dead letters |");
		this.testbed.print("|---|---|---|---|---|---|");
		for (Setup setup : SETUPS) {
			List<Outcome> tried = this.outcomes.stream()
				.filter((outcome) -> outcome.size() == size && outcome.client().equals(setup.name()))
				.toList();
			for (Outcome outcome : tried) {
				boolean best = !setup.isGoBridge() && outcome == tried.stream().min(BEST_FIRST).orElseThrow();
				this.testbed.print("| `%s` | %s%s | %,d | %,d | %,d | %,d |", outcome.client(), outcome.windowText(),
						best ? " (best)" : "", readings(size), outcome.missing(), outcome.doubled(),
						outcome.deadLetters());
			}
		}
	}

	private record Outcome(String client, int window, int size, long missing, long doubled, long deadLetters) {

		String windowText() {
			return (this.window == DEFAULT_WINDOW) ? "default" : String.format(Locale.ROOT, "%,d", this.window);
		}

	}

}
