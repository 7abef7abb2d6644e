package io.gobridge.mqtt.publish;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that every kind of publish or request exception has a matching outcome, without
 * which the statistics could not count it.
 */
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
