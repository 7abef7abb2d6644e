package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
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

	private static String awaitRefused(FleetReplica replica) {
		replica.awaitUnready();
		return awaitDegraded(replica);
	}

	/** Waits until the replica refuses durable publishes, as it does of a known owner. */
	private static void awaitOwnerKnown(FleetReplica replica) {
		await().until(() -> replica.bean(SessionStores.class).assignments().get(0).store().rule().refusal() != null);
		assertThatThrownBy(replica.template().publishDurably("commands", "astray").stored()::join)
			.hasMessageContaining("belongs to");
	}

	private void publish(MosquittoBroker broker, int from, int to) {
		try (TestClient device = TestClient.connect(broker.port())) {
			IntStream.range(from, to).forEach((number) -> device.publish("readings/1", 1, String.valueOf(number)));
		}
	}

	/** Starts a leader on the first broker, and lets 30 readings wait in its inbox. */
	private FleetReplica leaderWithBacklog() {
		FleetReplica leader = this.site.replica(this.first.url(), OUTBOX, "routes.readings.auto-startup=false")
			.awaitLeading();
		leader.template().publishDurably("commands", "first").published().join();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		publish(this.first, 0, 30);
		await().until(() -> leader.engine().router().backlog() == 30);
		return leader;
	}

	@ParameterizedTest
	@EnumSource
	void aReplicaOfAnotherBrokerGetsNoBacklogAndIsNotReady(DatabaseKind kind) {
		begin(kind.create());
		leaderWithBacklog().close();
		FleetReplica laptop = this.site.replica(this.second.url(), OUTBOX);
		assertThat(awaitRefused(laptop)).contains(address(this.first), address(this.second), "gobridge.mqtt.client-id",
				"add 'jdbc:fleet/default' to gobridge.mqtt.store.import-from", "runbooks.md#other-broker");
		awaitOwnerKnown(laptop);

		FleetReplica owner = this.site.replica(this.first.url(), OUTBOX).awaitLeading();
		publish(this.first, 30, 40);
		this.site.awaitReadings(40);
		assertThat(owner.problems()).isEmpty();
		assertThat(laptop.readings.calls).hasValue(0);
		assertThat(laptop.isReady()).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "true, keep-jvm-alive=never", "false, keep-jvm-alive=never", "true, client-id=laptop" })
	void aPublishAtTheStartDoesNotEnterTheOutboxOfAnotherBroker(boolean ownerRuns, String setting) {
		begin(DatabaseKind.POSTGRESQL.create());
		FleetReplica owner = leaderWithBacklog();
		if (!ownerRuns) {
			owner.close();
		}
		FleetReplica laptop = this.site.replica(this.second.url(), OUTBOX, setting, "auto-startup=false");
		CompletableFuture<Void> stored = CompletableFuture
			.runAsync(() -> laptop.template().publishDurably("commands", "astray").stored().join());
		laptop.engine().start();
		assertThatThrownBy(stored::join).hasMessageContaining("belongs to");
	}

	@Test
	void aPublishWaitsForTheOutboxOfAnotherBrokerOnlyWithinItsTimeout() {
		begin(DatabaseKind.H2.create());
		this.site.sql.update("INSERT INTO GOBRIDGE_OUTBOX_BROKER (OUTBOX, ADDRESSES) VALUES ('fleet/default', ?)",
				"tcp://" + address(this.first));
		FleetReplica laptop = this.site.replica(this.second.url(), OUTBOX, "auto-startup=false", "publish.timeout=1s");
		assertThat(CompletableFuture
			.runAsync(() -> laptop.template().publishDurably("commands", "astray").stored().join()))
			.failsWithin(Duration.ofSeconds(10))
			.withThrowableThat()
			.withMessageContaining("belongs to");
	}

	@Test
	void theOwnersReplicasHandOverUnderTrafficBesideAnotherBrokersReplica() {
		begin(DatabaseKind.POSTGRESQL.create());
		FleetReplica leader = this.site.replica(this.first.url(), OUTBOX).awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		FleetReplica laptop = this.site.replica(this.second.url(), OUTBOX);
		awaitOwnerKnown(laptop);
		FleetReplica standby = this.site.replica(this.first.url(), OUTBOX).awaitStandby();
		CompletableFuture<Void> traffic = CompletableFuture.runAsync(() -> publish(this.first, 0, 500));
		leader.close();
		traffic.join();
		this.site.awaitReadings(500);
		standby.template().publishDurably("commands", "works").published().join();
		assertThat(standby.isReady()).isTrue();
		assertThat(laptop.readings.calls).hasValue(0);
		assertThat(laptop.isReady()).isFalse();
	}

	@Test
	void aWaitingOutboxAloneKeepsTheLeaseFromAnotherBroker() {
		begin(DatabaseKind.H2.create());
		FleetReplica leader = this.site.replica(this.first.url(), OUTBOX).awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		this.first.stop();
		leader.template().publishDurably("commands", "waits").stored().join();
		leader.close();
		FleetReplica laptop = this.site.replica(this.second.url(), OUTBOX);
		awaitRefused(laptop);
		awaitOwnerKnown(laptop);
		assertThat(this.site.sql.queryForList("SELECT HOLDER FROM GOBRIDGE_SESSION_LEASE", String.class))
			.containsOnlyNulls();
	}

	@Test
	void aChangedAddressWorksOnceNothingWaitsAndTheOldReplicasHaveStopped() {
		begin(DatabaseKind.H2.create());
		FleetReplica old = this.site.replica(this.first.url(), OUTBOX).awaitLeading();
		old.template().publishDurably("commands", "first").published().join();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		FleetReplica changed = this.site.replica(this.second.url(), OUTBOX);
		awaitRefused(changed);
		awaitOwnerKnown(changed);
		old.close();
		changed.awaitLeading().template().publishDurably("commands", "second").published().join();
		publish(this.second, 0, 1);
		this.site.awaitReadings(1);
		await().until(() -> changed.isReady() && changed.problems().isEmpty());
	}

	@Test
	void aPublishAtTheStartDoesNotKeepAChangedAddressFromItsEmptyStores() {
		begin(DatabaseKind.H2.create());
		FleetReplica old = this.site.replica(this.first.url(), OUTBOX).awaitLeading();
		old.template().publishDurably("commands", "first").published().join();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		old.close();
		FleetReplica changed = this.site.replica(this.second.url(), OUTBOX, "publish.timeout=1m");
		changed.template().publishDurably("commands", "greeting").published().join();
		await().until(changed::isReady);
	}

	@ParameterizedTest
	@CsvSource({ "H2, fleet", "POSTGRESQL, jdbc:fleet/default", "MARIADB, fleet/default" })
	void anImportOfTheOwnNameMovesWhatWaitsInARollingUpdate(DatabaseKind kind, String name) {
		begin(kind.create());
		FleetReplica leader = leaderWithBacklog();
		FleetReplica moved = this.site.replica(this.second.url(), OUTBOX, "store.import-from=" + name).awaitStandby();
		String host = leader.engine().parts().replica().leader();
		assertThat(awaitDegraded(moved)).contains(address(this.first), address(this.second), host,
				"runbooks.md#other-broker");
		await().until(moved::isReady);
		moved.template().publish("commands", "as a standby").join();

		CompletableFuture<Void> closed = CompletableFuture.runAsync(leader::close);
		moved.awaitLeading();
		// Stops the old broker, where the old leader would otherwise wait for its
		// successor to take over the connection.
		this.first.stop();
		closed.join();
		moved.template().publishDurably("commands", "second").published().join();
		publish(this.second, 30, 31);
		this.site.awaitReadings(31);
		assertThat(moved.problems()).isEmpty();
	}

	@Test
	void anotherApplicationGetsTheInboxOnlyByNamingItsOwner() {
		begin(DatabaseKind.H2.create());
		leaderWithBacklog().close();
		this.site.sql.update("UPDATE GOBRIDGE_SESSION_LEASE SET APPLICATION_NAME = 'billing'");
		FleetReplica stranger = this.site.replica(this.first.url());
		assertThat(awaitRefused(stranger)).contains("application 'billing'", "add 'jdbc:billing/default'");
		stranger.close();
		assertThat(stranger.readings.calls).hasValue(0);
		this.site.replica(this.first.url(), "store.import-from=jdbc:billing/default");
		this.site.awaitReadings(30);
	}

	@Test
	void aMistypedAddressOwnsNothing() {
		begin(DatabaseKind.H2.create());
		FleetReplica mistyped = this.site.replica("mqtt://127.0.0.1:" + Ports.free(), "publish.own-connection=false");
		this.site.awaitRecord("CONNECTION_STATE", "DISCONNECTED");
		FleetReplica corrected = this.site.replica(this.first.url(), "publish.own-connection=false").awaitStandby();
		await().until(corrected::isReady);
		mistyped.close();
		corrected.awaitLeading();
	}

	@Test
	void neitherASpellingNorANewClusterIdNorAnAddressOfTheClusterIsAnotherBroker() {
		begin(DatabaseKind.H2.create());
		FleetReplica leader = this.site.replica("mqtt://" + address(this.first)).awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		assertFit(this.site.replica("TCP://" + address(this.first))).close();
		FleetReplica cluster = assertFit(this.site.replica(this.first.url(), "cluster-id=north"));
		leader.close();
		cluster.awaitLeading();
		this.site.awaitRecord("CLUSTER_ID", "north");
		assertFit(this.site.replica("ws://127.0.0.1:" + this.first.webSocketPort() + "/mqtt", "cluster-id=north"));
		assertThat(awaitRefused(this.site.replica(this.first.url(), "cluster-id=south"))).contains("cluster-id north");
	}

	private static FleetReplica assertFit(FleetReplica standby) {
		standby.awaitStandby().template().publish("commands", "works").join();
		await().until(() -> standby.isReady() && standby.problems().isEmpty());
		return standby;
	}

	@Test
	void anotherClientIdentifierGetsTheOutboxOfAnotherBrokerOnlyOnceThatIsAbandoned() {
		begin(DatabaseKind.H2.create());
		FleetReplica team = this.site.replica(this.first.url(), OUTBOX);
		team.template().publishDurably("commands", "first").published().join();
		FleetReplica laptop = this.site.replica(this.second.url(), OUTBOX, "client-id=laptop");
		assertThat(awaitRefused(laptop)).contains("the outbox 'fleet/default'", "publish.outbox.name");
		awaitOwnerKnown(laptop);
		team.template().publishDurably("commands", "second").published().join();
		team.close();
		await().until(laptop::isReady);
		laptop.template().publishDurably("commands", "third").published().join();
		assertThat(this.site.sql.queryForList("SELECT ADDRESSES FROM GOBRIDGE_OUTBOX_BROKER", String.class))
			.containsExactly("tcp://" + address(this.second));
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

	@ParameterizedTest
	@EnumSource
	void theStoredRowsOfSchema7AreRead(DatabaseKind kind, CapturedOutput output) {
		DataSource database = kind.create();
		new ResourceDatabasePopulator(new ClassPathResource("released-data/schema-7/brokers.sql")).execute(database);
		begin(database);
		FleetReplica replica = this.site.replica(this.first.url(), OUTBOX, "publish.outbox.name=commands",
				"cluster-id=north");
		replica.template().publishDurably("commands", "first").published().join();
		assertThat(output).contains("as one client");
		assertThat(this.site.sql.queryForList("SELECT ADDRESSES FROM GOBRIDGE_OUTBOX_BROKER", String.class))
			.containsExactly("tcp://" + address(this.first));
	}

}
