package io.gobridge.mqtt.application.delivery;

import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.autoconfigure.MqttHealthAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a session without an inbox warns when messages queue up at the broker. The
 * brokers have their default limits. Each case lasts more than five seconds, so all run
 * at once, in sessions of their own.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class BrokerQueueingTests {

	@Test
	void warnsOfEachKindOfBacklogAndOfNothingElse(@TempDir Path store, CapturedOutput log) {
		try (MosquittoBroker mosquitto = MosquittoBroker.run();
				HiveMqBroker hiveMq = HiveMqBroker.builder().inMemory().start();
				PlainClient toMosquitto = PlainClient.connect(mosquitto.port());
				PlainClient toHiveMq = PlainClient.connect(hiveMq.port())) {
			List<String> properties = new ArrayList<>(
					List.of("gobridge.mqtt.preset=none", "gobridge.mqtt.store.path=" + store,
							"gobridge.mqtt.url=" + mosquitto.url(), "gobridge.mqtt.client-id=unused"));
			Map<String, Load> sessions = new LinkedHashMap<>();
			for (String broker : List.of("five", "three", "hive")) {
				for (Load load : Load.values()) {
					String name = broker + load.name().toLowerCase(Locale.ROOT);
					String keys = "gobridge.mqtt.sessions." + name;
					sessions.put(name, load);
					properties.addAll(List.of(keys + ".url=" + (broker.equals("hive") ? hiveMq : mosquitto).url(),
							keys + ".client-id=" + name,
							keys + ".session.protocol=" + (broker.equals("three") ? "3.1.1" : "5"),
							// Keeps the shutdown from waiting long for unhandled
							// messages.
							keys + ".shutdown.drain-timeout=1s"));
				}
			}
			TestApplication.runner(MqttHealthAutoConfiguration.class, MqttMetricsAutoConfiguration.class)
				.withBean(SimpleMeterRegistry.class)
				.withPropertyValues(properties.toArray(String[]::new))
				.run((context) -> {
					MeterRegistry meters = new SimpleMeterRegistry();
					context.getBeansOfType(MeterBinder.class).values().forEach((binder) -> binder.bindTo(meters));
					MqttRouteRegistry routes = context.getBean(MqttRouteRegistry.class);
					sessions.forEach((name, load) -> routes.register(route(name, load)));
					await().until(() -> sessions.keySet()
						.stream()
						.allMatch((name) -> health(context, name).getDetails().get("subscriptionsActive").equals(1L)));
					ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();
					try {
						sessions
							.forEach(
									(name, load) -> publisher
										.scheduleAtFixedRate(
												() -> (name.startsWith("hive") ? toHiveMq : toMosquitto)
													.publishAsync(name, 1, "x", false),
												0, load.interval, TimeUnit.MILLISECONDS));
						await().untilAsserted(() -> assertThat(
								sessions.keySet().stream().filter((name) -> isWarned(meters, name)))
							.containsExactlyElementsOf(
									sessions.keySet().stream().filter((name) -> sessions.get(name).backlog).toList()));
						sessions.forEach((name,
								load) -> assertThat(log.getOut()
									.lines()
									.filter((line) -> line.contains("Session '" + name + "': the window"))).as(name)
									.hasSize(load.backlog ? 1 : 0));
						Health slow = health(context, "fiveslow");
						assertThat(slow.getStatus()).isEqualTo(Status.UP);
						assertThat(slow.getDetails()).containsEntry("state", "ACTIVE");
						assertThat((String) slow.getDetails().get("brokerQueueing")).contains("[fiveslow]",
								"queue limit", "concurrency", "preset=resilient");
					}
					finally {
						publisher.shutdownNow();
					}
				});
		}
	}

	private static MqttRouteDefinition route(String name, Load load) {
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder(name).session(name).topic(name);
		return (switch (load) {
			case OUTAGE -> route.handler((delivery) -> {
				throw new ConnectException("Connection refused");
			});
			case SLOW -> route.handler((delivery) -> LockSupport.parkNanos(Duration.ofMillis(50).toNanos()));
			case PAUSED -> route.autoStartup(false).handler((delivery) -> {
			});
			case BATCH -> route.batchTimeout(Duration.ofMinutes(1))
				.batchSize(1000)
				.batchHandler(String.class, (values, contexts) -> {
				});
			case QUICK -> route.handler((delivery) -> LockSupport.parkNanos(Duration.ofMillis(5).toNanos()));
		}).build();
	}

	private static Health health(ApplicationContext context, String session) {
		return ((HealthIndicator) context.getBean("mqttHealthContributor", CompositeHealthContributor.class)
			.getContributor(session)).health();
	}

	private static boolean isWarned(MeterRegistry meters, String session) {
		return meters.get("gobridge.mqtt.session.degradations")
			.tags("session", session, "reason", "broker-queueing")
			.gauge()
			.value() == 1;
	}

	private enum Load {

		OUTAGE(10, true), SLOW(10, true), PAUSED(10, true), QUICK(50, false), BATCH(50, false);

		/** Milliseconds between two messages. */
		final int interval;

		final boolean backlog;

		Load(int interval, boolean backlog) {
			this.interval = interval;
			this.backlog = backlog;
		}

	}

}
