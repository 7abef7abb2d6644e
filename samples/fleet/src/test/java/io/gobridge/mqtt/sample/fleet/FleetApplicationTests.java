package io.gobridge.mqtt.sample.fleet;

import java.net.URI;
import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.test.EmbeddedMqttBroker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.RequestEntity;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The plant without processes, and the routes of a replica in the same context. */
@SpringBootTest(properties = { "fleet.replicas=0", "fleet.replica=alone", "spring.main.web-application-type=servlet",
		"gobridge.mqtt.session.mode=persistent", "gobridge.mqtt.url=mqtt://127.0.0.1" })
@EmbeddedMqttBroker
@ActiveProfiles({ "plant", "replica", "member" })
@DirtiesContext
@Tag("slow")
class FleetApplicationTests {

	@Test
	@Tag("smoke")
	void oneReplicaHandlesBothTopics(@Autowired FleetController controller) {
		await().atMost(Duration.ofSeconds(60))
			.untilAsserted(() -> assertThat(controller.fleet().shares()).extracting(Messages.Share::topic)
				.containsExactlyInAnyOrder(FleetRoutes.REPLICATED, FleetRoutes.SHARED));
	}

	@Test
	void withoutALeaderNothingIsKilled(@Autowired FleetController controller) {
		assertThat(controller.killLeader().getStatusCode()).isEqualTo(HttpStatus.CONFLICT);
	}

	@Test
	void withoutAReplicaTheConsoleIsUnavailable(@Autowired Balancer balancer) {
		RequestEntity<byte[]> request = new RequestEntity<>(HttpMethod.GET, URI.create("/actuator/mqttconsole"));
		assertThat(balancer.forward(request, HttpMethod.GET).getStatusCode()).isEqualTo(HttpStatus.SERVICE_UNAVAILABLE);
	}

	@Test
	void countsMissingRepeatedAndLostMessages(@Autowired Messages messages) {
		messages.insert("counted", "alone", List.of(1L, 3L, 3L, 4L, 7L));
		assertThat(messages.count("counted", new Publisher.Sent(6, 3)))
			.isEqualTo(new Messages.Count("counted", 6, 4, 3, 1, 1));
	}

}
