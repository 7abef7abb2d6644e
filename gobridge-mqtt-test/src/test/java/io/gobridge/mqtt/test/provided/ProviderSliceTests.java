package io.gobridge.mqtt.test.provided;

import java.util.Map;

import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import io.gobridge.mqtt.test.MqttRouteTester;
import io.gobridge.mqtt.test.MqttTest;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.mockito.Mockito;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests for {@link MqttTest @MqttTest} with a provider that reads from a mock. */
@MqttTest(properties = { "gobridge.mqtt.preset=replicated", "gobridge.mqtt.url=mqtt://localhost" })
@Timeout(120)
class ProviderSliceTests {

	@Autowired
	private MqttRouteTester mqtt;

	@MockitoBean
	private PanelApplication.Panels panels;

	@RepeatedTest(5)
	void aMessageFindsTheRoutesThatTheTestHasJustAddedEditedOrRemoved() {
		Mockito.when(this.panels.topics()).thenReturn(Map.of("roof", "roof/power"));
		assertThat(this.mqtt.send("roof/power", "1").outcome()).isEqualTo(Outcome.HANDLED);
		Mockito.when(this.panels.topics()).thenReturn(Map.of("roof", "roof/watts"));
		assertThat(this.mqtt.send("roof/watts", "2").outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(this.mqtt.send("roof/power", "3").outcome()).isEqualTo(Outcome.NOT_SUBSCRIBED);
		Mockito.when(this.panels.topics()).thenReturn(Map.of());
		assertThat(this.mqtt.send("roof/watts", "4").outcome()).isEqualTo(Outcome.NOT_SUBSCRIBED);
		Mockito.verify(this.panels).store("roof", 1);
		Mockito.verify(this.panels).store("roof", 2);
	}

	@Test
	void aMessageWithoutARouteShowsWhyTheProviderHasFailed() {
		Mockito.when(this.panels.topics()).thenThrow(new IllegalArgumentException());
		assertThatIllegalStateException().isThrownBy(() -> this.mqtt.send("shed/power", "1"))
			.withCauseInstanceOf(IllegalArgumentException.class);
	}

}
