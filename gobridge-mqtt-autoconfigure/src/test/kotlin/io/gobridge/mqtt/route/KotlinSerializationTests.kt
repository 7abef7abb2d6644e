package io.gobridge.mqtt.route

import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

/** Tests payload classes that were written for kotlinx.serialization. */
@Tag("slow")
class KotlinSerializationTests {

	@Test
	fun onlyAMemberThatJacksonWouldLoseIsRefused() {
		PayloadApplication(listOf()).use { application ->
			Ways.atRoot(application, Gust::class.java, "{'wind_speed':12.5}")
				.areRefused("kotlinx.serialization's @SerialName on Gust.getSpeed", "MessageConverter")
			Ways.atRoot(application, Gust::class.java, "{'site':'roof','gust':true}")
				.allSatisfy { assertThat(it).isEqualTo(Gust(0.0, "roof")) }
		}
	}

	@Serializable
	@SerialName("gust")
	data class Gust(@SerialName("wind_speed") var speed: Double = 0.0, @SerialName("site") var site: String = "")

}
