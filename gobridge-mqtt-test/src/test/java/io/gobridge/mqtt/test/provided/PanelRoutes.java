package io.gobridge.mqtt.test.provided;

import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.stereotype.Component;

@Component
record PanelRoutes(PanelApplication.Panels panels) implements MqttTopologyProvider {

	@Override
	public void provide(MqttTopology topology) {
		this.panels.topics()
			.forEach((id, topic) -> topology.route(id, (route) -> route.topic(topic)
				.handler(Integer.class, (watts, context) -> this.panels.store(id, watts))));
	}

}
