package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures the cost of adding, editing and removing the routes that {@link DeviceRoutes}
 * provides, and of polling that provider while nothing changes. Each number of routes
 * gets a new application.
 */
final class RouteCountComparison {

	private static final List<Setup> SETUPS = List.of(Setup.PRESET, Setup.PRESET_DEDUP, Setup.REPLICATED);

	private static final List<String> JVM = List.of("-Xmx1g", "-XX:+ExitOnOutOfMemoryError");

	/**
	 * How many messages the publisher runs ahead of the handlers. They fit into the
	 * broker's default queue.
	 */
	private static final int AHEAD = 800;

	private final Testbed testbed;

	private final List<String> changes = new ArrayList<>();

	private final List<String> rests = new ArrayList<>();

	RouteCountComparison(Testbed testbed) {
		this.testbed = testbed;
	}

	void run() throws Exception {
		for (Setup setup : SETUPS) {
			for (int routes : this.testbed.options().routes()) {
				this.testbed.deploy(List.of(setup.withEndpoints().with("device-routes=true")), JVM,
						(all) -> measure(all.get(0), routes));
			}
		}
		print("Provided routes: seconds until the broker has confirmed a change (the application's processor seconds)",
				List.of("Add all", "Stop", "Start", "Edit one", "Edit all", "Remove all"), this.changes);
		print("Provided routes: share of a processor with unchanged answers",
				List.of("Asking thread", "Whole process", "Heap"), this.rests);
	}

	private void measure(Deployment deployment, int routes) throws Exception {
		List<String> cells = new ArrayList<>();
		cells.add(change(deployment, "insert into device select n, '" + DeviceRoutes.PREFIX
				+ "' || n || '/first' from generate_series(1, " + routes + ") as n"));
		// The restart is timed before the edits. After them, a start would also have to
		// verify that the old topic filters are unsubscribed.
		cells.addAll(restart(deployment));
		verify(deployment, routes, "/first");
		this.rests.add(row(deployment, routes, rest(deployment.application())));
		String edit = "update device set topic = replace(topic, '/first', '/second')";
		cells.add(change(deployment, edit + " where id = 1"));
		cells.add(change(deployment, edit));
		verify(deployment, routes, "/second");
		cells.add(change(deployment, "delete from device"));
		this.changes.add(row(deployment, routes, cells));
	}

	private String change(Deployment deployment, String statement) throws Exception {
		this.testbed.note("%s: %s", deployment.setup().name(), statement);
		ApplicationProcess application = deployment.application();
		PostgreSql.sql(deployment.table().url()).execute(statement);
		long start = System.currentTimeMillis();
		Duration used = application.cpuTime();
		application.ask("refresh");
		return awaitSubscriptions(application, start, used);
	}

	private List<String> restart(Deployment deployment) throws Exception {
		this.testbed.note("Restarting");
		long stop = System.currentTimeMillis();
		deployment.application().stop();
		long start = System.currentTimeMillis();
		deployment.relaunch();
		return List.of(String.format(Locale.ROOT, "%.1f", (start - stop) / 1e3),
				awaitSubscriptions(deployment.application(), start, Duration.ZERO));
	}

	private static String awaitSubscriptions(ApplicationProcess application, long start, Duration used)
			throws Exception {
		long millis = application.ask("await-subscriptions") - start;
		return String.format(Locale.ROOT, "%.1f (%.1f)", millis / 1e3,
				application.cpuTime().minus(used).toMillis() / 1e3);
	}

	/**
	 * Checks that each route stores a reading. This also creates each route's meters and
	 * state, so that later measurements include them.
	 */
	private void verify(Deployment deployment, int routes, String suffix) throws Exception {
		this.testbed.note("Publishing a reading to each route");
		long before = deployment.stored();
		ReadingPublisher publisher = deployment.publisher();
		publisher.flood((id) -> publisher.reading(DeviceRoutes.PREFIX + id + suffix, id), routes, AHEAD,
				() -> deployment.stored() - before);
		deployment.table().verifyAndClear(routes);
	}

	private List<String> rest(ApplicationProcess application) throws Exception {
		Options options = this.testbed.options().common();
		this.testbed.note("Warming up unchanged answers");
		long warm = System.nanoTime() + options.warmup().toNanos();
		while (System.nanoTime() < warm) {
			application.ask("refresh");
		}
		Usage before = Usage.atNextCall(application);
		this.testbed.note("Measuring %d intervals", options.runs());
		double[] thread = new double[options.runs()];
		double[] process = new double[options.runs()];
		for (int i = 0; i < options.runs(); i++) {
			Usage after = Usage.atNextCall(application);
			thread[i] = 100.0 * (after.thread() - before.thread()) / (after.time() - before.time());
			process[i] = 100.0 * (after.process() - before.process()) / (after.time() - before.time());
			before = after;
		}
		return List.of(share(thread), share(process), (application.ask("heap") >> 20) + " MiB");
	}

	private static String share(double[] percentages) {
		Spread spread = Spread.of(percentages);
		return String.format(Locale.ROOT, "%.2f %% (%.2f to %.2f)", spread.median(), spread.min(), spread.max());
	}

	private static String row(Deployment deployment, int routes, List<String> cells) {
		return String.format(Locale.ROOT, "| `%s` | %,d | %s |", deployment.setup().name(), routes,
				String.join(" | ", cells));
	}

	private void print(String title, List<String> columns, List<String> rows) {
		this.testbed.printTable(title, "Client | Routes | " + String.join(" | ", columns), rows);
	}

	/**
	 * The processor time used so far, in nanoseconds.
	 *
	 * @param thread by the thread that asks the provider
	 * @param process by the whole application
	 * @param time when it was read
	 */
	private record Usage(long thread, long process, long time) {

		/**
		 * Reads the usage when the provider is next called, so that two successive
		 * samples span one whole poll.
		 */
		static Usage atNextCall(ApplicationProcess application) throws Exception {
			return new Usage(application.ask("await-call"), application.cpuTime().toNanos(), System.nanoTime());
		}

	}

}
