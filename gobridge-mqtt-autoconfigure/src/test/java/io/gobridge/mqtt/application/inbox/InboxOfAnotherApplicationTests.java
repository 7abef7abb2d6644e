package io.gobridge.mqtt.application.inbox;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests an application that starts in the store directory of an application with another
 * name.
 */
@Timeout(120)
@EnabledIfMosquitto
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class InboxOfAnotherApplicationTests {

	private static final int BACKLOG = 300;

	private static final String WARNING = "takes over";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	private final AtomicInteger handled = new AtomicInteger();

	@TempDir
	Path store;

	@Test
	@Tag("smoke")
	void backlogIsHandledWithOneWarningThatGivesBothNamesAndTheCount(CapturedOutput output) {
		run("telemetry", "default", this::leaveBacklog);
		run("billing", "default", (engine) -> register(engine, false));
		run("billing", "default", this::handleBacklog);

		assertThat(output.getAll().lines().filter((line) -> line.contains(WARNING))).singleElement()
			.asString()
			.contains("WARN", "application 'billing' takes over 300 messages that application 'telemetry' left",
					"gobridge.mqtt.store.path");
	}

	@Test
	void applicationThatOnlyInspectsTheInboxDoesNotHideItsOwner(CapturedOutput output) {
		run("telemetry", "default", this::leaveBacklog);
		run("audit", "other", (engine) -> assertThat(output).contains("holds 300 messages"));
		run("", "default", this::handleBacklog);

		assertThat(output)
			.contains("an application without a name takes over 300 messages that application 'telemetry' left");
	}

	@Test
	void ownBacklogAndEmptyInboxGiveNoWarning(CapturedOutput output) {
		run("telemetry", "default", this::leaveBacklog);
		run("telemetry", "default", this::handleBacklog);
		run("billing", "default", (engine) -> register(engine, true));

		assertThat(output).doesNotContain(WARNING);
	}

	private void leaveBacklog(SessionEngine engine) {
		register(engine, false);
		try (TestClient publisher = TestClient.connect(this.broker.port())) {
			for (int i = 0; i < BACKLOG; i++) {
				publisher.publish("readings", 1, new byte[1]);
			}
		}
		await().until(() -> engine.router().inbox().routes().get("route"),
				(backlog) -> backlog != null && backlog.messages() == BACKLOG);
	}

	private void handleBacklog(SessionEngine engine) {
		register(engine, true);
		await().until(() -> this.handled.get() == BACKLOG && engine.router().inbox().routes().isEmpty());
	}

	private void register(SessionEngine engine, boolean running) {
		engine.parts()
			.registry()
			.register(MqttRouteDefinition.builder("route")
				.topic("readings")
				.autoStartup(running)
				.handler((delivery) -> this.handled.incrementAndGet())
				.build())
			.join();
	}

	private void run(String application, String session, Consumer<SessionEngine> test) {
		String prefix = session.equals("default") ? "gobridge.mqtt." : "gobridge.mqtt.sessions." + session + ".";
		TestApplication.runner()
			.withPropertyValues("spring.application.name=" + application, "gobridge.mqtt.inbox.enabled=true",
					"gobridge.mqtt.store.path=" + this.store, prefix + "url=" + this.broker.url(),
					prefix + "client-id=client-" + application)
			.run((context) -> test.accept(context.getBean(SessionEngines.class).all().iterator().next()));
	}

}
