package io.gobridge.mqtt.docker.compose;

import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.lifecycle.DockerComposeServicesReadyEvent;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MqttDockerComposeConnectionDetailsFactory} without Docker: services
 * that nobody runs are told to Boot's own listener.
 */
class MqttDockerComposeConnectionDetailsFactoryTests {

	private final ApplicationContextRunner contextRunner = TestApplication.runner()
		.withPropertyValues("gobridge.mqtt.client-id=app", "gobridge.mqtt.auto-startup=false",
				"gobridge.mqtt.url=mqtt://production.invalid");

	@ParameterizedTest
	@ValueSource(strings = { "eclipse-mosquitto:2.0", "emqx:5.8", "emqx/emqx:5.8", "hivemq/hivemq-ce:2025.5",
			"hivemq/hivemq4" })
	void knowsBrokersByTheirImage(String image) {
		assertConnects(new Service(image, Map.of()), "mqtt://127.0.0.1:41883");
	}

	@Test
	void knowsOthersByTheirLabel() {
		assertConnects(
				new Service("registry.invalid/ours:1", Map.of("org.springframework.boot.service-connection", "mqtt")),
				"mqtt://127.0.0.1:41883");
	}

	@Test
	void leavesOtherServicesAlone() {
		assertConnects(new Service("nginx:1", Map.of()), "mqtt://production.invalid");
	}

	@Test
	void eachSessionFindsTheServiceThatHasItsName() {
		this.contextRunner
			.withPropertyValues("spring.application.name=app",
					"gobridge.mqtt.sessions.plant.url=mqtt://production.invalid")
			.withInitializer((context) -> running(context, new Service("cloud", "emqx/emqx", "10.0.0.1", Map.of()),
					new Service("plant", "eclipse-mosquitto", "10.0.0.2", Map.of())))
			.run((context) -> {
				assertThat(context.getBean("mqttSession", ManagedSession.class).settings().addresses())
					.containsExactly("mqtt://10.0.0.1:41883");
				assertThat(context.getBean("plantMqttSession", ManagedSession.class).settings().addresses())
					.containsExactly("mqtt://10.0.0.2:41883");
			});
	}

	private void assertConnects(RunningService service, String address) {
		this.contextRunner.withInitializer((context) -> running(context, service))
			.run((context) -> assertThat(context.getBean(ManagedSession.class).settings().addresses())
				.containsExactly(address));
	}

	@SuppressWarnings({ "rawtypes", "unchecked" })
	static void running(ConfigurableApplicationContext context, RunningService... services) {
		try {
			DockerComposeServicesReadyEvent event = BeanUtils.instantiateClass(
					DockerComposeServicesReadyEvent.class.getDeclaredConstructor(ApplicationContext.class, List.class),
					context, List.of(services));
			List<ApplicationListener> listeners = SpringFactoriesLoader.forDefaultResourceLocation()
				.load(ApplicationListener.class)
				.stream()
				.filter((listener) -> ResolvableType.forClass(ApplicationListener.class, listener.getClass())
					.resolveGeneric() == DockerComposeServicesReadyEvent.class)
				.toList();
			assertThat(listeners).isNotEmpty();
			listeners.forEach((listener) -> listener.onApplicationEvent(event));
		}
		catch (NoSuchMethodException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** A service that publishes the port 1883 as {@code port}. */
	record Service(String name, String imageName, String host, int port,
			Map<String, String> labels) implements RunningService {

		Service(String name, String imageName, String host, Map<String, String> labels) {
			this(name, imageName, host, 41883, labels);
		}

		Service(String imageName, Map<String, String> labels) {
			this("broker", imageName, "127.0.0.1", labels);
		}

		@Override
		public ImageReference image() {
			return ImageReference.of(this.imageName);
		}

		@Override
		public ConnectionPorts ports() {
			return new ConnectionPorts() {

				@Override
				@SuppressWarnings("removal")
				public int get(int containerPort) {
					return getTcp(containerPort);
				}

				@Override
				public int get(int containerPort, @Nullable String protocol) {
					Assert.state(containerPort == 1883, "No host port mapping found");
					return Service.this.port;
				}

				@Override
				public List<Integer> getAll() {
					return List.of(Service.this.port);
				}

				@Override
				public List<Integer> getAll(@Nullable String protocol) {
					return List.of();
				}

			};
		}

		@Override
		public Map<String, String> env() {
			return Map.of();
		}

	}

}
