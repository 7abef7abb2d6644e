package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

import io.gobridge.mqtt.harness.ChildProcess;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

/**
 * Publishes readings while a test disturbs a {@link Metering}, such as with a kill or an
 * outage, and afterwards checks for missing, duplicate and reordered rows. The service
 * has two routes for the readings: a plain route, and a route with de-duplication.
 */
final class Event implements AutoCloseable {

	private static final Duration STEADY = Duration.ofSeconds(5);

	final Devices devices;

	private final String name;

	private final Metering service;

	private final int first;

	private final int tenures;

	private final int earlierLetters;

	private final boolean waiting;

	private Event(String name, Metering service, int qos0Devices, boolean waiting) {
		this(name, service, waiting, (event) -> new Devices(service.broker.port(), event.first, qos0Devices,
				() -> waiting ? event.first + event.handled() + Devices.WITHIN_QUEUE : Integer.MAX_VALUE));
	}

	private Event(String name, Metering service, boolean waiting, Function<Event, Devices> devices) {
		this.name = name;
		this.service = service;
		this.first = service.nextReading;
		this.tenures = service.tenures();
		this.earlierLetters = service.deadLetters().size();
		this.waiting = waiting;
		this.devices = devices.apply(this);
		awaitSteadyTraffic();
	}

	private int handled() {
		return Math.min(this.service.plain.readings(this.first), this.service.deduplicated.readings(this.first));
	}

	/** Starts the devices, and returns once their readings are being handled. */
	static Event begin(String name, Metering service) {
		return new Event(name, service, 0, !EventSize.FULL);
	}

	static Event beginWithQos0(String name, Metering service) {
		return new Event(name, service, Devices.COUNT / 2, !EventSize.FULL);
	}

	/**
	 * Like {@link #begin}, but the devices wait for the service even at full
	 * {@link EventSize}. For interruptions that would overflow the broker's queue on any
	 * machine.
	 */
	static Event beginWithWaitingDevices(String name, Metering service) {
		return new Event(name, service, 0, true);
	}

	/** Begins the first event of a service, with devices that already publish. */
	static Event beginWith(Devices devices, String name, Metering service) {
		return new Event(name, service, false, (event) -> devices);
	}

	/** Waits until both routes handle what is published from now on. */
	void awaitSteadyTraffic() {
		awaitTraffic(this.service.plain, this.service.deduplicated);
		this.devices.continueFor(STEADY);
	}

	void awaitTraffic(ReadingTable... tables) {
		int from = this.devices.next();
		int sources = this.devices.count * this.service.members();
		// Sends extra readings, since the devices may have finished, or be waiting for
		// the other route.
		this.devices.send(sources);
		for (ReadingTable table : tables) {
			await("new rows in " + table.name() + ", logs in " + this.service.logs)
				.failFast("No process is running. Logs in " + this.service.logs, () -> this.service.running().isEmpty())
				.until(() -> hasAll(table, from, sources));
		}
	}

	private boolean hasAll(ReadingTable table, int from, int sources) {
		boolean caughtUp = table.missing(from, this.devices.next()) == 0;
		boolean all = table.sources(from) == sources;
		if (caughtUp && !all) {
			// Sends more readings, since a broker need not spread messages evenly over a
			// shared subscription.
			this.devices.send(sources + 1);
		}
		return all;
	}

	/**
	 * Publishes more messages than the broker queues for a disconnected client. Does
	 * nothing if the devices never wait, since their steady traffic then has that effect.
	 */
	void exceedQueue() {
		if (this.waiting) {
			this.devices.send(2 * Devices.WITHIN_QUEUE);
		}
	}

	/**
	 * Like {@link #exceedQueue()}, but in portions, and waits until the leader has stored
	 * each in its inbox.
	 */
	void exceedQueueInto(ChildProcess leader) {
		for (int i = 0; this.waiting && i < 4; i++) {
			leader.awaitAnswer("mark", this.devices.mark());
			this.devices.send(Devices.WITHIN_QUEUE / 2);
		}
		leader.awaitAnswer("mark", this.devices.mark());
	}

	void assertNothingLostOrDoubled() {
		assertNothingLostOrDoubledFrom(this.first);
	}

	/**
	 * Asserts that no reading is missing or out of order, and that exactly these dead
	 * letters were added. Only the plain route may have duplicates.
	 */
	void assertNothingLost(String... deadLetters) {
		verify(Integer.MAX_VALUE, List.of(deadLetters));
	}

	/**
	 * Like {@link #assertNothingLost}, but the plain route may only have duplicates of
	 * readings below this number.
	 */
	void assertNothingLostOrDoubledFrom(int number) {
		verify(number, List.of());
	}

	private void verify(int orderlyFrom, List<String> expectedLetters) {
		awaitTraffic(this.service.plain);
		this.devices.continueFor(STEADY);
		this.devices.finish();
		int end = this.devices.next();
		// Waits for further readings. Any late or duplicate reading would arrive before
		// them.
		awaitTraffic(this.service.plain, this.service.deduplicated);
		ReadingTable plain = this.service.plain;
		ReadingTable deduplicated = this.service.deduplicated;
		List<String> letters = this.service.awaitDeadLetters(this.earlierLetters, expectedLetters);
		String result = String.format(Locale.ROOT,
				"%s: sent=%d; plain: %s; deduplicateBy: %s; dead letters=%d takeovers=%d longest pause=%.1f s",
				this.name, end - this.first, describe(plain, end), describe(deduplicated, end), letters.size(),
				takeovers(), plain.longestPause(this.first, end));
		System.out.println("replicas: " + result);
		assertSoftly((softly) -> {
			for (ReadingTable table : List.of(plain, deduplicated)) {
				softly.assertThat(table.missing(this.first, end)).as("missing in %s", table.name()).isZero();
				softly.assertThat(table.outOfOrder(this.first, end)).as("out of order in %s", table.name()).isZero();
			}
			softly.assertThat(plain.doubled(orderlyFrom, end)).as("doubled in plain").isZero();
			softly.assertThat(deduplicated.doubled(this.first, end)).as("doubled in deduplicated").isZero();
			softly.assertThat(letters).as("dead letters").isEqualTo(expectedLetters);
			if (!softly.errorsCollected().isEmpty()) {
				softly.fail("%s. Logs in %s", result, this.service.logs);
			}
		});
	}

	private String describe(ReadingTable table, int end) {
		return "missing=%d doubled=%d out of order=%d".formatted(table.missing(this.first, end),
				table.doubled(this.first, end), table.outOfOrder(this.first, end));
	}

	int takeovers() {
		return this.service.tenures() - this.tenures;
	}

	@Override
	public void close() {
		this.devices.close();
		this.service.nextReading = this.devices.next() + 1;
	}

}
