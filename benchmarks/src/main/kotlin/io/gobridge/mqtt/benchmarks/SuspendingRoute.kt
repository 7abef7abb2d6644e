package io.gobridge.mqtt.benchmarks

import io.gobridge.mqtt.route.MqttRoute
import kotlinx.coroutines.future.await
import java.util.concurrent.CompletableFuture
import java.util.function.Function

/** The suspending handler of `AsyncHandlers`. */
class SuspendingRoute(private val work: Function<ByteArray, CompletableFuture<*>>) {

	@MqttRoute("sensors/+/temperature")
	suspend fun reading(payload: ByteArray) {
		work.apply(payload).await()
	}

}
