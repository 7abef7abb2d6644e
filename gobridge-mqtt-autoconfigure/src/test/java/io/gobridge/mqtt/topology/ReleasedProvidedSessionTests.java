package io.gobridge.mqtt.topology;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.KeptSession;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ShortLeases;
import io.gobridge.mqtt.replica.lease.ArrivalTable;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.Releases;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a provided session continues with what a killed process of an earlier
 * release has left of it.
 */
@Tag("slow")
@Tag("promise")
class ReleasedProvidedSessionTests {

	/**
	 * The broker resumes the session, which becomes active only if it finds its ledger.
	 */
	private final KeptSession session = new KeptSession();

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run()
		.respondWith((packet) -> (packet.type() == PacketType.PUBLISH)
				? Optional.of(Packets.puback(packet.publish().packetId())) : this.session.answer(packet));

	private final SiteApplication application = new SiteApplication(this.broker);

	@ParameterizedTest
	@MethodSource("releases")
	void aProvidedSessionContinuesFromItsDirectory(String release, @TempDir Path store) throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data", release, "provided"), store);
		this.application.resilient(store)
			.run((context) -> assertContinues(context, 1, "first at QoS 0", "copy at QoS 1", "second at QoS 1"));
	}

	@ParameterizedTest
	@MethodSource("databases")
	void aProvidedSessionContinuesFromItsDatabase(String release, DatabaseKind kind) {
		// The message "copy" reuses a stored key with another payload, so it becomes a
		// second dead letter.
		this.application.replicated(restore(release, kind))
			.withBean(ShortLeases.class)
			.run((context) -> assertContinues(context, 2, "first at QoS 0", "second at QoS 1"));
	}

	@ParameterizedTest
	@MethodSource("arrivals")
	void theOldestArrivalOfAProvidedSessionIsRead(String release, DatabaseKind kind, long readAt, long oldest)
			throws SQLException {
		assertThat(new ArrivalTable(restore(release, kind)).read()).singleElement().satisfies((entry) -> {
			assertThat(entry.identity().providedSession()).isEqualTo(SiteApplication.SESSION);
			assertThat(entry.arrival()).isEqualTo(new ArrivalTable.Arrival(entry.lease().number(),
					Instant.ofEpochMilli(readAt), Instant.ofEpochMilli(oldest)));
		});
	}

	static Stream<Arguments> arrivals() {
		return Releases.rows("1113f8de, H2, 1798844037726, 1798844037436",
				"1113f8de, POSTGRESQL, 1798844048381, 1798844047160", "1113f8de, MARIADB, 1798844060020, 1798844059692",
				"36cca5e2, H2, 1798988545657, 1798988545435", "36cca5e2, POSTGRESQL, 1798988551976, 1798988551710",
				"36cca5e2, MARIADB, 1798988558136, 1798988557910", "cf3a79a6, H2, 1799154344071, 1799154343852",
				"cf3a79a6, POSTGRESQL, 1799154351242, 1799154350944", "cf3a79a6, MARIADB, 1799154357738, 1799154357469",
				"1f792a52, H2, 1799532471186, 1799532470818", "1f792a52, POSTGRESQL, 1799532486366, 1799532485736",
				"1f792a52, MARIADB, 1799532500530, 1799532499841");
	}

	static Stream<Arguments> databases() {
		return Releases.since("1113f8de", DatabaseKind.values());
	}

	static Stream<String> releases() {
		return Releases.since("1113f8de");
	}

	private static DataSource restore(String release, DatabaseKind kind) {
		DataSource database = kind.createAsOf(release);
		new ResourceDatabasePopulator(false, false, "UTF-8", kind.released(release + "/provided")).execute(database);
		return database;
	}

	private void assertContinues(ApplicationContext context, int deadLetters, String... backlog) {
		context.getBean(MqttTopologyManager.class).refresh().join();
		SessionEngine engine = context.getBean(SessionEngines.class).get(SiteApplication.SESSION);
		await().atMost(Duration.ofMinutes(1)).until(engine.session()::state, SessionState.ACTIVE::equals);
		assertThat(context.getBean(MqttRouteRegistry.class).routes()).extracting(MqttRouteSnapshot::state)
			.containsExactly(RouteState.PAUSED);
		engine.parts().pauses().resume("meters").join();
		await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(250)).untilAsserted(() -> {
			assertThat(this.application.handled).containsExactly(backlog);
			assertThat(this.broker.connections()).flatMap((connection) -> connection.packets(PacketType.PUBLISH))
				.map((packet) -> packet.publish().topic())
				.contains("commands/1");
			assertThat(context.getBean(MqttDeadLetters.class).count()).isEqualTo(deadLetters);
		});
		assertThat(engine.degradations().current()).extracting(Degradation::reason)
			.doesNotContain(Degradation.Reason.INBOX_DAMAGED, Degradation.Reason.INBOX_STRANDED);
	}

}
