package io.gobridge.mqtt.engine.inventory;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.StarterWithEndpoints;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.StoreDirectory;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.FileSystemUtils;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests what {@link MqttTopologyManager#erase} deletes, spares and refuses. */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(400)
class ErasureTests {

	@TempDir
	private Path store;

	@AutoClose
	private Sites sites;

	private void start(String preset, DatabaseKind database, String... keys) {
		this.sites = new Sites(preset, database, this.store);
		this.sites.start(keys);
	}

	private static List<String> names(int count) {
		return IntStream.rangeClosed(1, count).mapToObj((number) -> "site-" + number).toList();
	}

	private void eraseAtOnce(List<String> names) {
		names.stream().map(this.sites::erase).toList().forEach(CompletableFuture::join);
	}

	@ParameterizedTest
	@CsvSource({ "resilient,H2,embedded", "resilient,POSTGRESQL,jdbc", "replicated,H2,jdbc",
			"replicated,POSTGRESQL,jdbc", "replicated,MARIADB,jdbc" })
	void anErasureLeavesNothingAndSparesSimilarNames(String preset, DatabaseKind database, String stores)
			throws IOException {
		// The short retention makes a leader record its oldest arrival at once.
		start(preset, database, "ledger.store=" + stores, "dead-letter.store=" + stores,
				"publish.outbox.store=" + stores, "route.deduplication-retention=1s");
		List<String> similar = List.of("site_10", "site-1", "Site_1");
		this.sites.leaveAllKinds(similar);
		similar.forEach(this.sites::remove);
		eventually().until(() -> this.sites.accepted().isEmpty() && this.sites.stranded().size() == 3);
		Set<String> before = this.sites.stored();
		this.sites.leaveAllKinds(List.of("site_1"));
		this.sites.erase("site_1").join();
		assertThat(this.sites.stored()).containsExactlyElementsOf(before);
		eraseAtOnce(similar);
		assertThat(this.sites.stored()).isEmpty();
		assertThat(this.sites.stranded()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aHundredCustomersComeAndGoBesideOneThatStays(String preset) throws IOException {
		this.sites = new Sites(preset, DatabaseKind.POSTGRESQL, this.store);
		this.sites.start(TestApplication.of(StarterWithEndpoints.class));
		try (MosquittoBroker own = MosquittoBroker.run()) {
			this.sites.connect("site-1000", Map.of("url", own.url()));
			this.sites.pause("site-1000");
			for (int group = 0; group < 4; group++) {
				List<String> customers = names(100).subList(group * 25, group * 25 + 25);
				this.sites.leaveAllKinds(customers);
				Sites.publish(own, Integer.toString(group));
				eraseAtOnce(customers);
			}
			this.sites.resume("site-1000");
			eventually().untilAsserted(() -> assertThat(this.sites.handled).containsExactlyInAnyOrder("site-1000:0",
					"site-1000:1", "site-1000:2", "site-1000:3"));
			assertThat(this.sites.stranded()).isEmpty();
			eventually()
				.untilAsserted(() -> assertThat(this.sites.bean(HealthEndpoint.class).healthForPath("mqtt").getStatus())
					.isEqualTo(Status.UP));
			this.sites.erase("site-1000").join();
			assertThat(this.sites.stored()).isEmpty();
		}
	}

	@Test
	void aConfiguredDeclaredOrRefusedSessionIsNotErasedAndNoneWhileAProviderFails() throws IOException {
		start("resilient", DatabaseKind.H2);
		MqttTopologyManager manager = this.sites.bean(MqttTopologyManager.class);
		this.sites.leaveAllKinds(List.of("a"));
		assertThatThrownBy(manager.erase("default")::join).hasCauseInstanceOf(IllegalArgumentException.class);
		assertThatThrownBy(manager.erase("../a")::join).hasCauseInstanceOf(IllegalArgumentException.class);
		assertThatThrownBy(manager.erase("a")::join).hasMessageContaining("still declares");
		this.sites.remove("a");
		this.sites.rows.put("a", Map.of("no-such-key", "1"));
		assertThatThrownBy(manager.erase("a")::join).hasMessageContaining("still declares");
		this.sites.providerFails = true;
		assertThatThrownBy(this.sites.erase("a")::join).hasMessageContaining("The table is away");
		assertThat(this.sites.deadLetters("a")).hasSize(1);
		assertThat(this.store.resolve("inbox/provided-1%2Fa")).isNotEmptyDirectory();
	}

	@Test
	void anErasureInATransactionFollowsItsCommitAndNotItsRollback() throws IOException {
		start("resilient", DatabaseKind.H2);
		this.sites.leaveAllKinds(List.of("a"));
		TransactionTemplate transaction = new TransactionTemplate(this.sites.bean(DataSourceTransactionManager.class));
		assertThatThrownBy(transaction.execute((status) -> {
			status.setRollbackOnly();
			return this.sites.erase("a");
		})::join).hasMessageContaining("rolled back");
		assertThat(this.sites.deadLetters("a")).hasSize(1);
		transaction.execute((status) -> {
			CompletableFuture<Void> erased = this.sites.erase("a");
			assertThatThrownBy(erased::join).hasMessageContaining("after the commit");
			return erased;
		}).join();
		assertThat(this.sites.stored()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aHistoryThatAnotherSessionUsesStaysUntilThatOneIsErased(String preset) throws IOException {
		start(preset, DatabaseKind.POSTGRESQL);
		Map<String, String> same = Map.of("url", this.sites.broker.url(), "client-id", "same");
		this.sites.connect("a", same);
		this.sites.broker.stop();
		this.sites.enter("b", same);
		this.sites.erase("a").join();
		assertThat(this.sites.stored()).anyMatch((record) -> record.contains("meters/#"));
		this.sites.erase("b").join();
		assertThat(this.sites.stored()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aSessionThatTheBrokerNeverAcceptedDoesNotEraseAnExistingHistory(boolean owned) throws IOException {
		start("resilient", DatabaseKind.H2);
		Map<String, String> same = Map.of("url", this.sites.broker.url(), "client-id", "same");
		this.sites.connect("a", same);
		eventually().until(() -> this.sites.accepted().containsKey("a"));
		this.sites.remove("a");
		if (!owned) {
			new OwnerRecords(this.sites.bean(StoreInventory.class).providedLedgerStore(), "fleet")
				.disown(LedgerIdentity.of(this.sites.broker.url(), "same"));
		}
		this.sites.broker.stop();
		// The cluster-id moves the history before the session dials.
		this.sites.enter("b", Map.of("url", this.sites.broker.url(), "client-id", "same", "cluster-id", "main"));
		eventually().until(() -> this.sites.engine("b").session().snapshot().lastError() != null);
		this.sites.erase("b").join();
		assertThat(this.sites.stored()).anyMatch((record) -> record.contains("meters/#"));
	}

	@ParameterizedTest
	@EnumSource
	void manyDeadLettersAreErasedIncludingThoseOfAPurgeButNoneOfAnotherApplication(DatabaseKind database) {
		start("replicated", database);
		List<String> sessions = List.of("a", "a/purged", "A/purged", "ab/purged", "a");
		this.sites.sql.batchUpdate("""
				INSERT INTO GOBRIDGE_DEAD_LETTER (ID, SESSION_NAME, APPLICATION_NAME, TOPIC, QOS, RETAINED, ERROR_CODE,
				ATTEMPTS, RECEIVED_AT, FAILED_AT, PAYLOAD_SIZE, PAYLOAD, PROPERTIES)
				VALUES (?, ?, ?, 't', 1, FALSE, 'HANDLER_FAILED', 1, 0, 0, 0, '', '')""", IntStream.range(0, 1500)
			.mapToObj((row) -> new Object[] { "id" + row, sessions.get(row % 5), (row % 5 == 4) ? "other" : "fleet" })
			.toList());
		this.sites.erase("a").join();
		assertThat(this.sites.sql
			.queryForList("SELECT CONCAT(APPLICATION_NAME, ' ', SESSION_NAME) FROM GOBRIDGE_DEAD_LETTER", String.class))
			.hasSize(900)
			.containsOnly("fleet A/purged", "fleet ab/purged", "other a");
	}

	/**
	 * An erasure does not clean up after a failure, so a failure leaves what a kill does.
	 */
	@Test
	void anErasureThatEndsAtAnyDeleteStatementIsCompletedByTheNextProcess() throws IOException {
		start("replicated", DatabaseKind.POSTGRESQL);
		List<String> names = names(30);
		this.sites.leaveAllKinds(names);
		this.sites.rows.clear();
		names.forEach(this.sites::remove);
		eventually().until(() -> this.sites.accepted().isEmpty());
		this.sites.sql.execute("""
				CREATE SEQUENCE countdown INCREMENT -1 MAXVALUE 100;
				CREATE FUNCTION die() RETURNS trigger LANGUAGE plpgsql AS
				'BEGIN IF nextval(''countdown'') = 0 THEN RAISE ''killed''; END IF; RETURN NULL; END'""");
		this.sites.sql.queryForList("SELECT tablename FROM pg_tables WHERE schemaname = current_schema()", String.class)
			.forEach((table) -> this.sites.sql
				.execute("CREATE TRIGGER die AFTER DELETE ON " + table + " FOR EACH ROW EXECUTE FUNCTION die()"));
		List<Boolean> killed = new ArrayList<>();
		for (String name : names) {
			this.sites.sql.execute("ALTER SEQUENCE countdown RESTART " + killed.size());
			killed.add(this.sites.erase(name).handle((none, failure) -> failure != null).join());
		}
		assertThat(killed).as("Each step was reached").startsWith(true).endsWith(false);
		this.sites.sql.execute("DROP FUNCTION die CASCADE");
		this.sites.start();
		eraseAtOnce(names);
		assertThat(this.sites.stored()).isEmpty();
	}

	/** The store is a log, so each beginning of its file is what some kill leaves. */
	@Test
	void anErasureThatIsKilledAtAnyWriteToTheDirectoryIsCompletedByTheNextProcess(@TempDir Path copy,
			@TempDir Path links) throws IOException {
		start("resilient", DatabaseKind.H2);
		this.sites.leaveAllKinds(List.of("a"));
		this.sites.remove("a");
		assertThat(this.sites.stranded()).hasSize(1);
		FileSystemUtils.copyRecursively(this.store, copy);
		// The link keeps the file that the erasure's compaction replaces.
		Path uncompacted = Files.createLink(links.resolve("log"), this.store.resolve("gobridge.store"));
		this.sites.erase("a").join();
		byte[] log = Files.readAllBytes(uncompacted);
		int deletedFiles = 0;
		for (int length = (int) Files.size(copy.resolve("gobridge.store")); length < log.length; length += 50) {
			this.sites.stop();
			FileSystemUtils.copyRecursively(copy, this.store);
			Files.write(this.store.resolve("gobridge.store"), Arrays.copyOf(log, length));
			Stream.of(this.store.resolve("inbox/provided-1%2Fa").toFile().listFiles())
				.limit(deletedFiles++)
				.forEach(File::delete);
			this.sites.start();
			this.sites.erase("a").join();
			assertThat(this.sites.stored()).isEmpty();
			assertThat(filesWith("meters/")).isEmpty();
		}
		assertThat(deletedFiles).isGreaterThan(10);
	}

	@Test
	void aStandbyErasesOnceItHasTheDirectory() throws IOException {
		start("resilient", DatabaseKind.H2);
		this.sites.leaveAllKinds(List.of("a"));
		this.sites.stop();
		StoreDirectory held = StoreDirectory.lock(this.store, "");
		this.sites.start();
		CompletableFuture<Void> erased = this.sites.erase("a");
		eventually().during(Duration.ofSeconds(2))
			.until(() -> Files.exists(this.store.resolve("inbox/provided-1%2Fa")));
		held.release();
		erased.join();
		assertThat(this.sites.stored()).isEmpty();
	}

	@Test
	void noFileHasTheNameOrTheMessagesOfAnErasedSession() throws IOException {
		start("resilient", DatabaseKind.H2);
		this.sites.leaveAllKinds(List.of("acme"));
		assertThat(filesWith("acme")).contains(this.store.resolve("gobridge.store"));
		this.sites.erase("acme").join();
		assertThat(filesWith("acme", "meters/", "unreadable")).isEmpty();
		this.sites.start();
		assertThat(filesWith("acme", "meters/", "unreadable")).isEmpty();
	}

	@Test
	void anErasureFailsIfTheStoreCannotBeCompactedAndARepetitionCompactsIt() throws IOException {
		start("resilient", DatabaseKind.H2);
		this.sites.leaveAllKinds(List.of("acme"));
		// A directory with the name of the compacted copy keeps that from being written.
		Path obstacle = Files.createDirectories(this.store.resolve("gobridge.store.new/obstacle"));
		assertThatThrownBy(this.sites.erase("acme")::join).hasCauseInstanceOf(StoreException.class)
			.hasMessageContaining("could not be compacted");
		Files.delete(obstacle);
		this.sites.erase("acme").join();
		assertThat(filesWith("acme")).isEmpty();
	}

	@Test
	void concurrentErasuresShareOneCompaction() throws IOException {
		start("resilient", DatabaseKind.H2);
		List<String> names = names(5);
		this.sites.leaveAllKinds(names);
		names.forEach(this.sites::remove);
		eventually().until(() -> this.sites.sessions().isEmpty() && this.sites.stranded().size() == names.size());
		EmbeddedStore embedded = this.sites.bean(StoreInventory.class).provided().directory().store();
		Path file = this.store.resolve("gobridge.store");
		// The store is kept busy until all erasures have been requested.
		CompletableFuture<Void> requested = new CompletableFuture<>();
		embedded.update((transaction) -> requested.join());
		List<CompletableFuture<Void>> erasures = names.stream()
			.map(this.sites.bean(ProvidedData.class)::erase)
			.toList();
		CompletableFuture<byte[]> afterFirst = CompletableFuture.anyOf(erasures.toArray(CompletableFuture[]::new))
			.thenApply((none) -> read(file));
		requested.complete(null);
		erasures.forEach(CompletableFuture::join);
		// Each compaction gives the file a new random salt.
		assertThat(read(file)).isEqualTo(afterFirst.join());
		assertThat(filesWith("site-")).isEmpty();
	}

	private List<Path> filesWith(String... texts) throws IOException {
		try (Stream<Path> files = Files.walk(this.store)) {
			// Reading the lock file would release this process's lock.
			return files.filter((file) -> Files.isRegularFile(file) && !file.endsWith("gobridge.lock"))
				.filter((file) -> Stream.of(texts)
					.anyMatch((file.getFileName() + new String(read(file), StandardCharsets.ISO_8859_1))::contains))
				.toList();
		}
	}

	private static byte[] read(Path file) {
		try {
			return Files.readAllBytes(file);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
