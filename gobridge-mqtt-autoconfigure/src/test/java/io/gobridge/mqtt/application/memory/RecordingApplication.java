package io.gobridge.mqtt.application.memory;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;

/**
 * The child process of {@link RecordingMemoryTests}. On {@code register}, it registers
 * many routes. On {@code forget}, it clears the record of recent messages and topics, and
 * answers how many bytes of heap that has freed.
 */
@EnableAutoConfiguration(
		exclude = { DataSourceAutoConfiguration.class, TomcatReactiveWebServerAutoConfiguration.class })
class RecordingApplication implements ChildApplication.Answers {

	static final int ROUTES = 1000;

	@Override
	public Object answer(RunningApplication application, String question) {
		if (question.equals("forget")) {
			long before = liveBytes();
			application.engine().router().traffic().stop();
			return before - liveBytes();
		}
		MqttRouteRegistry routes = application.bean(MqttRouteRegistry.class);
		CompletableFuture
			.allOf(IntStream.range(0, ROUTES)
				.mapToObj((number) -> routes.register(MqttRouteDefinition.builder("site" + number)
					.topic("sites/" + number + "/#")
					.handler(MqttDelivery::topic)
					.build()))
				.toArray(CompletableFuture[]::new))
			.join();
		return "done";
	}

	private static long liveBytes() {
		System.gc();
		return ManagementFactory.getMemoryPoolMXBeans()
			.stream()
			.filter((pool) -> pool.getType() == MemoryType.HEAP)
			.mapToLong((pool) -> pool.getCollectionUsage().getUsed())
			.sum();
	}

}
