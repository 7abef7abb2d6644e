package io.gobridge.mqtt.test.slice;

import io.gobridge.mqtt.test.AutoConfigureMqttRouteTester;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import io.gobridge.mqtt.test.MqttRouteTester;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link AutoConfigureMqttRouteTester @AutoConfigureMqttRouteTester} with the
 * whole application.
 */
@SpringBootTest
@AutoConfigureMqttRouteTester
@Timeout(120)
class AutoConfigureMqttRouteTesterTests {

	@Test
	void theWholeApplicationIsThere(@Autowired MqttRouteTester mqtt) {
		assertThat(mqtt.send("greenhouse/7/temperature", "{\"celsius\": 20}").outcome()).isEqualTo(Outcome.HANDLED);
	}

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.test.slice.IndirectRoutes#topics")
	void theApplicationHasTheRoutesThatTheSliceFinds(String topic, @Autowired MqttRouteTester mqtt) {
		assertThat(mqtt.send(topic, "x").outcome()).isEqualTo(Outcome.HANDLED);
	}

}
