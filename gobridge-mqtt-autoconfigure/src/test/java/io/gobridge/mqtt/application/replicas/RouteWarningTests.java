package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that any replica shows the leader's warnings about values that a route has had to
 * guess, such as the unit of a timestamp.
 */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(180)
class RouteWarningTests {

	private static final String[] PROPERTIES = { "management.endpoints.web.exposure.include=mqtt,health" };

	@Test
	void theEndpointListsWarningsWithoutValuesAndHealthStaysUp(@TempDir Path directory) {
		DataSource database = DatabaseKind.H2.create();
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				OperatedReplica leader = new OperatedReplica(broker.url(), database, directory.resolve("leader"),
						PROPERTIES)
					.awaitState("default", SessionState.ACTIVE);
				OperatedReplica standby = new OperatedReplica(broker.url(), database, directory.resolve("standby"),
						PROPERTIES)
					.awaitState("default", SessionState.STANDBY)) {
			leader.bean(MqttRouteRegistry.class)
				.register(MqttRouteDefinition.builder("locks")
					.topic("locks/{at}")
					.handler(Locks.class, (locks, context) -> context.topicVariable("at", Instant.class))
					.build())
				.join();
			device.publish("locks/1772359200000", 1, "{\"open\":{\"s3cret\":1}}");
			assertThat(awaitHandled(standby.viewer, 1).path("warnings").toString()).isEqualTo("[]");

			device.publish("locks/1772359200", 1, "{\"open\":{\"s3cret\":4711}}");
			device.publish("locks/1772359201", 1, "{\"open\":{\"other\":4711}}");

			JsonNode warnings = awaitHandled(standby.viewer, 3).path("warnings");
			assertThat(warnings.valueStream())
				.map((warning) -> Stream.of("kind", "source", "property")
					.map((field) -> warning.path(field).asString())
					.collect(Collectors.joining(" ")))
				.containsExactly("BOOLEAN_NUMBER PAYLOAD Locks.open", "TIME_UNIT TOPIC_VARIABLE at");
			assertThat(warnings.at("/0/problem").asString()).contains("Locks.open", "other than 0 and 1");
			assertThat(warnings.at("/0/remedy").asString()).contains("Declare an int", "runbooks.md#guessed-value");
			assertThat(warnings.toString()).doesNotContain("s3cret", "4711", "17723592");
			assertThat(awaitHandled(leader.operator, 3).path("warnings")).isEqualTo(warnings);
			assertThat(leader.operator.get("mqtt/default").json().path("degraded")).isEmpty();
			assertThat(leader.operator.get("health").json().path("status").asString()).isEqualTo("UP");
		}
	}

	private static JsonNode awaitHandled(Operator user, int handled) {
		return await().until(() -> user.get("mqtt/default?view=leader")
			.json()
			.path("routes")
			.valueStream()
			.filter((route) -> route.path("id").asString().equals("locks"))
			.findFirst()
			.orElse(MissingNode.getInstance()), (route) -> route.path("handled").asInt(0) == handled);
	}

	record Locks(Map<String, Boolean> open) {
	}

}
