package outside

import io.gobridge.mqtt.publish.MqttOperations
import io.gobridge.mqtt.route.MqttRoute
import io.gobridge.mqtt.route.TopicVariable
import org.springframework.boot.autoconfigure.SpringBootApplication
import org.springframework.boot.runApplication
import org.springframework.stereotype.Component

data class Reading(val celsius: Double, val target: Double = 20.0)

data class Heating(val on: Boolean)

@Component
class Thermostat(private val mqtt: MqttOperations) {

	@MqttRoute("rooms/{room}/temperature")
	fun regulate(@TopicVariable room: String, reading: Reading) {
		mqtt.publish("rooms/$room/heating", Heating(reading.celsius < reading.target))
	}

}

@SpringBootApplication
class ThermostatApplication

fun main(args: Array<String>) {
	runApplication<ThermostatApplication>(*args)
}
