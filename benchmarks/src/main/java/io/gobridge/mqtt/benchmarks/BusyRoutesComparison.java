package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;

/**
 * Compares a provided route for each device with one wildcard route, in a burst and in a
 * database outage.
 */
final class BusyRoutesComparison {

	private static final List<String> JVM = List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError");

	private static final int OUTAGE_SECONDS = 60;

	private static final int BURSTS_IN_OUTAGE = 3;

	private final Testbed testbed;

	private final int devices;

	private final List<String> rows = new ArrayList<>();

	BusyRoutesComparison(Testbed testbed) {
		this.testbed = testbed;
		this.devices = testbed.options().devices();
	}

	void run() throws Exception {
		for (Setup preset : List.of(Setup.PRESET, Setup.REPLICATED)) {
			List<Figures> all = new ArrayList<>();
			this.testbed.deploy(List.of(preset.withEndpoints().with("gobridge.mqtt.routes.row.concurrency=10")), JVM,
					(one) -> all.add(measure(one.get(0), "one wildcard, ten lanes",
							(id) -> Ingest.ROW.topic("site-" + id % this.devices))));
			for (Setup setup : this.testbed.options().withBaseline(preset)) {
				this.testbed.deploy(List.of(setup.withEndpoints().with("device-routes=true")), JVM, (one) -> {
					addRoutes(one.get(0));
					all.add(measure(one.get(0), "one for each device",
							(id) -> DeviceRoutes.PREFIX + id % this.devices));
				});
			}
			all.forEach((figures) -> this.rows.add(String.format(Locale.ROOT, "%s %.1f s | %.2f |", figures.cells(),
					figures.catchUp(), figures.catchUp() / all.get(0).catchUp())));
		}
		this.testbed.printTable(
				String.format(Locale.ROOT, "%,d devices, an insert of 20 ms: a burst, and an outage of %s s",
						this.devices, this.testbed.options().scaledSeconds(OUTAGE_SECONDS)),
				"Client | Routes | Slowest web request in the burst | Threads | Resident memory | Rows doubled | First row | Catching up | x wildcard",
				this.rows);
	}

	private void addRoutes(Deployment deployment) throws Exception {
		PostgreSql.sql(deployment.table().url())
			.update("insert into device select n, ? || n from generate_series(0, ?) as n", DeviceRoutes.PREFIX,
					this.devices - 1);
		deployment.application().ask("refresh");
		deployment.application().ask("await-subscriptions");
	}

	private Figures measure(Deployment deployment, String routes, LongFunction<String> topics) throws Exception {
		ApplicationProcess application = deployment.application();
		String row = "| `" + deployment.setup().name() + "` | " + routes + " |";
		deployment.table().slowDownInserts("%", 20);
		this.testbed.note("%s burst", row);
		long slowest = slowestRequestInBurst(deployment, topics);
		this.testbed.note("%s outage", row);
		try (Peak threads = new Peak(() -> application.status("Threads"));
				Peak memory = new Peak(() -> application.status("VmRSS"))) {
			long before = deployment.stored();
			outage(deployment, topics);
			long back = System.nanoTime();
			Await.until("the first row", () -> application.isAliveAnd(deployment.stored() > before));
			long first = System.nanoTime();
			long readings = (1L + BURSTS_IN_OUTAGE) * this.devices;
			deployment.awaitStored(1, readings);
			double catchUp = (System.nanoTime() - back) / 1e9;
			return new Figures(String.format(Locale.ROOT, "%s %.2f s | %,d | %,d MiB | %,d | %.1f s |", row,
					slowest / 1e9, threads.finish(), memory.finish() >> 10,
					deployment.table().count(1, readings).doubled(), (first - back) / 1e9), catchUp);
		}
	}

	private long slowestRequestInBurst(Deployment deployment, LongFunction<String> topics) throws Exception {
		Endpoints web = new Endpoints(deployment.application().ask("port"));
		// The first request initializes the servlet.
		timeRequest(web);
		try (Peak requests = new Peak(() -> timeRequest(web))) {
			SimultaneousTraffic.publish(deployment.brokerPort(), topics, 1, this.devices);
			deployment.awaitStored(1, this.devices);
			return requests.finish();
		}
	}

	private static long timeRequest(Endpoints web) throws Exception {
		long start = System.nanoTime();
		web.send("GET " + DevicePage.PATH);
		return System.nanoTime() - start;
	}

	private void outage(Deployment deployment, LongFunction<String> topics) throws Exception {
		this.testbed.database().stop();
		long start = System.nanoTime();
		for (long burst = 1; burst <= BURSTS_IN_OUTAGE; burst++) {
			SimultaneousTraffic.publish(deployment.brokerPort(), topics, 1 + burst * this.devices, this.devices);
			long due = this.testbed.options().scaledMillis(OUTAGE_SECONDS) * burst / BURSTS_IN_OUTAGE;
			// The length of the outage is an input of the measurement.
			Thread.sleep(Math.max(0, due - (System.nanoTime() - start) / 1_000_000));
		}
		this.testbed.database().start();
	}

	/**
	 * The results of one application.
	 *
	 * @param cells the beginning of its row in the table
	 * @param catchUp the seconds from the database's return to the last row
	 */
	private record Figures(String cells, double catchUp) {
	}

}
