package io.gobridge.mqtt.sample.integrationflow;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.test.EmbeddedMqttBroker;
import io.gobridge.mqtt.test.MqttTestBroker;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The flow, between two topics of the test's own broker.
 */
@SpringBootTest(properties = { "sample.embedded-broker=false", "sample.simulator=false" })
@EmbeddedMqttBroker
@Tag("slow")
class CelsiusFlowTests {

	private final MqttTestBroker broker;

	private final MqttRouteRegistry routes;

	CelsiusFlowTests(@Autowired MqttTestBroker broker, @Autowired MqttRouteRegistry routes) {
		this.broker = broker;
		this.routes = routes;
	}

	@BeforeEach
	void theFlowHasSubscribed() {
		this.broker.clear();
		this.broker.awaitSubscriber("sensors/attic/fahrenheit");
	}

	private List<String> celsius(String site) {
		return this.broker.received("sensors/" + site + "/celsius")
			.stream()
			.map((message) -> new String(message.payload(), StandardCharsets.UTF_8))
			.toList();
	}

	private MqttRouteSnapshot route() {
		assertThat(this.routes.routes()).hasSize(1);
		return this.routes.routes().get(0);
	}

	@Test
	@Tag("smoke")
	void whatComesInFahrenheitGoesOutInCelsiusInOrder() {
		this.broker.publish("sensors/attic/fahrenheit", "212");
		this.broker.publish("sensors/fahrenheit/fahrenheit", "50");
		this.broker.publish("sensors/attic/fahrenheit", "32");
		this.broker.publish("sensors/attic/fahrenheit", "-40");
		await().atMost(Duration.ofMinutes(1))
			.untilAsserted(() -> assertThat(celsius("attic")).containsExactly("100.0", "0.0", "-40.0"));
		assertThat(celsius("fahrenheit")).containsExactly("10.0");
	}

	@Test
	void whatIsNoNumberIsKeptAsADeadLetterAndStopsNothing() {
		long before = route().deadLettered();
		this.broker.publish("sensors/cellar/fahrenheit", "cold");
		this.broker.publish("sensors/cellar/fahrenheit", "59");
		await().atMost(Duration.ofMinutes(1))
			.untilAsserted(() -> assertThat(celsius("cellar")).containsExactly("15.0"));
		assertThat(route().deadLettered() - before).isEqualTo(1);
	}

}
