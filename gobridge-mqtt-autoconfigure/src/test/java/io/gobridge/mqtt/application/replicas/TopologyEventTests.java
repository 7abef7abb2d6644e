package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.gobridge.mqtt.application.replicas.Metering.ONLY;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests deployments of replicas that are members of a shared subscription, or reach their
 * database through PgBouncer. {@link EventSize} sets the length of the run.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class TopologyEventTests {

	@Test
	void twoMembersOfASharedSubscriptionAreDeployed() {
		List<String> members = List.of("east", "west");
		try (Metering service = new Metering("shared-subscription", MosquittoBroker.run())) {
			members.forEach((member) -> service.scaleTo(2, member));
			try (Event event = Event.begin("two members of a shared subscription deployed", service)) {
				for (String member : members) {
					if (EventSize.FULL) {
						service.deploy(member, true);
					}
					else {
						service.replace(List.of(service.awaitLeader(member)));
					}
				}
				event.assertNothingLostOrDoubled();
			}
		}
	}

	/**
	 * The pause outlasts the ten seconds that the driver waits for a cancel by default.
	 */
	@Test
	void pgBouncerSurvivesAPauseOfPostgreSql() throws IOException {
		assumeTrue(PgBouncer.isInstalled(), "pgbouncer is not installed");
		try (Metering service = new Metering("pgbouncer-pause", MosquittoBroker.run());
				PgBouncer pooler = new PgBouncer(Metering.port(service.database), service.logs)) {
			service.connectThrough(pooler.port, "?prepareThreshold=0");
			service.scaleTo(2, ONLY);
			try (Event event = Event.begin("PgBouncer, database paused", service)) {
				service.database.freezeDuring(() -> assertStaysAlive(pooler, Duration.ofSeconds(25)));
				assertStaysAlive(pooler, Duration.ofSeconds(2));
				event.assertNothingLost();
			}
		}
	}

	private static void assertStaysAlive(PgBouncer pooler, Duration time) {
		EventSize.await("PgBouncer")
			.failFast("PgBouncer has exited", () -> !pooler.isAlive())
			.during(time)
			.until(pooler::isAlive);
	}

	@Test
	void theLeaderIsKilledAndDeployedBehindPgBouncer() throws IOException {
		assumeTrue(PgBouncer.isInstalled(), "pgbouncer is not installed");
		try (Metering service = new Metering("pgbouncer", MosquittoBroker.run());
				PgBouncer pooler = new PgBouncer(Metering.port(service.database), service.logs)) {
			// Before 1.21, PgBouncer does not carry prepared statements between
			// connections.
			service.connectThrough(pooler.port, "?prepareThreshold=0");
			ChildProcess leader = service.scaleTo(2, ONLY);
			try (Event event = Event.begin("PgBouncer, leader killed", service)) {
				leader.close();
				event.assertNothingLost();
			}
			service.scaleTo(EventSize.of(1, 2), ONLY);
			try (Event event = Event.begin("PgBouncer, deployed", service)) {
				service.deploy(ONLY, true);
				event.assertNothingLostOrDoubled();
			}
		}
	}

}
