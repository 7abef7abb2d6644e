package io.gobridge.mqtt.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

/**
 * Names the classes that may use the system clock. All others are given the application's
 * clock, and the readings of the two must never be compared.
 */
class SystemClockTests {

	private static final Pattern USE = Pattern.compile("SessionClock\\.SYSTEM\\b");

	@Test
	void onlyTheseClassesNameTheSystemClock() throws IOException {
		try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
			assertThat(files.filter(Files::isRegularFile)
				.filter((file) -> USE.matcher(contentOf(file.toFile())).find())
				.map((file) -> file.getFileName().toString().replace(".java", ""))).containsExactlyInAnyOrder(
						// The default of the bean.
						"GoBridgeMqttAutoConfiguration", "MqttJdbcAutoConfiguration",
						// Timers, pools of threads, and the turns and slots that threads
						// wait for.
						"ProcessTimer", "ThreadStarter", "ElasticPool", "PooledSessionLoop", "SuspectSlot",
						"SettingsFactory", "Overdraft",
						// Pools of connections, and ages that a database measures too.
						"SharedConnections", "ApplicationPools", "JdbcFailures", "AbandonedStatements",
						"StatementDeadline",
						// Defaults and stand-ins for work outside a running session.
						"Rehearsal", "ClosedInbox", "EmbeddedStore", "Lease", "Losses", "MessageKeys",
						"JdbcRecordStore", "JdbcRetryStore");
		}
	}

}
