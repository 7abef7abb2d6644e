package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionStore;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the stored data of a session from a topology provider belongs to the
 * session's name, and not to its broker or client identifier.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Timeout(240)
class ProvidedIdentityTests {

	@TempDir
	private Path store;

	@AutoClose
	private Sites sites;

	private void start(String preset, String... keys) {
		this.sites = new Sites(preset, DatabaseKind.POSTGRESQL, this.store);
		this.sites.start(keys);
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void twoUsersWithOneClientIdAndClusterIdShareNoData(String preset) {
		start(preset);
		try (MosquittoBroker other = MosquittoBroker.run()) {
			this.sites.connect("a", Map.of("url", this.sites.broker.url(), "client-id", "same", "cluster-id", "main"));
			this.sites.leaveDeadLetter("a");
			this.sites.leaveRetry("a");
			this.sites.leaveBacklog("a");
			SessionStore first = store("a");
			this.sites.connect("b", Map.of("url", other.url(), "client-id", "same"));
			Sites.publish(other, "1");
			eventually().until(() -> this.sites.handled.equals(List.of("b:1")));
			assertThat(this.sites.deadLetters("b")).isEmpty();
			assertThat(this.sites.engine("b").countStoredWork().storedRetries()).isZero();
			// Session a must handle its message too, although b has handled the same
			// topic and de-duplication key.
			this.sites.resume("a");
			eventually().until(() -> this.sites.handled.equals(List.of("b:1", "a:1")));

			this.sites.leaveOutboxMessage("a");
			this.sites.connect("b", Map.of("url", other.url(), "client-id", "same", "cluster-id", "main"));
			assertThat(this.sites.engine("a").countStoredWork().outboxRecords()).isOne();
			assertThat(store("b").identity()).isNotEqualTo(first.identity());
		}
	}

	private SessionStore store(String site) {
		return this.sites.bean(StoreInventory.class).provided(site).orElseThrow().store();
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aSessionKeepsItsBacklogAndPauseThroughAWrongUrlAndANewBrokerAndClientId(String preset) {
		start(preset);
		this.sites.connect("a");
		this.sites.leaveBacklog("a");
		this.sites.leaveOutboxMessage("a");
		try (MosquittoBroker other = MosquittoBroker.run(); TestClient device = TestClient.connect(other.port())) {
			device.subscribe("meters/9", 1);
			this.sites.connect("a", Map.of("url", other.url(), "client-id", "new"));
			eventually().until(() -> device.count() == 1);
			assertThat(this.sites.engine("a").parts().pauses().status("a")).isNotNull();
			this.sites.resume("a");
			eventually().until(() -> this.sites.handled.contains("a:1"));
			assertThat(this.sites.stranded()).isEmpty();
		}
	}

	@Test
	void aReplicaWhoseFirstUrlWasWrongLeadsOnceItIsCorrected() {
		start("replicated");
		this.sites.enter("a", Sites.withoutBroker());
		eventually().until(() -> !this.sites.sql.queryForList("SELECT * FROM GOBRIDGE_SESSION_BROKER").isEmpty());
		this.sites.connect("a");
		this.sites.publish("1");
		eventually().until(() -> this.sites.handled.contains("a:1"));
	}

	@ParameterizedTest
	@CsvSource({ "resilient,H2", "replicated,MARIADB" })
	void aNameThatDiffersFromARemovedOneInCaseGetsNoneOfItsData(String preset, DatabaseKind database) {
		this.sites = new Sites(preset, database, this.store);
		this.sites.start();
		this.sites.connect("Site");
		this.sites.leaveDeadLetter("Site");
		this.sites.leaveRetry("Site");
		this.sites.leaveBacklog("Site");
		this.sites.leaveOutboxMessage("Site");
		this.sites.remove("Site");
		this.sites.connect("site");
		this.sites.publish("2");
		eventually().until(() -> this.sites.handled.equals(List.of("site:2")));
		eventually().until(() -> this.sites.engine("site").countStoredWork().isNone());
		assertThat(this.sites.deadLetters("site")).isEmpty();
		assertThat(UnclaimedInboxes.neighbours(this.store.resolve("inbox/any")))
			.map((inbox) -> inbox.toString().toLowerCase(Locale.ROOT))
			.doesNotHaveDuplicates();
		assertThat(this.sites.stranded()).singleElement().asString().contains("'Site'");
	}

	@Test
	void aProvidedSessionContinuesItsLeaseAndHistoriesOfFormat1() {
		start("replicated");
		new ResourceDatabasePopulator(new ClassPathResource("released-data/provided-session-1/rows.sql"))
			.execute(this.sites.sql.getDataSource());
		String owners = "SELECT SESSION_KEY FROM GOBRIDGE_LEDGER_OWNER WHERE APPLICATION_NAME = '$gobridge/session/1' "
				+ "AND CLIENT_ID = 'gobridge:session-1:fleet/Site_1.a'";
		List<String> histories = this.sites.sql.queryForList(owners, String.class);
		this.sites.connect("Site_1.a",
				Map.of("url", this.sites.broker.url(), "client-id", "same", "cluster-id", "main"));
		assertThat(this.sites.sql.queryForObject("SELECT LEASE_NUMBER FROM GOBRIDGE_SESSION_LEASE", Long.class))
			.isGreaterThan(7);
		assertThat(histories).containsExactlyInAnyOrder(store("Site_1.a").identity().key(),
				store("Site_1.a").pauses().history().key());
		assertThat(this.sites.stranded()).isEmpty();
		assertThat(this.sites.sql.queryForList(owners, String.class)).containsAll(histories)
			.contains(LedgerIdentity.of(this.sites.broker.url(), "same").key());
	}

	@Test
	void aConfiguredClientIdThatSpellsAProvidedKeyKeepsALeaseOfItsOwn() {
		String clientId = "gobridge:session-1:fleet/a:";
		this.sites = new Sites("replicated", DatabaseKind.POSTGRESQL, this.store);
		this.sites.start("url=" + this.sites.broker.url(), "client-id=" + clientId);
		this.sites.connect("a");
		eventually().untilAsserted(() -> assertThat(
				this.sites.sql.queryForList("SELECT CLIENT_ID FROM GOBRIDGE_SESSION_LEASE", String.class))
			.hasSize(2)
			.containsOnlyOnce(clientId));
	}

	@Test
	void exclusiveSessionsWithOneClientIdEachHaveALeaseAlsoAfterAChange() {
		this.sites = new Sites("none", DatabaseKind.POSTGRESQL, this.store);
		this.sites.start(TestApplication.of(), "session.mode=exclusive", "ledger.store=jdbc", "dead-letter.store=jdbc",
				"publish.outbox.store=none");
		try (MosquittoBroker other = MosquittoBroker.run()) {
			this.sites.connect("a", Map.of("url", this.sites.broker.url(), "client-id", "same"));
			this.sites.connect("b", Map.of("url", other.url(), "client-id", "same"));
			this.sites.connect("b", Map.of("url", other.url(), "client-id", "same", "session.keep-alive", "20s"));
			this.sites.publish("1");
			Sites.publish(other, "2");
			eventually().until(() -> this.sites.handled.containsAll(List.of("a:1", "b:2")));
		}
	}

}
