package outside

import io.gobridge.mqtt.route.MqttRoute
import io.gobridge.mqtt.test.MqttRouteResult.Outcome
import io.gobridge.mqtt.test.MqttRouteTester
import io.gobridge.mqtt.test.MqttTest
import java.time.Duration
import java.time.Instant
import java.time.LocalDateTime
import java.time.OffsetDateTime
import java.time.ZoneId
import java.time.ZoneOffset
import java.util.Date
import java.util.concurrent.CopyOnWriteArrayList
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.context.annotation.Import

/** A value of a data class is right, or its message is refused, with Jackson's Kotlin module. */
@MqttTest
@Import(DataClassTests.Plugs::class)
class DataClassTests(@Autowired private val mqtt: MqttRouteTester, @Autowired private val plugs: Plugs) {

	@Test
	fun `reads what has one meaning`() {
		val offset = "2026-03-01T20:48:29-05:00"
		assertThat(read(""""at":1772359200123""")).isEqualTo(Plug(1.5, at = Instant.ofEpochMilli(1772359200123)))
		assertThat(read(""""battery_level":80""")).isEqualTo(Plug(1.5, batteryLevel = 80))
		assertThat(read(""""count":21.0""")).isEqualTo(Plug(1.5, count = 21))
		assertThat(read(""""seen":"$offset"""")).isEqualTo(Plug(1.5, seen = OffsetDateTime.parse(offset)))
		assertThat(read(""""power":"on"""")).isEqualTo(Plug(1.5, power = Power.ON))
		assertThat(read(""""airtime":"0.5s"""")).isEqualTo(Plug(1.5, airtime = Duration.ofMillis(500)))
		assertThat(read(""""sockets":{"Label":"left"}""")).isEqualTo(Plug(1.5, sockets = listOf(Socket("left"))))
	}

	@Test
	fun `refuses what has several`() {
		val noon = LocalDateTime.of(2026, 7, 1, 12, 0, 30)
		val foreign = if (ZoneId.systemDefault().rules.getOffset(noon) == ZoneOffset.UTC) "+02:00" else "Z"
		val members = listOf(
			""""at":17723592001""",
			""""battery_level":80,"BatteryLevel":81""",
			""""power":1""",
			""""count":21.9""",
			""""local":"$noon$foreign"""",
			""""date":"2026-03-01T11:00:00"""",
		)
		for (payload in members.map { """{"watts":1.5,$it}""" } + """{"watts":1.5}{"watts":2}""" + """{"count":1}""") {
			assertThat(mqtt.send("plugs/7", payload).outcome()).describedAs(payload).isEqualTo(Outcome.DEAD_LETTERED)
		}
	}

	private fun read(member: String): Plug {
		assertThat(mqtt.send("plugs/7", """{"watts":1.5,$member}""").outcome()).describedAs(member).isEqualTo(Outcome.HANDLED)
		return plugs.handled.last()
	}

	enum class Power { ON, OFF }

	data class Socket(val label: String)

	data class Plug(
		val watts: Double,
		val at: Instant? = null,
		val batteryLevel: Int = 100,
		val power: Power = Power.OFF,
		val count: Long = 0,
		val seen: OffsetDateTime? = null,
		val local: LocalDateTime? = null,
		val date: Date? = null,
		val airtime: Duration? = null,
		val sockets: List<Socket> = emptyList(),
	)

	class Plugs {

		val handled = CopyOnWriteArrayList<Plug>()

		@MqttRoute("plugs/+")
		fun store(plug: Plug) {
			handled.add(plug)
		}

	}

}
