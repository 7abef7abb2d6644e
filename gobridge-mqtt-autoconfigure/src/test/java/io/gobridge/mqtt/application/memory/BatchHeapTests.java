package io.gobridge.mqtt.application.memory;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.Compressed;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Gives batch routes with eight lanes a backlog of JSON payloads of 6 KB, which as maps
 * exceed the 256 MB heap of a child process.
 */
@Tag("slow")
@Timeout(300)
@EnabledIfMosquitto
class BatchHeapTests {

	private static final int LANES = 8;

	@ParameterizedTest
	@CsvSource({ "maps, 8000", "maps copies compressed, 2000" })
	void aBacklogOfMapsIsHandledAndSmallPayloadsFillTheirBatches(String routes, int backlog) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				ChildProcess child = TestApplication
					.of(TestApplication.Starter.class, JacksonAutoConfiguration.class, Application.class)
					.mqtt("client-id=batches", "url=" + broker.url())
					.fork(SmallHeap.jvm().heap("256m"))) {
			assertThat(child.ask(backlog + " " + routes))
				.isEqualTo(backlog * routes.split(" ").length + " handled, small batches [500, 500]");
		}
	}

	static class Application implements ChildApplication.Answers {

		private static final String SAMPLES = IntStream.range(0, 330)
			.mapToObj((i) -> "{\"t\":" + (1000 + i) + ",\"v\":1.5}")
			.collect(Collectors.joining(",", "{\"samples\":[", "]}"));

		private final AtomicInteger calls = new AtomicInteger();

		private final AtomicInteger handled = new AtomicInteger();

		private final CompletableFuture<Void> database = new CompletableFuture<>();

		private final List<Integer> smallBatches = new CopyOnWriteArrayList<>();

		@Override
		public Object answer(RunningApplication application, String question) {
			Awaitility.setDefaultTimeout(Duration.ofMinutes(2));
			application.awaitActive();
			List<String> words = List.of(question.split(" "));
			int backlog = Integer.parseInt(words.getFirst());
			List<String> routes = words.subList(1, words.size());
			for (String route : routes) {
				send(application, route, backlog,
						route.equals("compressed") ? Compressed.gzip(SAMPLES) : bytes(SAMPLES));
			}
			routes.forEach(application.bean(MqttRouteRegistry.class)::resume);

			// All lanes hold their batches at once, as with a slow database.
			await().until(() -> this.calls.get() == LANES * routes.size());
			send(application, "small", 1000, bytes("{\"sensor\":\"boiler-7\",\"celsius\":21.5,\"at\":1700000000000}"));
			await().until(() -> this.smallBatches.size() >= 2);
			this.database.complete(null);
			await().until(() -> this.handled.get() >= backlog * routes.size());
			return this.handled + " handled, small batches " + this.smallBatches;
		}

		private static byte[] bytes(String text) {
			return text.getBytes(StandardCharsets.UTF_8);
		}

		private static void send(RunningApplication application, String route, int count, byte[] payload) {
			for (int sent = 0; sent < count; sent += 100) {
				IntStream.range(0, 100)
					.mapToObj((device) -> application.template()
						.publish(route + "/" + device, payload, PublishOptions.builder().qos(1).build()))
					.toList()
					.forEach(CompletableFuture::join);
			}
		}

		@MqttRoute(id = "maps", topic = "maps/+", concurrency = "" + LANES, batchSize = "500", autoStartup = "false")
		@MqttRoute(id = "copies", topic = "copies/+", concurrency = "" + LANES, batchSize = "500",
				autoStartup = "false")
		@MqttRoute(id = "compressed", topic = "compressed/+", concurrency = "" + LANES, batchSize = "500",
				autoStartup = "false", contentEncoding = "gzip")
		void store(List<Map<String, Object>> payloads) {
			this.calls.incrementAndGet();
			this.database.join();
			this.handled.addAndGet(payloads.size());
		}

		@MqttRoute(id = "small", topic = "small/+", batchSize = "500", batchTimeout = "1h")
		void small(List<Map<String, Object>> payloads) {
			this.smallBatches.add(payloads.size());
		}

	}

}
