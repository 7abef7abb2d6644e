package io.gobridge.mqtt.test.slice;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import io.gobridge.mqtt.test.MqttRouteTester;
import io.gobridge.mqtt.test.MqttTest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.mockito.Mockito;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MqttTest @MqttTest} with an interceptor that component scanning finds.
 */
@MqttTest(properties = "spring.config.import=classpath:production.properties")
@Timeout(120)
class InterceptorSliceTests {

	@Autowired
	private MqttRouteTester mqtt;

	@MockitoBean
	private Climate climate;

	@Test
	void aSkippedMessageHasItsOwnOutcome() {
		assertThat(this.mqtt.send("greenhouse/7/temperature", "not JSON", Map.of("maintenance", "yes")).outcome())
			.isEqualTo(Outcome.SKIPPED);
		Mockito.verifyNoInteractions(this.climate);
	}

	@Test
	void theHandlerRunsInTheContextOfTheInterceptor() {
		List<@Nullable String> gardeners = new ArrayList<>();
		Mockito.doAnswer((call) -> gardeners.add(MaintenanceInterceptor.GARDENER.get()))
			.when(this.climate)
			.record("7", 20);
		assertThat(this.mqtt.send("greenhouse/7/temperature", "{\"celsius\": 20}", Map.of("gardener", "Ada")).outcome())
			.isEqualTo(Outcome.HANDLED);
		assertThat(gardeners).containsExactly("Ada");
	}

}
