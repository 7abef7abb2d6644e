package io.gobridge.mqtt.sample.telemetry;

import java.util.List;

import io.gobridge.mqtt.test.EmbeddedHiveMq;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.chrome.ChromeDriver;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests the page on which customers test, add and erase their brokers. */
@EnabledIfChromium
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "sample.customers=true")
@DirtiesContext
@Tag("slow")
class CustomersPageTests {

	private static final String PASSWORD = "hunter2";

	private final ChromeDriver browser = Chromium.open();

	private final ConsolePage page = new ConsolePage(this.browser);

	@LocalServerPort
	private int port;

	@BeforeEach
	void open() {
		this.browser.get("http://127.0.0.1:" + this.port + "/customers.html");
		ConsolePage.await().until(() -> !"".equals(valueOf("url")));
	}

	@AfterEach
	void close() {
		this.browser.quit();
	}

	@Test
	void aCustomerIsShownAsTextWithoutThePasswordAndIsThenErased(@Autowired MqttTopologyManager manager) {
		this.page.fill("#name", "<img src=x>");
		this.page.fill("#username", "north");
		this.page.fill("#password", PASSWORD);
		this.page.press("#form", "", "Test the connection");
		this.page.awaitText("#result", "The connection works.");
		assertThat(customers()).isEqualTo("[]");

		this.page.press("#form", "", "Add");
		this.page.awaitRow("main", "<img src=x>", "Connected", "/temperature", "customer-1");
		this.page.resize(360);
		assertThat(this.page.brokenWords("#customers td")).isEmpty();
		this.page.assertTextOnlyWithinTheScreen();
		assertThat(valueOf("password")).isEqualTo("");
		assertThat(customers() + this.browser.getPageSource()).doesNotContain(PASSWORD);
		assertThat(manager.session("customer-1").snapshot().clientId()).isEqualTo("telemetry-customer-1");

		this.page.evaluate("window.confirm = () => true; return true");
		this.page.pressInRow("main", "<img src=x>", "Erase");
		this.page.awaitText("#result", "The customer's data is erased.");
		assertThat(customers()).isEqualTo("[]");
		assertThatIllegalArgumentException().isThrownBy(() -> manager.session("customer-1"));
		assertThat(this.page.errors()).isEmpty();
	}

	@Test
	void aBrokerThatFailsTheTestOrIsNotAllowedIsNotAdded(@Autowired EmbeddedHiveMq broker) {
		this.page.fill("#name", "North");
		for (String url : List.of(broker.url().replace("127.0.0.1", "LOCALHOST"), broker.url() + "/," + broker.url(),
				broker.url().replace("//", "//north:" + PASSWORD + "@"))) {
			this.page.fill("#url", url);
			this.page.press("#form", "", "Add");
			this.page.awaitText("#result", "Enter one address");
		}
		this.page.fill("#url", "ws://127.0.0.1:" + this.port + "/mqtt");
		this.page.press("#form", "", "Add");
		this.page.awaitText("#result", "The server does not offer MQTT over WebSocket at this port and path.");
		assertThat(customers()).isEqualTo("[]");
	}

	@Test
	void aNameOfSpacesIsRefused() {
		this.page.fill("#name", "   ");
		this.page.press("#form", "", "Add");
		this.page.awaitText("#result", "Enter the customer's name.");
		assertThat(customers()).isEqualTo("[]");
	}

	@Test
	void acceptsEachSchemeThatARefusalSuggests(@Autowired EmbeddedHiveMq broker) {
		this.page.fill("#url", broker.url() + "/path");
		this.page.press("#form", "", "Test the connection");
		this.page.awaitText("#result", "with one of the schemes mqtt, tcp, mqtts, ssl, tls, ws and wss");
		this.page.fill("#url", broker.url().replaceFirst("\\w+", "tcp"));
		this.page.press("#form", "", "Test the connection");
		this.page.awaitText("#result", "The connection works.");
		for (String scheme : List.of("ssl", "tls")) {
			this.page.fill("#url", scheme + "://127.0.0.1:" + this.port);
			this.page.press("#form", "", "Test the connection");
			this.page.awaitText("#result", "The TLS handshake failed");
		}
	}

	@Test
	void anOutageIsExplained(@Autowired EmbeddedDatabase database) throws Exception {
		database.stop();
		try {
			this.page.awaitText("#customers-notice", "The database is unavailable");
			this.page.fill("#name", "North");
			this.page.press("#form", "", "Add");
			this.page.awaitText("#result", "The database is unavailable");
		}
		finally {
			database.start();
		}
		ConsolePage.await().ignoreExceptions().until(() -> "[]".equals(customers()));
		ConsolePage.await().until(() -> this.page.texts("#customers-notice").isEmpty());
	}

	@Test
	void aSlowTestDoesNotReplaceALaterResult() {
		this.page.holdAnswers("customers/test");
		this.page.press("#form", "", "Test the connection");
		this.page.fill("#name", "North");
		this.page.fill("#url", "nonsense");
		this.page.press("#form", "", "Add");
		this.page.awaitText("#result", "Enter one address");

		this.page.releaseAnswers();
		ConsolePage.await().until(() -> this.page.count("#test:disabled") == 0);
		assertThat(this.page.text("#result")).contains("Enter one address");
	}

	private Object valueOf(String field) {
		return this.page.evaluate("return document.getElementById(arguments[0]).value", field);
	}

	private String customers() {
		return RestClient.create()
			.get()
			.uri("http://127.0.0.1:" + this.port + "/customers")
			.retrieve()
			.body(String.class);
	}

}
