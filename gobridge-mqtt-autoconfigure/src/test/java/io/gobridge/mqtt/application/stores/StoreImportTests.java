package io.gobridge.mqtt.application.stores;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.stores.DatabaseStores;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterQuery;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedRetryStore;
import io.gobridge.mqtt.deadletter.FailedRedrive;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.deadletter.TestDeadLetters;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.engine.inventory.AbandonedSessionDetector;
import io.gobridge.mqtt.engine.inventory.RecordGroup;
import io.gobridge.mqtt.engine.inventory.RecordStore;
import io.gobridge.mqtt.engine.inventory.StoreInventory;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.ledger.EmbeddedSubscriptionLedger;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.TestDatabase;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that records which a renaming or a change of store leaves behind are reported,
 * and imported with {@code store.import-from}.
 */
@Timeout(300)
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class StoreImportTests {

	private static final String IMPORT = "gobridge.mqtt.store.import-from";

	@AutoClose
	private static MosquittoBroker broker;

	private final String id = UUID.randomUUID().toString();

	private final Handler handler = new Handler();

	private DataSource database = TestDatabase.h2();

	@AutoClose
	private TestClient client;

	private CapturedOutput output;

	@TempDir
	Path folder;

	@BeforeAll
	static void startBroker() {
		broker = MosquittoBroker.run();
	}

	@BeforeEach
	void connect(CapturedOutput output) {
		this.output = output;
		this.client = TestClient.connect(broker.port());
		this.client.subscribe("out", 1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "embedded", "jdbc" })
	void applicationIsRenamed(String store) {
		fill(application("old", store));
		application("new", store).run((context) -> awaitWarning("'old/default'", "retries: 1", "outbox messages: 3",
				IMPORT, "gobridge.mqtt.client-id"));
		assertThat(this.client.messages()).isEmpty();
		drain(application("new", store).withPropertyValues(IMPORT + "=old/default"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "embedded", "jdbc" })
	void sessionIsRenamed(String store) {
		fill(application("app", store));
		ApplicationContextRunner renamed = application("app", store, "gobridge.mqtt.sessions.plant.");
		String key = "gobridge.mqtt.sessions.plant.store.import-from";
		renamed.run(
				(context) -> awaitWarning("'app/default'", "dead letters: 1", "retries: 1", "outbox messages: 3", key));
		drain(renamed.withPropertyValues(key + "=app/default"));
	}

	@ParameterizedTest
	@CsvSource({ "embedded,jdbc", "jdbc,embedded" })
	void storeIsChanged(String from, String to) {
		fill(application("app", from));
		application("app", to).run((context) -> {
			awaitWarning("'app/default'", "dead letters: 1", "retries: 1", "outbox messages: 3", IMPORT);
			awaitWarning("1 subscription", "'app/default'", IMPORT);
		});
		drain(application("app", to).withPropertyValues(IMPORT + "=app/default"));
	}

	@Test
	@EnabledIfPostgreSql
	void recordsAreImportedIntoAndOutOfPostgreSql() {
		try (PostgreSql server = PostgreSql.shared()) {
			moveThrough(server.dataSource(), "postgresql");
		}
	}

	@Test
	@EnabledIfMariaDb
	void recordsAreImportedIntoAndOutOfMariaDb() {
		try (MariaDb server = MariaDb.start()) {
			moveThrough(server.dataSource(), MariaDb.platform());
		}
	}

	private void moveThrough(DataSource dataSource, String platform) {
		this.database = dataSource;
		TestDatabase.create(dataSource, platform);
		fill(application("a", "embedded"));
		for (String name : List.of("a", "b")) {
			application(name, "jdbc").withPropertyValues(IMPORT + "=a/default", "gobridge.mqtt.auto-startup=false")
				.run((context) -> assertThat(context.getBean(MqttDeadLetters.class).count()).isOne());
		}
		drain(application("c", "embedded").withPropertyValues(IMPORT + "=b/default"));
	}

	@Test
	void recordsOfARetiredSessionMoveAlongPageByPage() {
		LedgerIdentity retired = LedgerIdentity.of(broker.url(), "former");
		LedgerHistory history = new LedgerHistory(List.of(new LedgerEntry(TopicFilter.of("in/#"), 7)),
				new LastSeen(Instant.EPOCH, 60), LedgerHistory.MQTT_3_1_1);
		try (EmbeddedStore store = new EmbeddedStore(this.folder)) {
			SubscriptionLedger ledger = new EmbeddedSubscriptionLedger(store);
			ledger.remember(retired, history.entries()).join();
			ledger.speaks(retired, history.protocolLevel()).join();
			ledger.seen(retired, history.lastSeen()).join();
			for (int i = 0; i < 250; i++) {
				new EmbeddedDeadLetterStore(store, 250, "").write(TestDeadLetters.of("old/former", null, "in/1", 1));
				new EmbeddedRetryStore(store, "app/old").add(TestDeadLetters.of("old", "route", "in/1", 1),
						Instant.EPOCH);
			}
		}
		application("app", "jdbc")
			.withPropertyValues(IMPORT + "=app/old", "gobridge.mqtt.retired[0].client-id=former",
					"gobridge.mqtt.auto-startup=false")
			.run((context) -> {
				assertThat(context.getBean(DatabaseStores.class).ledger().read(retired).join()).contains(history);
				List<RecordStore> stores = context.getBean(StoreInventory.class).stores();
				assertThat(stores.get(0).groups()).isEmpty();
				assertThat(stores.get(1).groups()).containsExactly(
						new RecordGroup(RecordGroup.Type.DEAD_LETTERS, "default/former", "app", 250),
						new RecordGroup(RecordGroup.Type.RETRIES, "app/default", null, 250));
			});
	}

	@Test
	void recordsMoveToTheApplicationsOwnStores() {
		fill(application("app", "embedded"));
		JdbcStore own = new JdbcStore(TestDatabase.h2(), Runnable::run);
		drain(application("app", "embedded").withPropertyValues(IMPORT + "=app/default")
			.withBean(DeadLetterStore.class, () -> new JdbcDeadLetterStore(own, System::nanoTime, "", true))
			.withBean(SubscriptionLedger.class, () -> new JdbcSubscriptionLedger(own)), false);
	}

	@Test
	void featuresAreSwitchedOff() {
		fill(application("app", "embedded"));
		application("app", "embedded")
			.withPropertyValues("gobridge.mqtt.dead-letter.store=none", "gobridge.mqtt.publish.outbox.store=none")
			.run((context) -> {
				assertThat(context.getBean(MqttDeadLetters.class).count()).isOne();
				awaitWarning("retries: 1", "outbox messages: 3", "gobridge.mqtt.dead-letter.store",
						"gobridge.mqtt.publish.outbox.store");
			});
		drain(application("app", "embedded"), false);
	}

	@Test
	void clientIdIsChanged() {
		fill(application("app", "embedded"));
		application("app", "embedded").withPropertyValues("gobridge.mqtt.client-id=other" + this.id)
			.run((context) -> awaitWarning("1 subscription", "[in/", "gobridge.mqtt.retired[0].client-id"));
	}

	@Test
	void importIsRepeatedAfterACrashBeforeTheSourceWasCleared() throws IOException {
		fill(application("app", "embedded"));
		Path file = this.folder.resolve("gobridge.store");
		byte[] before = Files.readAllBytes(file);
		ApplicationContextRunner importing = application("app", "jdbc").withPropertyValues(IMPORT + "=app/default");
		importing.withPropertyValues("gobridge.mqtt.auto-startup=false")
			.run((context) -> assertThat(context).hasNotFailed());
		Files.write(file, before);
		drain(importing);
	}

	@Test
	void failedImportStopsTheStartAndLosesNothing() {
		fill(application("app", "embedded"));
		JdbcTemplate sql = new JdbcTemplate(this.database);
		sql.execute("ALTER TABLE GOBRIDGE_OUTBOX ADD CONSTRAINT ONLY_ONE UNIQUE (OUTBOX)");
		ApplicationContextRunner importing = application("app", "jdbc").withPropertyValues(IMPORT + "=app/default");
		importing.run((context) -> assertThat(context).getFailure().hasMessageContaining(IMPORT));
		sql.execute("ALTER TABLE GOBRIDGE_OUTBOX DROP CONSTRAINT ONLY_ONE");
		drain(importing);
	}

	@Test
	void existingHistoryIsNotOverwritten() {
		fill(application("app", "embedded"));
		SubscriptionLedger ledger = new JdbcSubscriptionLedger(new JdbcStore(this.database, Runnable::run));
		LedgerIdentity identity = LedgerIdentity.of(broker.url(), this.id);
		ledger.remember(identity, List.of(LedgerEntry.of(TopicFilter.of("newer")))).join();
		application("app", "jdbc").withPropertyValues(IMPORT + "=app/default", "gobridge.mqtt.auto-startup=false")
			.run((context) -> awaitWarning("in/#", "gobridge.mqtt.ledger.baseline"));
		assertThat(ledger.read(identity).join().orElseThrow().filters()).containsExactly(TopicFilter.of("newer"));
	}

	@Test
	void recordsOfAnotherConfiguredSessionAreNotImported() {
		fill(application("app", "jdbc"));
		String other = "gobridge.mqtt.sessions.other.";
		application("app", "jdbc")
			.withPropertyValues(other + "url=" + broker.url(), other + "client-id=other",
					other + "store.import-from=app/default", "gobridge.mqtt.auto-startup=false")
			.run((context) -> assertThat(context).hasNotFailed());
		drain(application("app", "jdbc"), false);
	}

	@Test
	void applicationsOnOneDatabaseHaveTheirOwnDeadLetters() {
		fill(application("one", "jdbc"));
		JdbcTemplate sql = new JdbcTemplate(this.database);
		String letter = sql.queryForObject("SELECT ID FROM GOBRIDGE_DEAD_LETTER", String.class);
		application("two", "jdbc").run((context) -> {
			// A redrive is refused until the session has loaded which of its routes are
			// paused.
			awaitActive(context);
			MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
			assertThat(letters.count()).isZero();
			assertThat(letters.list(DeadLetterFilter.ALL, null, 10)).isEmpty();
			assertThat(letters.redrive(letter).join().outcome()).isEqualTo(RedriveResult.Outcome.NOT_FOUND);
			assertThat(letters.delete(letter)).isFalse();
			sql.update("UPDATE GOBRIDGE_DEAD_LETTER SET APPLICATION_NAME = NULL");
			assertThat(letters.list(DeadLetterFilter.ALL, null, 10)).hasSize(1);
			assertThat(letters.redrive(letter).join().outcome()).isEqualTo(RedriveResult.Outcome.HANDLED);
			assertThat(letters.count()).isZero();
		});
	}

	@Test
	void deadLettersWithoutAnApplicationAreImportedAsUnowned() {
		fill(application("app", "jdbc"));
		new JdbcTemplate(this.database).update("UPDATE GOBRIDGE_DEAD_LETTER SET APPLICATION_NAME = NULL");
		drain(application("app", "jdbc", "gobridge.mqtt.sessions.plant.")
			.withPropertyValues("gobridge.mqtt.sessions.plant.store.import-from=app/default,unowned/default"));
	}

	@Test
	void changedClientIdIsReportedWithAJdbcLedger() {
		// With this expiry, sessions renew their last-seen time at the shortest interval,
		// so the abandoned session is noticed soonest.
		ApplicationContextRunner application = application("app", "jdbc")
			.withPropertyValues("gobridge.mqtt.session.expiry=100s");
		leaveSession(application, "old");
		application.run((context) -> {
			awaitActive(context);
			await().atMost(Duration.ofSeconds(90)).until(() -> this.output.getAll().contains("which no instance"));
			awaitWarning("1 subscription", "[in/", "'old" + this.id, "retired[0].client-id");
			assertThat(this.output).contains("client id '" + this.id + "' is new");
		});
	}

	@ParameterizedTest
	@CsvSource({ "true", "false" })
	void changedAddressIsNotTakenForANewClientId(boolean recorded) {
		ApplicationContextRunner application = application("app", "jdbc");
		leaveSession(application, "");
		if (!recorded) {
			// Simulates the data of earlier releases, which did not record the broker's
			// address.
			new JdbcTemplate(this.database).update("DELETE FROM GOBRIDGE_LEDGER_OWNER WHERE APPLICATION_NAME <> 'app'");
		}
		try (ScriptedBroker moved = ScriptedBroker.run().autoRespond()) {
			application.withPropertyValues("gobridge.mqtt.url=" + moved.url())
				.run((context) -> await().until(() -> this.output.getAll().contains("retired[0].client-id")));
		}
		assertThat(this.output).doesNotContain("is new")
			.contains("client id '" + this.id + "' also has a session at "
					+ (recorded ? broker.url() : "an earlier address or cluster-id"), "retired[0].url");
	}

	@Test
	void anAddressOfFormat1IsRead() {
		ApplicationContextRunner application = application("billing", "jdbc")
			.withPropertyValues("gobridge.mqtt.client-id=billing-1", "gobridge.mqtt.auto-startup=false");
		new ResourceDatabasePopulator(new ClassPathResource("released-data/address-1/owners.sql"))
			.execute(this.database);
		LedgerIdentity old = LedgerIdentity.of("mqtts://old-broker.example.org", "billing-1");
		SubscriptionLedger ledger = new JdbcSubscriptionLedger(new JdbcStore(this.database, Runnable::run));
		ledger.remember(old, List.of(new LedgerEntry(TopicFilter.of("in/#"), 2))).join();
		ledger.seen(old, new LastSeen(Instant.now(), 86_400)).join();
		application.run((context) -> {
			StoreInventory inventory = context.getBean(StoreInventory.class);
			new AbandonedSessionDetector(inventory, inventory.stores().get(1)).check(Instant.now());
			await().until(() -> this.output.getAll().contains("also has a session at mqtts://old-broker.example.org"));
		});
	}

	@ParameterizedTest
	@CsvSource({ "H2, app", "H2, ''", "POSTGRESQL, app", "MARIADB, app" })
	void onlyASilentSessionOfThisApplicationIsAbandoned(DatabaseKind kind, String name) {
		this.database = kind.create();
		leaveSession(application(name, "jdbc"), "old");
		LedgerIdentity sibling = leaveSession(application(name, "jdbc"), "sibling");
		LedgerIdentity foreign = leaveSession(application(name.isEmpty() ? "" : "other", "jdbc"), "foreign");
		SubscriptionLedger ledger = new JdbcSubscriptionLedger(new JdbcStore(this.database, Runnable::run));
		if (name.isEmpty()) {
			ledger.remember(foreign, List.of(new LedgerEntry(TopicFilter.of("foreign"), 2))).join();
		}
		LedgerIdentity own = leaveSession(application(name, "jdbc"), "");
		application(name, "jdbc").withPropertyValues("gobridge.mqtt.auto-startup=false").run((context) -> {
			StoreInventory inventory = context.getBean(StoreInventory.class);
			AbandonedSessionDetector detector = new AbandonedSessionDetector(inventory, inventory.stores().get(1));
			Instant now = Instant.now();
			// Each list has the sessions that are connected at one check: none during an
			// outage, then this instance, and only later its sibling.
			for (List<LedgerIdentity> connected : List.<List<LedgerIdentity>>of(List.of(), List.of(), List.of(),
					List.of(own), List.of(own, sibling))) {
				assertThat(this.output).doesNotContain("which no instance");
				for (LedgerIdentity identity : connected) {
					ledger.seen(identity, new LastSeen(now, 86_400)).join();
				}
				detector.check(now);
				now = now.plus(Duration.ofMinutes(10));
			}
			detector.check(now);
			assertThat(this.output.getAll().lines().filter((line) -> line.contains("which no instance")))
				.singleElement()
				.asString()
				.contains("WARN", "'old" + this.id);
		});
	}

	private LedgerIdentity leaveSession(ApplicationContextRunner application, String prefix) {
		String clientId = prefix + this.id;
		application.withPropertyValues("gobridge.mqtt.client-id=" + clientId).run((context) -> {
			awaitActive(context);
			await().until(() -> new JdbcTemplate(this.database)
				.queryForList("SELECT CLIENT_ID FROM GOBRIDGE_LEDGER_OWNER", String.class)
				.contains(clientId));
		});
		return LedgerIdentity.of(broker.url(), clientId);
	}

	@Test
	void reportDoesNotKeepAnUnusedDirectoryLocked() {
		fill(application("app", "embedded"));
		application("app", "jdbc").run((context) -> {
			awaitWarning("retries: 1");
			awaitWarning("1 subscription");
			try (EmbeddedStore other = new EmbeddedStore(this.folder)) {
				await().ignoreException(StoreException.class)
					.until(() -> new EmbeddedDeadLetterStore(other, 1, "").count() == 1);
			}
		});
	}

	private ApplicationContextRunner application(String name, String store) {
		return application(name, store, "gobridge.mqtt.");
	}

	private ApplicationContextRunner application(String name, String store, String session) {
		return TestApplication.runner(MqttJdbcAutoConfiguration.class)
			.withBean(DataSource.class, () -> new DelegatingDataSource(this.database))

			.withBean(Handler.class, () -> this.handler)
			.withBean(MqttFailureHandler.class,
					() -> (failure) -> failure.delivery().topic().equals("in/retry") ? MqttFailureDecision.RETRY_LATER
							: MqttFailureDecision.DEAD_LETTER)
			.withPropertyValues("spring.application.name=" + name, session + "url=" + broker.url(),
					session + "client-id=" + this.id, "gobridge.mqtt.store.path=" + this.folder,
					"gobridge.mqtt.preset=none", "gobridge.mqtt.ledger.store=" + store,
					"gobridge.mqtt.dead-letter.store=" + store, "gobridge.mqtt.publish.outbox.store=" + store,
					"gobridge.mqtt.jdbc.initialize-schema=never",
					"gobridge.mqtt.route.retry-later.initial-interval=1h");
	}

	/**
	 * Leaves a dead letter with a failed redrive, a retry, three outbox messages and a
	 * subscription.
	 */
	private void fill(ApplicationContextRunner application) {
		application.run((context) -> {
			SessionEngine engine = awaitActive(context);
			this.client.publish("in/retry", 1, "retry");
			this.client.publish("in/dead", 1, "dead");
			await()
				.until(() -> engine.router().storedRetries() == 1 && context.getBean(MqttDeadLetters.class).count() == 1
						&& engine.router().snapshot().unsettled() == 0);
			context.getBean(MqttDeadLetters.class).redriveAll(DeadLetterFilter.ALL, 100).join();
			engine.stop().join();
			for (String payload : List.of("1", "2", "3")) {
				engine.template().publishDurably("out", payload).stored().join();
			}
		});
		this.handler.repaired = true;
	}

	private void drain(ApplicationContextRunner application) {
		drain(application, true);
	}

	private void drain(ApplicationContextRunner application, boolean imported) {
		// Imported retries are due at once. Without an import, a short max-interval has
		// the same effect on retries that are scheduled beyond it.
		(imported ? application : application.withPropertyValues("gobridge.mqtt.route.retry-later.initial-interval=1s",
				"gobridge.mqtt.route.retry-later.max-interval=1s"))
			.run((context) -> {
				SessionEngine engine = awaitActive(context);
				MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
				assertThat(letters.count()).isOne();
				assertThat(letters.summary(DeadLetterQuery.ALL).get(0).lastRedrive())
					.extracting(FailedRedrive::exceptionMessage)
					.isEqualTo("A bug");
				assertThat(letters.find(letters.list(DeadLetterFilter.ALL, null, 1).get(0).id()).orElseThrow().causes())
					.isNotEmpty();
				assertThat(letters.redriveAll(DeadLetterFilter.ALL, 100).join().succeeded()).isOne();
				engine.template().publishDurably("out", "4");
				await().untilAsserted(() -> {
					assertThat(this.handler.handled).containsExactlyInAnyOrder("retry", "dead");
					assertThat(this.client.messages()).extracting(TestClient.Received::payload)
						.containsExactly("1", "2", "3", "4");
				});
				StoreInventory inventory = context.getBean(StoreInventory.class);
				assertThat(inventory.stores()).hasSize(2).allSatisfy((store) -> {
					assertThat(inventory.unclaimed(store)).isEmpty();
					assertThat(inventory.unclaimedHistories(store)).isEmpty();
				});
			});
	}

	private static SessionEngine awaitActive(ApplicationContext context) {
		SessionEngine engine = context.getBean(SessionEngines.class).all().iterator().next();
		await().until(() -> engine.session().state() == SessionState.ACTIVE);
		return engine;
	}

	private void awaitWarning(String... parts) {
		await().untilAsserted(() -> assertThat(this.output.getAll().lines().filter((line) -> line.contains("WARN")))
			.anySatisfy((line) -> assertThat(line).contains(parts)));
	}

	static class Handler {

		private final List<String> handled = new CopyOnWriteArrayList<>();

		private volatile boolean repaired;

		@MqttRoute(id = "route", topic = "in/#")
		void handle(String payload) {
			if (!this.repaired) {
				throw new IllegalStateException("A bug");
			}
			this.handled.add(payload);
		}

	}

}
