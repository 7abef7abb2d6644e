package io.gobridge.mqtt.test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.ContextConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests {@code @MqttTest} and {@code @EmbeddedMqttBroker} with {@code preset=resilient}.
 */
class PresetTests {

	private static final String PRESET = "gobridge.mqtt.preset=resilient";

	@Nested
	@MqttTest(properties = { PRESET, "gobridge.mqtt.routes.meters.inbox-min-qos=0" })
	@ContextConfiguration(classes = Meters.class)
	class WithoutBroker {

		@Test
		void eachMessageHasItsOwnOutcomeHoweverManyDevicesFail(@Autowired MqttRouteTester tester) {
			for (int device = 0; device < 6; device++) {
				assertThat(tester.send("meters/broken-" + device, "1").outcome()).isEqualTo(Outcome.DEAD_LETTERED);
			}
			assertThat(tester.send(TestMessage.to("meters/good").payload("1").qos(0)).outcome())
				.isEqualTo(Outcome.HANDLED);
		}

	}

	@Nested
	@SpringBootTest(classes = Application.class,
			properties = { PRESET, "spring.application.name=meters", "gobridge.mqtt.route.retry.initial-interval=1h",
					"gobridge.mqtt.route.retry.max-interval=1h" })
	@EmbeddedMqttBroker
	class WithBroker {

		@Test
		void aDeviceThatWaitsForItsRetryHoldsBackNoOther(@Autowired Meters meters, MqttTestBroker broker) {
			broker.awaitSubscriber("meters/good");
			broker.publish("meters/broken", "1");
			broker.publish("meters/good", "2");
			await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(meters.stored).containsExactly(2));
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Meters.class)
	static class Application {

	}

	static class Meters {

		final List<Integer> stored = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "meters", topic = "meters/{meter}")
		void store(@TopicVariable String meter, int reading) {
			if (meter.startsWith("broken")) {
				throw new IllegalStateException("Unknown meter");
			}
			this.stored.add(reading);
		}

	}

}
