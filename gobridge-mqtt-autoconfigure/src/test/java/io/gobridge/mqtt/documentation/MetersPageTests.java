package io.gobridge.mqtt.documentation;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.gobridge.mqtt.actuate.TimerDescriptions;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttPublishObservationConvention;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.router.MqttReceiveObservationConvention;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The page of the meters says of every meter what the meter says of itself.
 */
class MetersPageTests {

	private static final String HEAD = """
			# Meters

			<!-- Generated from the meters. Do not edit; run in the root of the project:
			mvn -B -q -pl gobridge-mqtt-autoconfigure test -Dtest=MetersPageTests -Ddocs.write=true -->

			With Micrometer (`spring-boot-starter-actuator`) in the application. Every meter has the tag `session`; a topic is
			never a tag. What to watch first is in [observability](../observability.md#meters).

			""";

	private static final String ROWS = """
			| meter | in Prometheus | more tags | meaning |
			|---|---|---|---|
			""";

	private static final String TIMERS = """

			## Timers

			Made from the observations, with the tag `error`, the exception, as well. `management.metrics.distribution.*` gives
			them percentiles and histograms, for example
			`management.metrics.distribution.percentiles-histogram.gobridge.mqtt.receive=true`.

			""";

	/** Tags whose values depend on the application, or are known from MQTT. */
	private static final Set<String> OPEN_TAGS = Set.of("route", "reason.code");

	private final ApplicationContextRunner contextRunner = TestApplication.runner(MqttMetricsAutoConfiguration.class)
		.withBean(MeterRegistry.class, SimpleMeterRegistry::new)
		// Nobody listens there, and no connection is needed to have meters.
		.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=mqtt://127.0.0.1:1");

	@Test
	void metersPageIsUpToDate() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(MqttJdbcAutoConfiguration.class))
			.withPropertyValues("gobridge.mqtt.preset=replicated", "gobridge.mqtt.jdbc.url=jdbc:h2:mem:meters",
					"gobridge.mqtt.auto-startup=false")
			.run((context) -> {
				context.getBean(MqttRouteRegistry.class)
					.register(MqttRouteDefinition.builder("any").topic("any").handler((delivery) -> {
					}).build());
				MeterRegistry registry = new SimpleMeterRegistry();
				registry.config().meterFilter(context.getBean(TimerDescriptions.class));
				context.getBeansOfType(MeterBinder.class).values().forEach((binder) -> binder.bindTo(registry));
				String page = HEAD + "## Counters\n\n" + rows(registry, Meter.Type.COUNTER) + "\n## Gauges\n\n"
						+ rows(registry, Meter.Type.GAUGE) + TIMERS + timers(registry);
				new GeneratedPage("docs/appendix/meters.md").isUpToDate(page);
			});
	}

	@Test
	void onlyAReplicaHasTheMeterOfTheLease() {
		this.contextRunner.withPropertyValues("gobridge.mqtt.preset=resilient", "gobridge.mqtt.auto-startup=false")
			.run((context) -> {
				MeterRegistry registry = new SimpleMeterRegistry();
				context.getBeansOfType(MeterBinder.class).values().forEach((binder) -> binder.bindTo(registry));
				assertThat(registry.getMeters()).extracting((meter) -> meter.getId().getName())
					.contains("gobridge.mqtt.session.leader")
					.doesNotContain("gobridge.mqtt.session.lease.confirmed");
			});
	}

	private static String timers(MeterRegistry registry) {
		timer(registry, MqttPublishObservationConvention.DEFAULT.getName(), Tags.of("session", "default"));
		timer(registry, MqttReceiveObservationConvention.DEFAULT.getName(),
				Tags.of("session", "default", "route", "any"));
		return rows(registry, Meter.Type.TIMER) + rows(registry, Meter.Type.LONG_TASK_TIMER).substring(ROWS.length());
	}

	private static void timer(MeterRegistry registry, @Nullable String name, Tags tags) {
		registry.timer(Objects.requireNonNull(name), tags);
		registry.more().longTaskTimer(name + ".active", tags);
	}

	private static String rows(MeterRegistry registry, Meter.Type type) {
		Map<String, List<Meter.Id>> meters = registry.getMeters()
			.stream()
			.map(Meter::getId)
			.filter((id) -> id.getType() == type)
			.collect(Collectors.groupingBy(Meter.Id::getName, TreeMap::new, Collectors.toList()));
		StringBuilder rows = new StringBuilder(ROWS);
		meters.forEach((name, ids) -> rows.append(row(name, ids)));
		return rows.toString();
	}

	private static String row(String name, List<Meter.Id> ids) {
		Meter.Id any = ids.get(0);
		assertThat(any.getDescription()).as(name).isNotBlank().doesNotEndWith(".");
		assertThat(any.getBaseUnit()).as(name).isNotBlank();
		assertThat(ids).extracting(Meter.Id::getDescription).as(name).containsOnly(any.getDescription());
		Map<String, Set<String>> tags = new TreeMap<>(
				Comparator.comparing((String key) -> !key.equals("route")).thenComparing(Comparator.naturalOrder()));
		for (Tag tag : ids.stream().flatMap((id) -> id.getTags().stream()).toList()) {
			tags.computeIfAbsent(tag.getKey(), (key) -> new TreeSet<>()).add("`" + tag.getValue() + "`");
		}
		assertThat(tags).containsKey("session");
		tags.remove("session");
		String more = tags.entrySet()
			.stream()
			.map((tag) -> "`" + tag.getKey() + "`"
					+ (OPEN_TAGS.contains(tag.getKey()) ? "" : ": " + String.join(", ", tag.getValue())))
			.collect(Collectors.joining("; "));
		return "| `" + name + "` | `" + inPrometheus(any) + "` |" + (more.isEmpty() ? " " : " " + more + " ") + "| "
				+ any.getDescription() + " |\n";
	}

	/** As Micrometer's registry for Prometheus names it. */
	private static String inPrometheus(Meter.Id id) {
		String unit = "_" + Objects.requireNonNull(id.getBaseUnit());
		String name = id.getName().replace('.', '_');
		return name + (name.endsWith(unit) ? "" : unit) + ((id.getType() == Meter.Type.COUNTER) ? "_total" : "");
	}

}
