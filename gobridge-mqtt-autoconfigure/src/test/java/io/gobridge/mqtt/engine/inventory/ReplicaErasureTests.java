package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.volume.InboxVolume;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests an erasure beside a replica whose answer of the providers is outdated. */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Timeout(240)
class ReplicaErasureTests {

	private static final Duration LONGER_THAN_A_LEASE = Lease.DURATION.plusSeconds(2);

	@AutoClose
	private Sites first;

	private Sites second;

	/** Between the second replica and the database. */
	private TcpTap link;

	@BeforeEach
	void start(@TempDir Path store) {
		this.first = new Sites("replicated", DatabaseKind.POSTGRESQL, store);
		this.first.start();
		PGSimpleDataSource direct = (PGSimpleDataSource) this.first.sql.getDataSource();
		this.link = TcpTap.unrecorded(direct.getPortNumbers()[0]);
		PGSimpleDataSource linked = new PGSimpleDataSource();
		linked.setUrl(direct.getUrl());
		linked.setUser(direct.getUser());
		linked.setPassword(direct.getPassword());
		linked.setPortNumbers(new int[] { this.link.port() });
		this.second = this.first.startAnother(linked);
	}

	@AfterEach
	void stopSecond() {
		if (this.second != null) {
			this.second.stop();
			this.link.close();
		}
	}

	private void cutOffSecond() {
		this.link.refuse();
		this.link.cutAll();
	}

	private void standBy(String site) {
		this.second.enter(site, Map.of("url", this.first.broker.url()));
		eventually().until(() -> this.second.engine(site).leadership().leader() != null);
	}

	@Test
	void anErasureWaitsForTheLeaderForABoundedTimeAndDeletesNothingOfIt(CapturedOutput log) throws IOException {
		this.second.connect("a");
		this.second.leaveDeadLetter("a");
		this.second.leaveBacklog("a");
		this.first.rows.putAll(this.second.rows);
		this.first.start("topology.refresh-interval=1s");
		this.first.stranded();
		assertThatThrownBy(this.first.erase("a")::join).hasMessageContaining("an instance still runs it");
		assertThat(this.second.deadLetters("a")).hasSize(1);
		assertThat(log).doesNotContain("no session reads");
		CompletableFuture<Void> erased = this.first.erase("a");
		this.second.resume("a");
		eventually().until(() -> this.second.handled.contains("a:1"));
		CompletableFuture.allOf(erased, this.second.erase("a")).join();
		assertThat(this.first.stored()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aReplicaThatMissedTheErasureNeitherLeadsNorPublishesNorReportsALoss(boolean leader, CapturedOutput log)
			throws IOException {
		(leader ? this.second : this.first).connect("a");
		(leader ? this.second : this.first).leaveBacklog("a");
		standBy("a");
		this.second.providerFails = true;
		cutOffSecond();
		this.first.erase("a").join();
		this.link.welcome();
		assertSecondWaitsForAnAnswer("a");
		Outbox outbox = this.second.bean(StoreInventory.class).provided("a").orElseThrow().store().outbox();
		assertThat(outbox.hold().join()).as("A sender that wakes late gets no lease").isFalse();
		assertThat(this.first.stored()).isEmpty();
		this.second.rows.clear();
		this.second.providerFails = false;
		eventually().until(() -> this.second.sessions().isEmpty());
		assertThat(this.first.stored()).isEmpty();
		assertThat(log).doesNotContain("has lost commits", "has lost the commits", "forgotten a lease");
	}

	private void assertSecondWaitsForAnAnswer(String site) {
		SessionEngine engine = this.second.engine(site);
		eventually().untilAsserted(() -> assertThatThrownBy(engine.template().publish("out", "1")::join)
			.hasMessageContaining("may have been erased"));
		assertThatThrownBy(() -> engine.template().publishDurably("out", "1").stored().join())
			.hasMessageContaining("may have been erased");
		eventually().during(LONGER_THAN_A_LEASE).until(() -> !engine.leadership().isHeld());
	}

	@Test
	void aStandbyThatHasNotAskedItsProvidersYetDoesNotHoldUpAnErasure() throws IOException {
		this.first.connect("a");
		this.first.leaveBacklog("a");
		standBy("a");
		this.second.rows.clear();
		this.first.erase("a").join();
		eventually().until(() -> this.second.sessions().isEmpty());
		assertThat(this.first.stored()).isEmpty();
	}

	@Test
	void aTakeoverThatIsCutShortReportsNoDamagedCheckpoint(CapturedOutput log) throws IOException {
		this.first.connect("a");
		this.first.leaveBacklog("a");
		EngineSettings settings = this.first.engine("a").settings();
		this.first.remove("a");
		Lease lease = Lease.readOnly(this.first.sql.getDataSource(), ReplicaIdentity.ofProvided("fleet", "a"));
		Path inbox = InboxVolume.open(lease).directory();
		lease.release();
		assertThatThrownBy(() -> UnreadInbox.read("a", "a", inbox, settings)).isInstanceOf(StoreException.class);
		assertThat(log).doesNotContain("damaged");
	}

	@Test
	void theOwnerOfANewHistoryIsRecordedFirstEvenIfThatIsSlow() {
		this.first.sql.execute(
				"""
						CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1); RETURN NULL; END';
						CREATE TRIGGER slow AFTER INSERT ON GOBRIDGE_LEDGER_OWNER EXECUTE FUNCTION slow()""");
		this.first.connect("a");
		assertThat(this.first.sql.queryForList("SELECT * FROM GOBRIDGE_LEDGER NATURAL JOIN GOBRIDGE_LEDGER_OWNER"))
			.hasSize(1);
	}

	@Test
	void aReplicaThatNeverSawTheLeaseDoesNotBringTheSessionBack() throws IOException {
		this.first.connect("a");
		cutOffSecond();
		this.second.enter("a", Map.of("url", this.first.broker.url()));
		this.second.rows.clear();
		this.first.erase("a").join();
		this.link.welcome();
		eventually().until(() -> this.second.sessions().isEmpty());
		assertThat(this.first.stored()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "owners-1", "36cca5e2/owners", "cf3a79a6/owners", "1f792a52/owners" })
	void theLeaseOfAKilledErasureInFormat1IsTakenOnlyAfterAFreshAnswer(String directory) throws IOException {
		cutOffSecond();
		this.second.enter("gone", Map.of("url", this.first.broker.url()));
		this.second.providerFails = true;
		this.first.sql.update(Files.readString(Path.of("src/test/resources/released-data", directory, "erasure.sql")));
		this.link.welcome();
		assertSecondWaitsForAnAnswer("gone");
		this.second.providerFails = false;
		this.second.awaitSubscription("gone");
	}

	@ParameterizedTest
	@CsvSource({ "true,has lost commits", "false,forgotten a lease" })
	void aVanishedLeaseIsReportedAsALossIfAFreshAnswerHasTheSession(boolean leader, String report, CapturedOutput log) {
		(leader ? this.second : this.first).connect("a");
		(leader ? this.second : this.first).leaveBacklog("a");
		standBy("a");
		cutOffSecond();
		this.first.stop();
		this.first.sql.execute("DELETE FROM GOBRIDGE_SESSION_LEASE; DELETE FROM GOBRIDGE_INBOX");
		this.link.welcome();
		eventually().untilAsserted(() -> assertThat(log).contains(report));
		eventually().until(() -> this.second.engine("a").leadership().leads());
		this.second.engine("a").template().publishDurably("out", "1").stored().join();
	}

}
