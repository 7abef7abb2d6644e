package io.gobridge.mqtt.application.standby;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static io.gobridge.mqtt.application.standby.StoreContender.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

/**
 * Kills the active process while two standbys wait for its store directory, on a stock
 * Mosquitto. {@code -Dstandby.kills} sets the number of kills.
 */
@EnabledIfMosquitto
@Timeout(900)
@Tag("slow")
@Tag("promise")
class StandbyKillTests {

	private static final int KILLS = Integer.getInteger("standby.kills", 1);

	private static final int RATE = 500;

	/**
	 * Publishing pauses at this many unhandled messages, so that a busy machine cannot
	 * overflow the broker's queue.
	 */
	private static final int MAX_LAG = 900;

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path folder;

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final List<Life> lives = new ArrayList<>();

	private final Set<String> handled = ConcurrentHashMap.newKeySet();

	private final AtomicInteger rows = new AtomicInteger();

	private final AtomicInteger sent = new AtomicInteger();

	private volatile boolean publishing = true;

	private int started;

	@AfterEach
	void stop() {
		this.publishing = false;
		this.lives.forEach((life) -> life.process().close());
		this.broker.close();
	}

	@Test
	void exactlyOneSpareTakesOverAndNothingIsMissing() throws IOException {
		Life active = start();
		await().until(active::isActive);
		start();
		CompletableFuture<Void> load = CompletableFuture.runAsync(this::publish, (task) -> new Thread(task).start());
		for (int kill = 0; kill < KILLS; kill++) {
			start();
			this.lives.remove(active);
			try {
				await().until(() -> this.lives.stream().allMatch((life) -> life.hasLogged("Started SpareApplication")));
				assertThat(this.lives).hasSize(2).allMatch((life) -> life.hasLogged("stands by"));
				awaitLiveTraffic();
			}
			finally {
				active.process().kill();
			}
			await().until(() -> this.lives.stream().anyMatch(Life::isActive));
			awaitLiveTraffic();
			// This line may appear after the session is active, since another thread logs
			// it.
			await().until(() -> this.lives.stream().anyMatch((life) -> life.hasLogged("has taken over")));
			assertThat(this.lives).filteredOn((life) -> life.hasLogged("has taken over")).hasSize(1);
			assertThat(this.lives).noneMatch((life) -> life.hasLogged("ERROR"));
			active = this.lives.stream().filter(Life::isActive).findFirst().orElseThrow();
			assertThat(Files.readString(this.folder.resolve("store/gobridge.lock")))
				.startsWith(active.process().pid() + " ");
		}
		this.publishing = false;
		load.join();
		await().until(() -> this.handled.size() == this.sent.get());
		System.out.printf("standby kills=%d messages=%d doubled=%d%n", KILLS, this.sent.get(),
				this.rows.get() - this.sent.get());
	}

	private Life start() {
		Path log = this.folder.resolve("life-" + this.started++ + ".log");
		ChildProcess process = new ChildJvm().heap("128m")
			.log(log)
			.start(SpareApplication.class, "spring.application.name=meters", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.preset=resilient", "gobridge.mqtt.store.path=" + this.folder.resolve("store"));
		new Thread(() -> {
			for (String row = process.line(); row != null; row = process.line()) {
				this.rows.incrementAndGet();
				this.handled.add(row);
			}
		}).start();
		Life life = new Life(process, log);
		this.lives.add(life);
		return life;
	}

	private void awaitLiveTraffic() {
		String later = Integer.toString(this.sent.get() + RATE / 5);
		await().until(() -> this.handled.contains(later));
	}

	private void publish() {
		long interval = Duration.ofSeconds(1).dividedBy(RATE).toNanos();
		try (TestClient publisher = TestClient.connect(this.broker.port())) {
			for (long due = System.nanoTime(); this.publishing; due += interval) {
				LockSupport.parkNanos(due - System.nanoTime());
				if (this.sent.get() - this.handled.size() < MAX_LAG) {
					publisher.publish("readings", 1, Integer.toString(this.sent.incrementAndGet()));
				}
			}
		}
	}

	private record Life(ChildProcess process, Path log) {

		boolean isActive() {
			return hasLogged("is ACTIVE");
		}

		boolean hasLogged(String text) {
			return contentOf(this.log.toFile()).contains(text);
		}

	}

}
