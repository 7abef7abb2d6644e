package io.gobridge.mqtt.application.sessions;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.junit.jupiter.api.Test;

import org.springframework.boot.health.contributor.Status;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a session's health after a task on the session's thread has thrown an
 * {@link Error}.
 */
class SessionThreadFailureTests {

	@Test
	void isDownUntilTheSessionIsRestarted() {
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond();
				TestEngine app = TestEngine.start(broker.url(), "app")) {
			MqttSessionHealthIndicator indicator = new MqttSessionHealthIndicator(app.engine().parts(),
					SessionClock.SYSTEM);
			SessionLoop loop = (SessionLoop) ReflectionTestUtils.getField(app.session(), "loop");
			loop.execute(() -> {
				throw new InternalError("simulated");
			});
			CompletableFuture.runAsync(() -> {
			}, loop).join();
			assertThat(indicator.health().getStatus()).isEqualTo(Status.DOWN);
			assertThat(app.session().snapshot().lastError()).contains("InternalError", "Restart");
			app.session().stop().join();
			app.session().start().join();
			await().until(() -> indicator.health().getStatus().equals(Status.UP));
		}
	}

}
