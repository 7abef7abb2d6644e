package io.gobridge.mqtt.application.replicas;

import java.time.Instant;
import java.util.Set;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests what replicas report when a database failover has lost commits that the leading
 * replica cannot restore.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
@Tag("promise")
@ExtendWith(OutputCaptureExtension.class)
class FailoverReportTests extends FailoverFixture {

	private FleetReplica leader;

	private FleetReplica standby;

	@BeforeEach
	void start() {
		this.leader = replica(this.broker.url()).awaitLeading();
		this.standby = replica(this.broker.url()).awaitStandby();
	}

	private void handle(int count) {
		int before = this.handled.size();
		IntStream.range(before, before + count).forEach((number) -> this.client.publish("readings/1", 1, "r" + number));
		await().until(() -> Set.copyOf(this.handled).size() == before + count);
	}

	@Test
	void theSuccessorOfALeaderThatVanishedWithThePrimaryReportsTheLostSeconds(CapturedOutput output) {
		this.database.lag();
		Instant lagging = Instant.now();
		handle(10);
		this.database.awaitLeaseRenewals();
		this.leader.link.cut(true);
		failOver();
		Instant promoted = Instant.now();
		assertThat(losses(this.standby).all()).as("before the takeover").isEmpty();
		this.standby.awaitLeading();
		assertThat(losses(this.standby).all()).singleElement().satisfies((loss) -> {
			assertThat(loss.kind()).isEqualTo(Loss.LEASE_WENT_BACK);
			assertThat(loss.count()).isOne();
			assertThat(loss.last()).isBetween(lagging, promoted).isAfter(loss.first());
			assertThat(output).contains("has lost the commits from about " + loss.first() + " to " + loss.last());
		});
	}

	@Test
	void nothingIsReportedAfterCompleteRecoveriesOrASynchronousFailover() {
		this.database.lag();
		this.database.awaitLeaseRenewals();
		this.database.disconnect();
		this.database.promote();
		// Lags again, so that the second failover loses everything that the leader has
		// written since the first.
		this.database.lag();
		this.database.reconnect();
		handle(1);
		this.database.awaitLeaseRenewals();
		failOver();
		this.client.publish("readings/1", 1, "last");
		await().until(() -> this.handled.contains("last"));

		this.database.catchUp();
		this.leader.link.cut(true);
		this.database.disconnect();
		await("the end of the replicas' statements").until(() -> this.sql.queryForObject(
				"SELECT COUNT(*) FROM pg_stat_activity WHERE backend_type = 'client backend'", Integer.class) == 1);
		this.database.catchUp();
		this.database.promote();
		this.database.reconnect();
		this.standby.awaitLeading();
		assertThat(losses(this.standby).all()).isEmpty();
		assertThat(losses(this.leader).all()).isEmpty();
	}

	@Test
	void theBufferIsNotBlamedForMessagesOfAnotherLeader(CapturedOutput output) {
		this.database.lag();
		this.leader.link.cut(true);
		this.standby.awaitLeading();
		this.leader.link.cut(false);
		this.leader.awaitStandby();
		handle(10);
		this.standby.close();
		this.leader.awaitLeading();
		failOver();
		await().until(() -> output.getAll().contains("the database has lost its last commits"));
		assertThat(losses(this.leader).count(Loss.FAILOVER)).isEqualTo(10);
		assertThat(output).doesNotContain("failover-buffer")
			.contains("no copy of 10 acknowledged messages, which were stored before it took over");
	}

}
