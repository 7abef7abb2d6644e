package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.StoreDirectory;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests which of two provided sessions gets a client identifier that both have entered.
 */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(240)
class RivalSessionsTests {

	@TempDir
	private Path store;

	@AutoClose
	private Sites sites;

	private Map<String, String> same;

	private void start(String preset) {
		this.sites = new Sites(preset, DatabaseKind.POSTGRESQL, this.store);
		this.sites.start();
		this.same = Map.of("url", this.sites.broker.url(), "client-id", "same");
	}

	private void establish(String site, Map<String, String> keys) {
		this.sites.connect(site, keys);
		eventually().until(() -> this.sites.accepted().containsKey(site));
	}

	private void awaitSessions(String... names) {
		eventually().untilAsserted(() -> assertThat(this.sites.sessions()).containsExactly(names));
	}

	@ParameterizedTest
	@CsvSource({ "resilient,a", "resilient,z", "replicated,a", "replicated,z" })
	void theAcceptedSessionWinsAfterARestartWhateverTheOrderOfRows(String preset, String newcomer) {
		start(preset);
		establish("m", this.same);
		this.sites.enter(newcomer, this.same);
		this.sites.stop();
		this.sites.publish("1");
		this.sites.start();
		eventually().until(() -> this.sites.handled.contains("m:1"));
		assertThat(this.sites.sessions()).containsExactly("m");
		assertThatThrownBy(() -> this.sites.bean(MqttTopologyManager.class).session(newcomer))
			.hasMessageContaining("another session has the same client-id");
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void anAcceptedSessionCannotDisplaceAnotherByTakingItsClusterId(String preset) {
		start(preset);
		try (MosquittoBroker other = MosquittoBroker.run()) {
			establish("a", Map.of("url", other.url(), "client-id", "same"));
			establish("m", Map.of("url", this.sites.broker.url(), "client-id", "same", "cluster-id", "main"));
			this.sites.enter("a", Map.of("url", other.url(), "client-id", "same", "cluster-id", "main"));
			this.sites.start();
			awaitSessions("m");
		}
	}

	@Test
	void aNameThatDiffersOnlyInCaseDoesNotDisplaceAnAcceptedSessionAtARestart() {
		start("resilient");
		establish("m", this.same);
		this.sites.enter("M", Sites.withoutBroker());
		this.sites.start();
		awaitSessions("m");
	}

	@Test
	void aRefusedRivalTakesNoPlaceWithinTheLimitOfSessions() {
		start("resilient");
		establish("m", this.same);
		this.sites.enter("a", this.same);
		this.sites.connect("z");
		this.sites.start("topology.max-sessions=2");
		awaitSessions("m", "z");
	}

	@ParameterizedTest
	@CsvSource({ "resilient,true", "replicated,false" })
	void aSessionLosesItsRightWhenItIsRemovedOrChangesItsClientId(String preset, boolean removed) {
		start(preset);
		establish("m", this.same);
		this.sites.broker.stop();
		if (removed) {
			this.sites.remove("m");
		}
		else {
			this.sites.enter("m", Map.of("url", this.sites.broker.url()));
		}
		eventually().until(() -> this.sites.accepted().isEmpty());
		this.sites.rows.putAll(Map.of("a", this.same, "m", this.same));
		this.sites.start();
		assertThat(this.sites.sessions()).isEmpty();
	}

	@Test
	void theSuccessorOfASessionThatWasRemovedDuringADowntimeKeepsTheClientId() {
		start("resilient");
		establish("m", this.same);
		this.sites.rows.clear();
		this.sites.start();
		establish("z", this.same);
		this.sites.enter("m", this.same);
		this.sites.start();
		awaitSessions("z");
	}

	@Test
	void anAcceptedSessionWhoseEntryWasInvalidAtAStartGetsItsClientIdBack() {
		start("resilient");
		establish("m", this.same);
		this.sites.rows.putAll(Map.of("a", this.same, "m", Map.of("no-such-key", "1")));
		this.sites.start();
		this.sites.awaitSubscription("a");
		this.sites.enter("m", this.same);
		awaitSessions("m");
		this.sites.awaitSubscription("m");
	}

	@Test
	void aNewcomerEarnsNothingOfARefusedSessionUntilThatOneIsRemoved() throws IOException {
		start("resilient");
		establish("m", this.same);
		this.sites.rows.put("m", Map.of("no-such-key", "1"));
		this.sites.start();
		this.sites.connect("a", this.same);
		this.sites.erase("a").join();
		assertThat(this.sites.stored()).anyMatch((record) -> record.contains("meters/#"));
		this.sites.connect("b", this.same);
		this.sites.remove("m");
		eventually().untilAsserted(() -> assertThat(this.sites.accepted()).containsOnlyKeys("b"));
	}

	@Test
	void aLeaderRecordsItsAcceptanceAgainAfterTheDatabaseHasLostCommits() {
		start("replicated");
		establish("m", this.same);
		eventually()
			.until(() -> this.sites.sql.queryForObject("SELECT BEAT > 2 FROM GOBRIDGE_SESSION_LEASE", Boolean.class));
		this.sites.sql.execute("DELETE FROM GOBRIDGE_LEDGER_OWNER; UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = 0");
		eventually().until(() -> this.sites.accepted().containsKey("m"));
	}

	@Test
	void aConfiguredSessionWinsAgainstAnAcceptedOne() {
		start("resilient");
		establish("m", this.same);
		this.sites.start("url=" + this.sites.broker.url(), "client-id=same");
		assertThat(this.sites.sessions()).containsExactly("default");
	}

	@Test
	void unreadableRecordsDelayOnlyTheRivals() throws SQLException {
		start("replicated");
		establish("m", this.same);
		this.sites.enter("a", this.same);
		try (Connection blocker = this.sites.sql.getDataSource().getConnection()) {
			blocker.setAutoCommit(false);
			blocker.createStatement().execute("LOCK TABLE GOBRIDGE_LEDGER_OWNER");
			this.sites.start();
			this.sites.connect("z");
			assertThat(this.sites.sessions()).containsExactly("z");
			assertThatThrownBy(() -> this.sites.bean(MqttTopologyManager.class).session("m"))
				.hasMessageContaining("Both wait");
		}
		awaitSessions("m", "z");
	}

	@Test
	void aStandbyDecidesBetweenRivalsOnceItHasTheDirectory() throws IOException {
		start("resilient");
		establish("m", this.same);
		this.sites.enter("a", this.same);
		this.sites.stop();
		StoreDirectory held = StoreDirectory.lock(this.store, "");
		this.sites.start();
		assertThat(this.sites.sessions()).isEmpty();
		held.release();
		awaitSessions("m");
	}

	@ParameterizedTest
	@CsvSource({ "resilient, owners-1", "replicated, owners-1", "resilient, 36cca5e2/owners",
			"replicated, 36cca5e2/owners", "resilient, cf3a79a6/owners", "replicated, cf3a79a6/owners",
			"resilient, 1f792a52/owners", "replicated, 1f792a52/owners" })
	void ownersOfFormat1DecideBetweenRivalsAndAreErased(String preset, String directory) throws IOException {
		Path fixture = Path.of("src/test/resources/released-data", directory);
		this.sites = new Sites(preset, DatabaseKind.POSTGRESQL, this.store);
		if (this.sites.isReplicated()) {
			Files.readAllLines(fixture.resolve("rows.sql")).forEach(this.sites.sql::update);
		}
		else {
			Files.copy(fixture.resolve("gobridge.store"), this.store.resolve("gobridge.store"));
		}
		// The cluster-id makes this the broker of the record.
		Map<String, String> keys = Map.of("url", this.sites.broker.url(), "client-id", "meter 7", "cluster-id", "main");
		this.sites.rows.putAll(Map.of("a", keys, "m", keys));
		this.sites.start();
		awaitSessions("m");
		this.sites.rows.clear();
		this.sites.erase("m").join();
		assertThat(this.sites.stored()).isEmpty();
	}

}
