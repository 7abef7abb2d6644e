package io.gobridge.mqtt.soak;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.gobridge.mqtt.soak.LoadedApplication.figure;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * One process with many routes, retained messages and sessions. With
 * {@code -Dscale.factor=100} it prints the figures of the documentation; times are those
 * of a processor.
 */
@Tag("slow")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@EnabledIfMosquitto
class ScaleTests {

	private static final int FACTOR = Integer.getInteger("scale.factor", 10);

	private static final int CHANGES = 40;

	/** For a while after many sessions have started, the compiler is busy. */
	private static final int SECONDS_BEFORE_REST = Integer.getInteger("scale.settle-seconds", 0);

	private static final int SECONDS_AT_REST = Integer.getInteger("scale.rest-seconds", 3);

	@TempDir
	private Path folder;

	@ParameterizedTest
	@CsvSource({ "0,0,0", "0,100,0", "0,1,1000", "1,1,0", "1,100,1000" })
	void startsAndStops(int manySessions, int manyRoutes, int manyRetained) {
		int sessions = Math.max(1, manySessions * FACTOR);
		int routes = manyRoutes * FACTOR;
		int retained = manyRetained * FACTOR;
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 0").start()) {
			retain(broker, routes, retained);
			List<String> properties = new ArrayList<>(List.of("work.sessions=" + sessions, "work.routes=" + routes));
			for (int i = 1; i < sessions; i++) {
				properties.add("gobridge.mqtt.sessions." + Work.session(i) + ".url=" + broker.url());
			}
			StringBuilder figures = new StringBuilder(
					"scale: %d sessions, %d routes, %d retained: ".formatted(sessions, routes, retained));
			try (ChildProcess application = start(broker, properties)) {
				application.ask("active");
				assertThat(figure(application, "await " + retained)).isEqualTo(retained);
				figures.append("first start %d ms, ".formatted(figure(application, "cpu")));
				application.ask("end");
			}
			try (ChildProcess application = start(broker, properties)) {
				application.ask("active");
				figures.append("next start %d ms, ".formatted(figure(application, "cpu")));
				figures.append("reconnected in %d ms, ".formatted(cost(application, "reconnect")));
				figures.append("a further route in %d ms, ".formatted(change(application)));
				figures.append("heap %d MiB, ".formatted(figure(application, "heap") >> 20));
				figures.append("threads %d, ".formatted(figure(application, "threads")));
				LockSupport.parkNanos(TimeUnit.SECONDS.toNanos((long) manySessions * SECONDS_BEFORE_REST));
				long before = figure(application, "cpu");
				LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(SECONDS_AT_REST));
				figures.append("at rest %.1f %% of a processor, "
					.formatted((figure(application, "cpu") - before) / 10.0 / SECONDS_AT_REST));
				System.out.println(figures.append("stopped after %d ms".formatted(figure(application, "end"))));
			}
		}
	}

	/** The median, when the virtual machine has compiled what it needs. */
	private static long change(ChildProcess application) {
		return IntStream.range(0, CHANGES)
			.mapToLong((number) -> cost(application, "welcome guest-" + number))
			.skip(CHANGES / 2)
			.sorted()
			.skip(CHANGES / 4)
			.findFirst()
			.orElseThrow();
	}

	/**
	 * Milliseconds of processor time, which do not depend on what else the machine does.
	 */
	private static long cost(ChildProcess application, String question) {
		long before = figure(application, "cpu");
		application.ask(question);
		return figure(application, "cpu") - before;
	}

	private ChildProcess start(MosquittoBroker broker, List<String> properties) {
		return LoadedApplication.start(this.folder, "1g", broker.url(), properties.toArray(String[]::new));
	}

	private static void retain(MosquittoBroker broker, int routes, int retained) {
		try (TestClient peer = TestClient.connect(broker.port())) {
			List<CompletableFuture<?>> published = new ArrayList<>();
			for (int i = 0; i < retained; i++) {
				published.add(peer.publishAsync("retained/" + i % routes + "/" + i, 1, new byte[20],
						(publish) -> publish.retain(true)));
			}
			CompletableFuture.allOf(published.toArray(CompletableFuture<?>[]::new)).join();
		}
	}

}
