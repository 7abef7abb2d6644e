package io.gobridge.mqtt.benchmarks;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Builds a long backlog in the inbox of an application with a small heap, restarts the
 * application on it, and drains it. The publisher pauses for garbage collections that the
 * benchmark forces and for the restart: the broker's queue holds only half a second of
 * traffic.
 */
final class BacklogRun {

	private static final int RATE = 2000;

	private static final double MIB = 1024 * 1024;

	/**
	 * The application's JVM options. Soft references are cleared at once, since their
	 * expiry over time would hide a growing heap.
	 */
	private static final List<String> JVM = List.of("-Xmx128m", "-XX:SoftRefLRUPolicyMSPerMB=0",
			"-XX:+ExitOnOutOfMemoryError");

	private final Testbed testbed;

	private final Ingest ingest;

	private final long readings;

	private final Setup setup;

	private final List<String> rows = new ArrayList<>();

	BacklogRun(Testbed testbed, Setup setup) {
		this.setup = setup;
		this.testbed = testbed;
		this.ingest = testbed.options().backlogIngest();
		this.readings = RATE * testbed.options().backlog().toMillis() / 1000;
	}

	void run() throws Exception {
		this.testbed.deploy(List.of(this.setup), JVM, (all) -> {
			for (Deployment deployment : all) {
				run(deployment);
			}
		});
	}

	private void run(Deployment deployment) throws Exception {
		deployment.awaitRows(this.ingest, Track.TIMEOUT);
		this.testbed.database().stop();
		grow(deployment);
		restart(deployment);
		this.testbed.database().start();
		drain(deployment);
		this.testbed.print(
				"%n**Backlog of %,d s at %,d messages/s**, `%s`, %s route, `-Xmx128m`%n%n| Measure | Result |%n|---|---|",
				this.readings / RATE, RATE, this.setup.name(), this.ingest.id());
		this.rows.forEach((row) -> this.testbed.print("%s", row));
	}

	/**
	 * Adds a row to the result table, which is printed at the end, and logs it as
	 * progress.
	 */
	private void row(String format, Object... arguments) {
		this.rows.add(String.format(Locale.ROOT, format, arguments));
		this.testbed.note(format, arguments);
	}

	private void grow(Deployment deployment) throws Exception {
		long tenth = this.readings / 10;
		long start = System.nanoTime();
		List<Long> alarms = new ArrayList<>(publish(deployment, 1, tenth));
		long small = deployment.application().ask("heap");
		alarms.addAll(publish(deployment, tenth + 1, this.readings - tenth));
		long large = deployment.application().ask("heap");
		row("| Confirmed to the publisher | %,d in %,.0f s |", this.readings, (System.nanoTime() - start) / 1e9);
		row("| Alarms handled, p99 | %s |", deployment.alarmCells(alarms).replace(" |", ","));
		row("| Heap after GC, a tenth of the backlog | %.1f MiB |", small / MIB);
		row("| Heap after GC, all of it | %.1f MiB (%+.1f %%) |", large / MIB, 100.0 * (large - small) / small);
		row("| Store on disk | %,.0f MiB |", size(deployment.store().toFile()) / MIB);
	}

	private List<Long> publish(Deployment deployment, long firstId, long count) throws Exception {
		this.testbed.note("Backlog: publishing for %d s", count / RATE);
		List<Long> alarms = Traffic.start(List.of(deployment), Fleet.healthy(this.ingest, 1), RATE, firstId, count)
			.await()
			.alarms();
		deployment.awaitAlarms();
		return alarms;
	}

	/**
	 * Times a restart while the database is still down. An alarm message that is
	 * published between stop and start shows when the application receives again.
	 */
	private void restart(Deployment deployment) throws Exception {
		long emptyStart = deployment.application().startedAt() - deployment.application().startingAt();
		long stopping = System.nanoTime();
		deployment.application().stop();
		long alarm = deployment.alarm();
		deployment.relaunch();
		ApplicationProcess application = deployment.application();
		Await.until("the first message after the restart",
				() -> application.isAliveAnd(deployment.handledAt(alarm) != null));
		long received = Objects.requireNonNull(deployment.handledAt(alarm));
		row("| Orderly stop | %.1f s |", (alarm - stopping) / 1e9);
		row("| `SpringApplication.run`, empty and with the backlog | %.1f s, %.1f s |", emptyStart / 1e9,
				(application.startedAt() - application.startingAt()) / 1e9);
		row("| From its return to the first new message handled | %.1f s |",
				(received - application.startedAt()) / 1e9);
		row("| Heap after GC, restarted | %.1f MiB |", application.ask("heap") / MIB);
	}

	private void drain(Deployment deployment) throws Exception {
		this.testbed.note("Backlog: draining");
		long start = System.nanoTime();
		// The timeout allows for a drain of only 100 rows a second.
		deployment.awaitRows(this.ingest, Track.TIMEOUT.plusSeconds(this.readings / 100));
		row("| Drained after the database's return | %,.0f s |", (System.nanoTime() - start) / 1e9);
		ReadingTable.Count count = deployment.table().count(1, this.readings);
		row("| Rows missing, rows doubled, dead letters | %,d, %,d, %,d |", count.missing(), count.doubled(),
				deployment.application().ask("dead-letters"));
		row("| Store on disk, drained | %,.0f MiB |", size(deployment.store().toFile()) / MIB);
	}

	/**
	 * Returns the bytes of a file or directory, tolerating files that are deleted
	 * meanwhile.
	 */
	private static long size(File file) {
		File[] children = file.listFiles();
		return (children != null) ? Stream.of(children).mapToLong(BacklogRun::size).sum() : file.length();
	}

}
