package io.gobridge.mqtt.application.sessions;

import java.nio.file.Path;

import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.session.event.MqttSessionLostEvent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A broker that has not kept the session while nobody was connected.
 */
@Timeout(300)
class LostWhileDownTests {

	@Test
	void theNextProcessKnowsByItsLedgerThatMessagesAreGone(@TempDir Path folder) {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(Responder.standard())) {
			try (TestEngine first = installation(broker, folder).active()) {
				first.awaitLedger("t");
				assertThat(first.events).noneMatch(MqttSessionLostEvent.class::isInstance);
			}
			try (TestEngine second = installation(broker, folder).active()) {
				await().untilAsserted(() -> assertThat(second.events).filteredOn(MqttSessionLostEvent.class::isInstance)
					.singleElement()
					.satisfies((event) -> {
						assertThat(((MqttSessionLostEvent) event).duringDowntime()).isTrue();
						assertThat(((MqttSessionLostEvent) event).expired()).isFalse();
					}));
				assertThat(second.session().statistics().sessionsLost()).isEqualTo(1);
			}
		}
	}

	private static TestEngine installation(ScriptedBroker broker, Path folder) {
		return TestEngine.version(broker.url(), "lost", folder).routes(TestEngine.route("t", (delivery) -> {
		})).build();
	}

}
