package io.gobridge.mqtt.application.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.util.FileSystemUtils;
import org.springframework.util.function.ThrowingConsumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests when a start reports a loss because the directory of the inbox is gone. */
@Timeout(120)
@EnabledIfMosquitto
@Tag("slow")
@Tag("promise")
class LostInboxTests {

	private static final String OFF = "inbox.enabled=false";

	private static final String EPHEMERAL = "session.mode=ephemeral";

	@AutoClose
	private static MosquittoBroker broker;

	private final String id = UUID.randomUUID().toString();

	@TempDir
	Path store;

	@BeforeAll
	static void startBroker() {
		broker = MosquittoBroker.run();
	}

	@ParameterizedTest
	@ValueSource(strings = { "inbox.enabled=true", OFF })
	void lossOfABacklogIsDamageUntilTheEvidenceIsRemoved(String setting) throws IOException {
		run("old", this::leaveBacklog);
		loseInboxes();
		run("old", this::assertDamaged, setting);
		run("old", (engine) -> {
			assertDamaged(engine);
			Files.delete(this.store.resolve("inbox/old/directory.damaged"));
			await().until(() -> reasons(engine).isEmpty());
		}, setting);
		run("old", this::assertHealthy, setting);
	}

	@Test
	void sessionWithoutAnEmbeddedStoreNoticesALostBacklog() throws IOException {
		run("old", this::leaveBacklog, EPHEMERAL);
		assertThat(this.store.resolve("gobridge.store")).doesNotExist();
		loseInboxes();
		run("old", this::assertDamaged, EPHEMERAL);
	}

	@Test
	void inboxThatWasEmptyAtItsStopMayGo() throws IOException {
		run("old", this::assertHealthy);
		loseInboxes();
		run("old", this::assertHealthy);
	}

	@Test
	void switchedOffInboxMayGoOnceItIsDrainedEvenIfTheProcessIsKilled() {
		run("old", this::leaveBacklog, EPHEMERAL);
		run("old", (engine) -> {
			assertThat(marks()).hasSize(1);
			engine.parts().registry().register(route(engine, true)).join();
			await().until(() -> marks().isEmpty());
			loseInboxes();
		}, EPHEMERAL, OFF);
		run("old", this::assertHealthy, EPHEMERAL, OFF);
	}

	@Test
	void lossUnderAnEarlierSessionNameIsReported() throws IOException {
		run("old", this::leaveBacklog);
		loseInboxes();
		run("new", this::assertDamaged, "store.import-from=old");
	}

	@Test
	void importedBacklogIsExpectedInItsNewPlaceOnly() throws IOException {
		run("old", this::leaveBacklog);
		run("new", (engine) -> assertThat(reasons(engine)).doesNotContain(Reason.INBOX_DAMAGED),
				"store.import-from=old");
		FileSystemUtils.deleteRecursively(this.store.resolve("inbox/old"));
		run("new", (engine) -> assertThat(reasons(engine)).doesNotContain(Reason.INBOX_DAMAGED));
		loseInboxes();
		run("new", this::assertDamaged);
	}

	private void leaveBacklog(SessionEngine engine) {
		engine.parts().registry().register(route(engine, false)).join();
		try (TestClient publisher = TestClient.connect(broker.port())) {
			publisher.publish(this.id, 1, new byte[1]);
		}
		await().until(() -> engine.router().inbox().routes().containsKey("route"));
	}

	private MqttRouteDefinition route(SessionEngine engine, boolean running) {
		return MqttRouteDefinition.builder("route")
			.session(engine.settings().session().name())
			.topic(this.id)
			.autoStartup(running)
			.handler((delivery) -> {
			})
			.build();
	}

	private void loseInboxes() throws IOException {
		FileSystemUtils.deleteRecursively(this.store.resolve("inbox"));
	}

	private List<Path> marks() throws IOException {
		try (Stream<Path> files = Files.list(this.store)) {
			return files.filter((file) -> file.toString().endsWith(".has-inbox")).toList();
		}
	}

	private void assertDamaged(SessionEngine engine) {
		assertThat(reasons(engine)).contains(Reason.INBOX_DAMAGED);
		assertThat(engine.parts().losses().count(Loss.INBOX_DAMAGED)).isOne();
		await().until(() -> engine.session().state() == SessionState.DEGRADED);
	}

	private void assertHealthy(SessionEngine engine) {
		assertThat(reasons(engine)).isEmpty();
	}

	private static List<Reason> reasons(SessionEngine engine) {
		return engine.degradations().current().stream().map(Degradation::reason).toList();
	}

	private void run(String session, ThrowingConsumer<SessionEngine> test, String... settings) {
		String prefix = "gobridge.mqtt.sessions." + session + ".";
		TestApplication.runner()
			.withPropertyValues("gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.store.path=" + this.store,
					prefix + "url=" + broker.url(), prefix + "client-id=" + this.id)
			.withPropertyValues(Stream.of(settings).map(prefix::concat).toArray(String[]::new))
			.run((context) -> {
				SessionEngine engine = context.getBean(SessionEngines.class).all().iterator().next();
				await().until(() -> engine.session().state(),
						(state) -> state == SessionState.ACTIVE || state == SessionState.DEGRADED);
				test.accept(engine);
			});
	}

}
