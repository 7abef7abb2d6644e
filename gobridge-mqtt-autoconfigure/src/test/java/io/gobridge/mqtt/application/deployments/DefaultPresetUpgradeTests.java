package io.gobridge.mqtt.application.deployments;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import io.gobridge.mqtt.application.replicas.EngineVersion;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.messaging.handler.annotation.SendTo;

import static org.assertj.core.api.Assertions.assertThat;

/** Upgrades an application of the last release that names no preset, under traffic. */
@Tag("slow")
@Timeout(600)
@EnabledIfMosquitto
@EnabledIfSystemProperty(named = "test.release", matches = "1f792a52")
class DefaultPresetUpgradeTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.builder().config("log_type all").start();

	@AutoClose
	private final TcpTap link = TcpTap.to(this.broker.port());

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@AutoClose("shutdownNow")
	private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

	private final AtomicInteger sent = new AtomicInteger();

	@TempDir
	private Path store;

	@Test
	void itsBacklogLedgerDeadLettersOutboxAndTheBrokersQueueCarryOver() {
		this.device.subscribe("confirmed", 1);
		this.device.subscribe("reports", 1);
		ScheduledFuture<?> traffic;
		try (ChildProcess release = application(Readings.class, Legacy.class).fork(EngineVersion.RELEASE.jvm())) {
			release.awaitAnswer("state", "ACTIVE");
			traffic = this.timer.scheduleWithFixedDelay(this::sendReading, 0, 200, TimeUnit.MILLISECONDS);
			this.device.publish("readings", 1, "unreadable");
			release.awaitAnswer("dead letters", "1");
			eventually().until(() -> received("confirmed").size() >= 10);
			release.ask("pause");
			eventually().until(() -> Integer.parseInt(release.ask("backlog")) >= 10);
			this.link.refuse();
			this.link.cutAll();
			release.ask("report");
			release.terminate();
			release.awaitExit();
		}
		int atTheStop = this.sent.get();
		eventually().until(() -> this.sent.get() > atTheStop + 10);
		assertThat(received("reports")).isEmpty();
		this.link.welcome();

		try (RunningApplication upgraded = application(Readings.class).start().awaitActive()) {
			int atTheStart = this.sent.get();
			eventually().until(() -> this.sent.get() > atTheStart + 10);
			traffic.cancel(false);
			int total = CompletableFuture.supplyAsync(this.sent::get, this.timer).join();
			eventually().untilAsserted(() -> assertThat(received("confirmed")).hasSize(total));
			eventually().until(() -> received("reports").equals(Set.of("report")));
			eventually().until(() -> this.broker.log().contains("Received UNSUBSCRIBE from upgraded"));
			assertThat(upgraded.bean(MqttDeadLetters.class).count()).isOne();
			assertThat(upgraded.session().snapshot().sessionsLost()).isZero();
		}
	}

	private TestApplication application(Class<?>... routes) {
		return TestApplication.of(TestApplication.Starter.class)
			.sources(routes)
			.properties("spring.application.name=upgraded")
			.mqtt("url=" + this.link.url(), "store.path=" + this.store, "publish.outbox.store=embedded",
					"shutdown.drain-timeout=1s", "router.unmatched-grace=1s");
	}

	private void sendReading() {
		this.device.publish("readings", 1, String.valueOf(this.sent.incrementAndGet()));
	}

	private Set<String> received(String topic) {
		return this.device.messages()
			.stream()
			.filter((message) -> message.topic().equals(topic))
			.map(TestClient.Received::payload)
			.collect(Collectors.toSet());
	}

	private static ConditionFactory eventually() {
		return Awaitility.await().atMost(Duration.ofMinutes(2));
	}

	static class Readings implements ChildApplication.Answers {

		@MqttRoute(id = "readings", topic = "readings")
		@SendTo("confirmed")
		String reading(int number) {
			return String.valueOf(number);
		}

		@Override
		public Object answer(RunningApplication application, String question) {
			return switch (question) {
				case "pause" -> String.valueOf(application.bean(MqttRouteRegistry.class).pause("readings").join());
				case "backlog" -> application.engine().router().backlog();
				case "dead letters" -> application.bean(MqttDeadLetters.class).count();
				default -> String.valueOf(application.template().publishDurably("reports", "report").stored().join());
			};
		}

	}

	/** Only the ledger tells the next version of this route's subscription. */
	static class Legacy {

		@MqttRoute(id = "legacy", topic = "legacy/#")
		void legacy(String text) {
		}

	}

}
