package io.gobridge.mqtt.route

import io.gobridge.mqtt.route.KnownValues.Mode
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.context.annotation.Bean
import tools.jackson.databind.JacksonModule
import java.net.URLClassLoader
import java.nio.file.Path
import java.time.Instant
import java.util.ServiceLoader

/** Reads what devices write into Kotlin classes, with Jackson's Kotlin module. */
@Tag("slow")
class KotlinKnownValueComparisonTests {

	@Test
	fun aHandlerGetsTheKnownValueOrARefusal() {
		PayloadApplication(listOf(WithKotlinModule::class.java)).use {
			KnownValueComparison(it).check(Payloads::class.java.declaredClasses.sortedBy(Class<*>::getName))
		}
	}

	/** On the class path, the module would be found by the mappers of all tests. So the build copies its jar. */
	class WithKotlinModule {

		@Bean
		fun kotlinModuleLoader() = URLClassLoader(
			arrayOf(Path.of("target/kotlin-module/jackson-module-kotlin.jar").toUri().toURL()), javaClass.classLoader)

		@Bean
		fun kotlinModule(loader: URLClassLoader): JacksonModule =
			ServiceLoader.load(JacksonModule::class.java, loader).single { it.javaClass.classLoader == loader }

	}

	object Payloads {

		data class Sample(val timestamp: Long, val celsius: Double)

		data class Plug(val power: Double?, val voltage: Double?, val unit: KnownValues.Unit?)

		data class Lock(val locked: Boolean = false, val batteryLevel: Int = 0)

		data class Presence(val isOnline: Boolean, val isCharging: Boolean?, val lastSeen: Instant?)

		data class Air(val pm10: Int? = null, val t: Double? = null, val pH: Double? = null, val xAxis: Double = -1.0)

		data class Counter(val uptimeSeconds: Long)

		data class Series(val deviceId: String, val values: List<Double>, val samples: List<Sample>?)

		data class Station(val mode: Mode = Mode.OFF, val innerProbe: Air? = null, val plugs: List<Plug> = listOf())

		class Variables {
			var isOnline = false
			var hasWater = false
			var celsius = 0.0
		}

		class Meter {
			val type = "meter"
			val values = mutableListOf<Double>()
			var power: Double? = null
			var isCharging: Boolean? = null
		}

		class Mixed(val timestamp: Long?) {
			var deviceId: String? = null
			var xAxis: Double? = null
			var batteryLevel = 0
				private set
		}

	}

}
