package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.actuate.MqttDeadLettersEndpoint;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import org.junit.jupiter.api.Test;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MqttDeadLettersEndpointAutoConfiguration}.
 */
class MqttDeadLettersEndpointAutoConfigurationTests {

	private final WebApplicationContextRunner contextRunner = new WebApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(GoBridgeMqttAutoConfiguration.class,
				MqttDeadLettersEndpointAutoConfiguration.class, EndpointAutoConfiguration.class,
				WebEndpointAutoConfiguration.class))
		.withPropertyValues("gobridge.mqtt.client-id=letters", "gobridge.mqtt.auto-startup=false",
				"management.endpoints.web.exposure.include=mqttdeadletters");

	@Test
	void readOnlyAccessClosesWhatChangesSomething() {
		this.contextRunner
			.run((context) -> assertThat(operations(context)).containsExactlyInAnyOrder("GET mqttdeadletters",
					"GET mqttdeadletters/{id}", "POST mqttdeadletters", "POST mqttdeadletters/{id}/{action}",
					"POST mqttdeadletters/{id}/{action}", "DELETE mqttdeadletters/{id}"));
		this.contextRunner.withPropertyValues("management.endpoint.mqttdeadletters.access=READ_ONLY")
			.run((context) -> assertThat(operations(context)).containsExactlyInAnyOrder("GET mqttdeadletters",
					"GET mqttdeadletters/{id}"));
	}

	private static List<String> operations(ApplicationContext context) {
		return context.getBean(WebEndpointsSupplier.class)
			.getEndpoints()
			.stream()
			.flatMap((endpoint) -> endpoint.getOperations().stream())
			.map(WebOperation::getRequestPredicate)
			.map((predicate) -> predicate.getHttpMethod() + " " + predicate.getPath())
			.toList();
	}

	@Test
	void showsTheDeadLettersOfTheApplicationWhereItHasItsOwn() {
		MqttDeadLetters own = FixedSessions.deadLetters(List.of(), Map.of(), (filter) -> (topic) -> true, Runnable::run,
				() -> {
					throw new IllegalStateException("No run");
				}, () -> 0);
		this.contextRunner.withBean("own", MqttDeadLetters.class, () -> own)
			.run((context) -> assertThat(context).hasSingleBean(MqttDeadLetters.class)
				.hasSingleBean(MqttDeadLettersEndpoint.class)
				.getBean(MqttDeadLetters.class)
				.isSameAs(own));
	}

}
