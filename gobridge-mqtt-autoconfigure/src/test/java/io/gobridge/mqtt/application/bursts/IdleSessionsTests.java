package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Counts the threads of a leader and a standby whose provided sessions are idle. */
@Tag("slow")
@Timeout(600)
@EnabledIfMosquitto
@EnabledIfPostgreSql
class IdleSessionsTests {

	/** More than all the threads that sessions share, so that one for each shows. */
	private static final int SESSIONS = 50;

	@ParameterizedTest
	@CsvSource({ "resilient, 1, 0", "replicated, 2, 1" })
	void anIdleSessionHasOnlyTheReadersAndWritersOfItsConnections(String preset, int leadersConnections,
			int standbysConnections, @TempDir Path folder) throws IOException {
		try (ManySessions sites = new ManySessions(folder)) {
			sites.add(SESSIONS, sites.broker.url(), "5");
			ChildProcess leader = sites.start(preset);
			sites.awaitSessions(leader, "subscribed", SESSIONS);
			sites.burst(100, 128, SESSIONS);
			sites.awaitAllRows();
			ChildProcess standby = sites.start(preset);
			sites.awaitSessions(standby, "standing-by", SESSIONS);

			awaitOnlyThreadsOfConnections(standby, standbysConnections * SESSIONS);
			awaitOnlyThreadsOfConnections(leader, leadersConnections * SESSIONS);
		}
	}

	private static void awaitOnlyThreadsOfConnections(ChildProcess process, int connections) {
		ManySessions.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
			List<String> names = List.of(process.ask("threads").split("\t"));
			List<String> others = names.stream().filter((name) -> !name.matches(".*site-.*-(reader|writer)")).toList();
			assertThat(others).hasSizeLessThan(SESSIONS).noneMatch((name) -> name.contains("site-"));
			assertThat(names).hasSize(others.size() + 2 * connections);
		});
	}

}
