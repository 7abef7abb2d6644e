package io.gobridge.mqtt.broker;

import java.time.Duration;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests for {@link ArtemisBroker}.
 */
@Tag("slow")
class ArtemisBrokerTests {

	@Test
	void keepsSessionsAndPortAcrossARestart() {
		try (ArtemisBroker broker = ArtemisBroker.run()) {
			int port = broker.port();
			TestClient sleeper = durable(port);
			sleeper.subscribe("a/#", 1);
			sleeper.close();
			broker.restart();
			assertThat(broker.port()).isEqualTo(port);
			try (TestClient publisher = TestClient.connect(port)) {
				publisher.publish("a/1", 1, "one");
				publisher.publish("a/2", 2, "two");
			}
			try (TestClient awake = durable(port)) {
				Awaitility.await().atMost(Duration.ofSeconds(10)).until(() -> awake.count() == 2);
				assertThat(awake.messages())
					.extracting(TestClient.Received::topic, TestClient.Received::payload, TestClient.Received::qos)
					.containsExactly(tuple("a/1", "one", 1), tuple("a/2", "two", 1));
			}
		}
	}

	private static TestClient durable(int port) {
		return TestClient.connect(port, "sleeper", (connect) -> connect.cleanStart(false).sessionExpiryInterval(3600));
	}

}
