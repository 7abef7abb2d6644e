package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

/**
 * Tests that this build continues with the database contents that a killed leader of an
 * earlier release has left.
 */
@Tag("slow")
@Tag("promise")
class ReleasedReplicaTests {

	private final Routes routes = new Routes();

	@ParameterizedTest
	@CsvSource({ "c43941ba, H2", "c43941ba, POSTGRESQL", "c43941ba, MARIADB", "2658347e, H2", "2658347e, POSTGRESQL",
			"2658347e, MARIADB", "5448114b, H2", "5448114b, POSTGRESQL", "5448114b, MARIADB", "1113f8de, H2",
			"1113f8de, POSTGRESQL", "1113f8de, MARIADB", "36cca5e2, H2", "36cca5e2, POSTGRESQL", "36cca5e2, MARIADB" })
	void leaseBacklogAndPauseAreTakenOver(String release, DatabaseKind kind) {
		DataSource database = kind.createAsOf(release);
		new ResourceDatabasePopulator(false, false, "UTF-8", kind.released(release + "/replica")).execute(database);
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			TestApplication.runner(MqttJdbcAutoConfiguration.class)
				.withBean(DataSource.class, () -> database)
				.withBean(Routes.class, () -> this.routes)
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
		awaitHandled("first at QoS 0", "second at QoS 1");
		assertThat(context.getBean(MqttRouteRegistry.class).routes())
			.extracting(MqttRouteSnapshot::id, MqttRouteSnapshot::state)
			.contains(tuple("alarms", RouteState.PAUSED));
		SessionEngine engine = context.getBean(SessionEngines.class).get("default");
		engine.parts().pauses().resume("alarms").join();
		awaitHandled("first at QoS 0", "second at QoS 1", "alarm at QoS 1");
		assertThat(engine.degradations().current()).extracting(Degradation::reason)
			.doesNotContain(Degradation.Reason.INBOX_DAMAGED, Degradation.Reason.INBOX_STRANDED);
	}

	private void awaitHandled(String... messages) {
		await().atMost(Duration.ofMinutes(1))
			.untilAsserted(() -> assertThat(this.routes.handled).containsExactly(messages));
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
