package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Replicas that share a database, but not their broker. */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class OtherBrokerTests {

	private static final String OUTBOX = "publish.outbox.store=jdbc";

	@TempDir
	Path directory;

	@AutoClose
	private FleetReadings site;

	private MosquittoBroker first;

	private MosquittoBroker second;

	private void begin(DataSource database) {
		this.site = new FleetReadings(database, this.directory);
		this.first = this.site.open(MosquittoBroker.builder().webSocketListener().start());
		this.second = this.site.open(MosquittoBroker.run());
	}

	private static String address(MosquittoBroker broker) {
		return "127.0.0.1:" + broker.port();
	}

	private static String awaitDegraded(FleetReplica replica) {
		await().until(() -> replica.health().getStatus().equals(MqttSessionHealthIndicator.DEGRADED));
		return replica.health().getDetails().get("reasons").toString();
	}

	private static List<String> warnings(CapturedOutput output, String text) {
		return output.getAll().lines().filter((line) -> line.contains("WARN") && line.contains(text)).toList();
	}

	@ParameterizedTest
	@EnumSource
	void aRollingMoveIsReportedAndWorks(DatabaseKind kind, CapturedOutput output) {
		begin(kind.create());
		FleetReplica leader = this.site.replica(this.first.url(), OUTBOX).awaitLeading();
		leader.template().publishDurably("commands", "first").published().join();
		FleetReplica moved = this.site.replica(this.second.url(), OUTBOX).awaitStandby();
		String host = leader.engine().parts().replica().leader();
		assertThat(awaitDegraded(moved)).contains(address(this.first), address(this.second), host,
				"gobridge.mqtt.client-id", "runbooks.md#other-broker");
		await().until(moved::isReady);
		moved.template().publish("commands", "as a standby").join();

		CompletableFuture<Void> closed = CompletableFuture.runAsync(leader::close);
		moved.awaitLeading();
		// Stops the old broker, where the old leader would otherwise wait for its
		// successor to take over the connection.
		this.first.stop();
		closed.join();
		moved.template().publishDurably("commands", "second").published().join();
		assertThat(moved.problems()).isEmpty();
		for (String taken : List.of("lease and inbox were last used", "was last sent to")) {
			assertThat(warnings(output, taken)).singleElement()
				.asString()
				.contains(address(this.first), address(this.second));
		}
		assertThat(output.getAll().indexOf("lease and inbox were last used"))
			.isLessThan(output.getAll().indexOf("'default' is connected to " + this.second.url()));
		this.site.open(TestClient.connect(this.second.port())).publish("readings/1", 1, "1");
		this.site.awaitReadings(1);
	}

	@Test
	void aClusterIdCountsAndTheSpellingOfAnAddressDoesNot() {
		begin(DatabaseKind.H2.create());
		FleetReplica leader = this.site.replica("mqtt://" + address(this.first)).awaitLeading();
		FleetReplica same = this.site.replica("TCP://" + address(this.first)).awaitStandby();
		FleetReplica cluster = this.site.replica(this.first.url(), "cluster-id=north");
		assertThat(awaitDegraded(cluster)).contains("cluster-id north");
		same.template().publish("commands", "works").join();
		assertThat(same.problems()).isEmpty();
		assertThat(leader.problems()).isEmpty();
	}

	@Test
	void anOutboxThatAnotherClientIdentifierSentToAnotherBrokerWarns(CapturedOutput output) {
		begin(DatabaseKind.H2.create());
		FleetReplica team = this.site.replica(this.first.url(), OUTBOX);
		team.template().publishDurably("commands", "first").published().join();
		team.close();
		FleetReplica laptop = this.site.replica(this.second.url(), OUTBOX, "client-id=laptop");
		laptop.template().publishDurably("commands", "second").published().join();
		assertThat(warnings(output, "was last sent to")).singleElement().asString().contains("publish.outbox.name");
	}

	@Test
	void aTokenInTheAddressIsNotStored() {
		begin(DatabaseKind.H2.create());
		String address = "ws://127.0.0.1:" + this.first.webSocketPort() + "/mqtt";
		this.site.replica(address + "?token=hunter2", OUTBOX)
			.template()
			.publishDurably("commands", "first")
			.published()
			.join();
		this.site.awaitRecord("ADDRESSES", address);
		assertThat(this.site.sql.queryForList("SELECT ADDRESSES FROM GOBRIDGE_OUTBOX_BROKER"))
			.containsExactly(Map.of("ADDRESSES", address));
	}

	@Test
	void theLeaderStoresItsBrokerAgainAfterAFailover() {
		begin(DatabaseKind.H2.create());
		this.site.replica(this.first.url()).awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		this.site.sql.execute("DELETE FROM GOBRIDGE_SESSION_BROKER; UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = 0");
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
	}

	@Test
	void aLeaderThatRecordsNothingIsNotTakenForTheLastThatDid() {
		begin(DatabaseKind.H2.create());
		FleetReplica earlier = this.site.replica(this.first.url()).awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		earlier.close();
		// Hiding the table simulates a leader of release c43941ba, which does not record
		// its broker.
		this.site.sql.execute("ALTER TABLE GOBRIDGE_SESSION_BROKER RENAME TO HIDDEN");
		this.site.replica(this.second.url(), "jdbc.initialize-schema=never").awaitLeading();
		this.site.sql.execute("ALTER TABLE HIDDEN RENAME TO GOBRIDGE_SESSION_BROKER");
		FleetReplica standby = this.site.replica(this.second.url()).awaitStandby();
		standby.template().publish("commands", "works").join();
		await().until(() -> standby.isReady() && standby.problems().isEmpty());
	}

	@ParameterizedTest
	@EnumSource
	void withSchema6OneLineSaysWhatIsOff(DatabaseKind kind, CapturedOutput output) {
		begin(kind.createAsOf("c43941ba"));
		FleetReplica replica = this.site.replica(this.first.url(), OUTBOX, "jdbc.initialize-schema=never",
				"sessions.b.url=" + this.second.url(), "sessions.b.client-id=b");
		replica.awaitLeading().template().publishDurably("commands", "first").published().join();
		replica.template().publish("commands", "second").join();
		assertThat(output.getAll().lines().filter((line) -> line.toUpperCase(Locale.ROOT).contains("_BROKER")))
			.singleElement()
			.asString()
			.contains("schema version 7", "has version 6");
	}

	@ParameterizedTest
	@EnumSource
	void theStoredRowsOfSchema7AreRead(DatabaseKind kind, CapturedOutput output) {
		DataSource database = kind.create();
		new ResourceDatabasePopulator(new ClassPathResource("released-data/schema-7/brokers.sql")).execute(database);
		begin(database);
		FleetReplica replica = this.site.replica(this.first.url(), OUTBOX, "publish.outbox.name=commands",
				"cluster-id=north");
		replica.template().publishDurably("commands", "first").published().join();
		assertThat(output).contains("as one client", "was last sent to tcp://c.example.org:1883");
	}

}
