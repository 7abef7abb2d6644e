package io.gobridge.mqtt.sample.telemetry;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.gobridge.mqtt.sample.telemetry.DrillCluster.Balancing;
import io.gobridge.mqtt.sample.telemetry.DrillCluster.Replica;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttClientException;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.openqa.selenium.By;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;

import static io.gobridge.mqtt.sample.telemetry.ConsolePage.DIALOG;
import static io.gobridge.mqtt.sample.telemetry.ConsolePage.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the web console of three replicas behind a load balancer. The tests share the
 * replicas, but each has its own browser, since a browser remembers its HTTP Basic login.
 */
@EnabledIfChromium
@EnabledIfHaproxy
@Tag("slow")
class ConsoleReplicasTests {

	/**
	 * HTML that the console must show as text. It is also valid as a level of an MQTT
	 * topic.
	 */
	private static final String MARKUP = "<img src=x onerror=\"document.title='run'\"><b>&amp;'";

	/**
	 * A script that records the page's main texts in {@code window.views} after each DOM
	 * change, so that tests can check short-lived states.
	 */
	private static final String WATCH = """
			const text = (selector) => document.querySelector(selector).textContent;
			window.views = [];
			const note = () => views.push({
				verdict: text("#verdict"), replica: text("#replica"), run: text("#run"),
				rate: text("#total-rate .value"), note: text("#total-rate .note"), backlog: text("#total-backlog .value"),
				stale: String(document.querySelector("#total-backlog").matches(".stale"))
			});
			new MutationObserver(() => setTimeout(note)).observe(document.body, { subtree: true, childList: true, attributes: true });
			return true""";

	private static final String NO_DATABASE = "Database unavailable";

	private static DrillCluster cluster;

	private static MqttClient devices;

	private final ChromeDriver browser = Chromium.open();

	private final ConsolePage page = new ConsolePage(this.browser);

	@BeforeAll
	static void start() throws IOException, MqttException {
		cluster = new DrillCluster();
		cluster.start();
		devices = new MqttClient(cluster.brokerUrl(), "devices", new MemoryPersistence());
		devices.connect();
	}

	@BeforeEach
	void recover() throws IOException {
		cluster.startReplicas();
		cluster.database().sql("delete from gobridge_dead_letter; delete from meter_reading").update();
	}

	@AfterEach
	void quit() {
		List<String> errors = this.page.errors();
		this.browser.quit();
		assertThat(errors).as("script errors and violations of the policy").isEmpty();
	}

	@AfterAll
	static void stop() throws IOException, MqttException {
		try {
			if (devices != null) {
				devices.disconnect();
				devices.close();
			}
		}
		finally {
			cluster.close();
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "EACH_REQUEST", "EACH_CONNECTION" })
	void everyActionWorksAtTheFirstClick(Balancing balancing) {
		open("operator", cluster.port(balancing));
		this.page.awaitText("#verdict", "Active");
		this.page.evaluate(WATCH);
		findTheSilentDoor("doors/" + balancing);
		pauseAndResume();
		skipAHangingJob();
		correctADeadLetter();
		startARun(balancing.name());
		this.page.press("#run li", "of 100 done", "Stop");
		this.page.awaitText("#run", "stopped");
		await().until(() -> count("meter_reading") + count("gobridge_dead_letter") == 1 + 100 + 1);
		assertThat(count("meter_reading")).isLessThan(1 + 100);

		assertThat(seen("verdict")).noneMatch((verdict) -> verdict.startsWith("Standby"));
		assertThat(this.page.texts(":is(#limits, #token, #doubt)")).isEmpty();
		if (balancing == Balancing.EACH_REQUEST) {
			assertThat(seen("replica")).hasSizeGreaterThan(1);
		}
	}

	private void findTheSilentDoor(String prefix) {
		long before = cluster.handled("doors");
		IntStream.range(0, 30).forEach((door) -> publish(prefix + "/" + door, "open"));
		// Separates the rounds, since messages that are read together get the same time.
		await().until(() -> cluster.handled("doors") == before + 30);
		IntStream.range(0, 30).filter((door) -> door != 17).forEach((door) -> publish(prefix + "/" + door, "shut"));
		await().until(() -> cluster.handled("doors") == before + 59);
		this.page.pressInRow("#routes", "doors", "Open");
		this.page.showTab("Topics");
		this.page.fill(DIALOG + " input", prefix + "/+\n");
		this.page.awaitText(DIALOG, "1–20 of 30 matching");
		assertThat(this.page.rows(DIALOG).get(0)).startsWith(prefix + "/17 ").endsWith(" 1 Show");
		this.page.closeDialog();
	}

	private void pauseAndResume() {
		pauseWithABacklogOf(3);
		assertThat(count("meter_reading")).isZero();
		resumeTo(3);
		cluster.database().sql("delete from meter_reading").update();
	}

	private void skipAHangingJob() {
		publish("jobs/1", "hang");
		this.page.press(".problem li", "jobs/1", "Skip");
		this.page.press("Skip 1");
		this.page.awaitDialogs(0);
		this.page.awaitRow("#causes", "Skipped", "jobs 1");
	}

	private void correctADeadLetter() {
		publish("meters/north/reading", "{\"id\": 0, \"kwh\": \"1,5\"}");
		redriveAs("Conversion failed", "{\"id\": 0, \"kwh\": 1.5}");
		this.page.awaitText(DIALOG, "No messages");
		this.page.closeDialog();
		assertThat(cluster.database().sql("select kwh from meter_reading").query(Double.class).list())
			.containsExactly(1.5);
	}

	@Test
	void discardsAndReplaysThroughAStandby() {
		String filter = DIALOG + " input[placeholder='All topics']";
		publishReadings("south", 5);
		await().until(() -> count("meter_reading") == 5);
		open("operator", cluster.standby().port());
		this.page.pressInRow("#routes", "readings", "Pause");
		this.page.awaitText("#verdict", "1 route paused");
		publishReadings("south", 2);
		this.page.awaitRow("#routes", "readings", "Paused", "/s 2 ");
		this.page.pressInRow("#routes", "readings", "Open");
		this.page.press("Discard");
		this.page.type(filter, "meters/south/+");
		this.page.press("Count");
		this.page.awaitText(DIALOG, "2 messages matching meters/south/+ will be discarded");
		this.page.press("Discard 2");
		this.page.awaitText("#operations", "2 of 2 done, completed");
		this.page.pressInRow("#routes", "readings", "Resume");

		openReplayOfTheSouth(filter, "5 messages", "Later arrivals", "The range is complete");
		publishReadings("south", 1);
		await().until(() -> count("meter_reading") == 6);
		this.page.press("Replay 5 or more");
		this.page.awaitText("#operations", "Replay: route readings meters/south/+ from", "6 of 6 done, completed");
		assertThat(count("meter_reading")).isEqualTo(12);

		this.page.pressInRow("#routes", "readings", "Open");
		this.page.showTab("Backlog");
		this.page.press("Discard");
		this.browser.findElement(By.cssSelector(DIALOG + " [type=checkbox]")).click();
		this.page.type(filter, "meters/south/+");
		this.page.press("Count");
		this.page.awaitText(DIALOG, "6 handled messages matching meters/south/+ will be removed");
		this.page.press("Discard 6");
		this.page.awaitText("#operations", "backlog of readings 6 of 6 done, completed");
		openReplayOfTheSouth(filter, "No message matches", "The range may be incomplete");
		this.browser.findElements(By.cssSelector(DIALOG + " [type=datetime-local]")).get(1).sendKeys("01022999");
		assertThat(this.page.texts(DIALOG + " footer > [aria-disabled=true]")).containsExactly("Count", "Replay");
	}

	private void openReplayOfTheSouth(String filter, String... question) {
		this.page.awaitDialogs(0);
		this.page.pressInRow("#routes", "readings", "Open");
		this.page.press("Replay");
		this.page.type(filter, "meters/south/+");
		this.page.press("Count");
		this.page.awaitText(DIALOG, question);
	}

	@Test
	void followsAKilledLeader() {
		open("operator", cluster.port(Balancing.EACH_REQUEST));
		startARun("west");
		this.page.pressInRow("#routes", "doors", "Pause");
		this.page.awaitRow("#routes", "doors", "Paused");
		for (int door = 0; door < 7; door++) {
			publish("doors/" + door, "open");
		}
		await().until(() -> this.page.text("#total-backlog .value").equals("7"));
		String leader = this.page.leader();
		this.page.evaluate(WATCH);

		cluster.kill(cluster.leader());
		this.page.awaitText("#sessions", "Leader changed", "after " + leader);
		assertThat(this.page.leader()).isNotEmpty().isNotEqualTo(leader);
		this.page.awaitRow("#routes", "doors", "Paused");
		assertThat(this.page.count("#routes .plot .change[d^=M]")).isEqualTo(this.page.rows("#routes").size());
		this.page.awaitText("#run", "of 100 done", "interrupted", "start a new run");
		this.page.awaitText("#total-rate .value", "/s");

		assertThat(views()).filteredOn((view) -> view.get("note").equals("the leader changed"))
			.first()
			.satisfies((view) -> assertThat(view).containsEntry("rate", "–"));
		assertThat(seen("verdict")).noneMatch((verdict) -> verdict.startsWith("Standby"));
		assertThat(seen("backlog")).containsOnly("7");
		assertThat(seen("run")).doesNotContain("");
		this.page.pressInRow("#routes", "doors", "Resume");
		this.page.awaitText("#total-backlog", "nothing waits");

		this.page.pressInRow("#causes", "DataIntegrityViolationException", "Redrive");
		await().until(() -> this.page.text(DIALOG + " .primary").matches("Redrive \\d+"));
		this.page.press(this.page.text(DIALOG + " .primary"));
		this.page.awaitDialogs(0);
		await().until(() -> count("gobridge_dead_letter") == 0);
	}

	@Test
	void followsAnOutageOfTheDatabase() throws IOException {
		open("operator", cluster.port(Balancing.EACH_REQUEST));
		pauseWithABacklogOf(7);
		this.page.evaluate(WATCH);
		String first = this.browser.getWindowHandle();

		cluster.database().stop();
		try {
			this.page.awaitText("#connection", "The database is unavailable", "The figures are from", " s old");
			this.page.awaitText("#sessions", NO_DATABASE, "Lease lapsed", "Last leader");
			this.page.awaitRow("#routes", "readings", "Paused", " 7 ");
			await().until(() -> this.page.count("#total-letters.stale") == 1);
			assertThat(this.page.count("#routes tbody tr:not(.stale)")).isZero();
			assertThat(this.page.texts("#routes td button")).isEmpty();
			assertThat(views()).filteredOn((view) -> view.get("verdict").equals(NO_DATABASE))
				.isNotEmpty()
				.allSatisfy((view) -> assertThat(view).containsEntry("rate", "–").containsEntry("stale", "true"));

			this.browser.switchTo().newWindow(WindowType.WINDOW);
			open("operator", cluster.port(Balancing.EACH_CONNECTION));
			this.page.awaitText("#sessions", NO_DATABASE, "Lease lapsed");
			assertThat(this.page.texts(".totals > :not(#total-lag) .value")).containsOnly("–");
			assertThat(this.page.rows("#routes")).isNotEmpty().allMatch((row) -> row.contains("Unknown"));
			assertThat(this.page.texts(":is(#limits, #token, #age)")).isEmpty();
		}
		finally {
			cluster.database().start();
		}
		this.page.awaitRow("#routes", "readings", "Paused", " 7 ");
		this.browser.switchTo().window(first);
		await().until(() -> this.page.texts("#connection").isEmpty());
		List<Map<String, String>> views = views();
		assertThat(views.stream()
			.dropWhile((view) -> !view.get("verdict").equals(NO_DATABASE))
			.dropWhile((view) -> view.get("verdict").equals(NO_DATABASE))).first()
			.satisfies((view) -> assertThat(view).as("after the gap").containsEntry("rate", "–"));
		assertThat(seen("verdict")).noneMatch((verdict) -> verdict.startsWith("Standby"));
		assertThat(seen("backlog")).containsOnly("7");
		resumeTo(7);
	}

	@Test
	void eachReplicaWarnsOfARestartDuringAnOutageOfTheDatabase() throws IOException {
		Replica leader = cluster.leader();
		Replica standby = cluster.standby();
		open("operator", leader.port());
		String name = await().until(this.page::leader, (shown) -> !shown.isEmpty());
		String used = "the window of " + name + " was 1 % used, with 600 unacknowledged messages";

		cluster.database().stop();
		try {
			this.page.awaitText("#verdict", NO_DATABASE);
			for (int door = 0; door < 600; door++) {
				publish("doors/" + door, "open");
			}
			assertWarning(name, used);
			await().until(() -> this.page.text("#total-lag .value").matches("[1-9]\\d* s"));
			open("operator", standby.port());
			assertWarning("last seen as " + name, "Only the leader knows");
			assertThat(this.page.text("#total-lag")).contains("unknown");
			open("operator", cluster.port(Balancing.EACH_REQUEST));
			assertWarning(name, used);
		}
		finally {
			cluster.database().start();
		}
		this.page.awaitText("#verdict", "Active");
		assertThat(this.page.texts("#keep-leader")).isEmpty();
		this.page.awaitText("#total-backlog", "nothing waits");
	}

	/**
	 * Checks that the warning against restarting the leader is visible on a phone without
	 * scrolling.
	 */
	private void assertWarning(String leader, String window) {
		this.browser.executeCdpCommand("Emulation.setDeviceMetricsOverride",
				Map.of("width", 360, "height", 740, "deviceScaleFactor", 1, "mobile", false));
		this.page.awaitText("#keep-leader", "Do not stop or restart the leader, " + leader, window);
		assertThat(this.page.text("#verdict")).isEqualTo(NO_DATABASE);
		assertThat(this.page.text("body")).doesNotContain("cannot be asked");
		assertThat(this.page
			.evaluate("return document.querySelector('#keep-leader').getBoundingClientRect().bottom < innerHeight"))
			.isEqualTo(true);
		this.page.assertTextOnlyWithinTheScreen();
	}

	@Test
	void theLagCountsMessagesThatTheInboxCannotTake() {
		open("operator", cluster.standby().port());
		cluster.database().sql("alter table gobridge_inbox add constraint full_disk check (false) not valid").update();
		try {
			publish("doors/1", "open");
			this.page.awaitText("#total-lag", "not acknowledged");
		}
		finally {
			cluster.database().sql("alter table gobridge_inbox drop constraint full_disk").update();
		}
		this.page.awaitText("#total-lag", "no route is behind");
	}

	@Test
	void keepsShowingActiveWhileOneStandbyIsCutOff() {
		open("operator", cluster.port(Balancing.EACH_REQUEST));
		this.page.awaitText("#verdict", "Active");
		Replica standby = cluster.standby();
		this.page.evaluate(WATCH);
		cluster.cutOff(standby);
		try {
			this.page.awaitText("#sessions", "Replica cut off");
			String failedAt = this.page.texts(".problem .reason .muted").get(0);
			await().until(() -> !this.page.texts(".problem .reason .muted").contains(failedAt));
			assertThat(seen("verdict")).containsOnly("Active");
			assertThat(seen("stale")).containsOnly("false");
		}
		finally {
			cluster.reconnect(standby);
		}
	}

	@Test
	void anUnknownOutcomeStaysOnThePageAndIsNotRepeated() {
		publish("jobs/2", "unknown");
		Replica leader = cluster.leader();
		open("operator", cluster.standby().port());
		redriveAs("UnsupportedOperationException", "crash");
		this.page.awaitText(DIALOG + " [role=alert]", "may have run");
		String text = this.page.text(DIALOG + " [role=alert]");
		this.page.closeDialog();
		this.page.awaitDialogs(1);
		this.page.closeDialog();
		this.page.awaitText("#sessions", "Leader changed");
		assertThat(this.page.text("#doubt")).contains("Outcome unknown", "/redrive", text);
		assertThat(this.page.evaluate("""
				return performance.getEntriesByType("resource").filter(({ name }) => name.endsWith("/redrive"))
					.map(({ responseStatus }) => responseStatus)""")).isEqualTo(List.of(503L));
		assertThat(cluster.replicas()).filteredOn((replica) -> !cluster.isAlive(replica)).containsExactly(leader);
		this.page.press("#doubt", "", "Dismiss");
		assertThat(this.page.texts("#doubt")).isEmpty();
	}

	@Test
	void aReaderSeesNoPayloadAndNoButtonOnAnyReplica() {
		publish("reports/vault", "<secret>");
		await().until(() -> count("gobridge_dead_letter") == 1);
		for (int port : List.of(cluster.port(Balancing.EACH_REQUEST), cluster.replicas().get(0).port(),
				cluster.replicas().get(1).port(), cluster.replicas().get(2).port())) {
			open("reader", port);
			this.page.awaitText("#limits", "role that they require for POST /actuator/mqtt.");
			this.page.awaitRow("#causes", "Handler failed");
			this.page.awaitRow("#routes", "reports");
			assertThat(this.page.text("body")).doesNotContain("CSRF");
			assertThat(this.page.texts("button:not([aria-expanded])")).containsOnly("Open", "Test a topic");
			for (String[] place : new String[][] { { "#routes", "reports" }, { "#causes", "Handler failed" } }) {
				this.page.pressInRow(place[0], place[1], "Open");
				this.page.pressInRow(DIALOG, "reports/vault", "Open");
				this.page.awaitText(DIALOG, "The payload is masked");
				assertThat(this.page.text("dialog")).doesNotContain("Redrive", "Delete", "Discard", "Export");
				assertThat(this.browser.getPageSource()).doesNotContain("secret");
				this.page.closeDialog();
				this.page.awaitDialogs(1);
				this.page.closeDialog();
			}
		}
	}

	@Test
	void markupStaysTextThroughAStandby() {
		this.browser.executeCdpCommand("Emulation.setDeviceMetricsOverride",
				Map.of("width", 360, "height", 740, "deviceScaleFactor", 1, "mobile", false));
		String topic = "reports/" + MARKUP;
		publish(topic, MARKUP);
		await().until(() -> count("gobridge_dead_letter") == 1);
		open("operator", cluster.standby().port());

		this.page.pressInRow("#routes", "reports", "Open");
		this.page.awaitRow(DIALOG, topic + " Dead letter " + MARKUP);
		this.page.assertTextOnlyWithinTheScreen();
		this.page.showTab("Topics");
		this.page.awaitRow(DIALOG, topic);
		this.page.assertTextOnlyWithinTheScreen();
		this.page.closeDialog();
		this.page.pressInRow("#causes", "Handler failed", "Open");
		this.page.pressInRow(DIALOG, topic, "Open");
		this.page.press("Redrive");
		this.page.awaitText(DIALOG + " [role=alert]", "Cannot print " + MARKUP);
		this.page.assertTextOnlyWithinTheScreen();
	}

	@Test
	void aTokenInTheSessionOfOneReplicaIsNotTakenForAMissingRole() {
		open("operator", cluster.port(Balancing.SESSION_TOKENS));
		this.page.awaitText("#token", "CSRF token", "CookieCsrfTokenRepository");
		this.page.awaitRow("#routes", "readings", "Running");
		assertThat(this.page.text("#limits")).contains("CSRF token").doesNotContain("role");
		assertThat(this.page.texts("#routes td button")).containsOnly("Open");

		// Simulates a deployment that switches to session-based CSRF tokens after the
		// page has shown its buttons.
		open("operator", cluster.port(Balancing.EACH_REQUEST));
		this.page.awaitRow("#routes", "readings", "Pause");
		this.browser.executeCdpCommand("Network.enable", Map.of());
		this.browser.executeCdpCommand("Network.setExtraHTTPHeaders",
				Map.of("headers", Map.of(DrillReplica.SESSION_TOKENS, "true")));
		this.page.pressInRow("#routes", "readings", "Pause");
		this.page.awaitText("#toast", "Nothing was changed", "CSRF token", "CookieCsrfTokenRepository");
	}

	private void pauseWithABacklogOf(int messages) {
		this.page.pressInRow("#routes", "readings", "Pause");
		this.page.awaitRow("#routes", "readings", "Paused");
		publishReadings("north", messages);
		await().until(() -> this.page.text("#total-backlog .value").equals(String.valueOf(messages)));
	}

	private void resumeTo(int rows) {
		this.page.pressInRow("#routes", "readings", "Resume");
		await().until(() -> count("meter_reading") == rows);
	}

	/**
	 * Makes 100 dead letters from an unknown meter, registers the meter, and starts to
	 * redrive them at one a second.
	 */
	private void startARun(String meter) {
		publishReadings(meter, 100);
		this.page.awaitRow("#causes", "DataIntegrityViolationException", "readings 100");
		cluster.database().sql("insert into meter values (?)").param(meter).update();
		this.page.pressInRow("#causes", "DataIntegrityViolationException", "Redrive");
		this.page.fill(DIALOG + " input", "1");
		this.page.press("Redrive 100");
		this.page.awaitDialogs(0);
		this.page.awaitText("#run", "of 100 done", "Stop");
	}

	private void redriveAs(String cause, String payload) {
		this.page.pressInRow("#causes", cause, "Open");
		this.page.pressInRow(DIALOG, "/", "Open");
		this.page.press("Correct");
		this.page.fill("textarea", payload);
		this.page.press("Redrive corrected");
	}

	@SuppressWarnings("unchecked")
	private List<Map<String, String>> views() {
		return (List<Map<String, String>>) this.page.evaluate("return views");
	}

	/**
	 * Returns the distinct texts that {@link #WATCH} has recorded for a part of the page.
	 */
	private List<String> seen(String part) {
		return views().stream().map((view) -> view.get(part)).distinct().toList();
	}

	private void open(String user, int port) {
		this.browser
			.get("http://%s:%s@127.0.0.1:%d/actuator/mqttconsole".formatted(user, DrillApplication.PASSWORD, port));
	}

	private static void publishReadings(String meter, int messages) {
		for (int id = 1; id <= messages; id++) {
			publish("meters/" + meter + "/reading", "{\"id\": " + id + ", \"kwh\": 2.5}");
		}
	}

	/**
	 * Publishes at QoS 1, retrying while Paho reports too many messages in flight. Paho
	 * frees a slot only a little after the acknowledgement.
	 */
	private static void publish(String topic, String payload) {
		await().pollInterval(Duration.ofMillis(1))
			.ignoreExceptionsMatching((ex) -> ex instanceof MqttException refusal
					&& refusal.getReasonCode() == MqttClientException.REASON_CODE_MAX_INFLIGHT)
			.untilAsserted(() -> devices.publish(topic, payload.getBytes(StandardCharsets.UTF_8), 1, false));
	}

	private static long count(String table) {
		return cluster.database().sql("select count(*) from " + table).query(Long.class).single();
	}

}
