package io.gobridge.mqtt.autoconfigure;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MapPropertySource;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests credentials and client identifiers that are empty or contain control characters,
 * such as the trailing line feed from a shell command.
 */
@ExtendWith(OutputCaptureExtension.class)
class ConnectTextTests {

	@TempDir
	Path store;

	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void emptyCredentialsAreNoneAndNeedNoTls(String protocol) {
		// The session is never started, so nothing connects to this host.
		application("username=", "password=", "session.protocol=" + protocol, "url=mqtt://broker.invalid")
			.run((context) -> assertThat(provider(context)).isSameAs(MqttCredentialsProvider.NONE));
	}

	@Test
	void oneEmptyValueIsSentWithTheOther() {
		for (MqttCredentials credentials : List.of(new MqttCredentials("meter", ""), new MqttCredentials("", "t"))) {
			application("username=" + credentials.username(), "password=" + credentials.password())
				.run((context) -> assertThat(provider(context).credentials()).isEqualTo(credentials));
		}
	}

	@Test
	void connectionDetailsAndProvidersMayBeEmptyToo() {
		application().withBean(MqttConnectionDetails.class, () -> new Details("", ""))
			.run((context) -> assertThat(provider(context)).isSameAs(MqttCredentialsProvider.NONE));
		application().withBean(MqttCredentialsProvider.class, () -> () -> new MqttCredentials("", ""))
			.run((context) -> assertThat(provider(context).credentials()).isEqualTo(MqttCredentials.NONE));
	}

	@Test
	void whatCannotBeSentFailsTheStartWithKeyAndCharacter() {
		assertRefused(application("username=hush\n"), "gobridge.mqtt.username", "a line feed (U+000A)");
		assertRefused(application("username=hush\r\n"), "gobridge.mqtt.username", "U+000D U+000A");
		assertRefused(application("client-id=hush\n"), "gobridge.mqtt.client-id", "U+000A");
		assertRefused(application("sessions.plant.url=mqtt://127.0.0.1:1", "sessions.plant.username=hu\tsh"),
				"gobridge.mqtt.sessions.plant.username", "a tab (U+0009)");
		assertRefused(application("retired[0].client-id=old", "retired[0].username=hush\n"),
				"gobridge.mqtt.retired[0].username", "U+000A");
		assertRefused(application().withBean(MqttConnectionDetails.class, () -> new Details("hush\n", "hush")),
				"username", "U+000A");
	}

	@Test
	void whatABrokerMayAcceptIsSentWithAWarning(CapturedOutput output) {
		application("session.protocol=3.1.1", "username=hush\n", "password=hush\r\n", "proxy.url=http://127.0.0.1:1",
				"proxy.username=hush\n", "proxy.password=hush\n")
			.run((context) -> assertThat(provider(context).credentials())
				.isEqualTo(new MqttCredentials("hush\n", "hush\r\n")));
		assertThat(output.getAll()).containsOnlyOnce("gobridge.mqtt.username has a line feed")
			.containsOnlyOnce("gobridge.mqtt.password ends in a carriage return and line feed")
			.containsOnlyOnce("gobridge.mqtt.proxy.username ends in a line feed")
			.containsOnlyOnce("gobridge.mqtt.proxy.password ends in a line feed")
			.doesNotContain("hush");
	}

	@Test
	@Tag("slow")
	@EnabledIfMosquitto
	void aProviderIsBlamedOnceAndMayRecover(CapturedOutput output) {
		AtomicReference<MqttCredentials> current = new AtomicReference<>(new MqttCredentials("meter\n", "hush\n"));
		try (MosquittoBroker broker = MosquittoBroker.builder().user("meter", "hush").start()) {
			application("url=mqtt://127.0.0.1:" + broker.port(), "auto-startup=true", "reconnect.initial-delay=20ms",
					"username=unused\n")
				.withBean(MqttCredentialsProvider.class, () -> current::get)
				.run((context) -> {
					await().untilAsserted(() -> assertThat(output).contains("credentials provider"));
					current.set(new MqttCredentials("meter", "hush"));
					awaitActive(context);
				});
		}
		assertThat(output.getAll()).containsOnlyOnce("gobridge.mqtt.username has a line feed")
			.containsOnlyOnce("gobridge.mqtt.password ends in a line feed")
			.doesNotContain("hush");
	}

	private static void assertRefused(ApplicationContextRunner application, String key, String character) {
		application.run((context) -> {
			assertThat(context).getFailure().hasMessageContainingAll(key, character).hasMessageNotContaining("hush");
			assertThat(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()))
				.hasMessageNotContaining("hush");
		});
	}

	/**
	 * Returns a runner with the given properties. Unlike {@code withPropertyValues}, this
	 * method does not trim the values.
	 */
	private ApplicationContextRunner application(String... pairs) {
		Map<String, Object> properties = new HashMap<>(
				Map.of("spring.application.name", "meters", "gobridge.mqtt.url", "mqtt://127.0.0.1:1",
						"gobridge.mqtt.auto-startup", "false", "gobridge.mqtt.store.path", this.store.toString()));
		for (String pair : pairs) {
			String[] parts = pair.split("=", 2);
			properties.put("gobridge.mqtt." + parts[0], parts[1]);
		}
		return TestApplication.runner()
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new MapPropertySource("secrets", properties)));
	}

	private static MqttCredentialsProvider provider(ApplicationContext context) {
		return context.getBean(SessionEngines.class).session("default").settings().credentials();
	}

	private record Details(String getUsername, String getPassword) implements MqttConnectionDetails {

		@Override
		public List<String> getAddresses() {
			return List.of("mqtt://127.0.0.1:1");
		}

	}

}
