package io.gobridge.mqtt.application.inbox;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.application.memory.SmallHeap;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.InboxSettings;
import io.gobridge.mqtt.inbox.queue.IntakeCallback;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.WebApplicationType;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests an operator's requests on a large inbox backlog, in real processes with a heap of
 * 128 MB, on a stock Mosquitto. {@code -Dbacklog.messages} sets the size of the backlog,
 * and {@code -Dbacklog.rate} the number of new messages a second.
 */
@EnabledIfMosquitto
@Timeout(900)
@Tag("slow")
class LargeBacklogTests {

	private static final int MESSAGES = Integer.getInteger("backlog.messages", 20_000);

	private static final int RATE = Integer.getInteger("backlog.rate", 50);

	private static final int TOPICS = 4;

	private static final String BULK = "mqtt/default/routes/bulk/";

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path folder;

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient publisher = TestClient.connect(this.broker.port());

	private final List<ChildProcess> lives = new ArrayList<>();

	private final Set<String> received = ConcurrentHashMap.newKeySet();

	private final AtomicInteger sent = new AtomicInteger();

	private volatile boolean publishing = true;

	private volatile int largestLag;

	private int port;

	@AfterEach
	void stop() {
		this.publishing = false;
		this.lives.forEach(ChildProcess::close);
	}

	@Test
	void listsExportsAndDiscardsBesideLiveTraffic() throws Exception {
		fillInbox();
		start("bulk", "bulk/#");
		await().until(() -> session().path("state").asString().matches("ACTIVE|DEGRADED"));
		await().until(() -> {
			this.publisher.publish("live", 1, "probe");
			return this.received.contains("probe");
		});
		CompletableFuture<Void> load = CompletableFuture.runAsync(this::publishSteadily,
				(task) -> new Thread(task).start());
		try (Socket stalled = new Socket(InetAddress.getLoopbackAddress(), this.port)) {
			// This client requests an export and never reads it, which must not block the
			// other requests.
			stalled.getOutputStream()
				.write(("GET /actuator/" + BULK + "backlog?format=lines HTTP/1.1\r\nHost: localhost\r\n\r\n")
					.getBytes(StandardCharsets.US_ASCII));
			timed("last page",
					() -> assertThat(get(BULK + "backlog?after=" + (MESSAGES - 10)).path("messages")).hasSize(10));
			timed("export", () -> assertExport("bulk", (number) -> true));
			String quarter = timed("count by topic", () -> count("\"topicFilter\":\"bulk/1\",", MESSAGES / TOPICS));
			timed("discard by topic", () -> awaitEnd(confirm(quarter)));
			assertExport("bulk", (number) -> number % TOPICS != 1);
			String rest = timed("count", () -> count("", MESSAGES - MESSAGES / TOPICS));
			timed("discard of the rest", () -> awaitEnd(confirm(rest)));
			// Up to one message of each topic escapes the discard, if the route was just
			// retrying it.
			await().until(() -> session().at("/inbox/routes/0/backlog").asInt() <= TOPICS);
			await().until(() -> session().at("/inbox/bytes").asLong() < (1 << 20) + 200L * this.sent.get());
		}
		this.publishing = false;
		load.join();
		await().until(() -> this.received.size() == this.sent.get() + 1);
		System.out.printf("backlog: live messages=%d largest lag=%d%n", this.sent.get(), this.largestLag);
	}

	@Test
	void killsDuringADiscardAndAMoveLoseAndDoubleNothing() throws Exception {
		fillInbox();
		start("other", "bulk/+");
		confirm(count("\"topicFilter\":\"bulk/1\",", MESSAGES / TOPICS));
		killOnceUnderWay(0);
		start("other", "bulk/+");
		assertThat(awaitEnd(0).path("done").asInt()).isEqualTo(MESSAGES / TOPICS);
		assertThat(post(BULK + "move", "{\"targetRoute\":\"other\"}").status()).isEqualTo(202);
		killOnceUnderWay(1);
		start("other", "bulk/+");
		JsonNode move = timed("rest of the move", () -> awaitEnd(1));
		assertThat(move.path("done").asInt()).isEqualTo(MESSAGES - MESSAGES / TOPICS);
		assertExport("other", (number) -> number % TOPICS != 1);
		assertThat(session().at("/inbox/routes").findValuesAsString("id")).doesNotContain("bulk");
	}

	/**
	 * Writes the backlog directly into the inbox, which is much faster than publishing it
	 * through a broker.
	 */
	private void fillInbox() {
		SteppedClock clock = new SteppedClock();
		SteppedLoop loop = new SteppedLoop(clock);
		Path directory = this.folder.resolve("store/inbox/default");
		Inbox inbox = Inbox.open(new InboxSettings("default", directory, 1L << 30, 1 << 20, (time) -> {
		}), loop, loop, new Degradations("default", clock), () -> {
		});
		List<QueueKey> keys = List.of(inbox.history().begin("bulk", List.of("bulk/#"), true, (older) -> false));
		IntakeCallback intake = new UnacknowledgedIntake();
		for (int number = 0; number < MESSAGES; number++) {
			byte[] payload = (number + " ".repeat(100)).getBytes(StandardCharsets.UTF_8);
			inbox.append(
					new StoredDelivery("bulk/" + number % TOPICS, payload, 1, false, false, null, null, null, null,
							false, UserProperties.empty(), List.of(), "default", Instant.now()),
					new int[0], keys, intake);
			if (number % 200 == 0) {
				loop.runReady();
			}
		}
		loop.runReady();
		inbox.close();
		loop.runReady();
	}

	private void start(String route, String topic) {
		ChildProcess process = TestApplication.of(OperatedApplication.class)
			.web(WebApplicationType.SERVLET)
			.properties("spring.application.name=meters", "management.endpoints.web.exposure.include=mqtt",
					"management.endpoint.mqtt.show-values=always", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.store.path=" + this.folder.resolve("store"),
					"waiting.id=" + route, "waiting.topic=" + topic)
			.fork(SmallHeap.jvm().collector("Serial").log(this.folder.resolve("life-" + this.lives.size() + ".log")));
		this.lives.add(process);
		this.port = Integer.parseInt(process.ask("port"));
		new Thread(() -> {
			for (String row = process.line(); row != null; row = process.line()) {
				this.received.add(row);
			}
		}).start();
	}

	private void killOnceUnderWay(int operation) {
		JsonNode seen = await().pollInterval(Duration.ofMillis(1))
			.until(() -> operation(operation), (now) -> now.path("done").asInt() > 0);
		this.lives.get(this.lives.size() - 1).kill();
		System.out.printf("backlog: killed at %s%n", seen);
	}

	/**
	 * Checks how many messages a discard would delete, and returns the request body that
	 * confirms the discard.
	 */
	private String count(String fields, int expected) {
		JsonNode answer = post(BULK + "discard", "{" + fields + "\"confirm\":null}").json();
		assertThat(answer.path("count").asInt()).isBetween(expected, expected + TOPICS);
		return "{" + fields + "\"confirm\":" + answer.path("confirm") + "}";
	}

	/** Confirms a discard, and returns its index in the inbox's list of operations. */
	private int confirm(String body) {
		int earlier = session().at("/inbox/operations").size();
		assertThat(post(BULK + "discard", body).status()).isEqualTo(202);
		return earlier;
	}

	private JsonNode awaitEnd(int operation) {
		return await().until(() -> operation(operation), (now) -> now.path("state").asString().equals("COMPLETED"));
	}

	private JsonNode operation(int index) {
		return session().at("/inbox/operations/" + index);
	}

	private int assertExport(String route, IntPredicate expected) {
		URI uri = URI.create(
				"http://localhost:" + this.port + "/actuator/mqtt/default/routes/" + route + "/backlog?format=lines");
		PrimitiveIterator.OfInt numbers = IntStream.range(0, MESSAGES).filter(expected).iterator();
		int exported = 0;
		try (BufferedReader lines = new BufferedReader(
				new InputStreamReader(uri.toURL().openStream(), StandardCharsets.UTF_8))) {
			for (String line = lines.readLine(); line != null; line = lines.readLine()) {
				int from = line.indexOf("\"payload\":\"") + 11;
				int number = Integer.parseInt(line, from, line.indexOf(' ', from), 10);
				// The first message of a topic escapes a discard if the route was just
				// retrying it.
				if (number >= TOPICS || expected.test(number)) {
					assertThat(number).isEqualTo(numbers.nextInt());
					exported++;
				}
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		assertThat(numbers.hasNext()).isFalse();
		return exported;
	}

	private void publishSteadily() {
		long interval = Duration.ofSeconds(1).dividedBy(RATE).toNanos();
		for (long due = System.nanoTime(); this.publishing; due += interval) {
			LockSupport.parkNanos(due - System.nanoTime());
			this.publisher.publish("live", 1, Integer.toString(this.sent.incrementAndGet()));
			this.largestLag = Math.max(this.largestLag, this.sent.get() - this.received.size());
		}
	}

	private <T> T timed(String name, Supplier<T> work) {
		long began = System.nanoTime();
		T result = work.get();
		System.out.printf("backlog: %s of %d: %d ms, largest lag so far %d%n", name, MESSAGES,
				(System.nanoTime() - began) / 1_000_000, this.largestLag);
		return result;
	}

	private JsonNode session() {
		return get("mqtt/default");
	}

	private JsonNode get(String path) {
		return HttpAnswer.to(this.port, "GET", path, null, null).json();
	}

	private HttpAnswer post(String path, String body) {
		return HttpAnswer.to(this.port, "POST", path, "application/json", body);
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(100));
	}

	private static final class UnacknowledgedIntake implements IntakeCallback {

		@Override
		public boolean isStale() {
			return false;
		}

		@Override
		public boolean claim() {
			return true;
		}

		@Override
		public void stored() {
		}

		@Override
		public void refused() {
		}

	}

}
