package io.gobridge.mqtt.application.subscriptions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests {@code ledger.unknown-history=adopt} on Mosquitto, with both presets. */
@EnabledIfMosquitto
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
@ParameterizedClass
@CsvSource({ "resilient, H2", "replicated, POSTGRESQL" })
class AdoptionTests {

	private static final String CLIENT_ID = "fleet-site";

	private static final String FILTER = "meters/#";

	private static final String ADOPTS = "adopts the broker's session with the filters [meters/#]";

	private static final String WAITS = "is adopted once the providers have answered";

	private static final List<String> QUEUED = IntStream.range(0, 50).mapToObj(String::valueOf).toList();

	private final String preset;

	private final DataSource database;

	@AutoClose
	private final MosquittoBroker broker;

	@AutoClose
	private final TcpTap tap;

	private final List<String> handled = new CopyOnWriteArrayList<>();

	@TempDir
	private Path store;

	private volatile MqttTopologyProvider answer;

	private ConfigurableApplicationContext context;

	AdoptionTests(String preset, DatabaseKind database) {
		this.preset = preset;
		this.database = database.create();
		this.broker = MosquittoBroker.run();
		this.tap = TcpTap.to(this.broker.port());
		this.answer = site(this.tap.url(), FILTER);
	}

	@AfterEach
	void stop() {
		if (this.context != null) {
			this.context.close();
		}
	}

	@Test
	void aFirstConnectionThatIsCutBeforeItsConnAckNeedsNoOperator(CapturedOutput log) {
		cutFirstConnection();

		eventually().until(() -> this.context.getBean(SessionEngines.class)
			.get("site")
			.reconciler()
			.snapshot()
			.recorded()
			.contains(FILTER) && snapshot("site").state() == SessionState.ACTIVE);
		stop();
		publish("meters/1");
		start();

		assertQueueIsHandled();
		assertThat(log).containsOnlyOnce(ADOPTS).doesNotContain("MIGRATION_REQUIRED");
	}

	@Test
	void anotherNameForTheSameBrokerKeepsTheQueue(CapturedOutput log) {
		start();
		awaitState(SessionState.ACTIVE);
		this.tap.refuse();
		this.tap.cutAll();
		publish("meters/1");
		assertThat(log).doesNotContain(ADOPTS);

		provide(site("mqtt://localhost:" + this.broker.port(), FILTER));

		assertQueueIsHandled();
		assertThat(log).containsOnlyOnce(ADOPTS);
	}

	@Test
	void anotherLibrarysQueueIsHandledAndItsOtherFiltersAreOrphans(CapturedOutput log) {
		leaveSession();
		publish("old/1");

		start();

		assertQueueIsHandled();
		eventually().untilAsserted(() -> assertThat(log).containsPattern("dropped.*old/1|old/1.*dropped"));
	}

	@Test
	void byDefaultAnUnknownHistoryWaitsForAnOperator() {
		leaveSession();
		this.answer = (topology) -> {
			topology.session("site", (keys) -> keys.put("url", this.tap.url()));
			route(topology, "site", FILTER);
		};

		start();

		awaitState(SessionState.MIGRATION_REQUIRED);
		assertThat(this.handled).isEmpty();
	}

	@Test
	void adoptionWaitsForALateProvider(CapturedOutput log) {
		leaveSession();
		this.answer = (topology) -> {
			throw new IllegalStateException("The table is away");
		};
		start("url=" + this.tap.url(), "client-id=" + CLIENT_ID, "ledger.unknown-history=adopt");
		awaitError("default", WAITS);

		provide((topology) -> route(topology, "default", FILTER));

		assertQueueIsHandled();
		assertThat(log).containsOnlyOnce(ADOPTS);
	}

	@Test
	void aStartThatWaitsForItsConnectionAdoptsWithProvidedRoutes() {
		leaveSession();
		this.answer = (topology) -> route(topology, "default", FILTER);

		start("url=" + this.tap.url(), "client-id=" + CLIENT_ID, "ledger.unknown-history=adopt",
				"session.fail-fast=true");

		assertQueueIsHandled();
	}

	@Test
	void adoptionWaitsForARefusedRouteAlsoAfterARestart(CapturedOutput log) {
		leaveSession();
		this.answer = site(this.tap.url(), "meters/#/typo");
		start();
		awaitError("site", "once the application has accepted all of its topic filters");
		stop();
		start();
		awaitError("site", "once the application has accepted all of its topic filters");

		provide(site(this.tap.url(), FILTER));

		assertQueueIsHandled();
		assertThat(log).containsOnlyOnce(ADOPTS);
		assertThat(snapshot("site").lastError()).isNull();
	}

	@Test
	void refusedRoutesOfOtherSessionsDoNotDelayAdoption() {
		leaveSession();
		this.answer = (topology) -> {
			site(this.tap.url(), FILTER).provide(topology);
			Stream.of("typo", "unset")
				.forEach((name) -> topology.session(name, (keys) -> keys.put("url", this.broker.url())));
			route(topology, "typo", "meters/#/typo");
			route(topology, "unset", null);
		};

		start();

		assertQueueIsHandled();
	}

	@Test
	void aNewSessionDoesNotWaitForItsRefusedRoute() {
		this.answer = site(this.tap.url(), "meters/#/typo");

		start();

		eventually().untilAsserted(() -> assertThat(snapshot("site").connAck()).isNotNull());
	}

	@Test
	void anUnreadableLedgerIsNotReplacedByAdoption(CapturedOutput log) {
		start("ledger.store=jdbc");
		awaitState(SessionState.ACTIVE);
		stop();
		publish("meters/1");
		replaceRecordedFilter(FILTER, "meters/#/damaged");

		start("ledger.store=jdbc");

		awaitError("site", "Ask the application's operator");
		eventually().until(() -> log.getAll().contains("the history of the session could not be read"));
		assertThat(this.handled).isEmpty();
		replaceRecordedFilter("meters/#/damaged", FILTER);
		assertQueueIsHandled();
		assertThat(log).doesNotContain(ADOPTS);
	}

	private void cutFirstConnection() {
		this.tap.hold(Direction.TO_CLIENT);
		// Otherwise a replica's first connection would be its probe of client
		// identifiers.
		start("publish.own-connection=false");
		eventually().until(() -> this.broker.log().contains(" as " + CLIENT_ID + " "));
		this.tap.cutAll();
		this.tap.release(Direction.TO_CLIENT);
	}

	private void replaceRecordedFilter(String old, String replacement) {
		assertThat(new JdbcTemplate(this.database)
			.update("UPDATE GOBRIDGE_LEDGER_FILTER SET FILTER = ? WHERE FILTER = ?", replacement, old)).isOne();
	}

	/** Leaves a session of another client library, with queued messages. */
	private void leaveSession() {
		try (TestClient old = TestClient.connect(this.broker.port(), CLIENT_ID,
				(connect) -> connect.cleanStart(false).sessionExpiryInterval(3600))) {
			old.subscribe(FILTER, 1);
			old.subscribe("old/#", 1);
		}
		publish("meters/1");
	}

	private void publish(String topic) {
		try (TestClient meter = TestClient.connect(this.broker.port())) {
			QUEUED.forEach((payload) -> meter.publish(topic, 1, payload));
		}
	}

	private MqttTopologyProvider site(String url, String filter) {
		return (topology) -> {
			topology.session("site", (keys) -> keys.putAll(Map.of("url", url, "ledger.unknown-history", "adopt")));
			route(topology, "site", filter);
		};
	}

	private void route(MqttTopology topology, String session, String filter) {
		topology.route(session,
				(route) -> route.session(session)
					.topic(filter)
					.handler(String.class, (payload, message) -> this.handled.add(payload)));
	}

	private void provide(MqttTopologyProvider next) {
		this.answer = next;
		this.context.getBean(MqttTopologyManager.class).refresh().join();
	}

	private void start(String... keys) {
		// The short grace period makes orphans appear soon.
		this.context = TestApplication.of(Application.class)
			.properties("spring.application.name=fleet", "gobridge.mqtt.preset=" + this.preset,
					"gobridge.mqtt.jdbc.initialize-schema=always", "gobridge.mqtt.router.unmatched-grace=1s")
			.mqtt("store.path=" + this.store)
			.mqtt(keys)
			.bean(MqttTopologyProvider.class, (topology) -> this.answer.provide(topology))
			.bean(DataSource.class, this.database)
			.start()
			.context();
	}

	private SessionSnapshot snapshot(String session) {
		return this.context.getBean(MqttTopologyManager.class).session(session).snapshot();
	}

	private void awaitState(SessionState state) {
		eventually().untilAsserted(() -> assertThat(snapshot("site").state()).isEqualTo(state));
	}

	private void awaitError(String session, String text) {
		eventually().untilAsserted(() -> assertThat(snapshot(session).lastError()).contains(text));
	}

	private void assertQueueIsHandled() {
		eventually().untilAsserted(() -> assertThat(this.handled).isEqualTo(QUEUED));
	}

	/** Ignores exceptions, since a session does not exist before the first answer. */
	private static ConditionFactory eventually() {
		return await().atMost(Duration.ofSeconds(30)).ignoreExceptions();
	}

	@ImportAutoConfiguration({ GoBridgeMqttAutoConfiguration.class, MqttJdbcAutoConfiguration.class })
	static class Application {

	}

}
