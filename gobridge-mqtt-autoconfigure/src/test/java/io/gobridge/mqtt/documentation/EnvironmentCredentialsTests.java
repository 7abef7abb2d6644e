package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.util.Map;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the credentials provider on the page "Security" that reads Spring's
 * {@code Environment}.
 */
class EnvironmentCredentialsTests {

	private static final Path SOURCE = Path
		.of("src/test/java/io/gobridge/mqtt/documentation/EnvironmentCredentialsTests.java");

	@Test
	void thePageShowsTheProviderThatIsTested() {
		assertThat(Snippet.of("java"))
			.filteredOn((snippet) -> snippet.page().endsWith("security.md") && snippet.text().contains("Environment "))
			.singleElement()
			.satisfies((snippet) -> assertThat(Snippet.read(SOURCE)).containsIgnoringWhitespaces(snippet.text()));
	}

	@Test
	@EnabledIfMosquitto
	void theNextConnectionUsesTheRefreshedPassword(@TempDir Path store) {
		try (MosquittoBroker broker = MosquittoBroker.builder().user("meter", "first").start()) {
			TestApplication.runner()
				.withUserConfiguration(Credentials.class)
				.withInitializer((context) -> context.getEnvironment().getPropertySources().addLast(secrets("first")))
				.withPropertyValues("spring.application.name=refresh", "gobridge.mqtt.store.path=" + store,
						"gobridge.mqtt.url=mqtt://127.0.0.1:" + broker.port(), "gobridge.mqtt.username=meter")
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					awaitActive(session);
					// Spring Cloud's refresh replaces a property source in the same way.
					context.getEnvironment().getPropertySources().replace("secrets", secrets("second"));
					broker.changePassword("meter", "second");
					await().until(() -> session.snapshot().reconnects() > 0 && session.state() == SessionState.ACTIVE);
					assertThat(session.snapshot().sessionsLost()).isZero();
				});
		}
	}

	private static PropertySource<?> secrets(String password) {
		return new MapPropertySource("secrets", Map.of("gobridge.mqtt.password", password));
	}

	@Configuration(proxyBeanMethods = false)
	static class Credentials {

		@Bean
		MqttCredentialsProvider mqttCredentials(Environment environment) {
			return () -> new MqttCredentials(environment.getProperty("gobridge.mqtt.username"),
					environment.getProperty("gobridge.mqtt.password"));
		}

	}

}
