package io.gobridge.mqtt.application.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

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

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.NestedExceptionUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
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

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	private final AtomicInteger handled = new AtomicInteger();

	@TempDir
	Path store;

	@Test
	@Tag("smoke")
	void backlogIsRefusedAndStaysForItsApplication() {
		run("telemetry", "default", this::leaveBacklog);
		for (String inbox : List.of("true", "false")) {
			assertRefused(runner("billing", "default", "inbox.enabled=" + inbox),
					"holds 300 messages of application 'telemetry', and this is application 'billing'",
					"its own gobridge.mqtt.store.path", "add 'telemetry/default' to gobridge.mqtt.store.import-from");
		}
		run("telemetry", "default", this::handleBacklog);
	}

	@Test
	void importThatNamesTheOwnerTakesTheBacklogOnce() {
		run("telemetry", "default", this::leaveBacklog);
		assertRefused(runner("billing", "default", "store.import-from=billing/default"), "application 'telemetry'");
		run("billing", "default", (engine) -> register(engine, false), "store.import-from=telemetry/default");
		assertRefused(runner("telemetry", "default"), "messages of application 'billing'");
		run("billing", "default", this::handleBacklog);
	}

	@Test
	void inboxOfAnotherSessionIsImportedOnlyByTheNameOfItsOwner(CapturedOutput output) {
		run("telemetry", "default", this::leaveBacklog);
		run("audit", "other", (engine) -> {
			assertThat(output).contains("holds 300 messages", "add 'telemetry/default'");
			// A stop during the first CONNECT would leave an unknown history.
			assertThatNoException().isThrownBy(() -> engine.session().awaitFirstConnection(Duration.ofSeconds(30)));
		});
		assertRefused(runner("audit", "other", "store.import-from=audit/default"), "application 'telemetry'");
		assertRefused(runner("", "default"), "this is an application without a name");
		run("audit", "other", this::handleBacklog, "store.import-from=telemetry/default");
	}

	@Test
	void emptyInboxPassesToAnotherApplication() {
		run("telemetry", "default", this::leaveBacklog);
		run("telemetry", "default", this::handleBacklog);
		this.handled.set(0);
		run("billing", "default", this::leaveBacklog);
		run("billing", "default", this::handleBacklog);
	}

	private static void assertRefused(ApplicationContextRunner application, String... texts) {
		application.run((context) -> {
			assertThat(context).hasFailed();
			assertThat(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()))
				.hasMessageContainingAll(texts);
		});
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

	private void run(String application, String session, Consumer<SessionEngine> test, String... keys) {
		runner(application, session, keys)
			.run((context) -> test.accept(context.getBean(SessionEngines.class).all().iterator().next()));
	}

	private ApplicationContextRunner runner(String application, String session, String... keys) {
		String prefix = session.equals("default") ? "gobridge.mqtt." : "gobridge.mqtt.sessions." + session + ".";
		return TestApplication.runner()
			.withPropertyValues("spring.application.name=" + application, "gobridge.mqtt.inbox.enabled=true",
					"gobridge.mqtt.store.path=" + this.store, prefix + "url=" + this.broker.url(),
					prefix + "client-id=client-" + application)
			.withPropertyValues(Stream.of(keys).map(prefix::concat).toArray(String[]::new));
	}

}
