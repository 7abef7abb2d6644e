package io.gobridge.mqtt.router.failure;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.BareDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.model.SteppedThreads;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.dispatch.HeldKey;
import io.gobridge.mqtt.router.dispatch.KeyWaits;
import io.gobridge.mqtt.router.inbox.InboxRouterFixture;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Base class for tests of {@code route.isolate-failures}, with an inbox and the default
 * retries. Numbered devices send numbered readings, and by default each device has its
 * own topic, and so its own order key. The test advances the clock, which also drives the
 * probes: the handler calls that check whether an outage is over.
 */
abstract class IsolatingRouterFixture extends InboxRouterFixture {

	static final Duration STEP = Duration.ofMillis(100);

	private static final int RECEIVE_MAXIMUM = 192;

	/**
	 * The numbers of the readings that each device has sent. {@code stored} has those
	 * that the handler has stored.
	 */
	final Map<Integer, List<Integer>> sent = new HashMap<>();

	final Map<Integer, List<Integer>> stored = new HashMap<>();

	final List<DeadLetter> letters = new ArrayList<>();

	/** What the handler throws for a reading, if anything. */
	Function<Reading, @Nullable Exception> fault = (reading) -> null;

	IntFunction<String> topics = (device) -> "meters/" + device;

	int failedCalls;

	Duration outageTimeout = Duration.ofHours(1);

	boolean probes = true;

	@Nullable Integer hourlyLimit;

	final Losses losses = Losses.unobserved();

	private final SteppedThreads probeThreads = new SteppedThreads(this.clock);

	private final Queue<Runnable> runnable = new ConcurrentLinkedQueue<>();

	private int unsynced;

	private int lastPacketId;

	@BeforeEach
	void isolate() {
		this.executor = this::execute;
		this.deadLetters = DeadLetterStores.writingWith((letter) -> {
			this.letters.add(letter);
			return CompletableFuture.completedFuture(null);
		});
	}

	@AfterEach
	void endProbes() {
		stop();
		this.probeThreads.end();
	}

	private void execute(Runnable task) {
		if (!task.getClass().getName().startsWith(ProbeScheduler.class.getName())) {
			this.runnable.add(task);
		}
		else if (this.probes) {
			this.probeThreads.execute(task);
		}
	}

	@Override
	public void work() {
		do {
			for (Runnable task = this.runnable.poll(); task != null; task = this.runnable.poll()) {
				task.run();
			}
			this.loop.runReady();
		}
		while (!this.runnable.isEmpty() || this.probeThreads.runOne());
		this.unsynced = 0;
	}

	@Override
	protected boolean skipsSyncs() {
		return true;
	}

	@Override
	public TestRouter builder(int receiveMaximum) {
		RouterSettings.Outages usual = RouterSettings.Outages.DEFAULT;
		Duration timeout = Objects.requireNonNullElse(this.outageTimeout, usual.timeout());
		return super.builder(RECEIVE_MAXIMUM).clock(new ProbeClock(Thread.currentThread()))
			.losses(this.losses)
			.onFailure(OnFailure.DEAD_LETTER)
			.retry(new RouterSettings.Retry(3, Duration.ofMillis(500), 2, Duration.ofSeconds(10)))
			.inbox(new RouterSettings.Inbox(true, maxSize(), false, 1, true))
			.outages(new RouterSettings.Outages(usual.onOutage(), List.of(), timeout, usual.testInterval(), false))
			.hourlyLimit(this.hourlyLimit);
	}

	MqttRouteDefinitionBuilder readings(Style style) {
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder("readings").topic("meters/#");
		return switch (style) {
			case PLAIN -> route.handler((delivery) -> store(List.of(Reading.of(delivery))));
			case MANUAL -> route.ackMode(AckMode.MANUAL).handler((delivery, acknowledgment) -> {
				store(List.of(Reading.of(delivery)));
				acknowledgment.acknowledge();
			});
			case FUTURE -> route.asyncHandler((delivery, acknowledgment) -> storeLater(Reading.of(delivery)));
			case BATCH -> route.asyncHandler(new Batches()).batch(new MqttBatch(50, STEP.dividedBy(2)));
		};
	}

	private CompletionStage<?> storeLater(Reading reading) {
		try {
			store(List.of(reading));
			return CompletableFuture.completedFuture(null);
		}
		catch (Exception ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	/**
	 * Stores all readings, or none if {@code fault} returns an exception for one of them.
	 */
	private void store(List<Reading> readings) throws Exception {
		for (Reading reading : readings) {
			Exception failure = this.fault.apply(reading);
			if (failure != null) {
				this.failedCalls++;
				throw failure;
			}
		}
		readings.forEach((reading) -> numbers(this.stored, reading.device()).add(reading.number()));
	}

	static List<Integer> numbers(Map<Integer, List<Integer>> readings, int device) {
		return readings.computeIfAbsent(device, (any) -> new ArrayList<>());
	}

	/**
	 * Sends the next reading of each given device, and runs all tasks that are due
	 * without advancing the clock.
	 */
	void send(IntStream devices) {
		devices.forEach((device) -> {
			receive(device);
			if (++this.unsynced == RECEIVE_MAXIMUM) {
				work();
			}
		});
		work();
	}

	/** Delivers a device's next reading to the router, without running any task yet. */
	void receive(int device) {
		List<Integer> numbers = numbers(this.sent, device);
		receive(this.topics.apply(device), device + " " + numbers.size());
		numbers.add(numbers.size());
	}

	/**
	 * Delivers a message with the test clock's time as its arrival. The router needs that
	 * time to deduct a message's earlier waiting from its pauses between retries.
	 */
	@Override
	public void receive(String topic, String text) {
		epoch().accept(arrival(topic, text), nextPacketId(), NONE);
	}

	MqttDelivery arrival(String topic, String text) {
		return new Arrival(topic, text.getBytes(StandardCharsets.UTF_8), 1, false, "test", this.clock.now());
	}

	int nextPacketId() {
		this.lastPacketId = this.lastPacketId % 65_535 + 1;
		return this.lastPacketId;
	}

	void send(int... devices) {
		send(IntStream.of(devices));
	}

	@Override
	public void pass(Duration time) {
		for (long steps = time.dividedBy(STEP); steps > 0; steps--) {
			this.loop.advance(STEP);
			work();
		}
	}

	void passUntil(BooleanSupplier condition) {
		Instant deadline = this.clock.now().plus(Duration.ofHours(1));
		while (!condition.getAsBoolean()) {
			assertThat(this.clock.now()).isBefore(deadline);
			pass(STEP);
		}
	}

	/**
	 * Lets the longest delay between probes pass, and checks that a probe has run and
	 * failed.
	 */
	void awaitProbe() {
		int before = this.failedCalls;
		pass(Duration.ofSeconds(6));
		assertThat(this.failedCalls).isGreaterThan(before);
	}

	boolean isServed(int device) {
		return numbers(this.stored, device).size() >= numbers(this.sent, device).size();
	}

	/** Waits for all readings, and checks that each was stored once, in order. */
	void awaitAllInOrder() {
		passUntil(() -> this.sent.keySet().stream().allMatch(this::isServed));
		assertThat(this.stored).isEqualTo(this.sent);
		assertThat(this.letters).isEmpty();
		assertThat(isDegraded()).isFalse();
		assertThat(heldKeys()).isEmpty();
	}

	/**
	 * Checks that each bad reading is one dead letter, and the rest is stored in order.
	 */
	void assertOnlyGivenUp(Predicate<Reading> isBad) {
		List<Reading> bad = new ArrayList<>();
		this.sent.forEach((device, numbers) -> {
			numbers.stream().map((number) -> new Reading(device, number)).filter(isBad).forEach(bad::add);
			assertThat(this.stored.getOrDefault(device, List.of())).as("readings of device %d", device)
				.isEqualTo(numbers.stream().filter((number) -> !isBad.test(new Reading(device, number))).toList());
		});
		// Sorted, because a comparison in any order takes quadratic time.
		Comparator<Reading> order = Comparator.comparingInt(Reading::device).thenComparingInt(Reading::number);
		bad.sort(order);
		assertThat(this.letters.stream().map((letter) -> Reading.of(letter.delivery())).sorted(order).toList())
			.isEqualTo(bad);
	}

	boolean isDegraded() {
		return !reported(Reason.OUTAGE).isEmpty();
	}

	KeyWaits failures() {
		return this.router.watch().failures().get("readings");
	}

	List<HeldKey> heldKeys() {
		return failures().heldKeys(Integer.MAX_VALUE);
	}

	List<Integer> attemptsOfLetters() {
		return this.letters.stream().map((letter) -> letter.metadata().attempts()).toList();
	}

	static Exception unreadable() {
		return new MqttConversionException("It is no JSON", null);
	}

	static Exception foreignKey() {
		return new SQLException("No such meter", "23503");
	}

	static Exception databaseDown() {
		return new SQLException("Connection refused", "08001");
	}

	static Exception own() {
		return new IllegalStateException("The billing service says no");
	}

	enum Style {

		PLAIN, MANUAL, FUTURE, BATCH

	}

	record Reading(int device, int number) {

		static Reading of(MqttDelivery delivery) {
			String[] parts = new String(delivery.payload(), StandardCharsets.UTF_8).split(" ");
			return new Reading(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
		}

	}

	private record Arrival(String topic, byte[] payload, int qos, boolean duplicate, String session,
			Instant receivedAt) implements BareDelivery {
	}

	/**
	 * The test's clock, on which the probe scheduler also waits. Only the test's own
	 * thread waits in real time, since no other thread would advance the clock for it.
	 */
	private final class ProbeClock implements SessionClock {

		private final Thread test;

		ProbeClock(Thread test) {
			this.test = test;
		}

		@Override
		public long nanoTime() {
			return IsolatingRouterFixture.this.clock.nanoTime();
		}

		@Override
		public Instant now() {
			return IsolatingRouterFixture.this.clock.now();
		}

		@Override
		public void after(Duration delay, Runnable task) {
			if (IsolatingRouterFixture.this.probes) {
				IsolatingRouterFixture.this.probeThreads.after(delay, task);
			}
		}

		@Override
		public boolean await(CountDownLatch latch, Duration timeout) throws InterruptedException {
			return (Thread.currentThread() == this.test || latch.getCount() == 0) ? SYSTEM.await(latch, timeout)
					: IsolatingRouterFixture.this.probeThreads.await(() -> latch.getCount() == 0, timeout);
		}

	}

	private final class Batches implements BatchRouteHandler {

		@Override
		public Object read(MqttDelivery delivery) {
			return Reading.of(delivery);
		}

		@Override
		public @Nullable CompletionStage<?> handle(List<Object> elements) throws Exception {
			store(elements.stream().map(Reading.class::cast).toList());
			return null;
		}

	}

}
