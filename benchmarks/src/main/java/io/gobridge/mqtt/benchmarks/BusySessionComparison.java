package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures how the slow or hanging handlers of the busy one of the
 * {@link CustomerSessions} delay the other sessions and an annotated route.
 */
final class BusySessionComparison {

	private static final List<String> JVM = List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError");

	private static final String LIMIT = "gobridge.mqtt.max-busy-lanes=20";

	private final Testbed testbed;

	private final int routes;

	private final List<String> rows = new ArrayList<>();

	private long nextId = 1;

	BusySessionComparison(Testbed testbed) {
		this.testbed = testbed;
		this.routes = testbed.options().busyRoutes();
	}

	void run() throws Exception {
		for (Setup preset : List.of(Setup.PRESET, Setup.REPLICATED)) {
			for (Setup setup : this.testbed.options().withBaseline(preset)) {
				// A baseline may not know the key.
				Setup limited = setup.isBaseline() ? setup : setup.with(LIMIT);
				this.testbed.deploy(List.of(limited.with("busy-routes=" + this.routes)), JVM,
						(one) -> measure(one.get(0)));
			}
		}
		this.testbed.printTable(
				String.format(Locale.ROOT, "Beside a session with %,d busy routes, `%s`: median and longest delay",
						this.routes, LIMIT),
				"Client | Its handlers | Most at once | Other sessions | Annotated route", this.rows);
	}

	private void measure(Deployment deployment) throws Exception {
		ApplicationProcess application = deployment.application();
		// The default session and the busy one count too.
		Await.until("all subscriptions", () -> application.ask("subscribed") == CustomerSessions.QUIET_SESSIONS + 2);
		RowTrace trace = new RowTrace(deployment.table());
		observe(deployment, trace, "are idle", 3);

		deployment.table().slowDownInserts(CustomerSessions.BUSY, 400);
		long first = burst(deployment);
		observe(deployment, trace, "run a statement of 0.4 s", 20);
		deployment.table().restoreInserts();
		deployment.awaitStored(first, this.routes);

		application.ask("hang");
		first = burst(deployment);
		observe(deployment, trace, "hang without a connection", 10);
		application.ask("release");
		deployment.awaitStored(first, this.routes);
	}

	/** Sends each busy route a reading, and returns the first id. */
	private long burst(Deployment deployment) throws Exception {
		// Resets the count.
		deployment.application().ask("most-calls");
		long first = reserveIds(this.routes);
		SimultaneousTraffic.publish(deployment.brokerPort(), (id) -> CustomerSessions.BUSY + id % this.routes, first,
				this.routes);
		return first;
	}

	/** Sends each quiet session and the annotated route one reading a second. */
	private void observe(Deployment deployment, RowTrace trace, String handlers, int fullSeconds) throws Exception {
		this.testbed.note("%s: the handlers %s", deployment.setup().name(), handlers);
		int sessions = CustomerSessions.QUIET_SESSIONS;
		long seconds = Math.max(1, this.testbed.options().scaledMillis(fullSeconds) / 1000);
		long provided = reserveIds(seconds * sessions);
		long annotated = reserveIds(seconds);
		Instant start = Instant.now();
		for (long reading = 0; reading < seconds * sessions; reading++) {
			Instant due = start.plusMillis(reading * 1000 / sessions);
			// Readings follow a fixed schedule, from which their delays count.
			Thread.sleep(Math.max(0, Duration.between(Instant.now(), due).toMillis()));
			deployment.publisher().reading(CustomerSessions.QUIET + reading % sessions, provided + reading);
			if (reading % sessions == 0) {
				deployment.publisher().reading(Ingest.ROW, annotated + reading / sessions);
			}
			deployment.publisher().flush();
		}
		deployment.awaitStored(provided, this.nextId - provided);
		this.rows.add(String.format(Locale.ROOT, "| `%s` | %s | %,d | %s | %s |", deployment.setup().name(), handlers,
				deployment.application().ask("most-calls"), delays(trace, start, sessions, provided, seconds),
				delays(trace, start, 1, annotated, seconds)));
	}

	private long reserveIds(long count) {
		this.nextId += count;
		return this.nextId - count;
	}

	private static String delays(RowTrace trace, Instant start, int perSecond, long firstId, long seconds) {
		Instant readingOneDue = start.minusMillis((firstId - 1) * 1000 / perSecond);
		List<Double> delays = trace.delays(readingOneDue, perSecond, firstId, firstId + seconds * perSecond - 1);
		Spread spread = Spread.of(delays.stream().mapToDouble(Double::doubleValue).toArray());
		return String.format(Locale.ROOT, "%.2f s, %.2f s", spread.median(), spread.max());
	}

}
