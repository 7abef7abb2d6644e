package io.gobridge.mqtt.benchmarks;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

import com.sun.management.OperatingSystemMXBean;
import io.gobridge.mqtt.benchmarks.EndToEndOptions.Part;

import org.springframework.util.function.ThrowingBiFunction;
import org.springframework.util.function.ThrowingConsumer;

/**
 * Puts all compared clients through the same events at the same time: database outages, a
 * burst, a pause and kills. Counts the messages that each client loses or duplicates.
 */
final class EventComparison {

	private static final List<Setup> BLOCKED = List.of(Setup.DEFAULT, Setup.PRESET, Setup.REPLICATED, Setup.INBOX,
			Setup.GOBRIDGE, Setup.SPRING_INTEGRATION, Setup.HIVEMQ, Setup.GOBRIDGE_WIDE, Setup.HIVEMQ_WIDE,
			Setup.INBOX.withRaisedQueue(), Setup.GOBRIDGE.withRaisedQueue(), Setup.SPRING_INTEGRATION.withRaisedQueue(),
			Setup.HIVEMQ.withRaisedQueue());

	/**
	 * The setups that are killed. No client can receive while it is down, so each broker
	 * gets a raised queue that holds the messages of the downtime.
	 */
	private static final List<Setup> KILLED = Stream
		.of(Setup.PRESET_TX_DEDUP, Setup.PRESET_DEDUP, Setup.INBOX_DEDUP, Setup.DEDUP, Setup.PRESET_TX, Setup.PRESET,
				Setup.INBOX, Setup.GOBRIDGE, Setup.SPRING_INTEGRATION, Setup.HIVEMQ)
		.map(Setup::withRaisedQueue)
		.toList();

	/**
	 * The setups that are compared on a broker with the default queue limit. At QoS 0,
	 * the backlog of Spring Integration and HiveMQ does not wait at the broker, but in
	 * the unbounded queues of {@link PeerRoutes}.
	 */
	static final List<Setup> DEFAULT_QUEUE = List.of(Setup.DEFAULT, Setup.PRESET, Setup.REPLICATED, Setup.INBOX,
			Setup.GOBRIDGE, Setup.SPRING_INTEGRATION, Setup.HIVEMQ);

	/**
	 * The applications' JVM options. The optimizing JIT compiler is off, since in so many
	 * JVMs it would use more processor time than the light traffic does.
	 */
	static final List<String> JVM = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1");

	/**
	 * A small connection pool for each application, since all of them share one
	 * PostgreSQL.
	 */
	private static final String POOL = "spring.datasource.hikari.maximum-pool-size=4";

	private static final Fleet READINGS = Fleet.healthy(Ingest.ROW, 1);

	private static final int RATE = 200;

	private static final int BURST_RATE = 1000;

	private static final int ROWS_BEFORE_KILL = 500;

	private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(5);

	private final Testbed testbed;

	private long nextId = 1;

	EventComparison(Testbed testbed) {
		this.testbed = testbed;
	}

	void run() throws Exception {
		Set<Part> parts = this.testbed.options().parts();
		if (!Collections.disjoint(parts, Set.of(Part.OUTAGE, Part.BURST, Part.PAUSE))) {
			deploy(BLOCKED, (all) -> {
				if (parts.contains(Part.OUTAGE)) {
					measure(all, "Database down for %s s, 200 messages/s".formatted(seconds(45)), READINGS,
							this::outage);
				}
				if (parts.contains(Part.BURST)) {
					measure(all, "1,000 messages/s for %s s, 5 ms handler".formatted(seconds(10)), READINGS,
							this::burst);
				}
				if (parts.contains(Part.PAUSE)) {
					measure(all, "Route paused for %s s, 200 messages/s".formatted(seconds(20)), READINGS, this::pause);
				}
			});
		}
		if (parts.contains(Part.QOS0)) {
			deploy(DEFAULT_QUEUE,
					(all) -> measure(all, "Database down for %s s, 200 messages/s at QoS 0".formatted(seconds(45)),
							Fleet.healthy(Ingest.ROW, 0), this::outage));
		}
		if (parts.contains(Part.KILLS)) {
			deploy(KILLED,
					(all) -> measure(all,
							String.format(Locale.ROOT, "%d kills, 200 messages/s", this.testbed.options().kills()),
							READINGS, this::kills));
		}
	}

	private void deploy(List<Setup> setups, ThrowingConsumer<List<Deployment>> events) throws Exception {
		this.testbed.deploy(setups.stream().map((setup) -> setup.with(POOL)).toList(), JVM, events);
	}

	/**
	 * Stops the database after five seconds of traffic, and starts it again 45 seconds
	 * later.
	 */
	private Traffic.Confirmed outage(List<Deployment> all, Fleet fleet) throws Exception {
		Traffic traffic = traffic(all, fleet, RATE, 55);
		Thread.sleep(millis(5));
		this.testbed.database().stop();
		Thread.sleep(millis(45));
		this.testbed.database().start();
		return traffic.await();
	}

	private Traffic.Confirmed burst(List<Deployment> all, Fleet fleet) throws Exception {
		tell(all, "delay 5");
		Traffic.Confirmed confirmed = traffic(all, fleet, BURST_RATE, 10).await();
		Await.all(all, (deployment) -> deployment.awaitRows(Ingest.ROW, DRAIN_TIMEOUT));
		tell(all, "delay 0");
		return confirmed;
	}

	private Traffic.Confirmed pause(List<Deployment> all, Fleet fleet) throws Exception {
		tell(all, "pause");
		Traffic.Confirmed confirmed = traffic(all, fleet, RATE, 20).await();
		tell(all, "resume");
		return confirmed;
	}

	private Traffic.Confirmed kills(List<Deployment> all, Fleet fleet) throws Exception {
		Traffic traffic = Traffic.start(all, fleet, RATE, this.nextId, Long.MAX_VALUE);
		try {
			Await.all(all, (deployment) -> {
				for (int kill = 0; kill < this.testbed.options().kills(); kill++) {
					long rows = deployment.stored() + (long) (ROWS_BEFORE_KILL * this.testbed.options().scale());
					Await.until("rows before a kill",
							() -> deployment.application().isAliveAnd(deployment.stored() > rows));
					deployment.application().kill();
					deployment.relaunch();
				}
				deployment.application().startedAt();
			});
		}
		finally {
			traffic.stop();
		}
		return traffic.await();
	}

	private void measure(List<Deployment> all, String title, Fleet fleet,
			ThrowingBiFunction<List<Deployment>, Fleet, Traffic.Confirmed> event) throws Exception {
		this.testbed.note("%s", title);
		long[] deadLetters = new long[all.size()];
		for (int i = 0; i < all.size(); i++) {
			deadLetters[i] = all.get(i).application().ask("dead-letters");
		}
		OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
		machine.getCpuLoad();
		Traffic.Confirmed confirmed = event.applyWithException(all, fleet);
		double load = machine.getCpuLoad();
		this.nextId += confirmed.readings();
		Await.all(all, (deployment) -> {
			deployment.awaitRows(fleet, DRAIN_TIMEOUT);
			deployment.awaitAlarms();
		});
		this.testbed.print("%n**%s** (processors %.0f %% busy)%n", title, load * 100);
		this.testbed.print(
				"| Client | Broker queue | Confirmed | Rows missing | Rows doubled | Dead letters | Alarms handled | Alarm p99 |");
		this.testbed.print("|---|---|---|---|---|---|---|---|");
		for (int i = 0; i < all.size(); i++) {
			Deployment deployment = all.get(i);
			ReadingTable.Count count = deployment.table().count(confirmed.firstId(), confirmed.readings());
			this.testbed.print("| `%s` | %s | %,d | %,d | %,d | %,d | %s |", deployment.setup().name(),
					deployment.setup().raisedQueue() ? "raised" : "default", confirmed.readings(), count.missing(),
					count.doubled(), deployment.application().ask("dead-letters") - deadLetters[i],
					deployment.alarmCells(confirmed.alarms()));
		}
	}

	private Traffic traffic(List<Deployment> all, Fleet fleet, int perSecond, int seconds) {
		return Traffic.start(all, fleet, perSecond, this.nextId, perSecond * millis(seconds) / 1000);
	}

	private static void tell(List<Deployment> all, String command) {
		Await.all(all, (deployment) -> deployment.application().ask(command));
	}

	private long millis(int seconds) {
		return this.testbed.options().scaledMillis(seconds);
	}

	private String seconds(int seconds) {
		return this.testbed.options().scaledSeconds(seconds);
	}

}
