package io.gobridge.mqtt.publish;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A kind of failure without an outcome could not be counted. */
class FailureOutcomeTests {

	@Test
	void everyKindOfFailedPublishHasItsOutcome() {
		assertThat(MqttPublishException.Kind.values())
			.allSatisfy((kind) -> assertThat(PublishOutcome.of(kind)).hasToString(kind.name()));
	}

	@Test
	void everyKindOfFailedRequestHasItsOutcome() {
		assertThat(MqttRequestException.Kind.values())
			.allSatisfy((kind) -> assertThat(RequestOutcome.of(kind)).hasToString(kind.name()));
	}

}
