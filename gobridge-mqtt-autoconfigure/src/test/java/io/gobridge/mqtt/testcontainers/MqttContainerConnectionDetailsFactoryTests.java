package io.gobridge.mqtt.testcontainers;

import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.hivemq.HiveMQContainer;
import org.testcontainers.utility.DockerImageName;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.context.ImportTestcontainers;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MqttContainerConnectionDetailsFactory} without Docker: the containers
 * do not start, and say where they would be.
 */
class MqttContainerConnectionDetailsFactoryTests {

	private final ApplicationContextRunner contextRunner = TestApplication
		.runner(ServiceConnectionAutoConfiguration.class)
		.withPropertyValues("spring.application.name=app", "gobridge.mqtt.auto-startup=false",
				"gobridge.mqtt.url=mqtt://production.invalid");

	@ParameterizedTest
	@ValueSource(strings = { "eclipse-mosquitto:2.0", "docker.io/eclipse-mosquitto", "emqx:5.8", "emqx/emqx:5.8",
			"hivemq/hivemq-ce:2025.5", "hivemq/hivemq4" })
	void knowsBrokersByTheirImage(String image) {
		Containers.broker = new NotStarting(image);
		this.contextRunner.withUserConfiguration(ByImage.class)
			.run((context) -> assertThat(context.getBean(ManagedSession.class).settings().addresses())
				.containsExactly("mqtt://docker:41883"));
	}

	@Test
	void takesAnyImageThatIsCalledMqtt() {
		this.contextRunner.withUserConfiguration(ByName.class)
			.run((context) -> assertThat(context.getBean(ManagedSession.class).settings().addresses())
				.containsExactly("mqtt://docker:41883"));
	}

	@Test
	void takesAHiveMqContainerOfAnyImage() {
		this.contextRunner.withUserConfiguration(ByType.class)
			.run((context) -> assertThat(context.getBean(ManagedSession.class).settings().addresses())
				.containsExactly("mqtt://docker:41883"));
	}

	@Configuration(proxyBeanMethods = false)
	@ImportTestcontainers(Containers.class)
	static class ByImage {

	}

	static final class Containers {

		@ServiceConnection
		static @Nullable GenericContainer<?> broker;

	}

	@Configuration(proxyBeanMethods = false)
	static class ByName {

		@Bean
		@ServiceConnection("mqtt")
		GenericContainer<?> broker() {
			return new NotStarting("registry.invalid/ours:1");
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class ByType {

		@Bean
		@ServiceConnection
		HiveMQContainer broker() {
			return new HiveMQContainer(
					DockerImageName.parse("registry.invalid/ours").asCompatibleSubstituteFor("hivemq/hivemq-ce")) {

				@Override
				public void start() {
				}

				@Override
				public String getHost() {
					return "docker";
				}

				@Override
				public Integer getMappedPort(int originalPort) {
					return originalPort + 40000;
				}

			};
		}

	}

	static final class NotStarting extends GenericContainer<NotStarting> {

		private final String image;

		NotStarting(String image) {
			super(DockerImageName.parse(image));
			this.image = image;
		}

		@Override
		public String getDockerImageName() {
			return this.image;
		}

		@Override
		public void start() {
		}

		@Override
		public String getHost() {
			return "docker";
		}

		@Override
		public Integer getMappedPort(int originalPort) {
			return originalPort + 40000;
		}

	}

}
