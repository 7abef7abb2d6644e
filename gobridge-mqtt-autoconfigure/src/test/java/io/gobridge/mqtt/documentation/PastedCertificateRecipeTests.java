package io.gobridge.mqtt.documentation;

import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/**
 * Runs the manual's code for a connection test, and for a CA certificate that a user
 * pastes.
 */
@EnabledIfMosquitto
@Tag("slow")
class PastedCertificateRecipeTests {

	private static final String PAGE = "provided-sessions.md";

	private static final String UNTRUSTED = "The broker's certificate is not signed by a trusted authority.";

	/** The pasted text of each site, by the name of its session. */
	private final Map<String, String> rows = new ConcurrentHashMap<>();

	private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

	private final DataSource database = DatabaseKind.H2.create();

	@TempDir
	private Path folder;

	private Class<?> authorities;

	private Class<?> button;

	private String url;

	@AfterEach
	void stop() {
		this.instances.forEach(ConfigurableApplicationContext::close);
		this.instances.clear();
	}

	@ParameterizedTest
	@CsvSource({ "resilient,5", "resilient,3.1.1", "replicated,5", "replicated,3.1.1" })
	void aPastedCertificateIsTestedSavedAndReplacedAndOutlivesARestart(String preset, String protocol)
			throws Exception {
		TestCertificates certificates = TestCertificates.in(Files.createDirectory(this.folder.resolve("right")));
		String right = Files.readString(certificates.authority());
		String wrong = Files
			.readString(TestCertificates.in(Files.createDirectory(this.folder.resolve("wrong"))).authority());
		try (URLClassLoader classes = Recipe.compile(this.folder, Recipe.block(PAGE, "java", "class Authorities"),
				"class Button {" + Recipe.block(PAGE, "java", "testConnection") + "}");
				MosquittoBroker broker = MosquittoBroker.builder()
					.tlsListener(certificates.issue("broker", "localhost"))
					.start()) {
			this.authorities = classes.loadClass(Recipe.PACKAGE + ".Authorities");
			this.button = classes.loadClass(Recipe.PACKAGE + ".Button");
			this.url = "mqtts://localhost:" + broker.tlsPort();
			start(preset, protocol);
			assertThat(test(right)).isEqualTo("Connected");
			assertThat(test(" " + right.replace("\n", "\r\n"))).isEqualTo("Connected");
			assertThat(List.of(test(wrong), test(""), test(null)))
				.allSatisfy((text) -> assertThat(text).isEqualTo(UNTRUSTED));
			assertThat(List.of(test("garbage"), test(certificates.authority().toUri().toString())))
				.allMatch((text) -> text.startsWith("Missing certificates"));
			assertThat(test(right.replaceFirst("\n.{64}", ""))).startsWith("Error reading certificate");

			this.rows.putAll(Map.of("north", right, "south", wrong, "west", "garbage"));
			awaitConnected("north");
			await().atMost(Duration.ofSeconds(60))
				.untilAsserted(() -> assertThat(snapshots("south"))
					.allSatisfy((snapshot) -> assertThat(snapshot.lastError()).isEqualTo(UNTRUSTED)));
			this.rows.put("south", right);
			awaitConnected("south");

			stop();
			start(preset, protocol);
			awaitConnected("north");
			awaitConnected("south");
			assertThatIllegalArgumentException().isThrownBy(() -> snapshots("west"))
				.withMessageContaining("is refused");
			stop();
		}
	}

	private void start(String preset, String protocol) {
		for (int i = preset.equals("replicated") ? 2 : 1; i > 0; i--) {
			this.instances.add(TestApplication.of(Application.class).beans((context) -> {
				context.registerBean(this.authorities);
				context.registerBean(this.button);
				context.registerBean(DataSource.class, () -> this.database);
				context.registerBean(MqttTopologyProvider.class, () -> (topology) -> this.rows
					.forEach((name, pem) -> topology.session(name, keys(context, pem))));
			})
				.properties("spring.application.name=sites", "gobridge.mqtt.preset=" + preset,
						"gobridge.mqtt.session.protocol=" + protocol,
						"gobridge.mqtt.store.path=" + this.folder.resolve("store"))
				.start()
				.context());
		}
	}

	private Consumer<Map<String, Object>> keys(ConfigurableApplicationContext context, String pem) {
		return (keys) -> {
			keys.put("url", this.url);
			keys.put("ssl.bundle", ReflectionTestUtils.invokeMethod(context.getBean(this.authorities), "bundle", pem));
		};
	}

	private String test(String pem) {
		ConfigurableApplicationContext context = this.instances.get(0);
		CompletableFuture<String> result = ReflectionTestUtils.invokeMethod(context.getBean(this.button), "test",
				context.getBean(MqttTopologyManager.class), keys(context, pem));
		return result.join();
	}

	private List<SessionSnapshot> snapshots(String name) {
		return this.instances.stream()
			.map((context) -> context.getBean(MqttTopologyManager.class).session(name).snapshot())
			.toList();
	}

	/** Each instance publishes, which shows that a standby trusts the broker too. */
	private void awaitConnected(String name) {
		this.instances.forEach((context) -> context.getBean(MqttTopologyManager.class).refresh().join());
		await().atMost(Duration.ofSeconds(60))
			.untilAsserted(
					() -> assertThat(snapshots(name)).anyMatch((snapshot) -> snapshot.state() == SessionState.ACTIVE)
						.allMatch((snapshot) -> snapshot.lastError() == null));
		this.instances.forEach(
				(context) -> assertThat(context.getBean(MqttTopologyManager.class).template(name).publish("ping", "1"))
					.succeedsWithin(Duration.ofSeconds(30)));
	}

	@ImportAutoConfiguration({ SslAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class,
			MqttJdbcAutoConfiguration.class })
	static class Application {

	}

}
