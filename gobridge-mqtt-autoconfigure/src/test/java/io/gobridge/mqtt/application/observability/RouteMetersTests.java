package io.gobridge.mqtt.application.observability;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.actuate.MqttMeters;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * An application that registers routes as it goes does not have ever more meters.
 */
class RouteMetersTests {

	private final ApplicationContextRunner contextRunner = TestApplication.runner(MqttMetricsAutoConfiguration.class)
		.withBean(MeterRegistry.class, SimpleMeterRegistry::new)
		// Nobody listens there, and no connection is needed to have meters.
		.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=mqtt://127.0.0.1:1");

	@Test
	void theMetersOfARouteGoWithIt() {
		this.contextRunner.run((context) -> {
			MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
			MeterRegistry registry = new SimpleMeterRegistry();
			context.getBean(MqttMeters.class).bindTo(registry);
			int before = registry.getMeters().size();
			for (int i = 0; i < 300; i++) {
				String id = "route-" + i;
				register(routes, id);
				assertThat(registry.find("gobridge.mqtt.route.failures").tag("route", id).meters()).isNotEmpty();
				registry.timer("gobridge.mqtt.receive", "session", "default", "route", id);
				routes.unregister(id);
			}
			assertThat(registry.getMeters()).hasSize(before);
			register(routes, "route-0");
			assertThat(registry.get("gobridge.mqtt.route.state").tags("state", "running").gauge().value()).isEqualTo(1);
			routes.pause("route-0");
			assertThat(registry.get("gobridge.mqtt.route.state").tags("state", "paused").gauge().value()).isEqualTo(1);
			context.close();
			assertThat(registry.getMeters()).isEmpty();
		});
	}

	@Test
	void aRouteIsForgottenWithoutALookAtAllMeters() {
		this.contextRunner.run((context) -> {
			MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
			AtomicInteger searches = new AtomicInteger();
			MeterRegistry registry = new SimpleMeterRegistry() {

				@Override
				public List<Meter> getMeters() {
					searches.incrementAndGet();
					return super.getMeters();
				}

			};
			context.getBean(MqttMeters.class).bindTo(registry);
			searches.set(0);
			register(routes, "route");
			routes.unregister("route");
			assertThat(searches).hasValue(0);
			assertThat(registry.find("gobridge.mqtt.route.failures").tag("route", "route").meters()).isEmpty();
		});
	}

	@Test
	void namesAndTagsOfMetersAreInMemoryOnce() {
		this.contextRunner.run((context) -> {
			MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
			MeterRegistry registry = new SimpleMeterRegistry();
			context.getBean(MqttMeters.class).bindTo(registry);
			register(routes, "one");
			Set<String> known = texts(registry, "one");
			register(routes, "other");
			assertThat(texts(registry, "other")).hasSameSizeAs(known)
				.filteredOn((text) -> !known.contains(text))
				.containsExactly("other");
		});
	}

	/** The texts that the meters of a route consist of, by identity. */
	private static Set<String> texts(MeterRegistry registry, String route) {
		Set<String> texts = Collections.newSetFromMap(new IdentityHashMap<>());
		registry.getMeters()
			.stream()
			.map(Meter::getId)
			.filter((id) -> route.equals(id.getTag("route")))
			.forEach((id) -> {
				texts.add(id.getName());
				id.getTags().forEach((tag) -> texts.add(tag.getValue()));
			});
		return texts;
	}

	private static void register(MqttRouteRegistry routes, String id) {
		routes.register(MqttRouteDefinition.builder(id).topic("a").handler((delivery) -> {
		}).build());
	}

}
