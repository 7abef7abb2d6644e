package io.gobridge.mqtt.test.provided;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import io.gobridge.mqtt.test.MqttRouteTester;
import io.gobridge.mqtt.test.MqttTest;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MqttTest @MqttTest} in an application whose sessions all come from a
 * topology provider.
 */
@MqttTest(properties = "gobridge.mqtt.preset=replicated")
@Import(ProvidedSessionSliceTests.Sites.class)
@MockitoBean(types = PanelApplication.Panels.class)
@Timeout(120)
class ProvidedSessionSliceTests {

	@Autowired
	private MqttRouteTester mqtt;

	@Autowired
	private Sites sites;

	@RepeatedTest(3)
	void aMessageFindsTheSessionsThatTheTestHasJustAddedChangedOrRemoved() {
		this.sites.ports.putAll(Map.of("north", 1, "south", 2));
		assertThat(this.mqtt.send("north", "1").outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(this.mqtt.send("south", "2").outcome()).isEqualTo(Outcome.HANDLED);
		this.sites.ports.put("north", 3);
		assertThat(this.mqtt.send("north", "3").outcome()).isEqualTo(Outcome.HANDLED);
		this.sites.ports.clear();
		assertThat(this.mqtt.send("north", "4").outcome()).isEqualTo(Outcome.NOT_SUBSCRIBED);
	}

	static class Sites implements MqttTopologyProvider {

		final Map<String, Integer> ports = new ConcurrentHashMap<>();

		@Override
		public void provide(MqttTopology topology) {
			this.ports.forEach((name, port) -> {
				topology.session(name,
						(keys) -> keys.putAll(Map.of("url", "mqtt://localhost:" + port, "client-id", "same")));
				topology.route(name, (route) -> route.session(name).topic(name).handler((delivery) -> {
				}));
			});
		}

	}

}
