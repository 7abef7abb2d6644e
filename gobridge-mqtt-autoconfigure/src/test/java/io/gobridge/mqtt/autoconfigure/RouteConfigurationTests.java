package io.gobridge.mqtt.autoconfigure;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.RouteState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What is configured for single routes, without a connection.
 */
class RouteConfigurationTests {

	private final ApplicationContextRunner contextRunner = TestApplication.runner()
		.withPropertyValues("spring.application.name=app", "gobridge.mqtt.auto-startup=false")
		.withBean("meters", Meters.class);

	private static RouteRegistration route(ApplicationContext context, String id) {
		return context.getBean(MqttSessionNames.class)
			.names()
			.stream()
			.flatMap((session) -> context.getBean(DefaultMqttRouteRegistry.class).routes(session).stream())
			.filter((route) -> route.id().equals(id))
			.findFirst()
			.orElseThrow();
	}

	@Test
	void changesAnnotatedRoutesByTheirIds() {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.routes.power.qos=2", "gobridge.mqtt.routes.power.concurrency=4",
					"gobridge.mqtt.routes.power.on-failure=retry-later",
					"gobridge.mqtt.routes.power.auto-startup=false", "gobridge.mqtt.routes.power.session=plant",
					"gobridge.mqtt.routes.power.group=g", "gobridge.mqtt.routes.power.retry.max-retries=7",
					"gobridge.mqtt.routes.power.retry.max-interval=1m",
					"gobridge.mqtt.routes.power.retry.not-retryable=java.io.IOException",
					"gobridge.mqtt.routes[meters.gas].qos=0", "gobridge.mqtt.url=mqtt://127.0.0.1:9",
					"gobridge.mqtt.sessions.plant.url=mqtt://127.0.0.1:10")
			.run((context) -> {
				MqttRouteDefinition power = route(context, "power").definition();
				assertThat(power.qos()).isEqualTo(2);
				assertThat(power.concurrency()).isEqualTo(4);
				assertThat(power.onFailure()).isEqualTo(OnFailure.RETRY_LATER);
				assertThat(route(context, "power").state()).isEqualTo(RouteState.PAUSED);
				assertThat(route(context, "power").session()).isEqualTo("plant");
				assertThat(power.filters()).extracting(Object::toString).containsExactly("$share/g/power/+");
				assertThat(power.retry().maxRetries()).isEqualTo(7);
				assertThat(power.retry().maxInterval()).isEqualTo(Duration.ofMinutes(1));
				assertThat(power.retry().multiplier()).isNull();
				assertThat(power.retry().notRetryable()).containsExactly(IOException.class);
				assertThat(route(context, "meters.gas").definition().qos()).isZero();
			});
	}

	@Test
	void changesRoutesThatAreRegisteredLaterAndTakesEnvironmentVariables() {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.routes.latecomer.qos=2", "gobridge.mqtt.routes.latecomer.group=g",
					"gobridge.mqtt.routes.latecomer.retry.multiplier=3")
			.run((context) -> {
				context.getBean(MqttRouteRegistry.class)
					.register(MqttRouteDefinition.builder("late-Comer").topic("late/{id}").handler((delivery) -> {
					}).build());
				MqttRouteDefinition late = route(context, "late-Comer").definition();
				assertThat(late.qos()).isEqualTo(2);
				assertThat(late.group()).isEqualTo("g");
				assertThat(late.retry().multiplier()).isEqualTo(3);
			});
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void warnsOfKeysForARouteThatDoesNotExist(CapturedOutput output) {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.routes.powr.qos=2", "gobridge.mqtt.routes.power.concurrency=4")
			.run((context) -> assertThat(output)
				.contains("gobridge.mqtt.routes[powr] is for a route that does not exist")
				.contains("Did you mean power?")
				.doesNotContain("routes[power]"));
	}

	@Test
	void aRouteHasTheFailureHandlerThatItNamesAndElseThatOfTheApplication() {
		MqttFailureHandler ofApplication = (failure) -> MqttFailureDecision.DEFAULT;
		MqttFailureHandler strict = (failure) -> MqttFailureDecision.DROP;
		this.contextRunner.withBean("ofApplication", MqttFailureHandler.class, () -> ofApplication)
			.withBean("strict", MqttFailureHandler.class, () -> strict,
					(definition) -> ((AbstractBeanDefinition) definition).setDefaultCandidate(false))
			.withBean("guarded", Guarded.class)
			.withPropertyValues("gobridge.mqtt.routes.power.failure-handler=strict")
			.run((context) -> {
				assertThat(route(context, "meters.gas").failureHandler()).isSameAs(ofApplication);
				assertThat(route(context, "guarded").failureHandler()).isSameAs(strict);
				assertThat(route(context, "power").failureHandler()).isSameAs(strict);
			});
	}

	@Test
	void explainsWhatCannotBe() {
		assertAnalysis("gobridge.mqtt.routes[power].qos' cannot be used: it is 3", "0, 1 or 2", "routes.power.qos=3");
		assertAnalysis("gobridge.mqtt.routes[power].retry.multiplier' cannot be used: it is 0.5", "1 or more",
				"routes.power.retry.multiplier=0.5");
		assertAnalysis("gobridge.mqtt.routes[power].failure-handler' cannot be used: it is 'nobody'",
				"Name such a bean", "routes.power.failure-handler=nobody");
		assertAnalysis("gobridge.mqtt.route.retry.not-retryable' cannot be used: it has 'com.example.Nothing'",
				"as a stack trace has it", "route.retry.not-retryable=com.example.Nothing");
		assertAnalysis("has 'java.lang.String', which is not an exception", "as a stack trace has it",
				"routes.power.retry.retryable=java.lang.String");
		assertAnalysis("and so has route.retry.not-retryable", "from one of them",
				"route.retry.not-retryable=java.io.IOException", "route.retry.retryable=java.io.IOException");
		assertAnalysis("is 'retry-later', but dead-letter.store is 'none'", "embedded or jdbc",
				"route.on-failure=retry-later", "dead-letter.store=none");
		assertAnalysis("onFailure is RETRY_LATER, but session 'default' has no store",
				"Set gobridge.mqtt.dead-letter.store to embedded or jdbc", "routes.power.on-failure=retry-later",
				"dead-letter.store=topic");
		assertAnalysis("There is no key 'gobridge.mqtt.routes.meters.gas.qos'", "routes[temperatures.reading].qos",
				"routes.meters.gas.qos=2");
		assertAnalysis("gobridge.mqtt.routes.power.retry.max-interval", "500ms or 500s",
				"routes.power.retry.max-interval=500");
	}

	private void assertAnalysis(String description, String action, String... properties) {
		this.contextRunner
			.withPropertyValues(List.of(properties).stream().map("gobridge.mqtt."::concat).toArray(String[]::new))
			.run((context) -> {
				FailureAnalysis analysis = Analyses.of(context.getStartupFailure());
				assertThat(analysis.getDescription()).contains(description);
				assertThat(analysis.getAction()).contains(action);
			});
	}

	static class Meters {

		@MqttRoute(id = "power", topic = "power/+")
		void power(String payload) {
		}

		@MqttRoute("gas/+")
		void gas(String payload) {
		}

	}

	static class Guarded {

		@MqttRoute(id = "guarded", topic = "guarded", failureHandler = "strict")
		void handle(String payload) {
		}

	}

}
