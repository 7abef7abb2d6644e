package io.gobridge.mqtt.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.gobridge.mqtt.soak.LoadedApplication.figure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * An application that works for a long time needs no more memory, threads, sockets and
 * disk at the end than at the beginning, and has handled every message.
 * {@code -Dsoak.minutes=15} makes it longer.
 */
@Tag("slow")
@Timeout(value = 2, unit = TimeUnit.HOURS)
@EnabledIfMosquitto
class SoakTests {

	private static final double MINUTES = Double.parseDouble(System.getProperty("soak.minutes", "0.4"));

	private static final int RATE = Integer.getInteger("soak.rate", 500);

	private static final int SAMPLES = 180;

	private static final int SECONDS_BETWEEN_RECONNECTS = 10;

	private static final int MESSAGES_OF_A_GUEST = 5;

	@TempDir
	private Path folder;

	private final List<Sample> samples = new ArrayList<>();

	private long begun;

	private int guests;

	private int reconnects;

	@Test
	void nothingGrowsAndNothingIsLost() throws Exception {
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 0").start();
				TcpTap tap = TcpTap.to(broker.port());
				TestClient peer = TestClient.connect(broker.port());
				ChildProcess application = LoadedApplication.start(this.folder, "128m", tap.url(),
						"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.publish.outbox.store=embedded",
						"gobridge.mqtt.reconnect.initial-delay=100ms", "gobridge.mqtt.reconnect.max-delay=1s",
						// After it, removed filters are forgotten.
						"gobridge.mqtt.router.unmatched-grace=3s")) {
			peer.subscribe("answers", 2);
			application.ask("active");
			int published = work(application, peer, tap);
			await().atMost(2, TimeUnit.MINUTES).untilAsserted(() -> {
				application.ask("redrive");
				assertThat(figure(application, "handled")).isEqualTo(published);
			});
			await()
				.untilAsserted(() -> assertThat(peer.messages().stream().map(TestClient.Received::payload).distinct())
					.hasSize((published + Work.ANSWERED - 1) / Work.ANSWERED));
			System.out.printf(
					"soak: %d messages published and handled, %d of them twice after %d reconnects; %d routes came and went%n",
					published, figure(application, "repeated"), this.reconnects, this.guests);
		}
		finally {
			Files.write(Path.of("target/soak.csv"), Sample.table(this.samples));
		}
		assertFlat("heap", Sample::heap, 3 << 20);
		assertFlat("threads", Sample::threads, 3);
		assertFlat("files", Sample::files, 3);
		// It is rewritten when it has grown to 4 MiB.
		assertThat(this.samples).extracting(Sample::store).allSatisfy((store) -> assertThat(store).isLessThan(5 << 20));
	}

	private int work(ChildProcess application, TestClient peer, TcpTap tap) throws Exception {
		this.begun = System.nanoTime();
		try (Load load = new Load(peer, RATE)) {
			long length = (long) (MINUTES * TimeUnit.MINUTES.toMillis(1));
			while (elapsed() < length) {
				change(application, peer);
				if (elapsed() / 1000 / SECONDS_BETWEEN_RECONNECTS > this.reconnects) {
					reconnect(application, tap);
				}
				if (elapsed() * SAMPLES / length >= this.samples.size()) {
					sample(application, load);
				}
				LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
			}
			int published = load.stop();
			await().until(() -> load.confirmed() == published);
			return published;
		}
	}

	/** A route comes, gets its messages, and goes. */
	private void change(ChildProcess application, TestClient peer) {
		String guest = "guest-" + this.guests++;
		application.ask("welcome " + guest);
		for (int i = 0; i < MESSAGES_OF_A_GUEST; i++) {
			peer.publish("guests/" + guest + "/" + i, 2, "hello");
		}
		application.ask("dismiss " + guest + " " + MESSAGES_OF_A_GUEST);
		application.ask("redrive");
	}

	/** Orderly and not, in turn. */
	private void reconnect(ChildProcess application, TcpTap tap) {
		if (this.reconnects++ % 2 == 0) {
			tap.cutAll();
		}
		else {
			application.ask("reconnect");
		}
	}

	private void sample(ChildProcess application, Load load) throws IOException {
		this.samples.add(new Sample(elapsed() / 1000, load.confirmed(), figure(application, "handled"),
				figure(application, "heap"), figure(application, "threads"), figure(application, "files"),
				Files.size(this.folder.resolve("store/gobridge.store")), figure(application, "cpu")));
	}

	private long elapsed() {
		return LoadedApplication.millisSince(this.begun);
	}

	/**
	 * Compares the last third with the second one. In the first, the application warms
	 * up.
	 */
	private void assertFlat(String what, ToLongFunction<Sample> figure, long tolerance) {
		int third = this.samples.size() / 3;
		assertThat(median(figure, 2 * third, 3 * third)).as(what)
			.isLessThanOrEqualTo(median(figure, third, 2 * third) + tolerance);
	}

	private long median(ToLongFunction<Sample> figure, int from, int to) {
		return this.samples.subList(from, to)
			.stream()
			.mapToLong(figure)
			.sorted()
			.skip((to - from) / 2)
			.findFirst()
			.orElseThrow();
	}

}
