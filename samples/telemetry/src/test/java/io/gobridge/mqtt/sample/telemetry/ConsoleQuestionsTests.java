package io.gobridge.mqtt.sample.telemetry;

import java.net.ConnectException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.test.EmbeddedHiveMq;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.openqa.selenium.chrome.ChromeDriver;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.CannotGetJdbcConnectionException;

import static io.gobridge.mqtt.sample.telemetry.ConsolePage.DIALOG;
import static io.gobridge.mqtt.sample.telemetry.ConsolePage.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the web console alone answers an operator's everyday questions. The tests
 * share an application, and each has its own topics.
 */
@EnabledIfChromium
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("promise")
class ConsoleQuestionsTests {

	/**
	 * HTML that the console must show as text. It is also valid as a level of an MQTT
	 * topic.
	 */
	private static final String MARKUP = "<img src=x onerror=\"document.title='run'\"><b>&amp;'";

	private final EmbeddedHiveMq broker = new EmbeddedHiveMq();

	private final ConfigurableApplicationContext application;

	private final MqttRouteRegistry registry;

	private final ChromeDriver browser = Chromium.open();

	private final ConsolePage page = new ConsolePage(this.browser);

	ConsoleQuestionsTests() {
		this.broker.start();
		this.application = DrillApplication.start(this.broker.url(), "drill.sensors=true");
		this.registry = this.application.getBean(MqttRouteRegistry.class);
	}

	@AfterEach
	void signOut() {
		List<String> errors = this.page.errors();
		this.browser.get("about:blank");
		this.browser.executeCdpCommand("Network.clearBrowserCookies", Map.of());
		this.browser.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
		assertThat(errors).as("script errors and violations of the policy").isEmpty();
	}

	@AfterAll
	void close() {
		this.browser.quit();
		this.application.close();
		this.broker.close();
	}

	@Test
	void showsWhichOfAThousandDevicesIsSilent() {
		this.registry.register(DrillApplication.idleRoute("doors", "doors/+")).join();
		publish(IntStream.range(0, 1000).mapToObj((door) -> "doors/" + door), "open");
		awaitSettled("doors", 1000);
		publish(IntStream.range(0, 1000).filter((door) -> door != 617).mapToObj((door) -> "doors/" + door), "shut");
		awaitSettled("doors", 1999);
		open("operator");

		this.page.awaitRow("#routes", "doors", " ago");
		this.page.pressInRow("#routes", "doors", "Open");
		this.page.showTab("Topics");
		this.page.awaitText(DIALOG, "1–20 of 1,000 since");
		assertThat(this.page.rows(DIALOG).get(0)).startsWith("doors/617 ").endsWith(" 1 Show");
		assertThat(this.page.rows(DIALOG).subList(1, 20)).allMatch((row) -> row.endsWith(" 2 Show"));
		this.page.press("Next");
		this.page.awaitText(DIALOG, "21–40 of 1,000");
		this.page.press("Previous");

		this.page.pressInRow(DIALOG, "doors/617", "Show");
		this.page.awaitText(DIALOG, "No recent messages matching doors/617");
		publish(Stream.of("doors/617"), "back again");
		this.page.awaitRow(DIALOG, "doors/617 Handled back again 1 10 B");
		this.page.fill(DIALOG + " input", "doors/#/open\n");
		this.page.awaitText(DIALOG + " [role=alert]", "is invalid");
	}

	@Test
	void theSilenceOfATopicGrowsUntilItSendsAgain() {
		this.registry.register(DrillApplication.idleRoute("wells", "wells/+")).join();
		publish(Stream.of("wells/1"), "dry");
		awaitSettled("wells", 1);
		open("reader");
		this.page.pressInRow("#routes", "wells", "Open");
		this.page.showTab("Topics");
		String silence = DIALOG + " td[data-label='Silent for']";
		String first = await().until(() -> this.page.text(silence), (text) -> text.endsWith(" s"));
		await().until(() -> !this.page.text(silence).equals(first));
		publish(Stream.of("wells/1"), "full");
		this.page.awaitRow(DIALOG, "wells/1", " 2 Show");
	}

	@Test
	void aListShowsTheWholeRemedyOfAConversion() {
		publish(Stream.of("meters/north/reading"), "{\"id\": 1}");
		open("operator");
		this.page.pressInRow("#causes", "Conversion failed", "Open");
		this.page.awaitRow(DIALOG, "meters/north/reading");
		assertThat(this.page.text(DIALOG + " td.excerpt")).contains(
				"a required value is missing or null. Declare Double",
				"instead of double, or read it as 0 with spring.jackson.deserialization.fail-on-null-for-primitives=false")
			.doesNotContain("…");
	}

	@Test
	void aTopicWrapsBetweenItsWords() {
		String topic = "reports/" + "manufacturing/refrigeration/".repeat(3) + "temperature_".repeat(5);
		publish(Stream.of(topic), "<unprintable>");
		open("operator");
		this.page.pressInRow("#causes", "reports 1", "Open");
		this.page.awaitRow(DIALOG, topic);
		for (int width : List.of(1280, 360)) {
			this.page.resize(width);
			assertThat(this.page.brokenWords(DIALOG + " td.name code")).isEmpty();
		}
	}

	@Test
	void showsWhyAMessageReachesNoHandler() {
		open("reader");
		this.page.press("#routes .heading", "", "Test a topic");
		test("/sensors/roof/temperature", "The topic matches no route");
		assertThat(this.page.texts(DIALOG + " li").get(0)).startsWith("temperatures sensors/+/temperature")
			.contains("slash");
		test("sensors/roof/temperature", "The topic matches 1 route", "temperatures", "Running Subscription active");
		test("sensors/+/temperature", "wildcard");
		assertThat(this.page.texts(DIALOG + " li")).isEmpty();
		test(MARKUP, "The topic matches no route", MARKUP);
		this.page.assertTextOnlyWithinTheScreen();
	}

	@Test
	void showsWhichLineFailedAndForWhichDevice() {
		publish(Stream.of("cellar", "attic", "cellar", "cellar", "attic", "garage")
			.map((site) -> "sensors/" + site + "/temperature"), "raw 512");
		awaitSettled("temperatures", 6);
		DrillSensors sensors = this.application.getBean(DrillSensors.class);
		open("operator");

		this.page.pressInRow("#causes", "temperatures 6", "Open");
		this.page.pressInRow(DIALOG, "sensors/cellar", "Open");
		this.page.awaitText(DIALOG, "Caused by IllegalArgumentException: No calibration for raw 512");
		assertThat(this.page.text(DIALOG + " details[open] pre").split(" ")[0])
			.endsWith("DrillSensors.check(DrillSensors.java:" + sensors.failingLine() + ")");
		this.page.closeDialog();
		this.page.awaitDialogs(1);

		this.page.showTab("Topics");
		await()
			.untilAsserted(() -> assertThat(this.page.rows(DIALOG)).containsExactly("sensors/cellar/temperature 3 Show",
					"sensors/attic/temperature 2 Show", "sensors/garage/temperature 1 Show"));
		sensors.calibrate("cellar");
		this.page.pressInRow(DIALOG, "cellar", "Show");
		this.page.awaitText(DIALOG, "1–3 of 3 matching sensors/cellar/temperature");
		this.page.press("Redrive all");
		this.page.press("Redrive 3");
		this.page.awaitText("#run", "sensors/cellar/temperature", "3 of 3 done", "completed");

		this.page.pressInRow("#causes", "temperatures 3", "Open");
		this.page.fill(DIALOG + " input", "+/attic/#\n");
		this.page.awaitText(DIALOG, "1–2 of 2 matching");
		this.page.press("Delete all");
		this.page.press("Delete 2");
		this.page.pressInRow("#causes", "temperatures 1", "Open");
		await().untilAsserted(() -> assertThat(this.page.rows(DIALOG)).singleElement().asString().contains("garage"));
	}

	@Test
	void aReaderSeesNoPayloadOrExceptionText() {
		failOn("vault", "vault/+", (delivery) -> {
			throw new IllegalStateException("outer secret", new IllegalArgumentException("inner secret"));
		});
		publish(Stream.of("vault/1"), "secret");
		awaitSettled("vault", 1);
		open("reader");

		this.page.pressInRow("#routes", "vault", "Open");
		this.page.showTab("Recent messages");
		this.page.pressInRow(DIALOG, "vault/1 Dead letter", "Open");
		this.page.awaitText(DIALOG, "The payload is masked", "OPERATOR");
		assertThat(this.browser.getPageSource()).doesNotContain("secret");
		this.browser.navigate().refresh();
		this.page.pressInRow("#causes", "vault", "Open");
		this.page.pressInRow(DIALOG, "vault/1", "Open");
		this.page.awaitText(DIALOG, "Caused by IllegalArgumentException");
		assertThat(this.browser.getPageSource()).doesNotContain("secret");
		assertThat(this.page.text("dialog footer")).doesNotContain("Redrive", "Delete");
	}

	@Test
	void markupStaysTextOnAPhoneAlsoForAnIdThatFitsNoPath() {
		this.browser.executeCdpCommand("Emulation.setDeviceMetricsOverride",
				Map.of("width", 360, "height", 740, "deviceScaleFactor", 1, "mobile", false));
		failOn("odd/one", "odd/#", (delivery) -> {
			RuntimeException failure = new IllegalStateException(MARKUP);
			failure.setStackTrace(new StackTraceElement[] { new StackTraceElement("Odd", MARKUP, "Odd.java", 7) });
			throw new IllegalStateException("Wrapped", failure);
		});
		String topic = "odd/" + MARKUP + "x".repeat(80);
		publish(Stream.of(topic), MARKUP);
		awaitSettled("odd/one", 1);
		open("operator");

		this.page.pressInRow("#routes", "odd/one", "Pause");
		this.page.awaitRow("#routes", "odd/one", "Paused");
		this.page.pressInRow("#routes", "odd/one", "Open");
		this.page.awaitText(DIALOG, "No messages");
		this.page.showTab("Topics");
		this.page.awaitRow(DIALOG, topic);
		this.page.assertTextOnlyWithinTheScreen();
		this.page.pressInRow(DIALOG, topic, "Show");
		this.page.awaitRow(DIALOG, topic + " Dead letter " + MARKUP);
		this.page.assertTextOnlyWithinTheScreen();
		this.page.closeDialog();

		this.page.pressInRow("#causes", "odd/one", "Open");
		this.page.showTab("Topics");
		this.page.pressInRow(DIALOG, topic, "Show");
		this.page.pressInRow(DIALOG, topic, "Open");
		this.page.awaitText(DIALOG + " details", ": " + MARKUP, "Odd." + MARKUP + "(Odd.java:7)");
		this.page.assertTextOnlyWithinTheScreen();
	}

	@Test
	void showsWhichHostIsDown() {
		AtomicBoolean down = new AtomicBoolean(true);
		failOn("invoices", "invoices/+", (delivery) -> {
			if (down.get()) {
				SQLException refused = new SQLException(
						"Connection to billing.example.org:5432 refused. Check that the hostname and "
								+ "port are correct and that the postmaster is accepting TCP/IP connections.",
						"08001", new ConnectException("Connection refused"));
				throw new CannotGetJdbcConnectionException("Failed to obtain JDBC Connection",
						new SQLException("HikariPool-1 - Connection is not available, request timed out after 30000ms "
								+ "(total=0, active=0, idle=0, waiting=0)", "08001", refused));
			}
		});
		publish(Stream.of("invoices/1"), "{}");
		open("operator");
		this.page.awaitText(".problem",
				"is unavailable: CannotGetJdbcConnectionException: Failed to obtain JDBC Connection",
				"Connection to billing.example.org:5432 refused … Connection refused.");
		this.page.press(".problem", "Outage", "Show more");
		this.page.awaitText(".problem", "accepting TCP/IP connections; Connection refused.");
		down.set(false);
	}

	@Test
	void countsAllRoutesThatWaitForOneOutage() {
		AtomicBoolean down = new AtomicBoolean(true);
		for (int number = 0; number < 25; number++) {
			failOn("panel-" + number, "panels/+", (delivery) -> {
				if (down.get()) {
					throw new CannotGetJdbcConnectionException("Failed to obtain JDBC Connection",
							new SQLException("Connection refused", "08001"));
				}
			});
		}
		publish(Stream.of("panels/1"), "{}");
		open("operator");
		this.page.awaitText(".problem", "And 24 more");
		down.set(false);
		for (int number = 0; number < 25; number++) {
			awaitSettled("panel-" + number, 1);
			this.registry.unregister("panel-" + number).join();
		}
	}

	@Test
	void aReloadTakesAllStaticFilesFromTheBrowsersCache() {
		open("reader");
		this.page.awaitRow("#routes", "readings");
		this.browser.navigate().refresh();
		this.page.awaitRow("#routes", "readings");
		List<?> transferred = (List<?>) this.page.evaluate("""
				return performance.getEntriesByType("resource").filter(({ name }) => /\\.(js|css|svg)$/.test(name))
					.map(({ transferSize }) => transferSize)""");
		assertThat(transferred).hasSizeGreaterThan(30).allMatch(Long.valueOf(0)::equals);
	}

	private void test(String topic, String... answer) {
		this.page.fill(DIALOG + " input", topic);
		this.page.press("Test");
		this.page.awaitText(DIALOG, answer);
	}

	private void failOn(String route, String topicFilter, Consumer<MqttDelivery> handler) {
		this.registry.register(MqttRouteDefinition.builder(route).topic(topicFilter).handler(handler::accept).build())
			.join();
	}

	private void publish(Stream<String> topics, String payload) {
		MqttTemplate template = this.application.getBean(MqttTemplate.class);
		topics.map((topic) -> template.publish(topic, payload)).forEach(CompletableFuture::join);
	}

	private void awaitSettled(String id, long messages) {
		await().until(() -> this.registry.routes()
			.stream()
			.anyMatch((route) -> route.id().equals(id) && route.handled() + route.failed() == messages));
	}

	private void open(String user) {
		this.browser.get(this.application.getEnvironment()
			.resolvePlaceholders("http://127.0.0.1:${local.server.port}/actuator/mqttconsole"));
		this.page.signIn(user);
	}

}
