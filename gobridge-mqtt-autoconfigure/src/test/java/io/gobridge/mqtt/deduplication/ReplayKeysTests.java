package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.TransactedMessage;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static io.gobridge.mqtt.route.key.MessageKeys.Verdict.COPY;
import static io.gobridge.mqtt.route.key.MessageKeys.Verdict.DUPLICATE;
import static io.gobridge.mqtt.route.key.MessageKeys.Verdict.NEW;
import static io.gobridge.mqtt.route.key.MessageKeys.Verdict.REUSED;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the de-duplication keys of replayed messages. */
@ParameterizedClass
@CsvSource({ "H2,DIGEST", "POSTGRESQL,DIGEST", "POSTGRESQL,SORTED", "MARIADB,SORTED" })
@Tag("slow")
class ReplayKeysTests {

	private static final long FIRST = 1_800_000_000_000L;

	private static final long SECOND = FIRST + 1;

	@Parameter(0)
	DatabaseKind kind;

	@Parameter(1)
	DeduplicationKeys keys;

	private DataSource database;

	private KeyedRoutes routes;

	@BeforeEach
	void createDatabase() {
		this.database = this.kind.createEmpty();
	}

	@Test
	void eachKeyIsNewOnceForEachReplay() {
		run((context) -> {
			this.routes.registerRaw("readings");
			assertThat(handle("readings", reading(1), reading(2))).containsExactly(NEW, NEW);

			assertThat(handle("readings", reading(1).replayedBy(FIRST))).containsExactly(NEW);
			assertThat(handle("readings", reading(1).replayedBy(FIRST), reading(2).replayedBy(FIRST),
					reading(2).replayedBy(FIRST), reading(2), reading(3)))
				.containsExactly(DUPLICATE, NEW, DUPLICATE, DUPLICATE, NEW);
			assertThat(handle("readings", reading(1).replayedBy(SECOND))).containsExactly(NEW);
		});
	}

	@Test
	void aLaterCopyIsADuplicateOnARouteThatIsNewerThanTheMessage() {
		run((context) -> {
			this.routes.registerRaw("readings");

			assertThat(handle("readings", reading(1).replayedBy(FIRST), reading(2).replayedBy(FIRST), reading(2)))
				.containsExactly(NEW, NEW, DUPLICATE);
			assertThat(handle("readings", reading(1))).containsExactly(DUPLICATE);
		});
	}

	@Test
	void aKeyThatIsReusedWithinAReplayCommitsOnceAsARedrive() {
		run((context) -> {
			this.routes.registerRaw("readings");
			StoredDelivery other = message("{\"id\":1,\"value\":2}", 0);
			assertThat(handle("readings", reading(1).replayedBy(FIRST), other.replayedBy(FIRST))).containsExactly(NEW,
					REUSED);

			assertThat(redrive(other.replayedBy(FIRST))).containsExactly(NEW);
			assertThat(redrive(other.replayedBy(FIRST))).containsExactly(DUPLICATE);
			assertThat(handle("readings", other)).containsExactly(DUPLICATE);
		});
	}

	@Test
	void aRouteThatIsRenamedDuringAReplayKnowsItsKeys() {
		run((context) -> {
			this.routes.registerElsewhere("readings");
			this.routes.registerRaw("renamed");
			handle("readings", reading(1), reading(2));
			handle("readings", reading(1).replayedBy(FIRST));

			assertThat(handle("renamed", reading(1).replayedBy(FIRST), reading(2).replayedBy(FIRST), reading(2)))
				.containsExactly(DUPLICATE, NEW, DUPLICATE);
		}, "gobridge.mqtt.routes.renamed.formerly=readings");
	}

	@Test
	void aSharedTransactionRecordsTheKeysOfThoseMessagesThatJoinedIt() {
		run((context) -> {
			this.routes.register(KeyedRoutes.route("readings").transactionSize(10).handler(byte[].class, (a, b) -> {
			}));
			handle("readings", reading(1));

			assertThat(share(4, reading(1).replayedBy(FIRST), reading(2).replayedBy(FIRST), reading(2),
					reading(3).replayedBy(FIRST), reading(4).replayedBy(FIRST)))
				.containsExactly(NEW, NEW, DUPLICATE, NEW);
			assertThat(share(4, reading(1).replayedBy(FIRST), reading(3).replayedBy(FIRST), reading(3),
					reading(4).replayedBy(FIRST)))
				.containsExactly(DUPLICATE, DUPLICATE, DUPLICATE, NEW);
		});
	}

	@Test
	void aKeyTellsItsOwnMessageFromACopy() {
		run((context) -> {
			this.routes.register(KeyedRoutes.route("readings").transactionSize(10).handler(byte[].class, (a, b) -> {
			}));
			assertThat(handle("readings", reading(1, 10))).containsExactly(NEW);
			assertThat(handle("readings", reading(2, 20), reading(3, 30), reading(2, 21))).containsExactly(NEW, NEW,
					COPY);
			assertThat(share(3, reading(4, 40), reading(5, 50), reading(4, 41))).containsExactly(NEW, NEW, COPY);

			for (int id = 1; id <= 5; id++) {
				StoredDelivery[] both = { reading(id, 10 * id), reading(id, 10 * id + 1) };
				assertThat(handle("readings", both)).containsExactly(DUPLICATE, COPY);
				assertThat(share(2, both)).containsExactly(DUPLICATE, COPY);
			}
		});
	}

	@Test
	void aMessageBesideAReplayCommitsAgainUnlessACopyHasTheRow() {
		run((context) -> {
			this.routes.register(KeyedRoutes.route("readings").transactionSize(10).handler(byte[].class, (a, b) -> {
			}));
			handle("readings", reading(1, 10), reading(2, 20), reading(3, 31));
			this.routes.deduplicator("readings").findReplayWith((message) -> FIRST);

			assertThat(redrive(reading(3, 30))).as("a copy has written its row").containsExactly(COPY);
			assertThat(redrive(reading(1, 10))).as("its row was deleted").containsExactly(NEW);
			assertThat(redrive(reading(1, 10))).containsExactly(DUPLICATE);
			assertThat(share(3, reading(2, 20), reading(3, 30), reading(4, 40))).containsExactly(NEW, COPY, NEW);
			assertThat(redrive(reading(4, 40))).containsExactly(DUPLICATE);
		});
	}

	@Test
	void aReusedKeyBesideAReplayCommitsOnceAsARedrive() {
		run((context) -> {
			this.routes.registerRaw("readings");
			StoredDelivery committed = message("{\"id\":1,\"value\":2}", 11);
			StoredDelivery waiting = message("{\"id\":1,\"value\":3}", 12);
			handle("readings", reading(1, 10));
			redrive(committed);
			this.routes.deduplicator("readings").findReplayWith((message) -> FIRST);

			assertThat(handle("readings", waiting)).containsExactly(REUSED);
			for (StoredDelivery letter : List.of(committed, waiting)) {
				assertThat(redrive(letter)).containsExactly(NEW);
				assertThat(redrive(letter)).containsExactly(DUPLICATE);
			}
			this.routes.deduplicator("readings").findReplayWith(Replayable::replayOf);
			assertThat(handle("readings", message("{\"id\":1,\"value\":3}", 13))).containsExactly(COPY);
		});
	}

	@Test
	void aCopyInABatchOfRedrivesWithAReusedKeyIsACopy() {
		run((context) -> {
			this.routes.registerRaw("readings");
			handle("readings", reading(1, 10));
			String other = "{\"id\":1,\"value\":2}";

			assertThat(redrive(message(other, 11), message(other, 12))).containsExactly(NEW, COPY);
		});
	}

	@Test
	void aDeadLetterOfAnEarlierReplayCommitsWhoeverHasStoredItsPlainKey() {
		run((context) -> {
			this.routes.registerRaw("readings");
			handle("readings", reading(1, 11));
			this.routes.deduplicator("readings").findReplayWith((message) -> SECOND);

			assertThat(redrive(reading(1, 10).replayedBy(FIRST))).containsExactly(NEW);
		});
	}

	@Test
	void claimsOfForm3AreStillKnown() {
		run((context) -> {
			this.routes.registerRaw("readings");
			handle("readings", reading(1));
			new ResourceDatabasePopulator(new ClassPathResource("released-data/key-claims-3/final.sql"))
				.execute(this.database);

			assertThat(handle("readings", reading(1, 1_772_359_200_123L), reading(1))).containsExactly(DUPLICATE, COPY);
		});
	}

	@Test
	void keysOfForm4AreStillKnown() {
		run((context) -> {
			this.routes.registerRaw("readings");
			String fixture = "released-data/deduplication-4/" + this.keys.name().toLowerCase(Locale.ROOT) + ".csv";
			String[] row = new ClassPathResource(fixture).getContentAsString(StandardCharsets.US_ASCII)
				.strip()
				.split(",");
			new JdbcTemplate(this.database).update("insert into GOBRIDGE_MESSAGE_KEY values (?, ?, 1, ?)",
					HexFormat.of().parseHex(row[0]), HexFormat.of().parseHex(row[1]), Long.MAX_VALUE);

			assertThat(handle("readings", reading(1).replayedBy(FIRST), reading(1).replayedBy(SECOND)))
				.containsExactly(DUPLICATE, NEW);
		});
	}

	private void run(ContextConsumer<ApplicationContext> test, String... properties) {
		KeyedRoutes.application(this.database)
			.withPropertyValues("gobridge.mqtt.route.deduplication-keys=" + this.keys)
			.withPropertyValues(properties)
			.run((context) -> {
				this.routes = new KeyedRoutes(context);
				test.accept(context);
			});
	}

	private List<Verdict> handle(String route, StoredDelivery... deliveries) throws Exception {
		return this.routes.deduplicator(route).handle(read(route, deliveries), false).verdicts();
	}

	private List<Verdict> redrive(StoredDelivery... deliveries) throws Exception {
		return this.routes.deduplicator("readings").handle(read("readings", deliveries), true).verdicts();
	}

	private List<Verdict> share(int admitted, StoredDelivery... deliveries) throws Exception {
		return this.routes.deduplicator("readings").share(read("readings", deliveries), new Admitting(admitted));
	}

	private List<TransactedMessage> read(String route, StoredDelivery... deliveries) throws Exception {
		List<TransactedMessage> messages = new ArrayList<>();
		for (StoredDelivery delivery : deliveries) {
			messages.add(this.routes.deduplicator(route).read(CallDelivery.of(delivery), Settled.INSTANCE));
		}
		return messages;
	}

	private static StoredDelivery reading(int id) {
		return reading(id, 0);
	}

	private static StoredDelivery reading(int id, long arrival) {
		return message("{\"id\":" + id + "}", arrival);
	}

	private static StoredDelivery message(String payload, long arrival) {
		return new StoredDelivery("a", payload.getBytes(StandardCharsets.UTF_8), 1, false, false, null, null, null,
				null, false, UserProperties.empty(), List.of(), "default", Instant.ofEpochMilli(arrival));
	}

	/** Lets the first messages join a shared transaction. */
	private record Admitting(int messages) implements TransactionalHandler.Caller {

		@Override
		public void began(Runnable rollBack) {
		}

		@Override
		public boolean admits(int index) {
			return index < this.messages;
		}

		@Override
		public void call(int index) {
		}

		@Override
		public void beforeCommit() {
		}

		@Override
		public void committed(List<Verdict> verdicts) {
		}

	}

}
