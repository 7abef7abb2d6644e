package io.gobridge.mqtt.application.replicas;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import static io.gobridge.mqtt.application.replicas.Service.ONLY;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Processes of the last release beside those of this build, in either {@link EventSize}.
 * The jar of its engine must be in {@code target/releases}, named as the release.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@EnabledIfSystemProperty(named = "test.release", matches = "2658347e")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("slow")
class RollingUpdateTests {

	private static final String ENGINE = "io/gobridge/mqtt/engine/SessionEngine.class";

	private static final String BUILD = System.getProperty("java.class.path");

	@Test
	void anUpdateItsRollbackAndAnotherUpdateHandOverTheBacklog() {
		String release = classPathOfRelease();
		try (Service service = new Service("rolling-update", MosquittoBroker.run())) {
			service.classPath = release;
			service.scaleTo(2, ONLY);
			roll("update, standby first", service, BUILD, false);
			roll("rollback, leader first", service, release, true);
			roll("update, leader first", service, BUILD, true);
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

	/** This one, with the release in the place of the engine. */
	private static String classPathOfRelease() {
		Path release = Path.of("target", "releases", System.getProperty("test.release") + ".jar").toAbsolutePath();
		assertThat(release).exists();
		List<String> entries = List.of(BUILD.split(File.pathSeparator));
		List<String> others = entries.stream().filter((entry) -> !Files.exists(Path.of(entry, ENGINE))).toList();
		assertThat(others).as("the class path without this build's engine").hasSize(entries.size() - 1);
		return Stream.concat(others.stream(), Stream.of(release.toString()))
			.collect(Collectors.joining(File.pathSeparator));
	}

}
