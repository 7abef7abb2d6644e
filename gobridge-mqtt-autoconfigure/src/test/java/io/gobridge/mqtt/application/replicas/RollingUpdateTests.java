package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.chaos.replicated.Round;
import io.gobridge.mqtt.chaos.replicated.Totals;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import static io.gobridge.mqtt.application.replicas.Metering.ONLY;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests rolling updates and rollbacks between replicas of the last release and of this
 * build. {@link EventSize} sets the length of the run.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@EnabledIfSystemProperty(named = "test.release", matches = "1f792a52")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class RollingUpdateTests {

	@Test
	void anUpdateItsRollbackAndAnotherUpdateHandOverTheBacklog() {
		try (Metering service = new Metering("rolling-update", MosquittoBroker.run())) {
			service.engine = EngineVersion.RELEASE;
			service.scaleTo(2, ONLY);
			roll("update, standby first", service, EngineVersion.BUILD, false);
			roll("rollback, leader first", service, EngineVersion.RELEASE, true);
			roll("update, leader first", service, EngineVersion.BUILD, true);
			try (Event event = Event.begin("rollback, leader killed", service)) {
				ChildProcess leader = service.awaitLeader(ONLY);
				service.engine = EngineVersion.RELEASE;
				service.replace(service.standbys(leader).toList());
				makeBacklog(service, event);
				leader.close();
				service.awaitLeader(ONLY).ask("resume deduplicated");
				event.assertNothingLost();
			}
		}
	}

	/**
	 * A slow connection to the broker keeps unsent messages in the outbox of the leader
	 * that runs the last release. It must stay slow until the successor has started.
	 */
	@Test
	void everyPublishOfAFilledOutboxArrivesThroughAnUpdate() {
		Round round = Round.ofSchedule("platform=postgresql databases=1 replicas=2 sessions=1 handler=single "
				+ "deduplicate=true concurrency=1; 0 slow leader broker 75; 0 burst standby 3; 3 deploy standby 0; "
				+ "20 deploy leader 0");
		round.running(EngineVersion.RELEASE, EngineVersion.BUILD).run(new Totals());
		System.out.println("replicas: publishes in the outbox at each stop: " + round.unsentAtStops());
		assertThat(round.unsentAtStops()).hasSize(2).allMatch((unsent) -> unsent > 100);
	}

	private void roll(String name, Metering service, EngineVersion engine, boolean leaderFirst) {
		try (Event event = Event.begin(name, service)) {
			makeBacklog(service, event);
			service.engine = engine;
			service.deploy(ONLY, leaderFirst);
			ChildProcess leader = service.awaitLeader(ONLY);
			assertThat(leader.ask("state deduplicated")).as("the pause at %s", leader).isEqualTo("PAUSED");
			leader.ask("resume deduplicated");
			event.assertNothingLostOrDoubled();
			for (ChildProcess process : service.running()) {
				assertThat(process.log()).as("errors in %s", process).noneMatch((line) -> line.contains(" ERROR "));
			}
		}
	}

	private void makeBacklog(Metering service, Event event) {
		ChildProcess leader = service.awaitLeader(ONLY);
		leader.ask("pause deduplicated");
		event.devices.continueFor(Duration.ofSeconds(10));
		event.devices.send(200);
		leader.awaitAnswer("mark", event.devices.mark());
	}

}
