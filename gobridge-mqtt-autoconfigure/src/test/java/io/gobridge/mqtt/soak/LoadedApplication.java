package io.gobridge.mqtt.soak;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttObservationAutoConfiguration;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.awaitility.Awaitility;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * An application like that of a user, with meters, in a process of its own: nothing of a
 * test is in its figures. It answers one line with another.
 */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({ MetricsAutoConfiguration.class, ObservationAutoConfiguration.class,
		GoBridgeMqttAutoConfiguration.class, MqttMetricsAutoConfiguration.class,
		MqttObservationAutoConfiguration.class })
class LoadedApplication implements ChildApplication.Answers {

	private static final int PATIENCE_SECONDS = 300;

	/** Only runs for the documentation's figures need the costly optimizing compiler. */
	private static final boolean MEASURED = System.getProperty("scale.factor") != null
			|| System.getProperty("soak.minutes") != null;

	static ChildProcess start(Path folder, String heap, String url, String... properties) {
		return TestApplication.of(LoadedApplication.class)
			.properties("spring.application.name=loaded")
			.mqtt("preset=none", "url=" + url, "store.path=" + folder.resolve("store"))
			.properties(properties)
			.fork(new ChildJvm().patience(Duration.ofHours(1))
				.heap(heap)
				.collector("G1")
				.options("-XX:TieredStopAtLevel=" + (MEASURED ? 4 : 1), "-Dio.netty.noUnsafe=false")
				.log(Path.of("target", "loaded-application.log")));
	}

	static long figure(ChildProcess process, String question) {
		return Long.parseLong(process.ask(question));
	}

	@Override
	public Long answer(RunningApplication application, String question) {
		ConfigurableApplicationContext context = application.context();
		String[] words = question.split(" ");
		Work work = context.getBean(Work.class);
		return switch (words[0]) {
			case "active" -> millisOf(() -> awaitActive(context));
			case "end" -> millisOf(context::close);
			case "heap" -> Figures.heap();
			case "threads" -> Figures.threads();
			case "files" -> Figures.files();
			case "cpu" -> Figures.cpu();
			case "reconnect" -> reconnect(context);
			case "handled" -> work.handled();
			case "repeated" -> work.repeated();
			case "await" -> work.await(Integer.parseInt(words[1]));
			case "welcome" -> work.welcome(words[1]);
			case "dismiss" -> work.dismiss(words[1], Integer.parseInt(words[2]));
			case "renew" -> work.renew();
			case "redrive" -> work.redrive();
			default -> throw new IllegalArgumentException(words[0]);
		};
	}

	private static long millisOf(Runnable step) {
		long begun = System.nanoTime();
		step.run();
		return millisSince(begun);
	}

	private static long reconnect(ConfigurableApplicationContext context) {
		long begun = System.nanoTime();
		CompletableFuture
			.allOf(sessions(context).values().stream().map(MqttSession::reconnect).toArray(CompletableFuture<?>[]::new))
			.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS)
			.join();
		awaitActive(context);
		return millisSince(begun);
	}

	private static void awaitActive(ConfigurableApplicationContext context) {
		Map<String, MqttSession> sessions = sessions(context);
		Awaitility.await()
			.atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
			.pollInterval(5, TimeUnit.MILLISECONDS)
			.until(() -> sessions.values().stream().allMatch((session) -> session.state() == SessionState.ACTIVE));
	}

	private static Map<String, MqttSession> sessions(ConfigurableApplicationContext context) {
		return context.getBeansOfType(MqttSession.class);
	}

	static long millisSince(long begun) {
		return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
	}

	@Bean
	MeterRegistry meterRegistry() {
		return new SimpleMeterRegistry();
	}

	@Bean
	Work work(Environment environment, MqttRouteRegistry routes, MqttOperations operations, MqttDeadLetters letters) {
		return new Work(environment.getProperty("work.sessions", Integer.class, 0),
				environment.getProperty("work.routes", Integer.class, 0), routes, operations, letters);
	}

}
