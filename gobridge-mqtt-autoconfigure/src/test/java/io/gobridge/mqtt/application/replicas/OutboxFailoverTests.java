package io.gobridge.mqtt.application.replicas;

import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.health.contributor.Status;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Tests a {@code jdbc} outbox when the database fails over, or the leading replica loses
 * its lease.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
@Tag("promise")
class OutboxFailoverTests extends FailoverFixture {

	private static final String OUTBOX = "publish.outbox.store=jdbc";

	private final TcpTap tap = open(TcpTap.to(this.broker.port()));

	/**
	 * Publishes 100 durable messages in one transaction, so that the outbox's sender sees
	 * all or none.
	 */
	private List<DurablePublish> publish(FleetReplica replica, String prefix) {
		return new TransactionTemplate(new JdbcTransactionManager(replica.link))
			.execute((status) -> numbered(prefix).stream()
				.map((text) -> replica.template().publishDurably("out", text))
				.toList());
	}

	private static List<String> numbered(String prefix) {
		return IntStream.range(0, 100).mapToObj((number) -> prefix + number).toList();
	}

	private List<String> firstCopies() {
		return this.client.messages().stream().map(TestClient.Received::payload).distinct().toList();
	}

	@Test
	void publishesOnTheNewPrimaryAreNotTakenForThoseInFlight() {
		this.client.subscribe("out", 1);
		FleetReplica leader = replica(this.tap.url(), OUTBOX).awaitLeading();
		this.database.lag();
		this.tap.hold(TcpTap.Direction.TO_CLIENT);
		publish(leader, "lost ");
		await().until(() -> this.client.count() > 0);
		failOver();
		List<DurablePublish> later = publish(leader, "later ");
		this.tap.resume();
		later.forEach((publish) -> publish.published().join());
		await().untilAsserted(() -> assertThat(firstCopies()).filteredOn((text) -> text.startsWith("later "))
			.isEqualTo(numbered("later ")));
	}

	@Test
	void aStandbyLearnsWhichPublishesWereSentAndWhichTheFailoverTook() {
		this.client.subscribe("out", 1);
		FleetReplica leader = replica(this.tap.url(), OUTBOX).awaitLeading();
		FleetReplica standby = replica(this.tap.url(), OUTBOX).awaitStandby();
		publish(standby, "sent ").forEach((publish) -> publish.published().join());
		await().until(() -> firstCopies().equals(numbered("sent ")));
		await("the deletion of the receipts")
			.until(() -> this.sql.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_OUTBOX", Integer.class) == 0);

		this.database.lag();
		this.tap.refuse();
		this.tap.cutAll();
		await().until(() -> leader.session.state() == SessionState.RECONNECTING);
		List<DurablePublish> lost = publish(standby, "lost ");
		failOver();
		assertThat(lost).allSatisfy((publish) -> assertThatThrownBy(publish.published()::join).cause()
			.isInstanceOfSatisfying(MqttPublishException.class,
					(failure) -> assertThat(failure.getKind()).isEqualTo(MqttPublishException.Kind.UNCERTAIN)));
	}

	@Test
	void aLeaderThatHasLostTheDatabaseAndItsLeaseStandsByHealthy() {
		FleetReplica leader = replica(this.broker.url(), OUTBOX).awaitLeading();
		FleetReplica standby = replica(this.broker.url(), OUTBOX).awaitStandby();
		leader.link.cut(true);
		await().until(() -> leader.problems().contains(Degradation.Reason.OUTBOX));
		standby.awaitLeading();
		leader.link.cut(false);
		leader.awaitStandby();
		await().untilAsserted(() -> assertThat(leader.problems()).isEmpty());
		assertThat(leader.health().getStatus()).isEqualTo(Status.UP);
	}

}
