package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.WriteBlock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static io.gobridge.mqtt.application.replicas.Metering.ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests two replicas whose database blocks writes, for ten minutes at full
 * {@link EventSize}. More messages arrive meanwhile than Mosquitto queues for a
 * disconnected client, so the leading replica has to stay connected.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class BlockedWritesEventTests {

	private static final Duration BLOCKED = Duration.ofSeconds(EventSize.of(40, 600));

	private static final int REPLICAS = 2;

	@Test
	void theSynchronousStandbyStallsAndIsPromotedWhenThePrimaryIsLost() {
		try (StreamingPostgreSql database = new StreamingPostgreSql();
				Metering service = new Metering("blocked-standby", MosquittoBroker.run(), database)) {
			database.catchUp();
			WriteBlock.nameStandby(service.plain.jdbc(), "*");
			ChildProcess leader = start(service, database.url() + "?socketTimeout=30");
			try (Event event = Event.beginWithWaitingDevices("stalled standby", service)) {
				database.holdReplication();
				endure("stalled standby", service, event, "SELECT 1");
				database.disconnect();
				database.promote();
				database.reconnect();
				event.assertNothingLost();
				// With a synchronous standby, the leader must not have had to restore any
				// message from its memory.
				assertThat(leader.log()).noneMatch((line) -> line.contains(Failover.WARNING));
				for (ChildProcess process : service.running()) {
					assertThat(Metering.losses(process, Failover.LOSS) + Metering.losses(process, "LEASE_WENT_BACK"))
						.isZero();
				}
			}
		}
	}

	/**
	 * Takes the table lock that {@code VACUUM FULL} would take, on the inbox's table or
	 * on a handler's.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "GOBRIDGE_INBOX", "plain" })
	void aTableOfPostgreSqlIsLocked(String table) {
		try (Metering service = new Metering("blocked-table", MosquittoBroker.run())) {
			start(service, Metering.url(Metering.port(service.database)) + "?socketTimeout=30");
			try (Event event = Event.beginWithWaitingDevices("locked " + table, service)) {
				endure("locked " + table, service, event, "LOCK TABLE " + table);
				event.assertNothingLost();
			}
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "SELECT * FROM GOBRIDGE_SESSION_LEASE FOR UPDATE", "FLUSH TABLES WITH READ LOCK" })
	void mariaDbIsLocked(String lock) {
		assumeTrue(MariaDb.isInstalled(), "MariaDB is not installed");
		try (MariaDb server = MariaDb.startWith();
				RestoredMariaDb database = new RestoredMariaDb(server);
				Metering service = new Metering("blocked-mariadb", MosquittoBroker.run(), database)) {
			start(service, database.url() + "&socketTimeout=30000");
			try (Event event = Event.beginWithWaitingDevices(lock, service)) {
				endure(lock, service, event, lock);
				assertNothingLostOnMariaDb(service, event);
			}
		}
	}

	/**
	 * By default MariaDB waits 10 s for its standby. Here it waits as long as
	 * {@code BLOCKED}.
	 */
	@Test
	void mariaDbContinuesWithoutItsSemiSynchronousStandbyAfterItsOwnTimeout() {
		assumeTrue(MariaDb.isInstalled() && !MariaDb.isMySql(),
				"MariaDB is not installed, and MySQL would need a plugin");
		try (MariaDb server = MariaDb.startWith("--log-bin", "--rpl-semi-sync-master-timeout=" + BLOCKED.toMillis());
				RestoredMariaDb database = new RestoredMariaDb(server);
				Metering service = new Metering("blocked-semi-sync", MosquittoBroker.run(), database)) {
			start(service, database.url() + "&socketTimeout=30000");
			try (Event event = Event.beginWithWaitingDevices("semi-sync", service)) {
				// Ends the traffic first, so that the commit that times out is not a
				// handler's.
				event.devices.finish();
				event.awaitTraffic(service.plain, service.deduplicated);
				endure("semi-sync", service, event, "SET GLOBAL rpl_semi_sync_master_enabled = ON");
				assertNothingLostOnMariaDb(service, event);
			}
		}
	}

	private static void assertNothingLostOnMariaDb(Metering service, Event event) {
		event.devices.finish();
		int end = event.devices.next();
		event.awaitTraffic(service.plain, service.deduplicated);
		assertThat(service.plain.missing(0, end)).isZero();
		assertThat(service.deduplicated.missing(0, end)).isZero();
		assertThat(service.deduplicated.doubled(0, end)).isZero();
	}

	private static ChildProcess start(Metering service, String url) {
		service.connectTo(url);
		for (int i = 0; i < REPLICAS; i++) {
			service.start(ONLY, "gobridge.mqtt.publish.outbox.store=jdbc");
		}
		return service.scaleTo(REPLICAS, ONLY);
	}

	private static void endure(String name, Metering service, Event event, String lock) {
		try (WriteBlock block = WriteBlock.byLock(service.plain.jdbc().getDataSource(), lock)) {
			int before = block.connections().size();
			AtomicInteger most = new AtomicInteger(before);
			event.exceedQueue();
			Instant end = Instant.now().plus(BLOCKED);
			await("the end of the block").atMost(BLOCKED.multipliedBy(2)).until(() -> {
				event.devices.send(2);
				most.accumulateAndGet(block.connections().size(), Math::max);
				return Instant.now().isAfter(end);
			});
			System.out
				.println("replicas: " + name + " for " + BLOCKED + ": connections before=" + before + " most=" + most);
			assertThat(most).hasValueLessThanOrEqualTo(before + REPLICAS * WriteBlock.ALLOWANCE);
			assertThat(event.takeovers()).as("takeovers").isZero();
		}
	}

}
