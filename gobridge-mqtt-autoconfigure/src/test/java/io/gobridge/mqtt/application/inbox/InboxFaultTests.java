package io.gobridge.mqtt.application.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DiskFaults;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.MockedStatic;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.function.ThrowingConsumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mockStatic;

/**
 * Tests the inbox on a real broker while its disk hangs, or while dead letters cannot be
 * delivered.
 */
@Timeout(120)
@EnabledIfMosquitto
@Tag("slow")
@Tag("promise")
@ExtendWith(OutputCaptureExtension.class)
class InboxFaultTests {

	private static final Duration PATIENCE = Duration.ofSeconds(45);

	@AutoClose
	private static MosquittoBroker broker;

	private final String id = UUID.randomUUID().toString();

	private final Set<String> handled = ConcurrentHashMap.newKeySet();

	@TempDir
	Path store;

	private PowerLossDisk disk;

	@BeforeAll
	static void startBroker() {
		broker = MosquittoBroker.run();
	}

	@BeforeEach
	void createDisk() {
		this.disk = new PowerLossDisk(this.store);
	}

	@Test
	void hangingSyncIsReportedAndLosesNothingThatTheBrokerCanQueue(CapturedOutput log) {
		run((engine) -> {
			DiskFaults.Hang hang = this.disk.faults().hang(DiskFaults.Operation.SYNC);
			try (hang) {
				publish("good", 200);
				await().atMost(PATIENCE).until(() -> engine.session().state() == SessionState.DEGRADED);
				await().atMost(PATIENCE).until(() -> log.getAll().contains("the disk of the inbox"));
				assertThat(reasons(engine)).containsExactly(Reason.INBOX_BLOCKED);
				assertThat(this.handled).isEmpty();
			}
			await().atMost(PATIENCE).until(() -> this.handled.size() == 200 && reasons(engine).isEmpty());
		});
	}

	@Test
	void hangingDiskDoesNotKeepASessionFromStopping(CapturedOutput log) {
		run((engine) -> {
			try (DiskFaults.Hang hang = this.disk.faults().hang(DiskFaults.Operation.SYNC)) {
				publish("good", 1);
				hang.reached().get();
				assertThat(engine.stop()).succeedsWithin(PATIENCE);
				assertThat(log).contains("stops without waiting for its inbox");
			}
			engine.start();
			await().atMost(PATIENCE).until(() -> this.handled.size() == 1);
		}, "gobridge.mqtt.shutdown.drain-timeout=1s");
	}

	@Test
	void deadLettersWaitForASubscriberOfTheirTopicAlsoWhenTheInboxIsSwitchedOff() {
		String[] toTopic = { "gobridge.mqtt.dead-letter.store=topic", "gobridge.mqtt.dead-letter.topic=dead/" + this.id,
				"gobridge.mqtt.inbox.enabled=true" };
		run((engine) -> {
			publish("bad", 100);
			publish("good", 1);
			await().atMost(PATIENCE).until(() -> this.handled.size() == 1 && engine.router().inbox().unrouted() == 100);
			await().until(() -> reasons(engine).contains(Reason.DEAD_LETTERS));
		}, toTopic);
		try (TestClient subscriber = TestClient.connect(broker.port())) {
			subscriber.subscribe("dead/" + this.id, 1);
			toTopic[2] = "gobridge.mqtt.inbox.enabled=false";
			run((engine) -> {
				await().atMost(PATIENCE).until(() -> engine.router().inbox().unrouted() == 0);
				await().until(() -> subscriber.count() >= 100);
				assertThat(subscriber.messages()).map(TestClient.Received::payload)
					.hasSize(100)
					.doesNotHaveDuplicates();
			}, toTopic);
		}
	}

	private void publish(String text, int count) {
		try (TestClient publisher = TestClient.connect(broker.port())) {
			IntStream.range(0, count).forEach((number) -> publisher.publish(this.id, 1, text + number));
		}
	}

	private static List<Reason> reasons(SessionEngine engine) {
		return engine.degradations().current().stream().map(Degradation::reason).toList();
	}

	private MqttRouteDefinition route() {
		return MqttRouteDefinition.builder("route")
			.topic(this.id)
			.onFailure(OnFailure.DEAD_LETTER)
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				String text = new String(delivery.payload(), UTF_8);
				if (text.startsWith("bad")) {
					acknowledgment.reject("unreadable");
					return;
				}
				this.handled.add(text);
				acknowledgment.acknowledge();
			})
			.build();
	}

	private void run(ThrowingConsumer<SessionEngine> test, String... settings) {
		String path = this.store.toString();
		Path faulty = this.disk.directory();
		// Path.of is mocked to put the store on the faulty disk, since a property can
		// only name a path of the default file system.
		try (MockedStatic<Path> paths = mockStatic(Path.class, CALLS_REAL_METHODS)) {
			paths.when(() -> Path.of(path)).thenReturn(faulty);
			TestApplication.runner()
				.withPropertyValues("gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.store.path=" + path,
						"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.client-id=" + this.id)
				.withPropertyValues(settings)
				.run((context) -> {
					SessionEngine engine = context.getBean(SessionEngines.class).all().iterator().next();
					engine.parts().registry().register(route()).join();
					test.accept(engine);
				});
		}
	}

}
