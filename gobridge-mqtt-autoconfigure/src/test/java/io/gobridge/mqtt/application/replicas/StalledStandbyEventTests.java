package io.gobridge.mqtt.application.replicas;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.WriteBlock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests commits that wait for a synchronous standby. */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
class StalledStandbyEventTests extends BlockedWritesFixture {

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

}
