package io.gobridge.mqtt.sample.telemetry;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;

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

	private static final String TIMES = DIALOG + " [type=datetime-local]";

	private static final String ALERT = DIALOG + " [role=alert]";

	private static final String DISABLED = DIALOG + " footer > [aria-disabled=true]";

	private final EmbeddedHiveMq broker = new EmbeddedHiveMq();

	private final ConfigurableApplicationContext application;

	private final ChromeDriver browser = Chromium.open();

	private final ConsolePage page = new ConsolePage(this.browser);

	private String route;

	ConsoleReplayTests() {
		this.broker.start();
		this.application = DrillApplication.start(this.broker.url(), "gobridge.mqtt.inbox.retention=24h");
		this.browser.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", ZONE.getId()));
	}

	@AfterEach
	void signOut() {
		// The table of routes shows only ten at a time.
		this.application.getBean(MqttRouteRegistry.class).unregister(this.route).join();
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
		this.page.awaitText(QUESTION, "Pacific/Auckland", "13 messages will be handled again");
		this.page.resize(360);
		this.page.assertTextOnlyWithinTheScreen();

		countUntil(-7200);
		this.page.awaitText(ALERT, "“Until” must be after “From”");
		countUntil(-600);
		this.page.awaitText(QUESTION, "No message matches");
		countUntil(600);
		this.page.awaitText(QUESTION, "13 messages", "an old value can replace a newer one");

		this.page.type(FILTER, "pumps/1");
		assertThat(this.page.texts(DISABLED)).containsExactly("Replay");
		this.page.press("Count");
		this.page.awaitText(QUESTION, "5 messages matching pumps/1");
		this.page.press("Replay 5 or more");
		awaitBar("Replay: route pumps pumps/1 from .*:00 until .*:\\d\\d 5 of 5 done, completed.*");
		assertThat(handled.subList(13, handled.size())).hasSize(5).containsOnly("pumps/1");
	}

	@Test
	void saysThatLaterArrivalsAreIncludedUnlessTheRangeHasEnded() {
		List<String> handled = handleThirteen("fans", "operator");
		LocalDateTime end = LocalDateTime.now(ZONE).truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
		openReplay("fans");
		this.page.awaitText(QUESTION, "13 messages", "Later arrivals", "are included");
		await().until(() -> LocalDateTime.now(ZONE).isAfter(end));
		publish("fans/3", 2);
		await().until(() -> handled.size() == 15);
		this.page.press("Replay 13 or more");
		this.page.awaitText("#toast", "Started to replay 15 messages");
		this.page.awaitText("#operations", "15 of 15 done, completed");

		openReplay("fans");
		count(1, end);
		this.page.awaitText(QUESTION, "13 messages", "an old value");
		assertThat(this.page.text(QUESTION)).doesNotContain("Later arrivals");
		publish("fans/3", 1);
		await().until(() -> handled.size() == 31);
		this.page.press("Replay 13");
		this.page.awaitText("#toast", "Started to replay 13 messages");
		awaitBar("Replay: route fans .* 13 of 13 done, completed.*");
	}

	@ParameterizedTest
	@CsvSource({ "lamps, 01022999, 103000A", "signs, 01022999103000, A" })
	void aPartlyTypedTimeDisablesTheReplay(String route, String typed, String rest) {
		handleThirteen(route, "operator");
		openReplay(route);
		this.page.awaitText(QUESTION, "13 messages");
		this.browser.findElements(By.cssSelector(TIMES)).get(1).sendKeys(typed);
		assertThat(this.page.texts(DISABLED)).containsExactly("Count", "Replay");
		assertThat(this.page.text(QUESTION)).contains("Until (optional): ").doesNotContain("13 messages");

		new Actions(this.browser).sendKeys(rest).perform();
		this.page.press("Count");
		this.page.awaitText(QUESTION, "13 messages", "an old value");
	}

	@Test
	void errorsHaveLocalTimesAndTheLabelsOfThePage() {
		handleThirteen("bells", "operator");
		openReplay("bells");
		LocalDateTime before = LocalDateTime.now(ZONE).truncatedTo(ChronoUnit.SECONDS);
		count(0, before.plusHours(1));
		this.page.awaitText(ALERT, "“From” is in the future");
		assertThat(this.page.text(ALERT)).containsAnyOf(
				Stream.iterate(before, (time) -> time.isBefore(LocalDateTime.now(ZONE)), (time) -> time.plusSeconds(1))
					.map(DateTimeFormatter.ofPattern("HH:mm:ss'. Check'")::format)
					.toArray(String[]::new));

		count(0, before.minusHours(1));
		this.page.type(FILTER, "bells/#/1");
		this.page.press("Count");
		this.page.awaitText(ALERT, "The topic filter is invalid");
	}

	@Test
	void stopsAReplay() {
		List<String> handled = handleThirteen("valves", "operator");
		this.page.pressInRow("#routes", "valves", "Pause");
		this.page.awaitRow("#routes", "valves", "Paused");
		this.page.awaitText("#verdict", "1 route paused");
		openReplay("valves");
		this.page.press("Replay 13 or more");
		this.page.awaitText("#operations", "0 of 13 done, waits until the route is resumed");
		this.page.press("#operations li", "valves", "Stop");
		this.page.press("Stop the replay");
		awaitBar("Replay: route valves from .* 0 of 13 done, stopped.*");
		this.page.pressInRow("#routes", "valves", "Resume");
		this.application.getBean(MqttTemplate.class).publish("valves/3", "on").join();
		await().until(() -> handled.contains("valves/3"));
		assertThat(handled).hasSize(14);
		await().until(() -> !this.page.text("#verdict").contains("paused"));
	}

	@Test
	void discardsHandledMessagesWithoutABacklog() {
		handleThirteen("doors", "operator");
		this.page.pressInRow("#routes", "doors", "Open");
		this.page.showTab("Backlog");
		this.page.awaitText(DIALOG, "No messages");
		this.page.press("Discard");
		this.page.awaitText(QUESTION, "No message matches");
		this.browser.findElement(By.cssSelector(DIALOG + " [type=checkbox]")).click();
		assertThat(this.page.texts(DISABLED)).as("without a topic filter").containsExactly("Count", "Discard");
		this.page.type(FILTER, "doors/1");
		this.page.press("Count");
		this.page.awaitText(QUESTION, "5 handled messages matching doors/1 will be removed for all routes");
		assertThat(this.page.texts(DIALOG + " .export")).isEmpty();
		this.page.press("Discard 5");
		this.page.awaitText("#operations", "doors 5 of 5 done, completed");
		openReplay("doors");
		this.page.awaitText(QUESTION, "8 messages will be handled again", "The range may be incomplete");
	}

	@Test
	void aDiscardKeepsHandledMessagesByDefault() {
		handleThirteen("locks", "operator");
		this.page.pressInRow("#routes", "locks", "Pause");
		this.page.awaitRow("#routes", "locks", "Paused");
		publish("locks/1", 3);
		this.page.awaitRow("#routes", "locks", " 3 ");
		this.page.pressInRow("#routes", "locks", "Open");
		this.page.press("Discard");
		this.page.type(FILTER, "locks/1");
		this.page.press("Count");
		this.page.awaitText(QUESTION, "3 messages matching locks/1 will be discarded");
		assertThat(this.page.text(QUESTION)).doesNotContain("will be removed");
		assertThat(this.page
			.evaluate("return fetch(document.querySelector(arguments[0]).href).then((answer) => answer.text())",
					DIALOG + " .export")
			.toString()
			.lines()).hasSize(3);
		this.page.press("Discard 3");
		this.page.awaitText("#operations", "locks 3 of 3 done, completed");
		this.page.pressInRow("#routes", "locks", "Resume");
		openReplay("locks");
		this.page.awaitText(QUESTION, "13 messages will be handled again", "The range is complete");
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

	private void countUntil(int seconds) {
		count(1, LocalDateTime.now(ZONE).plusSeconds(seconds).truncatedTo(ChronoUnit.SECONDS));
	}

	/** Sets the start (0) or end (1) of the range as its picker does, and counts. */
	private void count(int field, LocalDateTime time) {
		this.page.evaluate("""
				const field = document.querySelectorAll(arguments[0])[arguments[1]];
				field.value = arguments[2];
				return field.dispatchEvent(new Event("input", { bubbles: true }))""", TIMES, field, time.toString());
		this.page.press("Count");
	}

	private void awaitBar(String pattern) {
		await()
			.untilAsserted(() -> assertThat(this.page.texts("#operations li")).anyMatch((bar) -> bar.matches(pattern)));
	}

	private void publish(String topic, int messages) {
		MqttTemplate template = this.application.getBean(MqttTemplate.class);
		IntStream.range(0, messages).forEach((number) -> template.publish(topic, "on").join());
	}

	/**
	 * Lets a new route handle five messages of device 1 and eight of device 2, and opens
	 * the console. Returns the topics that the route has handled.
	 */
	private List<String> handleThirteen(String route, String user) {
		this.route = route;
		List<String> handled = new CopyOnWriteArrayList<>();
		this.application.getBean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder(route).topic(route + "/+").handler((MqttDelivery delivery) -> {
				handled.add(delivery.topic());
			}).build())
			.join();
		publish(route + "/1", 5);
		publish(route + "/2", 8);
		await().until(() -> handled.size() == 13);
		this.browser.get(this.application.getEnvironment()
			.resolvePlaceholders("http://127.0.0.1:${local.server.port}/actuator/mqttconsole"));
		this.page.signIn(user);
		this.page.awaitRow("#routes", route, " 0 0 s ");
		return handled;
	}

}
