package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.chaos.replicated.Round;
import io.gobridge.mqtt.chaos.replicated.Totals;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import static io.gobridge.mqtt.application.replicas.Service.ONLY;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests rolling updates and rollbacks between replicas of the last release and of this
 * build. {@link EventSize} sets the length of the run.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@EnabledIfSystemProperty(named = "test.release", matches = "36cca5e2")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class RollingUpdateTests {

	@Test
	void anUpdateItsRollbackAndAnotherUpdateHandOverTheBacklog() {
		String release = ClassPaths.ofRelease();
		try (Service service = new Service("rolling-update", MosquittoBroker.run())) {
			service.classPath = release;
			service.scaleTo(2, ONLY);
			roll("update, standby first", service, ClassPaths.BUILD, false);
			roll("rollback, leader first", service, release, true);
			roll("update, leader first", service, ClassPaths.BUILD, true);
			try (Event event = Event.begin("rollback, leader killed", service)) {
				Machine leader = service.awaitLeader(ONLY);
				service.classPath = release;
				service.replace(service.standbys(leader).toList());
				makeBacklog(service, event);
				leader.close();
				service.awaitLeader(ONLY).resume("deduplicated");
				event.assertNothingLost();
			}
		}
	}

	/**
	 * A slow connection to the broker keeps unsent messages in the outbox of the leader
	 * that runs the earlier release. It must stay slow until the successor has started.
	 */
	@Test
	void everyPublishOfAFilledOutboxArrivesThroughAnUpdate() {
		Round round = Round.ofSchedule("platform=postgresql databases=1 replicas=2 sessions=1 handler=single "
				+ "deduplicate=true concurrency=1; 0 slow leader broker 75; 0 burst standby 3; 3 deploy standby 0; "
				+ "20 deploy leader 0");
		round.running(ClassPaths.ofRelease(), ClassPaths.BUILD).run(new Totals());
		System.out.println("replicas: publishes in the outbox at each stop: " + round.unsentAtStops());
		assertThat(round.unsentAtStops()).hasSize(2).allMatch((unsent) -> unsent > 100);
	}

	private void roll(String name, Service service, String classPath, boolean leaderFirst) {
		try (Event event = Event.begin(name, service)) {
			makeBacklog(service, event);
			service.classPath = classPath;
			service.deploy(ONLY, leaderFirst);
			Machine leader = service.awaitLeader(ONLY);
			assertThat(leader.hasPaused("deduplicated")).as("the pause at %s", leader).isTrue();
			leader.resume("deduplicated");
			event.assertNothingLostOrDoubled();
			for (Machine machine : service.running()) {
				assertThat(machine.log()).as("errors in %s", machine).noneMatch((line) -> line.contains(" ERROR "));
			}
		}
	}

	private void makeBacklog(Service service, Event event) {
		Machine leader = service.awaitLeader(ONLY);
		leader.pause("deduplicated");
		event.devices.continueFor(Duration.ofSeconds(10));
		event.devices.send(200);
		leader.awaitMark(event.devices.mark());
	}

}
