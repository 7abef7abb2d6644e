package io.gobridge.mqtt.sample.telemetry;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.test.EmbeddedHiveMq;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.openqa.selenium.chrome.ChromeDriver;

import org.springframework.context.ConfigurableApplicationContext;

import static io.gobridge.mqtt.sample.telemetry.ConsolePage.DIALOG;
import static io.gobridge.mqtt.sample.telemetry.ConsolePage.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the web console while a handler fails for all devices, so that its route waits as
 * in an outage. The console must show the failing line of code, and "Give up" must let
 * the route continue.
 */
@EnabledIfChromium
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class ConsoleOutageTests {

	private static final int DEVICES = 10;

	private static final int OUTAGE_KEYS = 5;

	private static final String PROBLEM = ".problem li";

	private static final Map<String, String> UNITS = Map.of("good", "kWh");

	private final EmbeddedHiveMq broker = new EmbeddedHiveMq();

	private final ChromeDriver browser = Chromium.open();

	private final ConsolePage page = new ConsolePage(this.browser);

	private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

	private final List<String> handled = new CopyOnWriteArrayList<>();

	private final Set<String> failedTopics = ConcurrentHashMap.newKeySet();

	private volatile int failingLine;

	@BeforeAll
	void startBroker() {
		this.broker.start();
	}

	@AfterEach
	void stopApplications() {
		List<String> errors = this.page.errors();
		this.browser.get("about:blank");
		this.browser.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
		while (!this.applications.isEmpty()) {
			this.applications.remove(this.applications.size() - 1).close();
		}
		this.handled.clear();
		assertThat(errors).as("script errors and violations of the policy").isEmpty();
	}

	@AfterAll
	void close() {
		this.browser.quit();
		this.broker.close();
	}

	@Test
	void oneClickLetsTheRouteContinueUnlessItWouldDropMessages() {
		start("gobridge.mqtt.preset=resilient");
		stall("totals", OnFailure.DEAD_LETTER);
		open("reader");
		awaitTheLine();
		this.page.press(PROBLEM, "totals", "Stack");
		this.page.awaitText("#sessions pre", "ConsoleOutageTests.java:" + this.failingLine);
		assertThat(this.page.text("#sessions")).doesNotContain("Cannot invoke");
		assertThat(this.page.texts(PROBLEM + " button")).isEmpty();

		open("operator");
		awaitTheLine();
		this.page.press(PROBLEM, "totals", "Stack");
		this.page.awaitText("#sessions pre", "java.lang.NullPointerException: Cannot invoke");
		giveUp();

		this.browser.executeCdpCommand("Emulation.setDeviceMetricsOverride",
				Map.of("width", 360, "height", 740, "deviceScaleFactor", 1, "mobile", false));
		stall("peaks", OnFailure.DROP);
		this.page.press(PROBLEM, "peaks", "Stack");
		this.page.press(PROBLEM, "peaks", "Give up");
		this.page.awaitText(DIALOG, "is lost", "NullPointerException at");
		this.page.assertTextOnlyWithinTheScreen();
		assertThat(this.handled).hasSize(DEVICES);
		this.page.press("Drop them");
		await().until(() -> this.handled.size() == 2 * DEVICES);
	}

	@Test
	void oneClickOnAStandbyLetsTheLeaderContinue() {
		String[] replica = { "gobridge.mqtt.preset=replicated", "gobridge.mqtt.client-id=stalled",
				"gobridge.mqtt.jdbc.url=jdbc:h2:mem:stalled;DB_CLOSE_DELAY=-1" };
		start(replica);
		stall("totals", OnFailure.DEAD_LETTER);
		this.applications.add(DrillApplication.start(this.broker.url(), replica));
		open("operator");
		awaitTheLine();
		assertThat(this.page.text("#replica")).startsWith("Answered by ").doesNotContain(this.page.leader());
		giveUp();
	}

	@Test
	void showsTheExceptionThatARouteHasAttributedToBadMessages() {
		// A route that assumes an outage later tests whether bad messages are the cause.
		// This shortens its wait for that test, which is five minutes by default.
		start("gobridge.mqtt.preset=resilient", "gobridge.mqtt.route.outage-test-interval=1s");
		stall("totals", OnFailure.DEAD_LETTER);
		open("reader");
		this.page.awaitRow("#routes", "totals",
				"Blamed on the messages: NullPointerException at ConsoleOutageTests.unit(");
	}

	private void awaitTheLine() {
		await().untilAsserted(() -> assertThat(this.page.text(".problem .cause")).isEqualTo(
				"NullPointerException at ConsoleOutageTests.unit(ConsoleOutageTests.java:%d)", this.failingLine));
	}

	private void giveUp() {
		assertThat(this.handled).isEmpty();
		this.page.press(PROBLEM, "totals", "Give up");
		await().until(() -> this.handled.size() == DEVICES);
		this.page.awaitRow("#causes", "NullPointerException", "totals " + 2 * DEVICES);
		this.page.awaitRow("#routes", "totals", " 0 ");
		await().until(() -> this.page.count(".problem .cause:not([hidden])") == 0);
	}

	/**
	 * Registers a route and stalls it: each device sends two messages on which the
	 * handler throws, then a good one. The second messages wait until the outage has
	 * begun. After slow failures, the route could otherwise take one device to its good
	 * message before it has tried the others.
	 */
	private void stall(String route, OnFailure onFailure) {
		ConfigurableApplicationContext active = this.applications.get(0);
		active.getBean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder(route)
				.topic(route + "/+")
				.onFailure(onFailure)
				.onOutage(OnOutage.WAIT)
				.handler(this::store)
				.build())
			.join();
		this.failedTopics.clear();
		for (String payload : List.of("bad", "bad", "good")) {
			for (int id = 0; id < DEVICES; id++) {
				active.getBean(MqttTemplate.class).publish(route + "/" + id, payload).join();
			}
			await().until(() -> this.failedTopics.size() >= OUTAGE_KEYS);
		}
	}

	private void store(MqttDelivery delivery) {
		try {
			this.handled.add(unit(new String(delivery.payload(), StandardCharsets.UTF_8)));
		}
		catch (NullPointerException ex) {
			this.failingLine = ex.getStackTrace()[0].getLineNumber();
			this.failedTopics.add(delivery.topic());
			throw ex;
		}
	}

	private static String unit(String reading) {
		return UNITS.get(reading).strip();
	}

	private void start(String... properties) {
		ConfigurableApplicationContext application = DrillApplication.start(this.broker.url(), properties);
		this.applications.add(application);
		await().until(() -> application.getBean(MqttSession.class).state() == SessionState.ACTIVE);
	}

	/** Opens the console of the application that has started last. */
	private void open(String user) {
		this.browser.manage().deleteAllCookies();
		this.browser.get(this.applications.get(this.applications.size() - 1)
			.getEnvironment()
			.resolvePlaceholders("http://127.0.0.1:${local.server.port}/actuator/mqttconsole"));
		this.page.signIn(user);
	}

}
