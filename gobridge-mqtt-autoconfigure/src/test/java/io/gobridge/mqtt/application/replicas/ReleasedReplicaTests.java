package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ShortLeases;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.Releases;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

/**
 * Tests that this build continues with the database contents that a killed leader of an
 * earlier release has left.
 */
@Tag("slow")
@Tag("promise")
class ReleasedReplicaTests {

	private static final List<String> RELEASES = Releases.since("c43941ba").toList();

	/** The releases run side by side, since each takeover waits for a lease to expire. */
	@ParameterizedTest
	@EnumSource
	void leaseBacklogAndPauseAreTakenOver(DatabaseKind kind) {
		Map<String, CompletableFuture<Void>> takeovers = new LinkedHashMap<>();
		for (String release : RELEASES) {
			DataSource database = kind.createAsOf(release);
			takeovers.put(release, CompletableFuture.runAsync(() -> takeOver(release, kind, database),
					(task) -> new Thread(task, release).start()));
		}
		assertSoftly((softly) -> takeovers.forEach(
				(release, takeover) -> softly.assertThatCode(takeover::join).as(release).doesNotThrowAnyException()));
	}

	private void takeOver(String release, DatabaseKind kind, DataSource database) {
		new ResourceDatabasePopulator(false, false, "UTF-8", kind.released(release + "/replica")).execute(database);
		TestDatabase.create(database, kind.platform());
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			if (!release.equals("c43941ba")) {
				// The release has recorded the port that its broker happened to have.
				new JdbcTemplate(database).update("UPDATE GOBRIDGE_SESSION_BROKER SET ADDRESSES = ?",
						"tcp://127.0.0.1:" + broker.port());
			}
			TestApplication.runner(MqttJdbcAutoConfiguration.class)
				.withBean(ShortLeases.class)
				.withBean(DataSource.class, () -> database)
				.withBean(Routes.class, Routes::new)
				.withPropertyValues("spring.application.name=Zähler 1", "gobridge.mqtt.client-id=meters",
						"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.preset=replicated",
						"gobridge.mqtt.jdbc.initialize-schema=never")
				.run(this::assertContinues);
		}
		assertThat(
				new JdbcTemplate(database).queryForList("SELECT LEASE_NUMBER FROM GOBRIDGE_SESSION_LEASE", Long.class))
			.as("the release had the second tenure of the same lease")
			.singleElement()
			.matches((number) -> number > 2);
	}

	private void assertContinues(ApplicationContext context) {
		awaitHandled(context, "first at QoS 0", "second at QoS 1");
		assertThat(context.getBean(MqttRouteRegistry.class).routes())
			.extracting(MqttRouteSnapshot::id, MqttRouteSnapshot::state)
			.contains(tuple("alarms", RouteState.PAUSED));
		SessionEngine engine = context.getBean(SessionEngines.class).get("default");
		engine.parts().pauses().resume("alarms").join();
		awaitHandled(context, "first at QoS 0", "second at QoS 1", "alarm at QoS 1");
		assertThat(engine.degradations().current()).extracting(Degradation::reason)
			.doesNotContain(Degradation.Reason.INBOX_DAMAGED, Degradation.Reason.INBOX_STRANDED);
	}

	private void awaitHandled(ApplicationContext context, String... messages) {
		await().atMost(Duration.ofMinutes(1))
			.untilAsserted(() -> assertThat(context.getBean(Routes.class).handled).containsExactly(messages));
	}

	static class Routes {

		private final List<String> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "meters", topic = "meters/#")
		@MqttRoute(id = "alarms", topic = "alarms/#")
		void handle(String payload, MqttDelivery delivery) {
			this.handled.add(payload + " at QoS " + delivery.qos());
		}

	}

}
