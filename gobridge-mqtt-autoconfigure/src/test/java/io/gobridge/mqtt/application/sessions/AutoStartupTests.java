package io.gobridge.mqtt.application.sessions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Applications whose sessions do not start with them.
 */
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
class AutoStartupTests {

	private final Path store;

	private final ApplicationContextRunner contextRunner;

	AutoStartupTests(@TempDir Path directory) {
		this.store = directory.resolve("store");
		this.contextRunner = TestApplication.runner()
			.withPropertyValues("spring.application.name=app", "gobridge.mqtt.store.path=" + this.store)
			.withBean(Handlers.class);
	}

	@Test
	void allBeansAreThereButNoConnectionNoThreadAndNoFile() {
		Set<String> threads = threads();
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(Responder.standard())) {
			this.contextRunner
				.withPropertyValues("gobridge.mqtt.auto-startup=false", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.session.fail-fast=true")
				.run((context) -> {
					assertThat(context).hasNotFailed().hasSingleBean(MqttOperations.class);
					assertThat(context.getBean(MqttRouteRegistry.class).routes()).hasSize(1);
					assertThat(context.getBean(ManagedSession.class).state()).isEqualTo(SessionState.STOPPED);
					assertThat(threads()).isSubsetOf(threads);
				});
			assertThat(this.store).doesNotExist();
			assertThat(broker.connections()).isEmpty();
		}
	}

	@Test
	void whatIsPublishedFailsAtOnce(CapturedOutput output) {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.auto-startup=false", "gobridge.mqtt.url=mqtt://127.0.0.1:9")
			.run((context) -> assertThat(context.getBean(MqttOperations.class).publish("a", "b"))
				.failsWithin(Duration.ZERO)
				.withThrowableThat()
				.withCauseInstanceOf(MqttPublishException.class)
				.withMessageContaining("the session is stopped"));
		assertThat(output).contains("with auto-startup=false, start the session first");
	}

	@Test
	void aContextThatIsStartedByHandConnects() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(Responder.standard())) {
			this.contextRunner
				.withPropertyValues("gobridge.mqtt.auto-startup=false", "gobridge.mqtt.url=" + broker.url())
				.run((context) -> {
					context.getSourceApplicationContext().start();
					ManagedSession session = context.getBean(ManagedSession.class);
					await().atMost(Duration.ofSeconds(30)).until(() -> session.state() == SessionState.ACTIVE);
					broker.accept().send(Packets.publish("in/1").qos(1, 1).build());
					await().atMost(Duration.ofSeconds(30)).until(() -> context.getBean(Handlers.class).handled);
				});
		}
	}

	@Test
	void aSessionIsStartedAndStoppedByHandAndEndsWithTheApplication() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(Responder.standard())) {
			this.contextRunner
				.withPropertyValues("gobridge.mqtt.auto-startup=false", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.session.birth.topic=up", "gobridge.mqtt.session.birth.payload=app")
				.run((context) -> {
					ManagedSession session = context.getBean(ManagedSession.class);
					MqttOperations template = context.getBean(MqttOperations.class);
					for (int start = 1; start <= 2; start++) {
						assertThat(session.start()).succeedsWithin(Duration.ofSeconds(30));
						ScriptedConnection connection = broker.accept();
						assertThat(connection.expectPublish().topic()).isEqualTo("up");
						await().atMost(Duration.ofSeconds(30)).until(() -> session.state() == SessionState.ACTIVE);
						if (start == 1) {
							assertThat(session.stop()).succeedsWithin(Duration.ofSeconds(30));
							connection.expectDisconnect();
							assertThat(session.state()).isEqualTo(SessionState.STOPPED);
							assertThat(template.publish("a", "b")).failsWithin(Duration.ZERO);
						}
					}
				});
			broker.connections().get(1).expectDisconnect();
		}
	}

	@Test
	void oneOfSeveralCanStayBehind() {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:9",
					"gobridge.mqtt.sessions.plant.url=mqtt://127.0.0.1:9",
					"gobridge.mqtt.sessions.plant.store.path=" + this.store,
					"gobridge.mqtt.sessions.plant.auto-startup=false")
			.run((context) -> {
				assertThat(context.getBean("mqttSession", ManagedSession.class).isRunning()).isTrue();
				assertThat(context.getBean("plantMqttSession", ManagedSession.class).isRunning()).isFalse();
			});
	}

	@Test
	void theTopLevelHoldsForAll() {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.sessions.plant.url=mqtt://127.0.0.1:9",
					"gobridge.mqtt.sessions.plant.store.path=" + this.store, "gobridge.mqtt.auto-startup=false")
			.run((context) -> assertThat(context.getBean(ManagedSession.class).isRunning()).isFalse());
	}

	private static Set<String> threads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.map(Thread::getName)
			.filter((name) -> name.startsWith("gobridge-mqtt"))
			.collect(Collectors.toSet());
	}

	static final class Handlers {

		private volatile boolean handled;

		@MqttRoute("in/+")
		void handle(String payload) {
			this.handled = true;
		}

	}

}
