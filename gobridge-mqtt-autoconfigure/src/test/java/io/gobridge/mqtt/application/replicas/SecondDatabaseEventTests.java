package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.gobridge.mqtt.application.replicas.Metering.ONLY;

/**
 * With the inbox in a second database, the leading replica is killed or redeployed while
 * the application's own database is down. {@link EventSize} sets the length of the run.
 */
@EnabledIfPostgreSql
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class SecondDatabaseEventTests {

	private static final Duration HALF = EventSize.OUTAGE.dividedBy(2);

	@Test
	@EnabledIfMosquitto
	void aChangeOfLeaderInAnOutageLosesNothingOnMosquitto() {
		killAndDeploy("Mosquitto", MosquittoBroker.run());
	}

	@Test
	void aChangeOfLeaderInAnOutageLosesNothingOnHiveMq() {
		killAndDeploy("HiveMQ", HiveMqBroker.run());
	}

	private void killAndDeploy(String name, TestBroker broker) {
		try (Metering service = new Metering("second-database", broker).withSecondDatabase()) {
			ChildProcess killed = service.scaleTo(2, ONLY);
			try (Event event = Event.begin("second database, leader killed in an outage, " + name, service)) {
				outage(service, event, killed::close);
				event.assertNothingLost();
			}
			service.scaleTo(EventSize.of(1, 2), ONLY);
			try (Event event = Event.begin("second database, deployed in an outage, " + name, service)) {
				int down = outage(service, event, () -> service.deploy(ONLY, true));
				// Earlier readings may be doubled, since the database may have committed
				// an insert and crashed before answering.
				event.assertNothingLostOrDoubledFrom(down);
			}
		}
	}

	/**
	 * Replaces the leader while the application's database is down. Returns the number of
	 * the first reading that was published during the outage.
	 */
	private int outage(Metering service, Event event, Runnable replaceLeader) {
		service.database.stop();
		int down = event.devices.next();
		event.devices.continueFor(HALF);
		event.exceedQueueInto(service.awaitLeader(ONLY));
		replaceLeader.run();
		event.exceedQueueInto(service.awaitLeader(ONLY));
		event.devices.continueFor(HALF);
		service.database.startAgain();
		return down;
	}

}
