package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.gobridge.mqtt.application.replicas.Metering.ONLY;

/**
 * Tests a replica whose database address leads to a read-only standby for a while. Pooled
 * connections that were opened in that time stay connected to the standby.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class ReadOnlyEventTests {

	@Test
	void newConnectionsAreReadOnlyForAWhileAndStaySo() {
		try (StreamingPostgreSql database = new StreamingPostgreSql();
				Metering service = new Metering("read-only", MosquittoBroker.run(), database)) {
			ChildProcess leader = service.scaleTo(1, ONLY);
			int standby = Metering.port(database.catchUp());
			try (Event event = Event.begin("read-only connections", service)) {
				database.link.redirect(standby);
				database.link.cutAll();
				int later = event.devices.next();
				leader.awaitAnswer("problems", "LEASE_LAPSED");
				leader.awaitAnswer("query", "true");
				event.devices.continueFor(Duration.ofSeconds(10));
				database.link.redirect(database.primaryPort());
				event.assertNothingLostOrDoubledFrom(later);
			}
		}
	}

}
