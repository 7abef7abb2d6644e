package outside

import io.gobridge.mqtt.test.EmbeddedMqttBroker
import io.gobridge.mqtt.test.MqttTestBroker
import java.time.Duration
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Test
import org.springframework.boot.test.context.SpringBootTest

@SpringBootTest
@EmbeddedMqttBroker
class ThermostatTests {

	@Test
	fun `heats a cold room, also after a restart of the broker`(broker: MqttTestBroker) {
		broker.awaitSubscriber("rooms/hall/temperature")
		broker.publish("rooms/hall/temperature", """{"celsius": 18.5}""")
		awaitHeating(broker, "hall", """{"on":true}""")
		broker.stop()
		broker.start()
		broker.publish("rooms/cellar/temperature", """{"celsius": 18.5, "target": 12}""")
		awaitHeating(broker, "cellar", """{"on":false}""")
	}

	private fun awaitHeating(broker: MqttTestBroker, room: String, payload: String) {
		await().atMost(Duration.ofSeconds(60)).untilAsserted {
			assertThat(broker.received("rooms/$room/heating").map { it.payloadAsString() }.toSet()).containsExactly(payload)
		}
	}

}
