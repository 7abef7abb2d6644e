package io.gobridge.mqtt.actuate;

import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the warning with one meter registry, and with two in Boot's composite. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ManyRoutesWarningTests {

	private static final String SWITCH = "management.metrics.enable.gobridge.mqtt.route=false";

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run().autoRespond();

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void oneWarningNamesTheSwitchWhenAllSessionsTogetherExceedAThousandRoutes(int registries, CapturedOutput output) {
		application(registries).run((context) -> {
			MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
			register(routes, 1, 1000);
			routes.unregister("route-1");
			register(routes, 1001, 1001);
			assertThat(output).doesNotContain(SWITCH);
			register(routes, 1002, 1002);
			assertThat(output).containsOnlyOnce(SWITCH);
			routes.unregister("route-2");
			register(routes, 1003, 1010);
			assertThat(output).containsOnlyOnce(SWITCH);
		});
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void routesWhoseMetersAreSwitchedOffCauseNoWarning(int registries, CapturedOutput output) {
		application(registries).withPropertyValues(SWITCH).run((context) -> {
			register(context.getBean(MqttRouteRegistry.class), 1, 1001);
			assertThat(context.getBean("registry0", SimpleMeterRegistry.class).getMeters()).isNotEmpty()
				.noneMatch((meter) -> meter.getId().getName().startsWith("gobridge.mqtt.route."));
			assertThat(output).doesNotContain(SWITCH);
		});
	}

	private ApplicationContextRunner application(int registries) {
		ApplicationContextRunner runner = TestApplication
			.runner(MqttMetricsAutoConfiguration.class, MetricsAutoConfiguration.class,
					CompositeMeterRegistryAutoConfiguration.class)
			.withPropertyValues("spring.application.name=meters", "management.metrics.use-global-registry=false",
					"gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.sessions.other.url=" + this.broker.url());
		for (int i = 0; i < registries; i++) {
			runner = runner.withBean("registry" + i, SimpleMeterRegistry.class, SimpleMeterRegistry::new);
		}
		return runner;
	}

	private static void register(MqttRouteRegistry routes, int first, int last) {
		for (int i = first; i <= last; i++) {
			routes.register(MqttRouteDefinition.builder("route-" + i)
				.session((i % 2 == 0) ? "default" : "other")
				.topic("meters/" + i)
				.handler(MqttDelivery::topic)
				.build());
		}
	}

}
