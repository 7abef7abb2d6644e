package io.gobridge.mqtt.application.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.gobridge.mqtt.application.memory.SmallHeap;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Kills and crashes real processes that have an inbox and no de-duplication, on a stock
 * Mosquitto.
 */
@EnabledIfMosquitto
@Timeout(600)
@Tag("slow")
@Tag("promise")
class InboxKillTests {

	private static final int RATE = 200;

	/**
	 * Publishing pauses at this many unhandled messages, so that a slow start cannot
	 * overflow the broker's queue.
	 */
	private static final int MAX_LAG = 900;

	/**
	 * Publishing pauses at this many unhandled messages before a kill. A pause of the
	 * machine would otherwise cause a burst, and a kill loses all of a burst's
	 * acknowledgements.
	 */
	private static final int LIVE_LAG = 2;

	private static final String PROBE = "probe";

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path folder;

	private final Queue<String> rows = new ConcurrentLinkedQueue<>();

	/** Each payload with its time of arrival, which only the inbox's copy keeps. */
	private final Set<String> arrivals = ConcurrentHashMap.newKeySet();

	private final Set<String> payloads = ConcurrentHashMap.newKeySet();

	/** The copies that each of the four processes has got from its inbox. */
	private final int[] fromInbox = new int[4];

	private final int[] fromBroker = new int[4];

	private final List<ChildProcess> lives = new ArrayList<>();

	private final AtomicInteger sent = new AtomicInteger();

	private volatile boolean publishing = true;

	private volatile int allowedLag = MAX_LAG;

	private MosquittoBroker broker;

	private TestClient publisher;

	/** Completes when the latest process has ended and all its output is read. */
	private CompletableFuture<Void> ended;

	@BeforeEach
	void subscribe() {
		this.broker = MosquittoBroker.run();
		this.publisher = TestClient.connect(this.broker.port());
		start();
		await().until(() -> {
			publish("probe", PROBE);
			return this.rows.contains(PROBE);
		});
	}

	@AfterEach
	void stop() {
		this.publishing = false;
		this.lives.forEach(ChildProcess::close);
		this.publisher.close();
		this.broker.close();
	}

	@Test
	void threeKillsDoubleAtMostTenRows() {
		CompletableFuture<Void> load = CompletableFuture.runAsync(this::publishSteadily,
				(task) -> new Thread(task).start());
		for (int kill = 0; kill < 3; kill++) {
			awaitLiveTraffic();
			this.lives.get(kill).kill();
			this.ended.join();
			this.allowedLag = MAX_LAG;
			start();
		}
		awaitLiveTraffic();
		this.publishing = false;
		load.join();
		await().until(() -> readings().distinct().count() == this.sent.get());
		System.out.printf("inbox kills: messages=%d fromInbox=%s fromBroker=%s%n", this.sent.get(),
				Arrays.toString(this.fromInbox), Arrays.toString(this.fromBroker));
		assertThat(Arrays.stream(this.fromInbox)).allMatch((copies) -> copies <= 1);
		assertThat(readings().count() - this.sent.get()).isLessThanOrEqualTo(10);
	}

	@Test
	void messageThatExhaustsTheHeapIsNamedAndGivenUp() throws IOException {
		publish("broken", CrashingApplication.FATAL);
		this.ended.join();
		publish("good", "1");
		for (int crash = 0; crash < 2; crash++) {
			start();
			this.ended.join();
		}
		start();
		await().until(() -> this.rows.contains("1") && Files.readString(log(3)).contains("is kept as dead letter"));
		assertThat(this.ended).isNotDone();
		assertThat(Files.readString(log(1))).contains("readings/broken in route 'readings'");
	}

	private void start() {
		ChildProcess process = TestApplication.of(CrashingApplication.class)
			.properties("spring.application.name=meters", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.store.path=" + this.folder.resolve("store"))
			.fork(SmallHeap.jvm().collector("Serial").log(log(this.lives.size())));
		int life = this.lives.size();
		this.lives.add(process);
		this.ended = CompletableFuture.runAsync(() -> {
			for (String row = process.line(); row != null; row = process.line()) {
				record(life, row);
			}
		}, (task) -> new Thread(task).start());
	}

	private void record(int life, String arrival) {
		String payload = arrival.split(" ")[0];
		boolean arrivedAgain = this.arrivals.add(arrival);
		if (!this.payloads.add(payload) && isReading(payload)) {
			(arrivedAgain ? this.fromBroker : this.fromInbox)[life]++;
		}
		this.rows.add(payload);
	}

	private Path log(int life) {
		return this.folder.resolve("life-" + life + ".log");
	}

	/** Waits until the process has caught up, and has then handled a second's traffic. */
	private void awaitLiveTraffic() {
		awaitReading(this.sent.get() + 1);
		this.allowedLag = LIVE_LAG;
		awaitReading(this.sent.get() + RATE);
	}

	private void awaitReading(int number) {
		await().until(() -> this.payloads.contains(Integer.toString(number)));
	}

	private void publishSteadily() {
		long interval = Duration.ofSeconds(1).dividedBy(RATE).toNanos();
		for (long due = System.nanoTime(); this.publishing; due += interval) {
			LockSupport.parkNanos(due - System.nanoTime());
			if (this.sent.get() - this.payloads.stream().filter(InboxKillTests::isReading).count() < this.allowedLag) {
				publish("good", Integer.toString(this.sent.incrementAndGet()));
			}
		}
	}

	private Stream<String> readings() {
		return this.rows.stream().filter(InboxKillTests::isReading);
	}

	private static boolean isReading(String row) {
		return !row.isEmpty() && Character.isDigit(row.charAt(0));
	}

	private void publish(String device, String payload) {
		this.publisher.publish("readings/" + device, 1, payload.getBytes(StandardCharsets.UTF_8), (message) -> {
		});
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(50));
	}

}
