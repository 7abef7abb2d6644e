package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.MariaDb;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests running replicas whose MariaDB is restored from an older dump. {@link EventSize}
 * sets the length of the run.
 */
@EnabledIfMosquitto
@EnabledIfMariaDb
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class RestoreEventTests {

	@Test
	void aDumpIsRestoredAndTheLeaderIsDeployedLater() {
		try (RestoredMariaDb database = new RestoredMariaDb(MariaDb.start());
				Metering service = new Metering("restore", MosquittoBroker.run(), database);
				Failover failover = new Failover("dump restored on " + MariaDb.platform(), service, database, 2)) {
			failover.lagWithBacklog(Duration.ofSeconds(7));
			failover.promote();
			failover.recover();
			assertThat(failover.reported()).isZero();
			failover.deployWithBacklog();
			failover.assertNothingLost();
			failover.assertWarnings(1);
		}
	}

}
