package io.gobridge.mqtt.application.memory;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.context.ApplicationContext;

/**
 * The child process of {@link RecordingMemoryTests}. It registers many routes and prints
 * its port. On each line of input, it clears the record of recent messages and topics,
 * and prints how many bytes of heap that has freed.
 */
@EnableAutoConfiguration(
		exclude = { DataSourceAutoConfiguration.class, TomcatReactiveWebServerAutoConfiguration.class })
class RecordingApplication {

	static final int ROUTES = 1000;

	public static void main(String... arguments) {
		PrintStream reports = System.out;
		System.setOut(System.err);
		ApplicationContext context = new SpringApplicationBuilder(RecordingApplication.class)
			.web(WebApplicationType.SERVLET)
			.run(arguments);
		MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
		CompletableFuture
			.allOf(IntStream.range(0, ROUTES)
				.mapToObj((number) -> routes.register(MqttRouteDefinition.builder("site" + number)
					.topic("sites/" + number + "/#")
					.handler(MqttDelivery::topic)
					.build()))
				.toArray(CompletableFuture[]::new))
			.join();
		reports.println(context.getEnvironment().getRequiredProperty("local.server.port"));
		new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach((line) -> {
			long before = liveBytes();
			context.getBean(SessionEngines.class).get("default").router().traffic().stop();
			reports.println(before - liveBytes());
		});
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
