package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.broker.MosquittoBroker;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static io.gobridge.mqtt.application.replicas.Service.ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

/** The steps of an event in which the database goes back, and the count afterwards. */
final class Failover implements AutoCloseable {

	static final String WARNING = "the database has lost its last commits";

	static final String LOSS = "FAILOVER";

	private static final int LARGE = 128 * 1024;

	final Machine leader;

	final Event event;

	final Devices devices;

	private final String name;

	private final Service service;

	private final ReplicatedDatabase database;

	private final int first;

	private final int earlierLines;

	private final long earlierLosses;

	private final long brokerConnections;

	private final int earlierLetters;

	/** The readings before it had been handled and replicated when the lag began. */
	private int safe;

	/** The first reading that was published after the last primary had gone. */
	private int later;

	private int failovers;

	/** Returns once the readings are being handled. */
	Failover(String name, Service service, ReplicatedDatabase database, int replicas) {
		this.name = name;
		this.service = service;
		this.database = database;
		this.leader = service.scaleTo(replicas, ONLY);
		this.first = service.nextReading;
		this.earlierLetters = service.deadLetters().size();
		this.event = Event.begin(name, service);
		this.devices = this.event.devices;
		this.earlierLines = this.leader.log().size();
		this.earlierLosses = this.leader.losses(LOSS);
		this.brokerConnections = brokerConnections();
	}

	/** Holds replication back, and returns when readings have been handled since. */
	void lag(Duration atFullSize) {
		awaitSafe();
		lagFromNow(atFullSize);
	}

	/** The inbox deletes a large file that is finished, and so begins another. */
	void beginInboxFile() {
		// Holds the devices back: under steady traffic, the file may never be finished.
		synchronized (this.devices) {
			this.devices.sendLarge(LARGE);
			this.leader.awaitMark(this.devices.mark());
			await("the deletion of the file").until(() -> this.service.plain.jdbc()
				.queryForObject("select coalesce(max(length(content)), 0) from GOBRIDGE_INBOX", Long.class) < LARGE);
		}
		handleMore();
	}

	/** The same, while one route has a backlog until {@link #deployWithBacklog()}. */
	void lagWithBacklog(Duration atFullSize) {
		awaitSafe();
		this.leader.pause("deduplicated");
		lagFromNow(atFullSize);
	}

	private void lagFromNow(Duration atFullSize) {
		this.database.lag();
		this.devices.continueFor(atFullSize);
		handleMore();
	}

	/** Waits for what has been published, and expects that no failover takes it. */
	void awaitSafe() {
		this.safe = this.devices.next();
		awaitHandled(this.safe);
	}

	void handleMore() {
		this.devices.send(100);
		this.event.awaitTraffic(this.service.plain);
	}

	/** The primary is lost, and another takes its place. Nobody reaches that yet. */
	void promote() {
		this.database.disconnect();
		this.database.promote();
		wentBack();
	}

	/** To be called before the leader reaches the new primary. */
	void wentBack() {
		this.failovers++;
		assertThat(this.service.plain.missing(this.first, disconnected())).as("rows that the failover took")
			.isPositive();
	}

	/** Notes that what is published from now on has not met the old primary. */
	int disconnected() {
		this.later = this.devices.next();
		return this.later;
	}

	/** Lets the leader reach the new primary, and waits until it handles readings. */
	void recover() {
		this.database.reconnect();
		this.event.awaitTraffic(this.service.plain);
		assertSameBrokerConnection();
	}

	void assertSameBrokerConnection() {
		assertThat(brokerConnections()).as("connections that the broker has accepted")
			.isEqualTo(this.brokerConnections);
		assertThat(this.leader.leads()).as("the same leader, logs in %s", this.service.logs).isTrue();
	}

	private long brokerConnections() {
		return ((MosquittoBroker) this.service.broker).log()
			.lines()
			.filter((line) -> line.contains("New client connected"))
			.count();
	}

	/** Replaces the leader, which leaves a backlog that only the database has. */
	void deployWithBacklog() {
		this.leader.pause("plain");
		this.devices.continueFor(Duration.ofSeconds(20));
		this.devices.send(100);
		this.leader.awaitMark(this.devices.mark());
		this.service.scaleTo(2, ONLY);
		this.service.stop(List.of(this.leader));
		List.of("plain", "deduplicated").forEach(this.service.awaitLeader(ONLY)::resume);
	}

	/** Waits until both routes have all readings before a number. */
	void awaitHandled(int end) {
		await("all rows, logs in " + this.service.logs).until(() -> this.service.plain.missing(this.first, end) == 0
				&& this.service.deduplicated.missing(this.first, end) == 0);
	}

	/** How many messages the leader has reported as lost in this event. */
	long reported() {
		return this.leader.losses(LOSS) - this.earlierLosses;
	}

	void assertWarnings(int count) {
		assertThat(warnings(WARNING)).as("warnings in %s", this.leader).isEqualTo(count);
		assertThat(warnings("ended without a stop")).as("reports of a crash in %s", this.leader).isZero();
	}

	private long warnings(String text) {
		return this.leader.log()
			.stream()
			.skip(this.earlierLines)
			.filter((line) -> line.contains("WARN") && line.contains(text))
			.count();
	}

	void assertNothingLost(String... deadLetters) {
		assertThat(assertOnlyTheLostSecondsAreMissing(deadLetters)).as("missing, logs in %s", this.service.logs)
			.isZero();
	}

	/** Returns how many readings the route that has fewer lacks. */
	int assertOnlyTheLostSecondsAreMissing(String... deadLetters) {
		this.devices.finish();
		int end = this.devices.next();
		ReadingTable plain = this.service.plain;
		ReadingTable deduplicated = this.service.deduplicated;
		// Whatever is missing or doubled would have come before these.
		this.event.awaitTraffic(plain, deduplicated);
		List<String> letters = this.service.deadLetters().stream().skip(this.earlierLetters).toList();
		String result = "%s: sent=%d, of them later=%d; plain: %s; deduplicateBy: %s".formatted(this.name,
				end - this.first, end - this.later, describe(plain, end), describe(deduplicated, end));
		System.out.println("replicas: " + result);
		assertSoftly((softly) -> {
			for (ReadingTable table : List.of(plain, deduplicated)) {
				softly.assertThat(table.missing(this.first, this.safe))
					.as("earlier, missing in %s", table.name())
					.isZero();
				softly.assertThat(table.missing(this.later, end)).as("later, missing in %s", table.name()).isZero();
				softly.assertThat(table.outOfOrder(this.later, end))
					.as("later, out of order in %s", table.name())
					.isZero();
				// Calls that began before the leader noticed pass the lost seconds, so
				// the numbers of each device may step back once.
				softly.assertThat(table.outOfOrder(this.first, end))
					.as("out of order in %s", table.name())
					.isLessThanOrEqualTo(this.failovers * Devices.COUNT);
			}
			softly.assertThat(plain.doubled(this.later, end)).as("later, doubled in plain").isZero();
			softly.assertThat(deduplicated.doubled(this.first, end)).as("doubled in deduplicated").isZero();
			// A lost letter is stored again, and its message fails again too.
			softly.assertThat(Set.copyOf(letters)).as("dead letters").containsExactlyInAnyOrder(deadLetters);
			if (!softly.errorsCollected().isEmpty()) {
				softly.fail("%s. Logs in %s", result, this.service.logs);
			}
		});
		return Math.max(plain.missing(this.first, end), deduplicated.missing(this.first, end));
	}

	private String describe(ReadingTable table, int end) {
		return "missing=%d, of them later=%d, doubled=%d out of order=%d".formatted(table.missing(this.first, end),
				table.missing(this.later, end), table.doubled(this.first, end), table.outOfOrder(this.first, end));
	}

	@Override
	public void close() {
		this.event.close();
		this.database.link.resume();
		this.database.reconnect();
	}

}
