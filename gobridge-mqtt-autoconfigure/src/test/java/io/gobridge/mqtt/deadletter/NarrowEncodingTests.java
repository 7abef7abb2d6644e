package io.gobridge.mqtt.deadletter;

import java.sql.SQLException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.engine.inventory.JdbcRecordStore;
import io.gobridge.mqtt.engine.inventory.RecordGroup;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxRecord;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.replica.volume.InboxCatalog;
import io.gobridge.mqtt.replica.volume.InboxVolume;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.TestDatabase;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the JDBC stores return every text unchanged, even if the database's
 * character set lacks some of its characters.
 */
@Tag("slow")
@ParameterizedClass
@EnumSource
class NarrowEncodingTests {

	/**
	 * Latin-1 can encode only the first of these characters, and utf8mb3 all but the
	 * emoji.
	 */
	private static final String TEXT = "ä€ж\uD83D\uDE00";

	private static final String NAME = TEXT + "\0";

	private static final String TOPIC = "plant/" + TEXT + "/1";

	private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

	private static final Map<Encoding, DataSource> DATABASES = new EnumMap<>(Encoding.class);

	private final Encoding encoding;

	private DataSource database;

	private JdbcTemplate jdbc;

	private JdbcStore store;

	NarrowEncodingTests(Encoding encoding) {
		this.encoding = encoding;
	}

	@BeforeEach
	void empty() {
		this.database = DATABASES.computeIfAbsent(this.encoding, Encoding::create);
		this.jdbc = new JdbcTemplate(this.database);
		this.store = new JdbcStore(this.database, Runnable::run);
		TestDatabase.clear(this.database);
	}

	private static DeadLetter letter(String topic) {
		return DeadLetter.of(DeadLetterFixture.plain(topic, new byte[1]), DeadLetterCode.HANDLER_FAILED, NOW)
			.removedFilter(TEXT + "/#")
			.exception(new IllegalStateException(NAME, new IllegalArgumentException(NAME)))
			.build()
			.reassign(NAME, NAME);
	}

	@Test
	void aDeadLetterIsRedrivenToItsExactTopic() {
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			TestApplication.runner(MqttJdbcAutoConfiguration.class)
				.withBean(DataSource.class, () -> this.database)
				.withBean(Routes.class)
				.withPropertyValues("gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.preset=none",
						"gobridge.mqtt.dead-letter.store=jdbc", "gobridge.mqtt.route.retry.max-retries=0",
						"spring.application.name=plants")
				.run((context) -> {
					awaitActive(context);
					ScriptedConnection connection = broker.connections().get(0);
					connection.send(Packets.publish(TOPIC).qos(1, 1).payload("1").build());
					await().until(() -> connection.packets(PacketType.PUBACK).size() == 1);
					assertThat(this.jdbc.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_DEAD_LETTER", Long.class))
						.as("not in the embedded store")
						.isOne();
					MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
					DeadLetterMetadata letter = letters.list(DeadLetterFilter.ALL, null, 1).get(0);
					assertThat(letter.exceptionMessage()).contains(TEXT);
					letters.redrive(letter.id()).join();
					assertThat(context.getBean(Routes.class).topics).containsExactly(TOPIC, TOPIC);
				});
		}
	}

	@Test
	void deadLettersAreFoundAndGrouped() {
		JdbcDeadLetterStore letters = new JdbcDeadLetterStore(this.store, System::nanoTime, NAME, false);
		DeadLetter letter = letter(TOPIC);
		letters.write(letter).join();
		letters.write(letter(TOPIC.replace('\uDE00', '\uDE01'))).join();
		FailedRedrive redrive = new FailedRedrive(NOW, NAME, TEXT, NAME, false);
		letters.recordRedrive(letter.id(), redrive);
		DeadLetter found = letters.find(letter.id()).orElseThrow();
		assertThat(found.metadata()).isEqualTo(letter.metadata());
		assertThat(found.causes()).isEqualTo(letter.causes());
		assertThat(letters.lastRedrives(List.of(letter.id()))).containsEntry(letter.id(), redrive);
		DeadLetterFilter named = DeadLetterFilter.ALL.withSession(NAME).withRoute(NAME);
		for (String filter : List.of(TOPIC, "+/" + TEXT + "/+", "+/" + TEXT + "/#", "plant/" + TEXT + "/#")) {
			assertThat(letters.list(named.withTopicFilter(filter), null, 9)).containsExactly(letter.metadata());
		}
		assertThat(letters.search(named.withExceptionClass(TEXT)).count()).isZero();
		DeadLetterSearch all = letters.search(DeadLetterQuery.ALL);
		assertThat(all.groups()).extracting(DeadLetterGroup::session, DeadLetterGroup::route)
			.containsExactly(tuple(NAME, NAME));
		assertThat(all.topics(9).topics()).hasSize(2).contains(new DeadLetterTopics.Count(TOPIC, 1));
	}

	@Test
	void formatOneOpensWhole() {
		new ResourceDatabasePopulator(new ClassPathResource("released-data/escaped-text-1/letter.sql"))
			.execute(this.database);
		assertThat(new JdbcDeadLetterStore(this.store, System::nanoTime, "", true).list(null, 9))
			.extracting(DeadLetterMetadata::route, DeadLetterMetadata::topic, DeadLetterMetadata::exceptionMessage)
			.containsExactly(tuple("plants\0", "plant/ж\uD83D\uDE00/1", "b\u001F{E4}"));
	}

	/**
	 * Characters that the column can hold are stored unescaped, so that existing rows
	 * match.
	 */
	@Test
	void onlyWhatTheColumnLacksIsEscaped() {
		JdbcDeadLetterStore letters = new JdbcDeadLetterStore(this.store, System::nanoTime, "", true);
		DeadLetter letter = letter(TEXT + "\u001F\u001F{E4}");
		letters.write(letter).join();
		assertThat(this.jdbc.queryForObject("SELECT TOPIC FROM GOBRIDGE_DEAD_LETTER", String.class))
			.isEqualTo(this.encoding.stored + "\u001F\u001F{1F}{E4}");
		assertThat(letters.list(null, 1)).containsExactly(letter.metadata());
		String released = "ä\\u{E4}%E4{E4}\u001F{FFFFFF}";
		this.jdbc.update("UPDATE GOBRIDGE_DEAD_LETTER SET TOPIC = ?", released);
		assertThat(letters.list(null, 1).get(0).topic()).isEqualTo(released);
	}

	@Test
	void retriesAreRenamedAndTaken() {
		DeadLetter letter = letter(TOPIC);
		new JdbcRetryStore(this.store, NAME).add(letter, NOW).join();
		JdbcRecordStore records = new JdbcRecordStore(this.database);
		RecordGroup group = new RecordGroup(RecordGroup.Type.RETRIES, NAME, null, 1);
		assertThat(records.groups()).containsExactly(group);
		records.rename(group, NAME + 2, NAME);
		RetryStore retries = records.retries(NAME + 2);
		assertThat(retries.oldestArrival().join()).isPresent();
		assertThat(retries.take(NOW, NOW, NOW, 9).join().messages()).extracting((retry) -> retry.message().metadata())
			.containsExactly(letter.metadata());
	}

	@Test
	void theOutboxSendsAndReportsAFailure() {
		Outbox outbox = new JdbcOutbox(this.store, NAME, 9, "", SessionClock.SYSTEM);
		outbox
			.store(new OutboxRecord("id", NOW,
					new OutboundPublish(TOPIC, new byte[0], 1, false, false, null, null, null, null,
							UserProperties.empty())))
			.join();
		assertThat(outbox.hold().join()).isTrue();
		assertThat(outbox.hold().join()).as("renewed").isTrue();
		assertThat(outbox.size().join().records()).isOne();
		assertThat(new JdbcRecordStore(this.database).outboxIds(NAME)).containsExactly("id");
		Outbox.Entry entry = outbox.read(Set.of(), 9).join().get(0);
		assertThat(entry.record().publish().topic()).isEqualTo(TOPIC);
		outbox.fail(entry, MqttPublishException.refused(TOPIC, 0x87, TEXT)).join();
		assertThat(outbox.outcomes(List.of("id")).join().get("id")).endsWith(TEXT);
		outbox.release().join();
	}

	@Test
	void theLedgerKeepsFiltersAndOwners() {
		JdbcSubscriptionLedger ledger = new JdbcSubscriptionLedger(this.store);
		LedgerIdentity identity = LedgerIdentity.ofCluster("cluster", TEXT);
		TopicFilter filter = TopicFilter.of(TEXT + "/#");
		ledger.remember(identity, List.of(LedgerEntry.of(filter))).join();
		ledger.remember(identity, List.of(new LedgerEntry(filter, 7))).join();
		assertThat(ledger.read(identity).join().orElseThrow().filters()).containsExactly(filter);
		JdbcRecordStore records = new JdbcRecordStore(this.database);
		records.recordOwner(identity, NAME, TEXT);
		assertThat(records.clientIds(NAME)).containsExactly(Map.entry(identity, TEXT));
	}

	@Test
	void aReplicaLeads() throws Exception {
		ReplicaIdentity identity = new ReplicaIdentity(TEXT, NAME);
		try (LeaseCandidate candidate = new LeaseCandidate(this.database, identity, SessionClock.SYSTEM)) {
			Lease lease = await().until(() -> take(candidate), (taken) -> taken != null);
			try {
				InboxVolume.open(lease).recordImport(TEXT);
				assertThat(new InboxCatalog(this.database, this.database, SessionClock.SYSTEM).list())
					.extracting(InboxCatalog.Entry::identity, (entry) -> entry.lease().imported())
					.containsExactly(tuple(identity, TEXT));
			}
			finally {
				lease.release();
			}
		}
	}

	private static Lease take(LeaseCandidate candidate) throws SQLException {
		candidate.look(() -> {
		});
		return candidate.take((failure) -> {
		});
	}

	enum Encoding {

		POSTGRESQL_LATIN1("ä\u001F{20AC}\u001F{436}\u001F{1F600}"), POSTGRESQL_UTF8(TEXT),
		MARIADB_LATIN1("ä€\u001F{436}\u001F{1F600}"), MARIADB_UTF8MB3("ä€ж\u001F{1F600}");

		private final String stored;

		Encoding(String stored) {
			this.stored = stored;
		}

		DataSource create() {
			String[] parts = name().split("_");
			DatabaseKind kind = DatabaseKind.valueOf(parts[0]);
			DataSource database = kind.createEmpty();
			JdbcTemplate jdbc = new JdbcTemplate(database);
			if (database instanceof PGSimpleDataSource postgreSql) {
				jdbc.execute("CREATE DATABASE \"%s\" ENCODING '%s' TEMPLATE template0".formatted(name(), parts[1]));
				postgreSql.setDatabaseName(name());
				postgreSql.setCurrentSchema(null);
			}
			TestDatabase.create(database, kind.platform());
			if (kind == DatabaseKind.MARIADB) {
				// Convert the tables afterwards, because the schema scripts always choose
				// utf8mb4.
				jdbc.queryForList("SHOW TABLES", String.class)
					.forEach((table) -> jdbc.execute("ALTER TABLE %s CONVERT TO CHARACTER SET %2$s COLLATE %2$s_bin"
						.formatted(table, parts[1])));
			}
			return database;
		}

	}

	static class Routes {

		private final List<String> topics = new CopyOnWriteArrayList<>();

		private final AtomicBoolean first = new AtomicBoolean(true);

		@MqttRoute(id = "plants", topic = "plant/#")
		void handle(MqttDelivery delivery) {
			this.topics.add(delivery.topic());
			if (this.first.getAndSet(false)) {
				throw new IllegalStateException(TEXT);
			}
		}

	}

}
