package io.gobridge.mqtt.sample.telemetry;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;

import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.publish.MqttTemplate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chromium.ChromiumNetworkConditions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.simple.JdbcClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * The page of the running application, as a browser shows it.
 */
@EnabledIfChromium
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "spring.test.metrics.export=true")
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class PageTests {

	private static final Duration PATIENCE = Duration.ofSeconds(20);

	private final MqttTemplate template;

	private final String url;

	private final ChromeDriver browser = Chromium.open();

	PageTests(@Autowired MqttTemplate template, @LocalServerPort int port) {
		this.template = template;
		this.url = "http://localhost:" + port + "/";
	}

	@BeforeEach
	void open() {
		this.browser.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
		this.browser.get(this.url);
		problems();
	}

	@AfterAll
	void close() {
		this.browser.quit();
	}

	@Test
	void linksToThePageOfCustomersWhichSaysHowToSwitchItOn() {
		this.browser.findElement(By.linkText("Brokers of customers")).click();
		ConsolePage customers = new ConsolePage(this.browser);
		customers.awaitText("main", "-Dspring-boot.run.arguments=--sample.customers=true");
		assertThat(customers.texts("button")).isEmpty();
		this.browser.findElement(By.linkText("Telemetry")).click();
		customers.awaitText("h1", "Telemetry");
	}

	@Test
	void showsReadings() {
		await().atMost(PATIENCE).untilAsserted(() -> {
			assertThat(points()).isGreaterThan(6);
			assertThat(number("#stored")).isPositive();
		});
		assertThat(this.browser.getTitle()).startsWith("Telemetry");
		for (String site : List.of("greenhouse", "harbour", "summit")) {
			assertThat(attribute("#chart g[data-site='" + site + "'] > path", "d")).startsWith("M").contains("L");
			assertThat(text("#sites li[data-site='" + site + "'] .value")).matches("−?\\d+\\.\\d °C");
			assertThat(evaluate("return document.getElementById('chart-description').textContent"))
				.contains(site + ": ");
		}
		assertThat(requests()).contains(this.url + "telemetry.js").allMatch((request) -> request.startsWith(this.url));
		assertThat(problems()).isEmpty();
	}

	@Test
	void goesOnWithTime() {
		await().atMost(PATIENCE).until(() -> points() > 0);
		long before = points();
		await().atMost(PATIENCE).until(() -> points() > before);
	}

	@Test
	void showsNamesOfSitesAsTheyAre() {
		String site = "<img src=x onerror=document.title=1>";
		this.template.publish("sensors/" + site + "/temperature", "{\"celsius\": -0.5}").join();
		await().atMost(PATIENCE)
			.untilAsserted(
					() -> assertThat(evaluate("return document.querySelector('#sites').innerText")).contains(site));
		assertThat(evaluate("return String(document.querySelectorAll('main img').length)")).isEqualTo("0");
		assertThat(this.browser.getTitle()).startsWith("Telemetry");
	}

	@Test
	void linksToTheConsoleWithTheSessionAndItsDeadLetters(@Autowired MqttDeadLetters deadLetters) {
		// Other classes share the store.
		deadLetters.list(DeadLetterFilter.ALL, null, 1000).forEach((letter) -> deadLetters.delete(letter.id()));
		open();
		press("#unreadable");
		await().atMost(PATIENCE).until(() -> deadLetters.count() == 1);
		press("#console");
		ConsolePage console = new ConsolePage(this.browser);
		console.awaitText("#sessions", "Active", "mqtt://127.0.0.1:", "telemetry");
		console.awaitText("#routes", "telemetry", "Running");
		console.pressInRow("#causes", "Conversion failed", "Open");
		console.pressInRow(ConsolePage.DIALOG, "sensors/", "Open");
		console.press("Redrive");
		console.awaitText(ConsolePage.DIALOG + " [role=alert]", "cannot be converted");
		console.press("Delete");
		console.press("Delete 1");
		console.awaitText("#causes", "No dead letters");
		assertThat(deadLetters.count()).isZero();
	}

	@Test
	void showsTheBacklogGrowAndDrainWhileTheDatabaseIsDown(@Autowired JdbcClient jdbc,
			@Autowired MqttDeadLetters deadLetters) {
		int lettersBefore = deadLetters.list(DeadLetterFilter.ALL, null, 1000).size();
		await().atMost(PATIENCE).until(() -> text("#database-state").equals("up"));
		type(Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);
		await().atMost(PATIENCE).untilAsserted(() -> {
			assertThat(text("#database-state")).isEqualTo("down");
			assertThat(session()).startsWith("{\"state\":\"DEGRADED\"").contains("waits for a dependency");
			// Enough to include a reading that was sent twice.
			assertThat(number("#backlog")).isGreaterThan(12);
			assertThat(text("#backlog-note")).startsWith("oldest");
		});
		assertThatExceptionOfType(CannotGetJdbcConnectionException.class)
			.isThrownBy(() -> jdbc.sql("select 1").query().singleValue());
		long sentDuringOutage = number("#sent");
		assertThat(number("#stored")).isLessThan(sentDuringOutage);
		assertThat(attribute("#backlog-chart .curve", "d")).startsWith("M").contains("L");

		// The button has kept the focus.
		type(Keys.SPACE);
		await().atMost(PATIENCE.multipliedBy(2)).untilAsserted(() -> {
			assertThat(text("#database-state")).isEqualTo("up");
			assertThat(session()).startsWith("{\"state\":\"ACTIVE\"");
			assertThat(number("#backlog")).isLessThan(5);
			assertThat(number("#stored")).isGreaterThanOrEqualTo(sentDuringOutage);
			assertThat(number("#duplicates")).isGreaterThanOrEqualTo(sentDuringOutage / 10).isPositive();
		});
		assertThat(jdbc.sql("select count(*) - count(distinct id) from reading").query(Long.class).single()).isZero();
		assertThat(deadLetters.list(DeadLetterFilter.ALL, null, 1000)).hasSize(lettersBefore);
		assertThat(problems()).isEmpty();
	}

	@Test
	void theOtherSitesStayLiveBesideABrokenDevice(@Autowired JdbcClient jdbc, @Autowired MqttDeadLetters deadLetters) {
		press("#device-switch");
		await().atMost(PATIENCE).until(() -> text("#device-notice").contains("quarry"));
		await().atMost(PATIENCE)
			.until(() -> deadLetters.list(DeadLetterFilter.ALL, null, 1000)
				.stream()
				.filter((letter) -> letter.topic().equals("sensors/quarry/temperature"))
				.count() > 1);
		long sent = number("#sent");
		await().atMost(PATIENCE).until(() -> number("#stored") > sent);
		assertThat(session()).startsWith("{\"state\":\"ACTIVE\"");
		press("#device-switch");
		await().atMost(PATIENCE).until(() -> text("#device-notice").isEmpty());
		// It comes behind the bad readings, whose dead letters other tests would count.
		this.template.publish("sensors/quarry/temperature", "{\"celsius\": 5}").join();
		await().atMost(PATIENCE)
			.untilAsserted(() -> assertThat(
					jdbc.sql("select celsius from reading where site = 'quarry'").query(Double.class).list())
				.containsExactly(5.0));
	}

	@Test
	void saysSoWhenTheApplicationDoesNotAnswer() {
		await().atMost(PATIENCE).until(() -> points() > 0);
		offline(true);
		await().atMost(PATIENCE).untilAsserted(() -> {
			assertThat(text("#database-notice")).contains("no connection");
			assertThat(text("#backlog-note")).isEqualTo("unknown");
			assertThat(text("#readings-notice")).contains("cannot be fetched");
		});
		offline(false);
		await().atMost(PATIENCE).untilAsserted(() -> {
			assertThat(text("#database-notice")).isEmpty();
			assertThat(text("#readings-notice")).isEmpty();
		});
	}

	@Test
	void fitsOnATelephone() {
		this.browser.executeCdpCommand("Emulation.setDeviceMetricsOverride",
				Map.of("width", 390, "height", 844, "deviceScaleFactor", 1, "mobile", true));
		await().atMost(PATIENCE).until(() -> points() > 0);
		assertThat(evaluate("return String(document.documentElement.scrollWidth)")).isEqualTo("390");
	}

	private String session() {
		return evaluate("return fetch('actuator/mqtt/default').then((response) => response.text())");
	}

	private void press(String selector) {
		this.browser.executeScript("document.querySelector(arguments[0]).click()", selector);
	}

	private void type(Keys... keys) {
		new Actions(this.browser).sendKeys(keys).perform();
	}

	/** A count on the page, or 0 while it shows none. */
	private long number(String selector) {
		return Long.parseLong("0" + text(selector).replaceAll("\\D", ""));
	}

	private void offline(boolean offline) {
		ChromiumNetworkConditions conditions = new ChromiumNetworkConditions();
		conditions.setOffline(offline);
		this.browser.setNetworkConditions(conditions);
	}

	private long points() {
		return Long.parseLong(attribute("#chart", "data-points"));
	}

	private List<String> requests() {
		String names = evaluate("return performance.getEntriesByType('resource').map((entry) => entry.name).join(' ')");
		return List.of(names.split(" "));
	}

	private List<LogEntry> problems() {
		return this.browser.manage()
			.logs()
			.get(LogType.BROWSER)
			.getAll()
			.stream()
			.filter((entry) -> entry.getLevel().intValue() >= Level.WARNING.intValue())
			.toList();
	}

	/**
	 * What can be read of an element.
	 */
	private String text(String selector) {
		return evaluate("return document.querySelector(arguments[0])?.innerText ?? 'no element'", selector);
	}

	private String attribute(String selector, String name) {
		return evaluate("return document.querySelector(arguments[0])?.getAttribute(arguments[1]) ?? 'no element'",
				selector, name);
	}

	/**
	 * Finds and reads in one step: the page replaces elements every second, and a
	 * WebElement that was found may be gone when it is read.
	 */
	private String evaluate(String script, String... arguments) {
		return (String) Objects.requireNonNull(this.browser.executeScript(script, (Object[]) arguments));
	}

}
