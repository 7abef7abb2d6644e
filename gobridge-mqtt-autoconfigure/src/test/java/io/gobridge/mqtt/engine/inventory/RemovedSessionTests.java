package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.deadletter.DeadLetterRetention;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.engine.SessionStore;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.retire.RetirementState;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.util.ReflectionTestUtils;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests what becomes of a session's stored data when the topology provider removes the
 * session, or the session cannot start.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Timeout(240)
class RemovedSessionTests {

	@TempDir
	private Path store;

	@AutoClose
	private Sites sites;

	private void start(String preset, String... keys) {
		this.sites = new Sites(preset, DatabaseKind.POSTGRESQL, this.store);
		this.sites.start(keys);
	}

	private void leaveEverything(String site) {
		this.sites.connect(site);
		this.sites.leaveDeadLetter(site);
		this.sites.leaveRetry(site);
		this.sites.leaveBacklog(site);
		this.sites.leaveOutboxMessage(site);
	}

	private void assertReported(CapturedOutput output, int times) {
		eventually().untilAsserted(() -> assertThat(this.sites.stranded()).singleElement()
			.asString()
			.contains("holds 1 messages", "Provide the session 'a' again"));
		assertThat(output.getAll().lines())
			.filteredOn((line) -> line.contains(
					"records of 'fleet/a' that no session reads (dead letters: 1, retries: 1, outbox messages: 1)"))
			.hasSize(times);
		assertThat(this.sites.deadLetters("a")).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void theDataOfTheLastSessionIsReportedAcrossARestartUntilItReturnsAndContinues(String preset,
			CapturedOutput output) {
		start(preset);
		leaveEverything("a");
		assertThat(this.sites.stranded()).isEmpty();
		this.sites.remove("a");
		assertReported(output, 1);
		this.sites.start();
		assertReported(output, 2);
		this.sites.publish("2");
		this.sites.connect("a");
		this.sites.resume("a");
		eventually().untilAsserted(() -> assertThat(this.sites.handled).containsExactlyInAnyOrder("a:1", "a:2", "a:9"));
		assertThat(this.sites.stranded()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void noOtherSessionIsBlamedForOrOfferedTheDataOfARemovedOne(String preset, CapturedOutput output) {
		start(preset);
		leaveEverything("a");
		this.sites.rows.clear();
		this.sites.start("url=" + this.sites.broker.url());
		this.sites.connect("b");
		assertReported(output, 1);
		assertThat(this.sites.bean(SessionEngines.class).all()).flatMap((engine) -> engine.degradations().current())
			.noneMatch((problem) -> problem.reason() == Degradation.Reason.INBOX_STRANDED);
		assertThat(this.sites.bean(MqttDeadLetters.class)
			.redrive(this.sites.deadLetters("a").get(0).id())
			.join()
			.message()).contains("no session 'a'").doesNotContain("Candidates");
		assertThat(output).doesNotContain("To move");
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void nothingIsReportedAndKeysStayBeforeTheFirstAnswerAndWhileTheEntryIsRefused(String preset,
			CapturedOutput output) {
		start(preset);
		leaveEverything("a");
		this.sites.providerFails = true;
		this.sites.start();
		assertThat(this.sites.stranded()).isEmpty();
		assertThat(this.sites.hold().since()).isEqualTo(Instant.EPOCH);
		assertThat(output).doesNotContain("no durable session uses");
		this.sites.rows.put("a", Map.of("unknown", "key"));
		this.sites.providerFails = false;
		this.sites.refresh();
		eventually().until(() -> this.sites.hold().since().isAfter(Instant.EPOCH));
		assertThat(output).doesNotContain("holds records", "no session reads");
		this.sites.remove("a");
		assertReported(output, 1);
	}

	@ParameterizedTest
	@CsvSource({ "resilient,backlog", "resilient,retry", "replicated,backlog", "replicated,retry" })
	void aWaitingMessageOfARemovedSessionKeepsLaterKeysAlsoAfterARestart(String preset, String place) {
		start(preset, "route.deduplication-retention=1s");
		this.sites.connect("a");
		Instant before = Instant.now().minusSeconds(1);
		if ("retry".equals(place)) {
			this.sites.leaveRetry("a");
		}
		else {
			this.sites.leaveBacklog("a");
		}
		Instant after = Instant.now();
		this.sites.remove("a");
		eventually().untilAsserted(() -> assertThat(this.sites.hold().since()).isBetween(before, after));
		this.sites.rows.put("b", Sites.withoutBroker());
		this.sites.start("route.deduplication-retention=1s");
		addKey(after);
		awaitExpiry(before);
		assertThat(expiries()).containsExactly(after.toEpochMilli());
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void keysExpireBesideARemovedSessionWithoutMessagesAndBrokersThatAreDown(String preset) {
		start(preset, "route.deduplication-retention=1s");
		this.sites.connect("a");
		this.sites.leaveDeadLetter("a");
		this.sites.remove("a");
		eventually().until(() -> this.sites.hold() == null);
		this.sites.enter("never-reached", Sites.withoutBroker());
		this.sites.connect("mistyped");
		this.sites.enter("mistyped", Sites.withoutBroker());
		this.sites.connect("down");
		this.sites.broker.stop();
		this.sites.start("route.deduplication-retention=1s");
		awaitExpiry(Instant.now());
		assertThat(this.sites.stranded()).isEmpty();
	}

	@Test
	void aSessionThatFailsToStartKeepsNoKeysWithoutMessages() throws IOException {
		start("resilient");
		Files.createFile(Files.createDirectories(this.store.resolve("inbox")).resolve("provided-1%2Fa"));
		this.sites.enter("a", Map.of("url", this.sites.broker.url()));
		eventually().until(() -> this.sites.engine("a").session().state() == SessionState.FAILED);
		assertThat(this.sites.hold()).isNull();
	}

	@Test
	void aPurgeUsesNoCustomizerOfTheApplicationAndEndsWithTheRemoval(CapturedOutput output) {
		AtomicBoolean customized = new AtomicBoolean();
		MqttConnectionOptionsCustomizer customizer = (session, options) -> customized.set(true);
		this.sites = new Sites("resilient", DatabaseKind.H2, this.store);
		this.sites.start(TestApplication.of()
			.beans((context) -> context.getBeanFactory().registerSingleton("customizer", customizer)));
		this.sites.connect("a");
		Retirements retirements = this.sites.bean(Retirements.class);
		retirements.request(this.sites.engine("a").session(), false).join();
		eventually().until(() -> retirements.statuses().get(0).state() == RetirementState.EMPTYING);
		assertThat(customized).isFalse();
		this.sites.remove("a");
		assertThat(retirements.statuses()).isEmpty();
		assertThat(this.sites.bean(SessionStores.class).assignments()).isEmpty();
		assertThat(output).contains("removed before its purge had ended");
	}

	@Test
	void theBacklogOfAKilledLeaderIsCountedIfItsSessionIsRemovedMeanwhile() {
		start("replicated");
		this.sites.connect("a");
		this.sites.leaveBacklog("a");
		List<String> tables = List.of("GOBRIDGE_INBOX", "GOBRIDGE_SESSION_LEASE");
		tables.forEach(
				(table) -> this.sites.sql.execute("CREATE TABLE %1$s_KILLED AS SELECT * FROM %1$s".formatted(table)));
		this.sites.stop();
		tables.forEach((table) -> this.sites.sql
			.execute("DELETE FROM %1$s; INSERT INTO %1$s SELECT * FROM %1$s_KILLED".formatted(table)));
		this.sites.rows.clear();
		this.sites.start();
		assertThat(this.sites.stranded()).singleElement().asString().contains("holds 1 messages");
	}

	@ParameterizedTest
	@CsvSource({ "resilient,replicated", "replicated,resilient" })
	void whatASessionHasLeftInTheStoresOfAnotherPresetIsReported(String preset, String next, CapturedOutput output) {
		start(preset);
		leaveEverything("a");
		this.sites.start("preset=" + next, "publish.outbox.store=none");
		eventually().untilAsserted(() -> assertThat(this.sites.stranded()).singleElement()
			.asString()
			.contains("holds 1 messages", ProvidedData.OTHER_STORE));
		assertThat(output).contains("outbox messages: 1). " + ProvidedData.OTHER_STORE);
	}

	@ParameterizedTest
	@CsvSource({ "resilient,provided-1/a", "replicated,gobridge:session-1:fleet/a" })
	void aConfiguredSessionImportsTheInboxOfARemovedOneThatItNames(String preset, String inbox) {
		start(preset);
		this.sites.connect("a");
		this.sites.leaveBacklog("a");
		this.sites.rows.clear();
		this.sites.start("url=" + this.sites.broker.url(), "store.import-from=" + inbox);
		this.sites.awaitBacklog("default", 1);
		eventually().until(() -> this.sites.stranded().isEmpty());
		// Restart without the configured session. Its inbox must be reported, although no
		// session runs at all.
		this.sites.start();
		eventually().untilAsserted(() -> assertThat(this.sites.stranded()).singleElement()
			.asString()
			.contains("holds 1 messages", "Configure that again"));
	}

	@Test
	void theRetentionOfDeadLettersAppliesToASessionThatEntersLater() {
		start("resilient", "dead-letter.retention=1s");
		this.sites.connect("a");
		this.sites.publish("unreadable");
		eventually().until(() -> this.sites.bean(DeadLetterRetention.class).expired("a") == 1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void theStoresKeepNothingOfARemovedSessionInMemory(String preset) {
		start(preset, "dead-letter.retention=1d", "route.deduplication-retention=1s");
		this.sites.connect("a");
		awaitExpiry(Instant.now());
		List<WeakReference<Object>> parts = partsOf("a");
		this.sites.remove("a");
		eventually().pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
			System.gc();
			assertThat(parts.stream()
				.map(WeakReference::get)
				.filter(Objects::nonNull)
				.map((part) -> part.getClass().getName())).isEmpty();
		});
	}

	private List<WeakReference<Object>> partsOf(String site) {
		SessionStore stores = this.sites.bean(StoreInventory.class).provided(site).orElseThrow().store();
		Object shared = this.sites.isReplicated() ? ReflectionTestUtils.getField(stores.retries().store(), "owner")
				: ReflectionTestUtils.getField(stores.outbox(), "place");
		return Stream.of(this.sites.engine(site), stores, stores.outbox(), stores.lease(), shared)
			.map(WeakReference<Object>::new)
			.toList();
	}

	private void addKey(Instant expiry) {
		byte[] digest = MessageKeys.Key.digest(expiry.toString().getBytes(StandardCharsets.UTF_8));
		this.sites.sql.update(
				"INSERT INTO GOBRIDGE_MESSAGE_KEY (KEY_DIGEST, PAYLOAD_DIGEST, CLAIM, EXPIRES_AT) VALUES (?, ?, 0, ?)",
				digest, digest, expiry.toEpochMilli());
	}

	private void awaitExpiry(Instant expiry) {
		addKey(expiry);
		eventually().until(() -> !expiries().contains(expiry.toEpochMilli()));
	}

	private List<Long> expiries() {
		return this.sites.sql.queryForList("SELECT EXPIRES_AT FROM GOBRIDGE_MESSAGE_KEY", Long.class);
	}

}
