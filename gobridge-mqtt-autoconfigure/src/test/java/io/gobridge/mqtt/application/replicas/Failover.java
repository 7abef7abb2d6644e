package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.ChildProcess;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static io.gobridge.mqtt.application.replicas.Metering.ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

/**
 * The steps of a test in which the database fails over to a server that lacks the last
 * commits, and the checks afterwards. The <em>lost seconds</em> are the time whose
 * commits are gone. The leader is the replica of the application that receives the
 * messages.
 */
final class Failover implements AutoCloseable {

	static final String WARNING = "the database has lost its last commits";

	static final String LOSS = "FAILOVER";

	private static final int LARGE = 128 * 1024;

	final ChildProcess leader;

	final Event event;

	final Devices devices;

	private final String name;

	private final Metering service;

	private final ReplicatedDatabase database;

	private final int first;

	private final int earlierLines;

	private final long earlierLosses;

	private final long brokerConnections;

	private final int earlierLetters;

	/**
	 * All readings below this number were handled and replicated before replication began
	 * to lag.
	 */
	private int safe;

	/** The first reading that was published after the last primary had gone. */
	private int later;

	private int failovers;

	/**
	 * Scales the service and starts the devices. Returns once their readings are being
	 * handled.
	 */
	Failover(String name, Metering service, ReplicatedDatabase database, int replicas) {
		this.name = name;
		this.service = service;
		this.database = database;
		this.leader = service.scaleTo(replicas, ONLY);
		this.first = service.nextReading;
		this.earlierLetters = service.deadLetters().size();
		this.event = Event.begin(name, service);
		this.devices = this.event.devices;
		this.earlierLines = this.leader.log().size();
		this.earlierLosses = Metering.losses(this.leader, LOSS);
		this.brokerConnections = brokerConnections();
	}

	/**
	 * Holds database replication back, and waits until further readings have been
	 * handled.
	 */
	void lag(Duration atFullSize) {
		awaitSafe();
		lagFromNow(atFullSize);
	}

	/**
	 * Makes the inbox start a new file, by sending a large message. The inbox deletes a
	 * large file once all its messages are handled.
	 */
	void beginInboxFile() {
		// The lock pauses the devices. Under steady traffic, the file might always have
		// an unhandled message.
		synchronized (this.devices) {
			this.devices.sendLarge(LARGE);
			this.leader.awaitAnswer("mark", this.devices.mark());
			await("the deletion of the file").until(() -> this.service.plain.jdbc()
				.queryForObject("select coalesce(max(length(content)), 0) from GOBRIDGE_INBOX", Long.class) < LARGE);
		}
		handleMore();
	}

	/**
	 * Like {@link #lag}, but also pauses the route with de-duplication, whose messages
	 * wait in the inbox until {@link #deployWithBacklog()}.
	 */
	void lagWithBacklog(Duration atFullSize) {
		awaitSafe();
		this.leader.ask("pause deduplicated");
		lagFromNow(atFullSize);
	}

	private void lagFromNow(Duration atFullSize) {
		this.database.lag();
		this.devices.continueFor(atFullSize);
		handleMore();
	}

	/**
	 * Waits until all readings so far are handled, and notes that they must survive the
	 * failover.
	 */
	void awaitSafe() {
		this.safe = this.devices.next();
		awaitHandled(this.safe);
	}

	void handleMore() {
		this.devices.send(100);
		this.event.awaitTraffic(this.service.plain);
	}

	/**
	 * Replaces the primary database with its standby. The application cannot reach the
	 * new primary yet.
	 */
	void promote() {
		this.database.disconnect();
		this.database.promote();
		wentBack();
	}

	/**
	 * Counts a failover, and asserts that it has lost rows. Must be called before the
	 * leader reaches the new primary and restores them.
	 */
	void wentBack() {
		this.failovers++;
		assertThat(this.service.plain.missing(this.first, disconnected())).as("rows that the failover took")
			.isPositive();
	}

	/**
	 * Notes that later readings cannot have reached the old primary, and returns the
	 * number of the next reading.
	 */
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
		assertThat(Metering.leads(this.leader)).as("the same leader, logs in %s", this.service.logs).isTrue();
	}

	private long brokerConnections() {
		return ((MosquittoBroker) this.service.broker).log()
			.lines()
			.filter((line) -> line.contains("New client connected"))
			.count();
	}

	/**
	 * Replaces the leader while messages wait in its inbox, so that the next leader has
	 * to read them from the database.
	 */
	void deployWithBacklog() {
		this.leader.ask("pause plain");
		this.devices.continueFor(Duration.ofSeconds(20));
		this.devices.send(100);
		this.leader.awaitAnswer("mark", this.devices.mark());
		this.service.scaleTo(2, ONLY);
		this.service.stop(List.of(this.leader));
		List.of("resume plain", "resume deduplicated").forEach(this.service.awaitLeader(ONLY)::ask);
	}

	/** Waits until both routes have stored all readings below this number. */
	void awaitHandled(int end) {
		await("all rows, logs in " + this.service.logs).until(() -> this.service.plain.missing(this.first, end) == 0
				&& this.service.deduplicated.missing(this.first, end) == 0);
	}

	/** How many messages the leader has reported as lost in this event. */
	long reported() {
		return Metering.losses(this.leader, LOSS) - this.earlierLosses;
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

	/**
	 * Asserts that only readings from the time of the replication lag are missing.
	 * Returns how many are missing in the route that lacks the most.
	 */
	int assertOnlyTheLostSecondsAreMissing(String... deadLetters) {
		this.devices.finish();
		int end = this.devices.next();
		ReadingTable plain = this.service.plain;
		ReadingTable deduplicated = this.service.deduplicated;
		// Waits for further readings. Any late or duplicate reading would arrive before
		// them.
		this.event.awaitTraffic(plain, deduplicated);
		List<String> letters = this.service.awaitDeadLetters(this.earlierLetters, List.of(deadLetters));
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
				// Readings that were handled before the leader noticed the failover
				// overtake the restored readings, so each device's numbers may step back
				// once per failover.
				softly.assertThat(table.outOfOrder(this.first, end))
					.as("out of order in %s", table.name())
					.isLessThanOrEqualTo(this.failovers * Devices.COUNT);
			}
			softly.assertThat(plain.doubled(this.later, end)).as("later, doubled in plain").isZero();
			softly.assertThat(deduplicated.doubled(this.first, end)).as("doubled in deduplicated").isZero();
			// Dead letters may be doubled: the leader restores a lost dead letter, and
			// its restored message fails again.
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
