package io.gobridge.mqtt.sample.telemetry;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.test.EmbeddedHiveMq;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.chrome.ChromeDriver;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

/**
 * Tests the web console of an application whose topology provider adds and removes
 * sessions.
 */
@EnabledIfChromium
@Tag("slow")
class ConsoleSessionsTests {

	private final ChromeDriver browser = Chromium.open();

	private final ConsolePage page = new ConsolePage(this.browser);

	private final Map<String, String> sites = new ConcurrentHashMap<>();

	private volatile boolean failing;

	@TempDir
	Path directory;

	@AfterEach
	void close() {
		this.browser.quit();
	}

	@Test
	void theBrokenSessionComesFirstAndAnyOtherCanBeSearched() throws Exception {
		try (EmbeddedHiveMq broker = new EmbeddedHiveMq();
				ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
				ConfigurableApplicationContext application = start()) {
			broker.start();
			IntStream.rangeClosed(1, 12).forEach((id) -> this.sites.put("site-" + id, broker.url()));
			this.sites.put("site-9", "mqtt://127.0.0.1:" + silent.getLocalPort());
			open(application);

			this.page.awaitText("#session-tally", "11 active");
			assertThat(this.page.texts(".session h3")).containsExactly("site-9", "site-1", "site-2", "site-3",
					"site-4");
			assertThat(this.page.rows("#routes").get(0)).contains("site-9", "Offline");
			this.page.fill("#session-search", "site-12");
			assertThat(this.page.texts(".session h3")).containsExactly("site-12");

			this.sites.keySet().removeAll(Set.of("site-9", "site-12"));
			this.sites.put("<img src=x>", broker.url());
			this.page.awaitText("#sessions", "No sessions match");
			this.page.awaitText("#verdict", "Active · Application degraded");
			this.page.fill("#session-search", "refused");
			this.page.awaitText("#sessions", "Refused session", "<img src=x>");
			assertThat(this.page.count(".problem")).isOne();
			this.page.assertTextOnlyWithinTheScreen();
			assertThat(this.page.errors()).isEmpty();
		}
	}

	@Test
	void aFailingProviderIsShownWithoutAnySession() {
		this.failing = true;
		try (ConfigurableApplicationContext application = start()) {
			open(application);
			this.page.awaitText("#verdict", "Degraded");
			this.page.awaitText("#sessions", "IllegalStateException", "The providers have not answered yet");

			this.failing = false;
			this.page.awaitText("#sessions", "No sessions. The providers answered");
			this.page.awaitText("#total-letters", "none stored");
			assertThat(this.page.count(".problem")).isZero();
			assertThat(this.page.errors()).isEmpty();
		}
	}

	@Test
	void withReplicasARefusedLoginIsOneProblemThatSaysSoFirst() throws Exception {
		try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
			new Thread(() -> refuseEveryLogin(broker)).start();
			this.sites.put("north", "mqtt://127.0.0.1:" + broker.getLocalPort());
			try (ConfigurableApplicationContext application = start(WithDatabase.class, "replicated")) {
				open(application);
				// The problem is the same before and after the replica has given up the
				// lead. The reason code already shows while the inbox opens, when nobody
				// leads.
				for (String text : List.of("Its user reads", "A replica takes the lead")) {
					this.page.awaitText("#sessions", text);
					assertThat(this.page.texts(".problem")).singleElement(STRING)
						.containsPattern("^Not connected[^.:]*Its user reads .The broker refused the login")
						.contains("0x87")
						.doesNotContain("own-connection");
					assertThat(this.page.text("#verdict")).isEqualTo("Not connected");
				}
				assertThat(this.page.errors()).isEmpty();
			}
		}
	}

	private static void refuseEveryLogin(ServerSocket broker) {
		while (!broker.isClosed()) {
			try (Socket client = broker.accept()) {
				client.getInputStream().read();
				// A CONNACK of MQTT 5 with the reason "Not authorized".
				client.getOutputStream().write(new byte[] { 0x20, 3, 0, (byte) 0x87, 0 });
				client.getInputStream().readAllBytes();
			}
			catch (IOException ex) {
				// The client has left, or the test is over.
			}
		}
	}

	@Test
	void theOverviewCountsStoredRetries() throws Exception {
		try (EmbeddedHiveMq broker = new EmbeddedHiveMq()) {
			broker.start();
			this.sites.put("north", broker.url());
			try (ConfigurableApplicationContext application = start()) {
				open(application);
				this.page.awaitText("#verdict", "Active");
				this.page.awaitText("#total-backlog", "nothing waits");
				assertThat(this.page.text("#sessions")).doesNotContain("Stored retries");
				application.getBean(MqttTopologyManager.class).template("north").publish("north/later", "1").join();
				this.page.awaitText(".facts", "Stored retries 1");
				this.page.awaitText("#total-backlog", "plus 1 stored retry");
				assertThat(this.page.text("#total-backlog")).doesNotContain("nothing waits");
			}
		}
	}

	private ConfigurableApplicationContext start() {
		return start(Application.class, "resilient");
	}

	private ConfigurableApplicationContext start(Class<?> source, String preset) {
		return new SpringApplicationBuilder(source)
			.initializers((GenericApplicationContext beans) -> beans.registerBean(MqttTopologyProvider.class,
					() -> this::provide))
			.run("--spring.config.name=drill", "--gobridge.mqtt.preset=" + preset,
					"--gobridge.mqtt.jdbc.initialize-schema=always",
					"--gobridge.mqtt.route.retry-later.initial-interval=1h",
					"--gobridge.mqtt.store.path=" + this.directory, "--gobridge.mqtt.topology.refresh-interval=1s");
	}

	private void open(ConfigurableApplicationContext application) {
		this.browser.get("http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port")
				+ "/actuator/mqttconsole");
	}

	private void provide(MqttTopology topology) {
		Assert.state(!this.failing, "The table is away");
		this.sites.forEach((site, url) -> {
			topology.session(site, (keys) -> keys.put("url", url));
			topology.route("readings-" + site,
					(route) -> route.session(site)
						.topic(site + "/#")
						.onFailure(OnFailure.RETRY_LATER)
						.handler((delivery) -> Assert.state(!delivery.topic().endsWith("/later"), "Not yet")));
		});
	}

	@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
	static class Application {

	}

	@EnableAutoConfiguration
	@Import(EmbeddedDatabaseConfiguration.class)
	static class WithDatabase {

	}

}
