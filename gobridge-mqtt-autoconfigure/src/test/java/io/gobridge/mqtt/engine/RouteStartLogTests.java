package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.HandlerMethodSettings;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.convert.support.DefaultConversionService;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class RouteStartLogTests {

	private final DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("plant"), "plant",
			() -> new HandlerMethodSettings(DefaultConversionService.getSharedInstance(), List.of(), null, List.of(),
					null, null));

	@Test
	void namesTheFiltersAsTheBrokerGetsThem(CapturedOutput log) {
		declare(MqttRouteDefinition.builder("alarms").topic("alarms/{id}").group("pumps").qos(2).autoStartup(false));
		RouteStartLog.write("plant", this.registry.routes("plant"));
		assertThat(log).contains("Session 'plant', route 'alarms': $share/pumps/alarms/+ at QoS 2 (paused)");
	}

	@Test
	void boundsTheNumberAndLengthOfItsLines(CapturedOutput log) {
		declare(MqttRouteDefinition.builder("wide")
			.topic(IntStream.range(0, 100).mapToObj((number) -> "x".repeat(1000) + number).toArray(String[]::new)));
		IntStream.range(1, 10_000)
			.forEach((number) -> declare(MqttRouteDefinition.builder("r" + number).topic("t/" + number)));
		RouteStartLog.write("plant", this.registry.routes("plant"));
		assertThat(log.getAll().lines().filter((line) -> line.contains("Session 'plant'"))).hasSize(21)
			.allMatch((line) -> line.length() < 1200);
		assertThat(log).contains("and 95 more at QoS 1", "9980 more routes, 10000 in all");
	}

	private void declare(MqttRouteDefinitionBuilder route) {
		this.registry.declare(route.handler((delivery) -> {
		}).build());
	}

}
