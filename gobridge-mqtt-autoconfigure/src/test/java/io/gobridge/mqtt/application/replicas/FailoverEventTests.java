package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static io.gobridge.mqtt.application.replicas.Metering.ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests replicas of an application while a PostgreSQL standby that lacks the last commits
 * is promoted. {@link EventSize} sets the length of the run. Each test can run alone. Run
 * together, they reuse the application's processes.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class FailoverEventTests {

	private static final Duration SHORT_LAG = Duration.ofSeconds(2);

	private static final Duration LONG_LAG = Duration.ofSeconds(7);

	private static StreamingPostgreSql database;

	private static Metering service;

	@BeforeAll
	static void start() {
		database = new StreamingPostgreSql();
		service = new Metering("failover", MosquittoBroker.run(), database);
	}

	@AfterAll
	static void stop() {
		service.close();
		database.close();
	}

	@Test
	@Order(1)
	void aLaggingStandbyIsPromotedAndTheLeaderIsDeployedLater() {
		for (Duration lag : EventSize.FULL ? List.of(SHORT_LAG, LONG_LAG) : List.of(SHORT_LAG)) {
			try (Failover failover = new Failover("lagging standby", service, database, 2)) {
				failover.lag(lag);
				failover.beginInboxFile();
				failover.promote();
				failover.recover();
				assertThat(failover.reported()).isZero();
				failover.deployWithBacklog();
				failover.assertNothingLost();
				failover.assertWarnings(1);
			}
		}
	}

	@Test
	@Order(2)
	void lostReadingsAreRestoredWithoutFurtherTraffic() {
		try (Failover failover = new Failover("quiet routes", service, database, 1)) {
			failover.lag(SHORT_LAG);
			failover.devices.finish();
			failover.awaitHandled(failover.devices.next());
			failover.promote();
			database.reconnect();
			failover.awaitHandled(failover.devices.next());
			failover.assertSameBrokerConnection();
			failover.assertNothingLost();
			failover.assertWarnings(1);
		}
	}

	@Test
	@Order(3)
	void nothingIsLostIfASecondFailoverUndoesTheRecoveryFromTheFirst() {
		try (Failover failover = new Failover("two failovers", service, database, 1)) {
			failover.lag(SHORT_LAG);
			failover.promote();
			database.lag();
			failover.recover();
			failover.promote();
			failover.recover();
			failover.assertNothingLost();
			failover.assertWarnings(2);
			assertThat(failover.reported()).isZero();
		}
	}

	@Test
	@Order(4)
	void onlyTheLastMessageIsLostAndNoRenewal() throws Exception {
		try (Failover failover = new Failover("last commit", service, database, 1)) {
			failover.devices.finish();
			await("a message between two renewals").until(() -> losesOneMessage(failover));
			failover.promote();
			failover.recover();
			failover.deployWithBacklog();
			failover.assertNothingLost();
			failover.assertWarnings(1);
		}
	}

	private boolean losesOneMessage(Failover failover) throws Exception {
		database.link.resume();
		failover.awaitSafe();
		try (SingleConnectionDataSource source = new SingleConnectionDataSource(
				service.plain.jdbc().getDataSource().getConnection(), true)) {
			ReadingTable rows = new ReadingTable(new JdbcTemplate(source), "plain");
			JdbcTemplate standby = new JdbcTemplate(database.catchUp().dataSource());
			int reading = failover.devices.next();
			database.holdReplication();
			failover.devices.send(1);
			await("its row").pollInterval(Duration.ofMillis(2)).until(() -> rows.readings(reading) == 1);
			database.link.stall();
			String beat = "select beat from gobridge_session_lease";
			return standby.queryForObject(beat, Long.class).equals(rows.jdbc().queryForObject(beat, Long.class));
		}
	}

	@Test
	@Order(5)
	void aPauseAndADeadLetterAreWithinTheLostSeconds() {
		try (Failover failover = new Failover("pause and dead letter", service, database, 1)) {
			int letters = service.deadLetters().size();
			failover.lag(SHORT_LAG);
			failover.leader.ask("pause deduplicated");
			failover.devices.sendUnreadable();
			await("the dead letter").until(() -> service.deadLetters().size() > letters);
			failover.promote();
			assertThat(service.deadLetters()).hasSize(letters);
			failover.recover();
			assertThat(failover.leader.ask("state deduplicated")).as("paused at the leader").isEqualTo("PAUSED");
			service.replace(List.of(failover.leader));
			ChildProcess successor = service.awaitLeader(ONLY);
			assertThat(successor.ask("state deduplicated")).as("paused at its successor").isEqualTo("PAUSED");
			successor.ask("resume deduplicated");
			failover.assertNothingLost("plain CONVERSION_FAILED", "deduplicated CONVERSION_FAILED");
		}
	}

	@Test
	@Order(6)
	void anotherReplicaGetsTheLeaseAndTheOldLeaderReportsItsLoss() {
		try (Failover failover = new Failover("another replica gets the lease", service, database, 2)) {
			failover.lag(SHORT_LAG);
			failover.promote();
			failover.leader.freeze();
			failover.devices.send(100);
			try {
				database.reconnect();
				service.awaitSuccessor(failover.leader);
			}
			finally {
				failover.leader.wake();
			}
			failover.leader.awaitAnswer("state", "STANDBY");
			int missing = failover.assertOnlyTheLostSecondsAreMissing();
			await("the report of " + failover.leader).until(() -> failover.reported() > 0);
			assertThat(failover.reported()).isGreaterThanOrEqualTo(missing);
		}
	}

	@Test
	@Order(7)
	void theLeaderIsStoppedAsTheDatabaseReturns() {
		try (Failover failover = new Failover("leader stopped as the database returns", service, database, 2)) {
			failover.lag(SHORT_LAG);
			failover.promote();
			failover.devices.send(100);
			database.reconnect();
			service.stop(List.of(failover.leader));
			failover.assertNothingLost();
		}
	}

	@Test
	@Order(8)
	void theLeaderIsKilledBeforeItNotices() {
		try (Failover failover = new Failover("leader killed before it notices", service, database,
				EventSize.of(1, 2))) {
			failover.lag(SHORT_LAG);
			failover.promote();
			failover.leader.close();
			failover.devices.send(100);
			database.reconnect();
			service.scaleTo(1, ONLY);
			assertThat(failover.assertOnlyTheLostSecondsAreMissing()).isPositive();
		}
	}

	@Test
	@Order(9)
	void aLagBeyondTheFailoverBufferIsReportedWithTheExactLoss() {
		service.stop(service.running());
		service.start(ONLY, "gobridge.mqtt.inbox.failover-buffer=4KB");
		try (Failover failover = new Failover("lag beyond the bound", service, database, 1)) {
			failover.lagWithBacklog(LONG_LAG);
			failover.handleMore();
			failover.promote();
			failover.recover();
			long reported = failover.reported();
			failover.deployWithBacklog();
			assertThat(failover.assertOnlyTheLostSecondsAreMissing()).isPositive().isEqualTo(reported);
		}
	}

	@Test
	@Order(10)
	void theConnectionsToPgBouncerOutliveTheFailover() throws IOException {
		assumeTrue(PgBouncer.isInstalled(), "pgbouncer is not installed");
		service.stop(service.running());
		try (PgBouncer pooler = new PgBouncer(database.link.port(), service.logs)) {
			// Before 1.21, PgBouncer does not carry prepared statements between
			// connections.
			service.connectThrough(pooler.port, "?prepareThreshold=0");
			service.start(ONLY);
			service.start(ONLY);
			try (Failover failover = new Failover("PgBouncer", service, database, 2)) {
				failover.lagWithBacklog(SHORT_LAG);
				// Keeps the old primary running, since PgBouncer would wait for 15 s
				// after a refused connection.
				database.promoteBesidePrimary();
				database.link.stall();
				failover.wentBack();
				database.link.cutAll();
				database.link.resume();
				failover.recover();
				failover.deployWithBacklog();
				failover.assertNothingLost();
				failover.assertWarnings(1);
			}
		}
	}

}
