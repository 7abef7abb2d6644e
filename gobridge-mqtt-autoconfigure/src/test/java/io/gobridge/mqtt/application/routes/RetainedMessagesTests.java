package io.gobridge.mqtt.application.routes;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Which routes get retained messages across restarts, on a stock Mosquitto. */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class RetainedMessagesTests {

	private static final String NOTICE = "gets none of the retained messages";

	private static final String LAST = "last";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient peer = TestClient.connect(this.broker.port());

	/** The payloads received since the application's latest start, by route. */
	private final Map<String, List<String>> received = new ConcurrentHashMap<>();

	@TempDir
	Path store;

	@ParameterizedTest
	@CsvSource({ "1, default, offline online", "0, default, offline", "0, send, offline online" })
	void deviceDropsOutAndReturnsDuringARestart(int onlineQos, String retainHandling, String seen) {
		String setting = "routes.status.retain-handling=" + retainHandling;
		run(List.of("status"), setting);
		this.peer.subscribe("status/+", 1);
		try (TcpTap network = TcpTap.to(this.broker.port());
				TestClient device = TestClient.connect(network.port(), "device",
						(connect) -> connect.willPublish()
							.topic("status/device")
							.payload("offline".getBytes(StandardCharsets.UTF_8))
							.qos(MqttQos.AT_LEAST_ONCE)
							.retain(true)
							.applyWillPublish())) {
			network.cutAll();
			await().until(() -> this.peer.count() == 1 && !device.isConnected());
		}
		this.peer.publishRetained("status/device", onlineQos, "online");
		await().until(() -> this.peer.count() == 2);

		run(List.of("status"), setting);

		assertThat(this.received.get("status")).containsExactly(seen.split(" "));
	}

	@Test
	void routeThatADeploymentAddsToAFilterIsNamedOnceWithARemedyThatWorks(CapturedOutput output) {
		retainTwenty();
		run(List.of("first", "second"));
		run(List.of("first", "second"));
		assertThat(output).doesNotContain(NOTICE);

		run(List.of("first", "second", "third"));
		assertThat(this.received.get("third")).isEmpty();
		run(List.of("first", "second", "third"));
		assertThat(output).containsOnlyOnce(NOTICE).contains("route 'third' is new", "retainHandling = SEND");

		run(List.of("first", "second", "third"), "routes.third.retain-handling=send");
		assertThat(this.received.get("third")).hasSize(20);
		assertThat(this.received.get("first")).hasSize(20);
	}

	@ParameterizedTest
	@CsvSource({ "routes.second.retain-handling=send, 20", "session.protocol=3.1.1, 20",
			"routes.second.formerly=first, 0", "routes.second.retain-handling=do-not-send, 0" })
	void noNoticeForARouteThatGetsHasHadOrDeclinesTheRetainedMessages(String setting, int count,
			CapturedOutput output) {
		retainTwenty();
		run(List.of("first"), setting);
		run(List.of("second"), setting);
		assertThat(this.received.get("second")).hasSize(count);
		assertThat(output).doesNotContain(NOTICE);
	}

	@ParameterizedTest
	@CsvSource({ "preset=resilient, retainHandling = SEND", "preset=none, retainHandling = SEND",
			"routes.first.retain-handling=send, They come with the next connection" })
	void routeThatJoinsAFilterAtRunTimeIsNamed(String setting, String remedy, CapturedOutput output) {
		retainTwenty();
		try (ConfigurableApplicationContext context = start(List.of("first"), setting)) {
			await().until(() -> this.received.get("first").size() == 20);
			context.getBean(MqttRouteRegistry.class).register(route("second")).join();
			awaitAll();
		}
		assertThat(this.received.get("second")).isEmpty();
		assertThat(output).containsOnlyOnce(NOTICE).contains("route 'second' is new", remedy);
	}

	private void retainTwenty() {
		IntStream.range(0, 20).forEach((device) -> this.peer.publishRetained("status/" + device, 1, "online"));
	}

	private void run(List<String> routes, String... settings) {
		ConfigurableApplicationContext context = start(routes, settings);
		try (context) {
			awaitAll();
		}
	}

	private ConfigurableApplicationContext start(List<String> routes, String... settings) {
		this.received.clear();
		ConfigurableApplicationContext context = TestApplication.of(TestApplication.Starter.class)
			.properties("spring.application.name=fleet", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.auto-startup=false", "gobridge.mqtt.preset=resilient",
					"gobridge.mqtt.store.path=" + this.store)
			.mqtt(settings)
			.start()
			.context();
		routes.forEach((id) -> context.getBean(MqttRouteRegistry.class).register(route(id)));
		context.start();
		SessionAwait.awaitActive(context.getBean(MqttSession.class));
		return context;
	}

	private MqttRouteDefinition route(String id) {
		List<String> payloads = new CopyOnWriteArrayList<>();
		this.received.put(id, payloads);
		return MqttRouteDefinition.builder(id)
			.topic("status/+")
			.concurrency(1)
			.handler((delivery) -> payloads.add(new String(delivery.payload(), StandardCharsets.UTF_8)))
			.build();
	}

	/**
	 * Waits until the routes have received the broker's pending messages, by sending a
	 * final message behind them.
	 */
	private void awaitAll() {
		this.peer.publish("status/last", 1, LAST);
		this.received.values().forEach((payloads) -> await().until(() -> payloads.remove(LAST)));
	}

}
