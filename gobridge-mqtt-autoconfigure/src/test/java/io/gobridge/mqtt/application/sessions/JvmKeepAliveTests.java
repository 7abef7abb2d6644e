package io.gobridge.mqtt.application.sessions;

import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * What of MQTT keeps a virtual machine alive: threads that are no daemons.
 */
class JvmKeepAliveTests {

	private Set<Thread> before = Set.of();

	@BeforeEach
	void rememberOthers() {
		this.before = threads();
	}

	@Test
	void anApplicationThatConsumesLivesUntilItsContextCloses() {
		lives("gobridge.mqtt.subscriptions[0].filter=a/#");
	}

	@Test
	void aRouteOfARunnerCounts() {
		lives("route=late");
	}

	@Test
	void anApplicationThatOnlyPublishesEndsWithItsMainMethod() {
		try (ConfigurableApplicationContext context = run()) {
			assertThat(context.isActive()).isTrue();
			assertThat(ours()).isEmpty();
		}
	}

	@Test
	void bothCanBeSaidOtherwise() {
		lives("gobridge.mqtt.keep-jvm-alive=always");
		try (ConfigurableApplicationContext context = run("gobridge.mqtt.keep-jvm-alive=never",
				"gobridge.mqtt.subscriptions[0].filter=a/#")) {
			assertThat(context.isActive()).isTrue();
			assertThat(ours()).isEmpty();
		}
	}

	private void lives(String... arguments) {
		try (ConfigurableApplicationContext context = run(arguments)) {
			assertThat(context.isActive()).isTrue();
			assertThat(ours()).hasSize(1);
		}
		await().untilAsserted(() -> assertThat(ours()).isEmpty());
	}

	private static ConfigurableApplicationContext run(String... arguments) {
		return TestApplication.of(Application.class)
			.properties("spring.application.name=alive", "gobridge.mqtt.url=mqtt://127.0.0.1:1",
					"gobridge.mqtt.session.mode=ephemeral")
			.properties(arguments)
			.start()
			.context();
	}

	private Set<Thread> ours() {
		Set<Thread> threads = threads();
		threads.removeAll(this.before);
		return threads;
	}

	private static Set<Thread> threads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> !thread.isDaemon() && thread.getName().startsWith("gobridge-mqtt"))
			.collect(Collectors.toSet());
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
	static class Application {

		@Bean
		ApplicationRunner late(MqttRouteRegistry routes) {
			return (arguments) -> {
				if (arguments.containsOption("route")) {
					routes.register(MqttRouteDefinition.builder("late").topic("a").handler((delivery) -> {
					}).build());
				}
			};
		}

	}

}
