package io.gobridge.mqtt.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Large dead letters on a volume of 200 MB that they share with an inbox. */
@Tag("slow")
@EnabledIfMosquitto
class InboxRoomTests {

	private static final int MEGABYTE = 1 << 20;

	private static final int UPLOAD = 4 * MEGABYTE;

	private static final int UPLOADS = 60;

	@TempDir
	Path volume;

	private boolean mounted;

	@BeforeEach
	void mount() throws Exception {
		this.mounted = Files.exists(Path.of("/usr/bin/mount"))
				&& succeeds("/usr/bin/mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", this.volume.toString());
		assumeTrue(this.mounted, "Only root can mount a small volume");
	}

	@AfterEach
	void unmount() throws Exception {
		assertThat(!this.mounted || succeeds("/usr/bin/umount", "-l", this.volume.toString())).isTrue();
	}

	@ParameterizedTest
	@CsvSource({ "64MB, 20, 64", "1GB, 4, 140" })
	void largeDeadLettersAreShortenedBeforeTheyTakeTheRoomOfTheInbox(String inbox, int leastWhole, int leastFree) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				RunningApplication running = TestApplication.of(TestApplication.Starter.class, Uploads.class)
					.mqtt("preset=resilient", "client-id=uploads", "url=" + broker.url(), "store.path=" + this.volume,
							"inbox.max-size=" + inbox, "session.max-payload-size=4MB", "route.retry.max-retries=0")
					.start()
					.awaitActive()) {
			MqttDeadLetters letters = running.bean(MqttDeadLetters.class);
			for (long sent = 1; sent <= UPLOADS; sent++) {
				device.publish("uploads", 1, new byte[UPLOAD]);
				await().atMost(Duration.ofSeconds(30))
					.pollInterval(Duration.ofMillis(10))
					.until(letters::count, Long.valueOf(sent)::equals);
			}
			device.publish("uploads", 1, new byte[1]);
			await().until(() -> running.bean(Uploads.class).handled.get() == 1);

			List<Integer> kept = letters.list(DeadLetterFilter.ALL, null, UPLOADS)
				.stream()
				.map((letter) -> letters.find(letter.id()).orElseThrow().delivery().payload().length)
				.toList();
			assertThat(kept).allMatch((size) -> size >= 256 << 10);
			assertThat(kept).filteredOn((size) -> size == UPLOAD).hasSizeGreaterThanOrEqualTo(leastWhole);
			await().until(() -> Files.getFileStore(this.volume).getUsableSpace() >= (long) leastFree * MEGABYTE);
		}
	}

	private static boolean succeeds(String... command) throws Exception {
		return new ProcessBuilder(command).start().waitFor() == 0;
	}

	static class Uploads {

		final AtomicInteger handled = new AtomicInteger();

		@MqttRoute(topic = "uploads")
		void store(byte[] upload) {
			if (upload.length == UPLOAD) {
				throw new IllegalArgumentException("Not an image");
			}
			this.handled.incrementAndGet();
		}

	}

}
