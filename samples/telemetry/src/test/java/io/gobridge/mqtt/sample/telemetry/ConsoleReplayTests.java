package io.gobridge.mqtt.sample.telemetry;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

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

import static io.gobridge.mqtt.sample.telemetry.ConsolePage.DIALOG;
import static io.gobridge.mqtt.sample.telemetry.ConsolePage.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the console's actions on kept messages. The tests share an application, and each
 * has its own route.
 */
@EnabledIfChromium
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class ConsoleReplayTests {

	/** The browser's zone, which is not the application's. */
	private static final ZoneId ZONE = ZoneId.of("Pacific/Auckland");

	private static final String QUESTION = DIALOG + " .body";

	private static final String FILTER = DIALOG + " input[placeholder='All topics']";

	private final EmbeddedHiveMq broker = new EmbeddedHiveMq();

	private final ConfigurableApplicationContext application;

	private final ChromeDriver browser = Chromium.open();

	private final ConsolePage page = new ConsolePage(this.browser);

	ConsoleReplayTests() {
		this.broker.start();
		this.application = DrillApplication.start(this.broker.url(), "gobridge.mqtt.inbox.retention=24h");
		this.browser.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", ZONE.getId()));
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
	void replaysWhatWasCounted() {
		List<String> handled = handleThirteen("pumps", "operator");
		this.page.awaitText("#sessions", "Replay back to");
		openReplay("pumps");
		this.page.awaitText(QUESTION, "Pacific/Auckland", "13 messages will be handled again",
				"The range begins before the oldest kept message");
		this.page.resize(360);
		this.page.assertTextOnlyWithinTheScreen();

		countUntil(-7200);
		this.page.awaitText(DIALOG + " [role=alert]", "'until' must be after 'from'");
		countUntil(-600);
		this.page.awaitText(QUESTION, "No message matches");
		countUntil(600);
		this.page.awaitText(QUESTION, "13 messages", "an old value can replace a newer one");

		this.page.type(FILTER, "pumps/1");
		assertThat(this.page.texts(DIALOG + " footer > [aria-disabled=true]")).containsExactly("Replay");
		this.page.press("Count");
		this.page.awaitText(QUESTION, "5 messages matching pumps/1");
		this.page.press("Replay 5");
		this.page.awaitText("#operations", "Replay: route pumps 5 of 5 done, completed");
		assertThat(handled.subList(13, handled.size())).hasSize(5).containsOnly("pumps/1");
	}

	@Test
	void stopsAReplay() {
		List<String> handled = handleThirteen("valves", "operator");
		this.page.pressInRow("#routes", "valves", "Pause");
		this.page.awaitRow("#routes", "valves", "Paused");
		openReplay("valves");
		this.page.press("Replay 13");
		this.page.awaitText("#operations", "Replay: route valves 0 of 13 done");
		this.page.press("#operations li", "valves", "Stop");
		this.page.press("Stop the replay");
		this.page.awaitText("#operations", "Replay: route valves 0 of 13 done, completed");

		this.page.pressInRow("#routes", "valves", "Resume");
		this.application.getBean(MqttTemplate.class).publish("valves/3", "on").join();
		await().until(() -> handled.contains("valves/3"));
		assertThat(handled).hasSize(14);
	}

	@Test
	void discardsHandledMessagesWithoutABacklog() {
		handleThirteen("doors", "operator");
		this.page.pressInRow("#routes", "doors", "Open");
		this.page.showTab("Backlog");
		this.page.awaitText(DIALOG, "No messages");
		this.page.press("Discard");
		this.page.awaitText(QUESTION, "No message matches", "With a topic filter, matching handled messages");
		this.page.type(FILTER, "doors/1\n");
		this.page.awaitText(QUESTION, "5 handled messages matching doors/1 will be removed for all routes");
		assertThat(this.page.texts(DIALOG + " .export")).isEmpty();
		this.page.press("Discard 5");
		this.page.awaitText("#operations", "doors 5 of 5 done, completed");
		openReplay("doors");
		this.page.awaitText(QUESTION, "8 messages will be handled again");
	}

	@Test
	void aReaderSeesTheReachButNoAction() {
		handleThirteen("gates", "reader");
		this.page.awaitText("#sessions", "Replay back to");
		this.page.pressInRow("#routes", "gates", "Open");
		this.page.showTab("Backlog");
		this.page.awaitText(DIALOG, "No messages");
		assertThat(this.page.texts(DIALOG + " footer button")).containsExactly("Refresh");
	}

	private void openReplay(String route) {
		this.page.awaitDialogs(0);
		this.page.pressInRow("#routes", route, "Open");
		this.page.press("Replay");
	}

	/**
	 * Sets the end of the range as its picker does, to some seconds from now, and counts.
	 */
	private void countUntil(int seconds) {
		this.page.evaluate("""
				const field = document.querySelectorAll("dialog [type=datetime-local]")[1];
				field.value = arguments[0];
				return field.dispatchEvent(new Event("input", { bubbles: true }))""",
				LocalDateTime.now(ZONE).plusSeconds(seconds).truncatedTo(ChronoUnit.SECONDS).toString());
		this.page.press("Count");
	}

	/**
	 * Lets a new route handle five messages of device 1 and eight of device 2, and opens
	 * the console. Returns the topics that the route has handled.
	 */
	private List<String> handleThirteen(String route, String user) {
		List<String> handled = new CopyOnWriteArrayList<>();
		this.application.getBean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder(route).topic(route + "/+").handler((MqttDelivery delivery) -> {
				handled.add(delivery.topic());
			}).build())
			.join();
		MqttTemplate template = this.application.getBean(MqttTemplate.class);
		IntStream.range(0, 13).forEach((number) -> template.publish(route + ((number < 5) ? "/1" : "/2"), "on").join());
		await().until(() -> handled.size() == 13);
		this.browser.get(this.application.getEnvironment()
			.resolvePlaceholders("http://127.0.0.1:${local.server.port}/actuator/mqttconsole"));
		this.page.signIn(user);
		this.page.awaitRow("#routes", route, " 0 0 s ");
		return handled;
	}

}
