package io.gobridge.mqtt.application.failures;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The database of one tenant is down through a restart, while another tenant is served.
 * {@code -Dhold.messages} sets how many messages wait.
 */
@Tag("slow")
@Tag("promise")
@Timeout(600)
@EnabledIfMosquitto
class HeldTenantTests {

	private static final Logger logger = LoggerFactory.getLogger(HeldTenantTests.class);

	private static final int MESSAGES = Integer.getInteger("hold.messages", 2000);

	/** How many messages are sent at once: fewer than the broker's queue limit. */
	private static final int BURST = 500;

	/** The number of the only device whose tenant's database stays up. */
	private static final int LIVE = 0;

	private static final Duration PATIENCE = Duration.ofMinutes(2);

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	private final int[] sent = new int[1001];

	private final AtomicIntegerArray stored = new AtomicIntegerArray(this.sent.length);

	private final AtomicInteger drained = new AtomicInteger();

	private final AtomicInteger running = new AtomicInteger();

	private final AtomicInteger mostRunning = new AtomicInteger();

	private final AtomicInteger calls = new AtomicInteger();

	private final Queue<String> outOfOrder = new ConcurrentLinkedQueue<>();

	private volatile boolean down = true;

	@TempDir
	private Path store;

	@ParameterizedTest
	@CsvSource({ "1, 1, false", "1000, 4, false", "20, 2, true" })
	void heldMessagesAreHandledOnceAndInOrder(int devices, int concurrency, boolean batch) {
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder("readings")
			.topic("meters/+")
			.concurrency(concurrency);
		MqttRouteDefinition readings = (batch
				? route.batchSize(100).batchHandler(String.class, (all, contexts) -> store(all))
				: route.handler(String.class, (reading, context) -> store(List.of(reading))))
			.build();
		try (PlainClient meters = PlainClient.connect(this.broker.port())) {
			run(readings, () -> send(meters, devices, MESSAGES / 2));
			run(readings, () -> {
				send(meters, devices, MESSAGES / 2);
				this.calls.set(0);
				this.down = false;
				await().atMost(PATIENCE).until(() -> this.drained.get() > 0);
				long began = System.nanoTime();
				send(meters, devices, BURST);
				await().atMost(PATIENCE).until(() -> this.drained.get() >= MESSAGES + BURST);
				logger.info("{} messages of {} keys drained in {} ms and {} calls", MESSAGES, devices,
						(System.nanoTime() - began) / 1_000_000, this.calls);
			});
		}
		assertThat(this.outOfOrder).isEmpty();
		assertThat(this.drained).hasValue(MESSAGES + BURST);
		assertThat(this.mostRunning).hasValueLessThanOrEqualTo(concurrency);
	}

	private void run(MqttRouteDefinition route, Runnable test) {
		TestApplication.runner()
			.withPropertyValues("gobridge.mqtt.preset=resilient", "gobridge.mqtt.client-id=tenants",
					"gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.store.path=" + this.store)
			.run((context) -> {
				context.getBean(MqttRouteRegistry.class).register(route).join();
				test.run();
			});
	}

	/**
	 * Sends readings of the tenant with the outage, in bursts. After each burst, a
	 * reading of the other tenant has to get through.
	 */
	private void send(PlainClient meters, int devices, int count) {
		List<CompletableFuture<?>> burst = new ArrayList<>();
		for (int i = 1; i <= count; i++) {
			burst.add(publish(meters, 1 + i % devices));
			if (i % BURST == 0 || i == count) {
				burst.add(publish(meters, LIVE));
				burst.forEach(CompletableFuture::join);
				burst.clear();
				await().atMost(PATIENCE)
					.pollInterval(Duration.ofMillis(5))
					.until(() -> this.stored.get(LIVE) == this.sent[LIVE]);
			}
		}
	}

	private CompletableFuture<?> publish(PlainClient meters, int device) {
		return meters.publishAsync("meters/" + device, 1, device + " " + this.sent[device]++, false);
	}

	/** Simulates a transaction that stores either all the readings or none. */
	private void store(List<String> readings) throws SQLException {
		this.calls.incrementAndGet();
		this.mostRunning.accumulateAndGet(this.running.incrementAndGet(), Math::max);
		try {
			if (this.down && !readings.stream().allMatch((reading) -> reading.startsWith(LIVE + " "))) {
				throw new SQLException("Connection refused", "08001");
			}
			readings.forEach(this::count);
		}
		finally {
			this.running.decrementAndGet();
		}
	}

	private void count(String reading) {
		String[] parts = reading.split(" ");
		int device = Integer.parseInt(parts[0]);
		if (this.stored.getAndIncrement(device) != Integer.parseInt(parts[1])) {
			this.outOfOrder.add(reading);
		}
		if (device != LIVE) {
			this.drained.incrementAndGet();
		}
	}

}
