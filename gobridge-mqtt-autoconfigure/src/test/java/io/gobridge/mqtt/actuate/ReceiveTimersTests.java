package io.gobridge.mqtt.actuate;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.autoconfigure.MqttObservationAutoConfiguration;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.router.HandlerAttempt;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.observation.MeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationFilter;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyIterable;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.verify;

/**
 * Compares the meters of handlers' attempts with those that Spring Boot's own handler
 * records without {@link ReceiveTimers}.
 */
class ReceiveTimersTests {

	private static final String RECEIVE = "gobridge.mqtt.receive";

	private final ApplicationContextRunner boot = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(MetricsAutoConfiguration.class, CompositeMeterRegistryAutoConfiguration.class,
						SimpleMetricsExportAutoConfiguration.class, ObservationAutoConfiguration.class))
		.withBean(MockClock.class)
		.withPropertyValues("management.metrics.use-global-registry=false");

	private final ApplicationContextRunner starter = this.boot
		.withConfiguration(AutoConfigurations.of(MqttObservationAutoConfiguration.class))
		.withBean(SessionEngines.class, () -> mock(SessionEngines.class));

	@ParameterizedTest
	@ValueSource(strings = { "spring.application.name=defaults", "management.observations.key-values.region=north",
			"management.metrics.observations.ignored-meters=long_task_timer", "management.metrics.tags.region=north",
			"management.metrics.enable.gobridge.mqtt.receive.active=false",
			"management.metrics.distribution.slo.gobridge.mqtt.receive=5ms" })
	void metersAreThoseOfSpringBootsHandler(String property) {
		assertSameMeters((runner) -> runner.withPropertyValues(property));
	}

	@Test
	void filterThatRenamesAnObservationRenamesItsTimer() {
		ObservationFilter filter = (context) -> {
			context.setName("renamed");
			return context;
		};
		assertSameMeters((runner) -> runner.withBean(ObservationFilter.class, () -> filter));
	}

	@Test
	void applicationsOwnHandlerForMetersStillGetsEveryAttempt() {
		assertSameMeters((runner) -> runner.withBean(CountingHandler.class));
	}

	@Test
	void registryIsNotSearchedForEachAttempt() {
		this.starter.withBean(SimpleMeterRegistry.class, () -> spy(new SimpleMeterRegistry())).run((context) -> {
			attempt(context, "a", null);
			attempt(context, "a", null);
			MeterRegistry registry = context.getBean(MeterRegistry.class);
			clearInvocations(registry);

			attempt(context, "a", null);

			verify(registry, never()).more();
			verify(registry, never()).timer(anyString(), anyIterable());
			assertThat(registry.get(RECEIVE).timer().count()).isEqualTo(3);
		});
	}

	@Test
	void applicationCanStillInjectTheOneHandlerForMeters() {
		this.starter.run((context) -> assertThat(context.getBean(MeterObservationHandler.class))
			.isSameAs(context.getBean("defaultMeterObservationHandler")));
	}

	@Test
	void applicationStartsWithAMockedRegistry() {
		this.starter
			.withInitializer(
					(context) -> context.getBeanFactory().registerSingleton("mocked", mock(MeterRegistry.class)))
			.run((context) -> assertThat(context).hasSingleBean(ReceiveTimers.class));
	}

	private void assertSameMeters(UnaryOperator<ApplicationContextRunner> configuration) {
		List<String> expected = new ArrayList<>();
		configuration.apply(this.boot).run((context) -> expected.addAll(meters(context)));
		assertThat(expected).isNotEmpty();
		configuration.apply(this.starter).run((context) -> {
			assertThat(context).hasSingleBean(ReceiveTimers.class);
			assertThat(meters(context)).isEqualTo(expected);
		});
	}

	/**
	 * Makes attempts while meters are removed and denied, and lists the meters during
	 * each.
	 */
	private static List<String> meters(ApplicationContext context) throws Exception {
		MeterRegistry registry = context.getBean(MeterRegistry.class);
		AtomicBoolean denying = new AtomicBoolean();
		registry.config().meterFilter(MeterFilter.deny((id) -> denying.get()));
		List<String> seen = new ArrayList<>();
		Random random = new Random(1);
		for (int step = 0; step < 200; step++) {
			denying.set(random.nextInt(4) == 0);
			boolean fails = random.nextInt(4) == 0;
			boolean removes = random.nextInt(10) == 0;
			attempt(context, "route" + random.nextInt(3), () -> {
				context.getBean(ObservationRegistry.class).getCurrentObservation().event(Observation.Event.of("event"));
				context.getBean(MockClock.class).add(Duration.ofMillis(random.nextInt(10)));
				seen.addAll(list(registry));
				if (removes) {
					registry.clear();
				}
				return fails ? CompletableFuture.failedFuture(new IOException()) : null;
			});
		}
		return seen;
	}

	private static List<String> list(MeterRegistry registry) {
		return registry.getMeters().stream().map((meter) -> meter.getId() + " " + meter.measure()).sorted().toList();
	}

	private static void attempt(ApplicationContext context, String route, Callable<CompletionStage<?>> handler)
			throws Exception {
		MqttDelivery delivery = new StoredDelivery("t", new byte[0], 1, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "default", Instant.EPOCH);
		ReceiveObservations.observing(context.getBean(ObservationRegistry.class), null)
			.attempt(new Attempt(route, delivery, (handler != null) ? handler : () -> null));
	}

	private record Attempt(String routeId, MqttDelivery delivery,
			Callable<CompletionStage<?>> handler) implements HandlerAttempt {

		@Override
		public DeliveryContext named() {
			return DeliveryContext.of("default", this.routeId);
		}

		@Override
		public int attempts() {
			return 0;
		}

		@Override
		public boolean isRedriven() {
			return false;
		}

		@Override
		public void observed(Observation observation) {
		}

		@Override
		public CompletionStage<?> attempt() throws Exception {
			return this.handler.call();
		}

	}

	record CountingHandler(MeterRegistry registry) implements MeterObservationHandler<Observation.Context> {

		@Override
		public void onStart(Observation.Context context) {
			this.registry.counter("own").increment();
		}

	}

}
