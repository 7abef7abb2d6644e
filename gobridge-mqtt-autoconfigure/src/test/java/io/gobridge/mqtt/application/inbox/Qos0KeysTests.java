package io.gobridge.mqtt.application.inbox;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import io.gobridge.mqtt.actuate.MqttMeters;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.support.RouterStatistics.Shed;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.messaging.handler.annotation.SendTo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the properties that send QoS 0 messages through the inbox, and their effect on an
 * application.
 */
@EnabledIfMosquitto
@Tag("slow")
class Qos0KeysTests {

	private static final AtomicInteger SITES = new AtomicInteger();

	private static MosquittoBroker broker;

	private static TestClient device;

	@TempDir
	Path store;

	private final String site = "site" + SITES.incrementAndGet();

	private final Readings readings = new Readings();

	@BeforeAll
	static void startBroker() {
		broker = MosquittoBroker.run();
		device = TestClient.connect(broker.port());
	}

	@AfterAll
	static void stopBroker() {
		device.close();
		broker.close();
	}

	private ApplicationContextRunner application(String... keys) {
		return TestApplication.runner()
			.withBean(Readings.class, () -> this.readings)
			.withPropertyValues("site=" + this.site, "gobridge.mqtt.url=" + broker.url(),
					"gobridge.mqtt.client-id=" + this.site, "gobridge.mqtt.store.path=" + this.store)
			.withPropertyValues(List.of(keys).stream().map("gobridge.mqtt."::concat).toArray(String[]::new));
	}

	@ParameterizedTest
	@ValueSource(ints = { -1, 2 })
	void anInboxMinQosOtherThan0Or1FailsTheStart(int value) {
		application("preset=resilient", "routes.readings.inbox-min-qos=" + value)
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("gobridge.mqtt.routes[readings].inbox-min-qos")
				.hasStackTraceContaining("Set it to 0, which sends"));
	}

	@Test
	void withoutAnInboxAMinQosOf0FailsTheStartAnd1DoesNot() {
		application("preset=none", "routes.readings.inbox-min-qos=0").run((context) -> assertThat(context).getFailure()
			.hasStackTraceContaining("gobridge.mqtt.routes[readings].inbox-min-qos")
			.hasStackTraceContaining("has no inbox"));
		application("preset=none", "routes.readings.inbox-min-qos=1")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(strings = { "preset=resilient", "preset=resilient session.mode=ephemeral",
			"inbox.enabled=true routes.readings.inbox-min-qos=0" })
	void retainedAndLiveMessagesOfARouteAtQos0SurviveARestart(String keys) {
		device.publishRetained(this.site + "/readings", 1, "retained");
		ApplicationContextRunner application = application(keys.split(" "))
			.withPropertyValues("gobridge.mqtt.routes.readings.qos=0");
		application.withPropertyValues("gobridge.mqtt.routes.readings.auto-startup=false").run((context) -> {
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
			device.publish(this.site + "/readings", 0, "live");
			awaitMark();
		});
		application.run((context) -> await().untilAsserted(
				() -> assertThat(this.readings.seen).startsWith("retained at QoS 0, retained", "live at QoS 0")));
	}

	@Test
	void dropsAreCountedAndDegradeTheSession() {
		application("preset=resilient", "inbox.max-size=1MB", "routes.readings.auto-startup=false",
				"routes.marks.inbox-min-qos=1")
			.withConfiguration(AutoConfigurations.of(MqttMetricsAutoConfiguration.class))
			.withBean(SimpleMeterRegistry.class)
			.run((context) -> {
				MqttSession session = context.getBean(MqttSession.class);
				SessionAwait.awaitActive(session);
				MeterRegistry meters = new SimpleMeterRegistry();
				context.getBean(MqttMeters.class).bindTo(meters);
				IntStream.range(0, 10).forEach((number) -> {
					device.publish(this.site + "/readings", 0, new byte[100_000]);
					awaitMark();
				});
				await().until(() -> meters.get("gobridge.mqtt.router.shed")
					.tag("reason", "inbox-full")
					.functionCounter()
					.count() == 2);
				await().until(() -> session.state() == SessionState.DEGRADED);
				assertThat(session.snapshot().degradations()).extracting(Degradation::reason)
					.contains(Degradation.Reason.INBOX_DROPPING);
			});
	}

	@Test
	void stopInTheMidstOfTrafficStoresWhatWasRead() {
		AtomicBoolean sending = new AtomicBoolean(true);
		AtomicReference<Router> router = new AtomicReference<>();
		ApplicationContextRunner application = application("preset=resilient", "session.mode=ephemeral");
		CompletableFuture<Void> traffic = CompletableFuture.runAsync(() -> {
			for (int number = 0; sending.get(); number++) {
				device.publish(this.site + "/readings", 0, Integer.toString(number));
			}
		});
		try {
			application.run((context) -> {
				router.set(context.getBean(SessionEngines.class).get("default").parts().router());
				await().until(() -> this.readings.seen.size() > 100);
			});
		}
		finally {
			sending.set(false);
		}
		traffic.join();
		assertThat(Objects.requireNonNull(router.get()).statistics().shedCount(Shed.CLOSING)).isZero();
	}

	@Test
	void replyWaitsForTheBroker() {
		device.subscribe(this.site + "/replies", 0);
		try (TcpTap tap = TcpTap.to(broker.port())) {
			application("preset=resilient", "url=" + tap.url(), "routes.requests.auto-startup=false",
					"publish.timeout=50ms")
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					SessionAwait.awaitActive(session);
					device.publish(this.site + "/requests", 0, "question");
					awaitMark();
					tap.refuse();
					tap.cutAll();
					await().until(() -> session.snapshot().connectedAt() == null);
					context.getBean(MqttRouteRegistry.class).resume("requests");
					await().until(() -> session.snapshot()
						.degradations()
						.stream()
						.anyMatch((problem) -> problem.reason() == Degradation.Reason.OUTAGE));
					tap.welcome();
					await().untilAsserted(() -> assertThat(device.messages()).extracting(TestClient.Received::payload)
						.contains("answer to question"));
				});
		}
	}

	/**
	 * Sends a marker and waits for its handler, which shows that the session has read all
	 * earlier messages.
	 */
	private void awaitMark() {
		int before = this.readings.marks.get();
		device.publish(this.site + "/marks", 0, "");
		await().until(() -> this.readings.marks.get() > before);
	}

	static class Readings {

		final List<String> seen = new CopyOnWriteArrayList<>();

		final AtomicInteger marks = new AtomicInteger();

		@MqttRoute(id = "readings", topic = "${site}/readings")
		void read(MqttDelivery delivery) {
			this.seen.add(new String(delivery.payload(), StandardCharsets.UTF_8) + " at QoS " + delivery.qos()
					+ (delivery.retained() ? ", retained" : ""));
		}

		@MqttRoute(id = "requests", topic = "${site}/requests")
		@SendTo("${site}/replies")
		String answer(String question) {
			return "answer to " + question;
		}

		@MqttRoute(id = "marks", topic = "${site}/marks")
		void mark() {
			this.marks.incrementAndGet();
		}

	}

}
