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
	void showsReadingsAndTheSession() {
		await().atMost(PATIENCE).untilAsserted(() -> {
			assertThat(text("#state-name")).isEqualTo("ACTIVE");
			assertThat(points()).isGreaterThan(6);
			assertThat(text("#routes td:nth-child(3)")).matches("[1-9][\\d,.]*");
		});
		assertThat(this.browser.getTitle()).startsWith("Telemetry");
		for (String site : List.of("greenhouse", "harbour", "summit")) {
			assertThat(attribute("#chart g[data-site='" + site + "'] > path", "d")).startsWith("M").contains("L");
			assertThat(text("#sites li[data-site='" + site + "'] .value")).matches("−?\\d+\\.\\d °C");
			assertThat(evaluate("return document.getElementById('chart-description').textContent"))
				.contains(site + ": ");
		}
		assertThat(text("#broker")).startsWith("mqtt://127.0.0.1:");
		assertThat(text("#client-id")).isEqualTo("telemetry");
		assertThat(text("#session-present")).isEqualTo("no");
		assertThat(List.of(text("#reconnects"), text("#pending"), text("#unsettled")))
			.allMatch((text) -> text.matches("\\d+"));
		assertThat(text("#routes th")).isEqualTo("telemetry");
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
	void showsDeadLettersAndWhatWaitsForAHandler(@Autowired MqttDeadLetters deadLetters) {
		// Other classes share the store.
		deadLetters.list(DeadLetterFilter.ALL, null, 1000).forEach((letter) -> deadLetters.delete(letter.id()));
		open();
		press("#unreadable");
		await().atMost(PATIENCE).until(() -> text("#letters li").contains("conversion failed"));
		press("#letters li button:first-child");
		await().atMost(PATIENCE).until(() -> text("#letters-notice").contains("cannot be converted"));
		press("#unreadable");
		await().atMost(PATIENCE).until(() -> text("#letters-count").equals("2"));
		press("#delete-all");
		await().atMost(PATIENCE).until(() -> text("#letters-count").equals("0"));
		await().atMost(PATIENCE).until(() -> text("#routes td").equals("RUNNING"));
		press("#routes button");
		await().atMost(PATIENCE).until(() -> text("#waiting li").startsWith("sensors/"));
		assertThat(text("#routes td")).isEqualTo("PAUSED");
		press("#routes button");
		await().atMost(PATIENCE).until(() -> text("#waiting li").equals("no element"));
	}

	@Test
	void showsTheBacklogGrowAndDrainWhileTheDatabaseIsDown(@Autowired JdbcClient jdbc,
			@Autowired MqttDeadLetters deadLetters) {
		int lettersBefore = deadLetters.list(DeadLetterFilter.ALL, null, 1000).size();
		await().atMost(PATIENCE).until(() -> text("#database-state").equals("up"));
		type(Keys.TAB, Keys.ENTER);
		await().atMost(PATIENCE).untilAsserted(() -> {
			assertThat(text("#database-state")).isEqualTo("down");
			assertThat(text("#state-name")).isEqualTo("DEGRADED");
			assertThat(text("#session-notice")).contains("waits for a dependency").doesNotContain("caused by");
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
			assertThat(text("#state-name")).isEqualTo("ACTIVE");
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
		assertThat(text("#state-name")).isEqualTo("ACTIVE");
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
		await().atMost(PATIENCE).until(() -> text("#state-name").equals("ACTIVE"));
		offline(true);
		await().atMost(PATIENCE).untilAsserted(() -> {
			assertThat(text("#state-name")).isEqualTo("UNREACHABLE");
			assertThat(text("#session-notice")).contains("no connection").contains("Below is what it said at");
			assertThat(text("#readings-notice")).contains("cannot be fetched");
		});
		offline(false);
		await().atMost(PATIENCE).untilAsserted(() -> {
			assertThat(text("#state-name")).isEqualTo("ACTIVE");
			assertThat(text("#session-notice")).isEmpty();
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
