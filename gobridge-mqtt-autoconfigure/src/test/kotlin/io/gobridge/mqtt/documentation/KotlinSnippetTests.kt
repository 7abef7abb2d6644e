package io.gobridge.mqtt.documentation

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration
import io.gobridge.mqtt.broker.PacketType
import io.gobridge.mqtt.broker.Packets
import io.gobridge.mqtt.broker.Responder
import io.gobridge.mqtt.broker.ScriptedBroker
import io.gobridge.mqtt.publish.MqttOperations
import io.gobridge.mqtt.route.MqttRoute
import io.gobridge.mqtt.route.TopicVariable
import io.gobridge.mqtt.route.UserProperty
import java.io.File
import kotlinx.coroutines.future.await
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.boot.test.util.TestPropertyValues
import org.springframework.context.annotation.AnnotationConfigApplicationContext
import org.springframework.stereotype.Component

/** The Kotlin handler of the page on asynchronous handlers is the one below, and works. */
@Tag("slow")
class KotlinSnippetTests {

	@Test
	fun thePageShowsThisHandler() {
		val snippet = File("../docs/async-handlers.md").readText().substringAfter("```kotlin\n", "missing").substringBefore("```")
		val source = File("src/test/kotlin/io/gobridge/mqtt/documentation/KotlinSnippetTests.kt").readText()
		assertThat(source).containsIgnoringWhitespaces(snippet)
		assertThat(snippet).contains("@MqttRoute")
	}

	@Test
	fun theHandlerForwardsBareTextButNoPosition() {
		ScriptedBroker.run().respondWith(Responder.standard().or(Responder.acknowledging())).use { broker ->
			AnnotationConfigApplicationContext().use { context ->
				TestPropertyValues.of("gobridge.mqtt.url=${broker.url()}", "gobridge.mqtt.session.mode=ephemeral")
					.applyTo(context)
				context.register(GoBridgeMqttAutoConfiguration::class.java, Plugs::class.java)
				context.refresh()
				val connection = broker.accept()
				connection.awaitPacket("SUBSCRIBE") { it.type() == PacketType.SUBSCRIBE }
				connection.send(
					Packets.publish("plugs/7/power").qos(1, 1).payload("on").build(),
					Packets.publish("plugs/7/power").qos(1, 2).payload("OFF").userProperty("tenant", "acme").build(),
					Packets.publish("plugs/7/power").qos(1, 3).payload("1").build(),
					Packets.publish("plugs/7/power").qos(1, 4).payload("off").build(),
				)
				connection.awaitPacket("PUBACK") { it.type() == PacketType.PUBACK && it.acknowledgement().packetId() == 4 }
				val published = connection.packets(PacketType.PUBLISH).map { it.publish() }
				assertThat(published.map { "${it.topic()} ${String(it.payload())}" })
					.containsExactly("tenants/none/7 ON", "tenants/acme/7 OFF", "tenants/none/7 OFF")
			}
		}
	}

	enum class Power { OFF, ON }

	@Component
	class Plugs(private val mqtt: MqttOperations) {

		@MqttRoute(id = "plugs", topic = ["plugs/{id}/power"])
		suspend fun forward(@TopicVariable id: String, power: Power, @UserProperty tenant: String = "none") {
			mqtt.publish("tenants/$tenant/$id", power.name).await()
		}
	}

}
