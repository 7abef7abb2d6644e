package io.gobridge.mqtt.sample.telemetry;

import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

import io.gobridge.mqtt.publish.MqttTemplate;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.chrome.ChromeDriver;
import tools.jackson.databind.JsonNode;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatusCode;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.web.client.RestClient;

import static io.gobridge.mqtt.sample.telemetry.ConsolePage.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the button that spoils rows and repairs them, while the simulator keeps sending.
 * Each test begins with spoiled rows.
 */
@EnabledIfChromium
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@TestInstance(Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@DirtiesContext
@Tag("slow")
class RepairPageTests {

	private static final String NOTICE = "#replay-notice";

	private static final String REPLAY = "Replay the spoiled rows";

	/** Runs once, between a repair's count and its confirmation. */
	private static final AtomicReference<Runnable> beforePause = new AtomicReference<>();

	private final ChromeDriver browser = Chromium.open();

	private final ConsolePage page = new ConsolePage(this.browser);

	@Autowired
	private JdbcClient jdbc;

	@Autowired
	private MqttTemplate template;

	@Autowired
	private EmbeddedDatabase database;

	@LocalServerPort
	private int port;

	private String site;

	private List<String> ids;

	@BeforeEach
	void spoil() {
		this.site = store(500);
		this.ids = this.jdbc.sql("select id from reading").query(String.class).list();
		this.browser.get("http://127.0.0.1:" + this.port);
		press("Spoil the newest rows");
		this.page.awaitText("#replay", REPLAY);
		assertThat(values(this.site)).containsExactly(0.5);
	}

	@AfterEach
	void recover() throws SQLException {
		beforePause.set(null);
		startDatabase();
		post("resume", Map.of());
		assertThat(this.page.errors()).isEmpty();
	}

	@AfterAll
	void close() {
		this.browser.quit();
	}

	@Test
	void aReloadKeepsTheOfferToRepair() {
		this.browser.navigate().refresh();
		this.page.awaitText(NOTICE, "a thousandth of their value");
		press(REPLAY);
		awaitRepaired();
		this.page.awaitText("#sites li[data-site='" + this.site + "']", "500.0");
	}

	@Test
	void aRepairDuringAnOutageLeavesTheRouteRunning() throws SQLException {
		this.database.stop();
		press(REPLAY);
		this.page.awaitText(NOTICE, "The database is unavailable");
		assertThat(state()).isEqualTo("RUNNING");

		this.browser.navigate().refresh();
		this.page.awaitText("#replay", REPLAY);
		startDatabase();
		press(REPLAY);
		awaitRepaired();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aRepairThatAnOutageInterruptsContinuesAfterAReload(boolean resumedMeanwhile) throws SQLException {
		beforePause.set(this.database::stop);
		press(REPLAY);
		this.page.awaitText(NOTICE, "The database is unavailable");
		assertThat(state()).isEqualTo("PAUSED");

		this.browser.navigate().refresh();
		this.page.awaitText(NOTICE, "The repair is unfinished");
		startDatabase();
		if (resumedMeanwhile) {
			post("resume", Map.of());
			await().until(() -> values(this.site).size() == 2);
		}
		press("Continue the repair");
		awaitRepaired();
	}

	@Test
	void aRefusalLeavesAPausedRoutePaused() {
		post("pause", Map.of());
		confirm("replay", Map.of("from", Instant.now().minusSeconds(60).toString()));
		press(REPLAY);
		this.page.awaitText(NOTICE, "A replay of this route is still running");
		assertThat(state()).isEqualTo("PAUSED");
		assertThat(values(this.site)).containsExactly(0.5);

		post("replay", Map.of("stop", true));
		press(REPLAY);
		awaitRepaired();
	}

	/** Runs last, since the erasure leaves the next 30 seconds' ranges incomplete. */
	@Test
	@Order(Integer.MAX_VALUE)
	void anIncompleteRangeKeepsItsRowsAndTheRouteRunning() {
		beforePause.set(() -> {
			confirm("discard", Map.of("topicFilter", "sensors/" + this.site + "/#"));
			await().until(() -> !session().path("inbox").path("operations").toString().contains("RUNNING"));
		});
		press(REPLAY);
		this.page.awaitText(NOTICE, "no longer complete");
		assertThat(state()).isEqualTo("RUNNING");

		press(REPLAY);
		this.page.awaitText(NOTICE, "The rows stay spoiled");
		this.page.awaitText("#replay", "Spoil the newest rows");
		store(1);
		assertThat(values(this.site)).containsExactly(0.5);
		assertEachReadingHasOneRow();
	}

	private void awaitRepaired() {
		this.page.awaitText(NOTICE, "handles their messages again");
		// New messages wait behind the replay.
		store(1);
		assertThat(values(this.site)).containsExactly(500.0);
		assertEachReadingHasOneRow();
		this.page.awaitText("#replay", "Spoil the newest rows");
	}

	private void assertEachReadingHasOneRow() {
		await().untilAsserted(() -> assertThat(this.jdbc.sql("select id from reading").query(String.class).list())
			.containsAll(this.ids)
			.doesNotHaveDuplicates());
	}

	/** Stores a reading of a new site, and returns the site. */
	private String store(int celsius) {
		String name = "vault-" + UUID.randomUUID().toString().substring(0, 4);
		this.template.publish("sensors/" + name + "/temperature", Map.of("id", name, "celsius", celsius)).join();
		await().until(() -> !values(name).isEmpty());
		return name;
	}

	private List<Double> values(String name) {
		return this.jdbc.sql("select celsius from reading where site = ?").param(name).query(Double.class).list();
	}

	private void startDatabase() throws SQLException {
		this.database.start();
		await().ignoreExceptions().until(() -> !values(this.site).isEmpty());
	}

	private void press(String label) {
		this.page.press(".buttons", "", label);
	}

	private String state() {
		return session().path("routes").path(0).path("state").asString();
	}

	private void confirm(String action, Map<String, Object> selection) {
		Map<String, Object> fields = new HashMap<>(selection);
		fields.put("confirm", post(action, selection).path("confirm").asString());
		assertThat(post(action, fields).path(action).asString()).isEqualTo("REQUESTED");
	}

	private JsonNode session() {
		return Objects.requireNonNull(client().get().retrieve().body(JsonNode.class));
	}

	private JsonNode post(String action, Map<String, Object> fields) {
		return Objects.requireNonNull(client().post()
			.uri("/routes/telemetry/" + action)
			.body(fields)
			.retrieve()
			.onStatus(HttpStatusCode::is4xxClientError, (request, response) -> {
			})
			.body(JsonNode.class));
	}

	private RestClient client() {
		return RestClient.create("http://127.0.0.1:" + this.port + "/actuator/mqtt/default");
	}

	@TestConfiguration
	static class Interruption {

		@Bean
		Filter interruptBeforePause() {
			return (request, response, chain) -> {
				Runnable action = ((HttpServletRequest) request).getRequestURI().endsWith("/pause")
						? beforePause.getAndSet(null) : null;
				if (action != null) {
					action.run();
				}
				chain.doFilter(request, response);
			};
		}

	}

}
