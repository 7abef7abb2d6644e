package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import org.springframework.messaging.converter.JacksonJsonMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Operations that only publish refuse durable messages and requests, and never send them
 * as plain ones.
 */
class PublishOnlyOperationsTests {

	@Test
	void aLambdaRefusesDurablePublishesAndRequests() {
		List<String> published = new ArrayList<>();
		MqttOperations operations = (topic, payload, options) -> {
			published.add(topic);
			return new CompletableFuture<>();
		};
		operations.publish("plain", "text");
		assertRefusesTheRest(operations);
		assertThat(published).containsExactly("plain");
	}

	@Test
	void aTemplateWithoutRequestsOrOutboxRefusesBoth() {
		PublishFixture fixture = new PublishFixture().connect(false, 10);
		MqttTemplate template = new MqttTemplate(fixture.messages, null, new JacksonJsonMessageConverter(),
				PublishObservations.NONE, DurablePublishing.none("s"));
		template.publish("plain", "text");
		assertRefusesTheRest(template);
		assertThat(template.statistics().inFlight()).isOne();
		assertThat(template.requestStatistics().open()).isZero();
	}

	private static void assertRefusesTheRest(MqttOperations operations) {
		DurablePublish durable = operations.publishDurably("durable", "text");
		assertThat(durable.stored()).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(MqttPublishException.class);
		assertThat(durable.published()).isCompletedExceptionally();
		assertThat(operations.request("request", "text", String.class)).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(MqttRequestException.class);
	}

}
