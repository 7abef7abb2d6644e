package io.gobridge.mqtt.application.failures;

import java.nio.file.Path;
import java.sql.SQLException;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that stopping a session while its database is down is not logged as the end of
 * the outage.
 */
@Tag("slow")
@Tag("promise")
@Timeout(120)
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
class StopInOutageTests {

	private static final String WAITS = "route 'readings' waits for a dependency";

	private static final String RECOVERY = "is no longer degraded by OUTAGE (readings)";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final PlainClient meter = PlainClient.connect(this.broker.port());

	@TempDir
	private Path store;

	@ParameterizedTest
	@ValueSource(strings = { "preset=resilient", "inbox.enabled=true", "route.on-outage=wait" })
	void aStopDuringAnOutageIsNotLoggedAsARecovery(String setting, CapturedOutput log) {
		TestApplication.runner()
			.withPropertyValues("gobridge.mqtt.preset=none", "gobridge.mqtt." + setting,
					"gobridge.mqtt.client-id=meters", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.store.path=" + this.store)
			.withBean(Readings.class)
			.run((context) -> {
				SessionAwait.awaitActive(context.getBean(MqttSession.class));
				this.meter.publish("readings", 1, "1");
				await().until(() -> log.getAll().contains("is degraded: " + WAITS));
				context.stop();
				assertThat(log).doesNotContain(RECOVERY);

				Readings readings = context.getBean(Readings.class);
				MqttSession session = context.getBean(MqttSession.class);
				context.start();
				await().until(() -> session.snapshot()
					.degradations()
					.stream()
					.anyMatch((degradation) -> degradation.problem().startsWith(WAITS)));
				assertThat(log).doesNotContain(RECOVERY);
				readings.down = false;
				await().until(() -> log.getAll().contains(RECOVERY));
			});
	}

	static class Readings {

		volatile boolean down = true;

		@MqttRoute(id = "readings", topic = "readings")
		void store(String reading) throws SQLException {
			if (this.down) {
				throw new SQLException("Connection refused", "08001");
			}
		}

	}

}
