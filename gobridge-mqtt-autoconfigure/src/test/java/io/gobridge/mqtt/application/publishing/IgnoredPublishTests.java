package io.gobridge.mqtt.application.publishing;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.messaging.support.MessageBuilder;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterDirection;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.integration.MqttTemplateMessageHandler;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.runtime.Loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A message is settled only once the broker has confirmed the publishes whose results its
 * handler has ignored, or they are dead letters.
 */
@EnabledIfMosquitto
@Tag("slow")
class IgnoredPublishTests {

	private static final AtomicInteger applications = new AtomicInteger();

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	/** The link of the session that has the routes. */
	@AutoClose
	private final TcpTap link = TcpTap.to(this.broker.port());

	/** The link of the session "cloud". */
	@AutoClose
	private final TcpTap uplink = TcpTap.to(this.broker.port());

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	private final Handlers handlers = new Handlers();

	private final String id = "ignoring-" + applications.incrementAndGet();

	@TempDir
	private Path store;

	private TestApplication application(Class<?> starter, String settings) {
		this.device.subscribe("out/#", 1);
		return TestApplication.of(starter)
			.properties("spring.application.name=" + this.id)
			.mqtt("client-id=" + this.id, "url=" + this.link.url(), "sessions.cloud.url=" + this.uplink.url(),
					"sessions.cloud.client-id=" + this.id + "-cloud")
			.mqtt("store.path=" + this.store)
			.mqtt(settings.split(" "));
	}

	private TestApplication application(String settings) {
		return application(TestApplication.Starter.class, settings).bean(Handlers.class, this.handlers);
	}

	private static RunningApplication start(TestApplication application) {
		RunningApplication running = application.start();
		running.bean(SessionEngines.class).all().forEach((engine) -> SessionAwait.awaitActive(engine.session()));
		return running;
	}

	private static MqttOperations own(RunningApplication running) {
		return running.context().getBean(MqttOperations.class);
	}

	private static MqttOperations cloud(RunningApplication running) {
		return running.context().getBean("cloudMqttTemplate", MqttOperations.class);
	}

	private static long handled(RunningApplication running, String route) {
		return running.bean(MqttRouteRegistry.class)
			.routes()
			.stream()
			.filter((snapshot) -> snapshot.id().equals(route))
			.findFirst()
			.orElseThrow()
			.handled();
	}

	private static List<DeadLetterMetadata> deadLetters(RunningApplication running) {
		return running.bean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 1000);
	}

	private static long lost(RunningApplication running) {
		return running.bean(SessionEngines.class)
			.parts()
			.stream()
			.mapToLong((parts) -> parts.losses().count(Loss.PUBLISH_FAILED))
			.sum();
	}

	private List<String> received(String topic) {
		return this.device.messages()
			.stream()
			.filter((message) -> message.topic().equals(topic))
			.map(TestClient.Received::payload)
			.toList();
	}

	private List<String> send(String topic, int count) {
		List<String> payloads = IntStream.range(0, count).mapToObj(Integer::toString).toList();
		payloads.forEach((payload) -> this.device.publish(topic, 1, payload));
		return payloads;
	}

	@ParameterizedTest
	@ValueSource(strings = { "preset=resilient", "preset=none" })
	@Tag("promise")
	void noPublishIsLostWhenTheLinkIsCutAndTheProcessIsKilled(String preset) {
		TestApplication application = application(TestApplication.Starter.class, preset).sources(Forwarder.class);
		List<String> sent;
		try (ChildProcess child = application.fork()) {
			child.awaitAnswer("state", "ACTIVE");
			this.uplink.refuse();
			this.uplink.cutAll();
			sent = send("in", 10);
			await().until(() -> child.ask("calls"), "10"::equals);
			child.kill();
		}
		this.uplink.welcome();
		try (RunningApplication restarted = start(application)) {
			await().untilAsserted(() -> assertThat(received("out/a")).containsAll(sent));
			assertThat(deadLetters(restarted)).isEmpty();
		}
	}

	@ParameterizedTest
	@CsvSource({ "plain, preset=resilient", "plain, preset=none", "manual, preset=resilient", "manual, preset=none",
			"batch, preset=resilient", "batch, preset=none", "plain, preset=resilient route.await-completion=true" })
	void onlyTheSettlementWaitsForTheBroker(String route, String settings) {
		try (RunningApplication running = start(application(settings))) {
			this.handlers.work = (payload) -> cloud(running).publish("out/a", payload);
			this.uplink.hold(TcpTap.Direction.TO_CLIENT);
			List<String> sent = send(route + "/a", 5);
			await().until(() -> this.handlers.calls.size() == 5);
			this.device.publish(route + "/a", 1, "5");
			await().until(() -> this.handlers.calls.size() == 6);
			assertThat(handled(running, route)).isZero();

			this.uplink.release(TcpTap.Direction.TO_CLIENT);
			await().until(() -> handled(running, route) == 6);
			await().untilAsserted(() -> assertThat(received("out/a")).hasSize(6).containsSequence(sent));
			assertThat(deadLetters(running)).isEmpty();
		}
	}

	@Test
	void otherKeysRoutesAndPublishesContinueBesideAnUnconfirmedPublish() {
		try (RunningApplication running = start(application("preset=resilient publish.timeout=10m"))) {
			this.handlers.work = (payload) -> (payload.equals("far") ? cloud(running) : own(running)).publish("out/a",
					payload);
			this.uplink.stall();
			this.device.publish("plain/far", 1, "far");
			send("plain/near", 400);
			send("manual/near", 50);
			await().until(() -> handled(running, "plain") == 400 && handled(running, "manual") == 50);
			assertThat(received("out/a")).doesNotContain("far");

			this.uplink.resume();
			await().until(() -> handled(running, "plain") == 401 && received("out/a").size() == 451);
		}
	}

	@ParameterizedTest
	@CsvSource({ "plain, preset=resilient", "plain, preset=none", "manual, preset=resilient", "batch, preset=none" })
	void aPublishThatTimesOutIsADeadLetterOfItsOwnSession(String route, String preset) {
		try (RunningApplication running = start(application(preset + " sessions.cloud.publish.timeout=1s"))) {
			this.handlers.work = (payload) -> cloud(running).publish("out/a", payload);
			disconnectCloud(running);
			List<String> sent = send(route + "/a", 3);
			await().until(() -> handled(running, route) == 3 && deadLetters(running).size() == 3);
			assertThat(deadLetters(running)).allSatisfy((letter) -> {
				assertThat(letter.direction()).isEqualTo(DeadLetterDirection.OUT);
				assertThat(letter.code()).isEqualTo(DeadLetterCode.PUBLISH_REFUSED);
				assertThat(letter.session()).isEqualTo("cloud");
				assertThat(letter.route()).isEqualTo(route);
			});
			assertThat(lost(running)).isZero();

			this.uplink.welcome();
			SessionAwait.awaitActive(running.bean(SessionEngines.class).get("cloud").session());
			await().untilAsserted(() -> {
				deadLetters(running)
					.forEach((letter) -> running.bean(MqttDeadLetters.class).redrive(letter.id()).join());
				assertThat(received("out/a")).containsAll(sent);
			});
			assertThat(this.handlers.calls).containsExactlyElementsOf(sent);
		}
	}

	private void disconnectCloud(RunningApplication running) {
		this.uplink.refuse();
		this.uplink.cutAll();
		await().until(() -> running.bean(SessionEngines.class).get("cloud").session().snapshot().connAck() == null);
	}

	@ParameterizedTest
	@CsvSource({ "plain, preset=resilient, false", "plain, preset=none, false", "manual, preset=resilient, false",
			"plain, preset=resilient shutdown.drain-timeout=1s, true",
			"plain, preset=resilient shutdown.drain-timeout=1s publish.own-connection=true, true" })
	void aPublishThatMeetsAStopIsADeadLetterAndItsMessageIsSettled(String route, String settings, boolean connected) {
		TestApplication application = application(settings + " publish.timeout=10m");
		try (RunningApplication running = start(application)) {
			MqttOperations cloud = cloud(running);
			this.handlers.work = (payload) -> cloud.publish("out/a", payload);
			if (connected) {
				cloud.publish("out/connected", "").join();
				this.uplink.hold(TcpTap.Direction.TO_CLIENT);
			}
			else {
				disconnectCloud(running);
			}
			send(route + "/a", 3);
			await().until(() -> this.handlers.calls.size() == 3);
		}
		this.uplink.welcome();
		this.uplink.release(TcpTap.Direction.TO_CLIENT);
		this.handlers.work = (payload) -> {
		};
		try (RunningApplication restarted = start(application)) {
			this.device.publish(route + "/a", 1, "last");
			await().until(() -> this.handlers.calls.contains("last") && deadLetters(restarted).size() == 3);
			assertThat(this.handlers.calls).containsExactly("0", "1", "2", "last");
			assertThat(deadLetters(restarted)).extracting(DeadLetterMetadata::code)
				.containsOnly(connected ? DeadLetterCode.PUBLISH_UNCERTAIN : DeadLetterCode.PUBLISH_REFUSED);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "plain", "manual", "batch" })
	void aRedeliveryAfterAReconnectDoesNotRepeatTheHandler(String route) {
		try (RunningApplication running = start(application("preset=none"))) {
			this.handlers.work = (payload) -> cloud(running).publish("out/a", payload);
			this.uplink.hold(TcpTap.Direction.TO_CLIENT);
			send(route + "/a", 3);
			await().until(() -> this.handlers.calls.size() == 3);
			// An acknowledgement after the cut would be stale, so its message would come
			// again.
			await().until(() -> !route.equals("manual") || this.handlers.acknowledged.get() == 3);
			this.link.cutAll();
			this.device.publish(route + "/a", 1, "last");
			await().until(() -> this.handlers.calls.contains("last"));
			assertThat(running.engine().router().snapshot().unsettled()).isEqualTo(4);

			this.uplink.release(TcpTap.Direction.TO_CLIENT);
			await().until(() -> running.engine().router().snapshot().unsettled() == 0);
			assertThat(this.handlers.calls).containsExactly("0", "1", "2", "last");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "preset=resilient", "preset=none" })
	void onlyTheAttemptThatIsNotRepeatedLeavesADeadLetter(String preset) {
		try (RunningApplication running = start(application(preset + " route.retry.initial-interval=1ms"))) {
			this.handlers.work = (payload) -> {
				own(running).publish("out/#", "attempt " + this.handlers.calls.size());
				if (this.handlers.calls.size() == 1) {
					throw new IllegalStateException("Once");
				}
			};
			send("plain/a", 1);
			await().until(() -> handled(running, "plain") == 1 && !deadLetters(running).isEmpty());
			assertThat(deadLetters(running)).singleElement().satisfies((letter) -> {
				assertThat(letter.code()).isEqualTo(DeadLetterCode.CONVERSION_FAILED);
				assertThat(running.bean(MqttDeadLetters.class).find(letter.id()).orElseThrow().delivery().payload())
					.asString(StandardCharsets.UTF_8)
					.isEqualTo("attempt 2");
			});
			assertThat(lost(running)).isZero();
		}
	}

	@Test
	void aPublishAfterTheAcknowledgementOrForAQos0MessageIsKeptToo() {
		try (RunningApplication running = start(application("preset=none"))) {
			this.handlers.work = (payload) -> own(running).publish("out/#", payload);
			this.device.publish("early/a", 1, "1");
			this.device.publish("plain/a", 0, "2");
			await().until(() -> deadLetters(running).size() == 2);
			assertThat(lost(running)).isZero();
		}
	}

	@Test
	void anAsynchronousOutboundHandlerWithoutAFailureChannelIgnoresItsResult() {
		try (RunningApplication running = start(application("preset=none sessions.cloud.publish.timeout=1s"))) {
			MqttTemplateMessageHandler outbound = new MqttTemplateMessageHandler(cloud(running), "out/a");
			outbound.setAsync(true);
			disconnectCloud(running);
			this.handlers.work = (payload) -> outbound.handleMessage(MessageBuilder.withPayload(payload).build());
			send("plain/a", 1);
			await().until(() -> handled(running, "plain") == 1 && deadLetters(running).size() == 1);
			assertThat(lost(running)).isZero();
		}
	}

	@Test
	void aUsedResultAnExpiryATimeoutAndQos0DelayNothing() {
		try (RunningApplication running = start(application("preset=resilient publish.timeout=10m"))) {
			Duration hour = Duration.ofHours(1);
			this.handlers.work = (payload) -> {
				MqttOperations cloud = cloud(running);
				cloud.publish("out/a", payload).exceptionally((failure) -> null);
				CompletableFuture.allOf(cloud.publish("out/a", payload), cloud.publish("out/a", payload));
				cloud.publish("out/a", payload, PublishOptions.builder().messageExpiry(hour).build());
				cloud.publish("out/a", payload, PublishOptions.builder().timeout(hour).build());
				cloud.publish("out/a", payload, PublishOptions.builder().qos(0).build());
				cloud.publish("out/#", payload).exceptionally((failure) -> null);
			};
			disconnectCloud(running);
			send("plain/a", 1);
			await().until(() -> handled(running, "plain") == 1 && lost(running) == 1);
			assertThat(deadLetters(running)).isEmpty();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "routes.plain.transaction-size=10", "routes.plain.deduplicate-by=payload" })
	void aCommittedMessageWaitsForItsPublishAndIsNotRepeated(String setting) {
		TestApplication application = application(TestApplication.StarterWithDatabase.class,
				"preset=resilient jdbc.initialize-schema=always sessions.cloud.publish.timeout=1s " + setting)
			.properties("spring.datasource.url=jdbc:h2:mem:" + this.id)
			.bean(Handlers.class, this.handlers);
		try (RunningApplication running = start(application)) {
			this.handlers.work = (payload) -> cloud(running).publish("out/a", payload);
			disconnectCloud(running);
			running.bean(MqttRouteRegistry.class).pause("plain");
			List<String> sent = send("plain/a", 20);
			running.bean(MqttRouteRegistry.class).resume("plain");
			await().until(() -> handled(running, "plain") == 20 && deadLetters(running).size() == 20);
			assertThat(this.handlers.calls).containsExactlyElementsOf(sent);
			assertThat(lost(running)).isZero();
		}
	}

	static class Handlers {

		final Queue<String> calls = new ConcurrentLinkedQueue<>();

		final AtomicInteger acknowledged = new AtomicInteger();

		volatile Consumer<String> work = (payload) -> {
		};

		@MqttRoute(id = "plain", topic = "plain/+")
		void plain(String payload) {
			this.calls.add(payload);
			this.work.accept(payload);
		}

		@MqttRoute(id = "manual", topic = "manual/+", ackMode = AckMode.MANUAL)
		void manual(String payload, Acknowledgment acknowledgment) {
			plain(payload);
			acknowledgment.acknowledge();
			this.acknowledged.incrementAndGet();
		}

		@MqttRoute(id = "early", topic = "early/+", ackMode = AckMode.MANUAL)
		void early(String payload, Acknowledgment acknowledgment) {
			acknowledgment.acknowledge();
			plain(payload);
		}

		@MqttRoute(id = "batch", topic = "batch/+", batchSize = "10")
		void batch(List<String> payloads) {
			payloads.forEach(this::plain);
		}

	}

	static class Forwarder implements ChildApplication.Answers {

		private final MqttOperations mqtt;

		private final AtomicInteger calls = new AtomicInteger();

		Forwarder(@Qualifier("cloudMqttTemplate") MqttOperations mqtt) {
			this.mqtt = mqtt;
		}

		@MqttRoute(id = "forward", topic = "in")
		void forward(MqttDelivery delivery) {
			this.mqtt.publish("out/a", delivery.payload());
			this.calls.incrementAndGet();
		}

		@Override
		public Object answer(RunningApplication application, String question) {
			return this.calls.get();
		}

	}

}
