package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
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

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static io.gobridge.mqtt.application.replicas.Metering.ONLY;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests faults and deployments of replicas in separate processes, on a stock Mosquitto,
 * with the inbox and the handlers' tables in one PostgreSQL. {@link EventSize} sets the
 * length of the run. Each test can run alone. Run together, they reuse the processes, in
 * the order that starts the fewest.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
@Tag("promise")
class OneDatabaseEventTests {

	/**
	 * How often a fatal message may crash a process before it becomes a dead letter. The
	 * first crash may leave no trace, the second identifies the message, and two more
	 * confirm it.
	 */
	private static final int MAX_CRASHES = 4;

	private static Metering service;

	private static TcpTap link;

	@BeforeAll
	static void start() {
		service = new Metering("one-database", MosquittoBroker.run());
		link = TcpTap.unrecorded(Metering.port(service.database));
	}

	@AfterAll
	static void stop() {
		service.close();
		link.close();
	}

	@Test
	@Order(1)
	void theLeaderIsCutOffFromTheDatabase() {
		service.connectThrough(link.port(), "");
		ChildProcess leader = service.scaleTo(1, ONLY);
		service.connectDirectly();
		service.scaleTo(2, ONLY);
		try (Event event = Event.begin("leader cut off from the database", service)) {
			link.stall();
			try {
				continueWithout(leader, event, EventSize.OUTAGE);
			}
			finally {
				link.resume();
			}
			leader.awaitAnswer("state", "STANDBY");
			event.assertNothingLost();
		}
	}

	@Test
	@Order(2)
	void theLeaderIsFrozenAndWoken() {
		ChildProcess leader = service.scaleTo(2, ONLY);
		try (Event event = Event.begin("leader frozen and woken", service)) {
			leader.freeze();
			try {
				continueWithout(leader, event, Duration.ofMinutes(1));
			}
			finally {
				leader.wake();
			}
			leader.awaitAnswer("state", "STANDBY");
			event.assertNothingLost();
		}
	}

	private void continueWithout(ChildProcess leader, Event event, Duration time) {
		service.awaitSuccessor(leader);
		event.awaitTraffic(service.plain);
		event.devices.continueFor(time);
		if (EventSize.FULL) {
			// By now the database's idle timeout has ended any transaction in which the
			// old leader had locked a de-duplication key.
			event.awaitTraffic(service.deduplicated);
		}
	}

	@Test
	@Order(3)
	void theLeaderIsKilled() {
		ChildProcess leader = service.scaleTo(2, ONLY);
		try (Event event = Event.begin("leader killed", service)) {
			leader.close();
			event.assertNothingLost();
		}
	}

	@Test
	@Order(4)
	void theServiceScalesFromOneToThreeToOne() {
		service.scaleTo(1, ONLY);
		try (Event event = Event.begin("one to three to one", service)) {
			ChildProcess leader = service.scaleTo(3, ONLY);
			event.awaitSteadyTraffic();
			// Stops the leader and a standby at once, so the stopping standby may win the
			// lease.
			service.stop(List.of(leader, service.standbys(leader).findFirst().orElseThrow()));
			event.assertNothingLostOrDoubled();
		}
	}

	@Test
	@Order(5)
	void theServiceIsDeployed() {
		service.scaleTo(2, ONLY);
		int deployments = EventSize.of(1, 20);
		try (Event event = Event.begin(deployments + " rolling deployments", service)) {
			for (int i = 0; i < deployments; i++) {
				service.deploy(ONLY, i % 2 == 0);
			}
			event.assertNothingLostOrDoubled();
			assertThat(event.takeovers()).isGreaterThanOrEqualTo(deployments);
		}
	}

	@Test
	@Order(6)
	void theDatabaseIsDown() {
		ChildProcess leader = service.scaleTo(2, ONLY);
		try (Event event = Event.begin("database down", service)) {
			outage(event, leader);
		}
	}

	@Test
	@Order(7)
	void theDatabaseIsDownWithQos0Devices() {
		ChildProcess leader = service.scaleTo(2, ONLY);
		try (Event event = Event.beginWithQos0("database down, with QoS 0 devices", service)) {
			outage(event, leader);
		}
	}

	private void outage(Event event, ChildProcess leader) {
		service.database.stop();
		// Earlier readings may be doubled, since the database may have committed an
		// insert and crashed before answering.
		int down = event.devices.next();
		try {
			event.devices.continueFor(EventSize.OUTAGE);
			leader.awaitAnswer("problems", "LEASE_LAPSED");
			event.exceedQueue();
		}
		finally {
			service.database.startAgain();
		}
		event.assertNothingLostOrDoubledFrom(down);
	}

	@Test
	@Order(8)
	void aMessageThatHaltsItsProcessBecomesADeadLetter() {
		service.scaleTo(2, ONLY);
		try (Event event = Event.beginWithWaitingDevices("a message halts its process", service)) {
			event.devices.sendFatal();
			int crashes = 0;
			while (awaitCrashOrDeadLetter()) {
				assertThat(++crashes).as("crashes, logs in %s", service.logs).isLessThanOrEqualTo(MAX_CRASHES);
				service.start(ONLY);
			}
			event.assertNothingLost("plain PROCESS_CRASHED");
			assertThat(service.running()).hasSize(2);
		}
	}

	private boolean awaitCrashOrDeadLetter() {
		await("a crash or a dead letter").until(() -> service.running().size() < 2 || !service.deadLetters().isEmpty());
		return service.running().size() < 2;
	}

}
