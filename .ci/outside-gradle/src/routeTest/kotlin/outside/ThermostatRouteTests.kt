package outside

import io.gobridge.mqtt.test.MqttRouteResult.Outcome
import io.gobridge.mqtt.test.MqttRouteTester
import io.gobridge.mqtt.test.MqttTest
import io.gobridge.mqtt.test.TestMessage
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.util.ClassUtils

@MqttTest
class ThermostatRouteTests(@Autowired private val mqtt: MqttRouteTester) {

	@Test
	fun `the broker is excluded`() {
		assertThat(ClassUtils.isPresent("com.hivemq.extension.sdk.api.ExtensionMain", null)).isFalse()
	}

	@Test
	fun `heats a cold room`() {
		val result = mqtt.send(TestMessage.to("rooms/hall/temperature").payload("""{"celsius": 18.5}"""))
		assertThat(result.outcome()).isEqualTo(Outcome.HANDLED)
		assertThat(result.published().single().payloadAsString()).isEqualTo("""{"on":true}""")
	}

	@Test
	fun `keeps what is no reading`() {
		assertThat(mqtt.send("rooms/hall/temperature", """{"celsius": "cold"}""").outcome())
			.isEqualTo(Outcome.DEAD_LETTERED)
	}

}
