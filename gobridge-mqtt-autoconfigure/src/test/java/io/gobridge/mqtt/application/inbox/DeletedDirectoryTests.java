package io.gobridge.mqtt.application.inbox;

import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A store directory that is deleted under a running application. */
@Timeout(120)
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class DeletedDirectoryTests {

	private static final String KEPT = "is kept as dead letter";

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "none" })
	void theProblemNamesTheDeletionAndTheBrokerKeepsTheMessageForTheRestart(String preset, @TempDir Path root,
			CapturedOutput output) {
		Path store = root.resolve("store");
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			ApplicationContextRunner application = TestApplication.runner()
				.withBean(Routes.class)
				.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.preset=" + preset, "gobridge.mqtt.store.path=" + store);
			// A short timeout, since the stop waits for a dead letter that cannot be
			// written.
			application.withPropertyValues("gobridge.mqtt.shutdown.drain-timeout=100ms").run((context) -> {
				SessionEngine engine = context.getBean(SessionEngines.class).all().iterator().next();
				await().until(() -> engine.session().state() == SessionState.ACTIVE);
				// The deletion is retried, since the inbox may be writing a file into the
				// directory.
				await().ignoreExceptions().until(() -> FileSystemUtils.deleteRecursively(store));
				device.publish("meters/1", 1, new byte[] { 'x' });
				await().untilAsserted(() -> {
					List<Degradation> problems = engine.degradations().current();
					assertThat(problems).isNotEmpty().allSatisfy((problem) -> {
						assertThat(problem.problem()).contains("is gone");
						assertThat(problem.remedy()).contains("Restart the application").doesNotContain("-full");
					});
				});
			});
			assertThat(output).doesNotContain(KEPT);
			application.withPropertyValues("gobridge.mqtt.ledger.baseline=meters/#")
				.run((context) -> await().untilAsserted(() -> assertThat(output).contains(KEPT)));
		}
	}

	static class Routes {

		@MqttRoute(id = "readings", topic = "meters/#")
		void reading(int value) {
		}

	}

}
