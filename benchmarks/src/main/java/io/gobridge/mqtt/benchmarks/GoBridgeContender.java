package io.gobridge.mqtt.benchmarks;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.TopicVariable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.messaging.handler.annotation.SendTo;

/**
 * This project, as an application has it: a Spring Boot application with the starter, all
 * defaults but the preset and the Receive Maximum, and one route, acknowledged when its
 * handler has returned. The routes subscribe with QoS 2, so that they get every message
 * with the QoS that it was sent with.
 */
final class GoBridgeContender implements Contender {

	private static final String DATA_SOURCE = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";

	private static final Path STORE = Path.of(System.getProperty("java.io.tmpdir"),
			"gobridge-benchmarks-" + ProcessHandle.current().pid());

	private final String id;

	private final Class<?> application;

	private final List<String> arguments;

	private GoBridgeContender(String id, Class<?> application) {
		// No broker outlives a run.
		this(id, application, List.of("--gobridge.mqtt.preset=none", "--gobridge.mqtt.store.path=" + STORE));
	}

	private GoBridgeContender(String id, Class<?> application, List<String> arguments) {
		this.id = id;
		this.application = application;
		this.arguments = arguments;
	}

	/** A route that was registered with a lambda. */
	static Contender functional() {
		return new GoBridgeContender("gobridge-functional", FunctionalRoute.class);
	}

	/** An annotated method that takes the bytes. */
	static Contender bytes() {
		return new GoBridgeContender("gobridge-bytes", BytesRoute.class);
	}

	/**
	 * An annotated method that takes a record, read from JSON, and a part of the topic.
	 */
	static Contender json() {
		return new GoBridgeContender("gobridge-json", JsonRoute.class);
	}

	/** A method whose result is published. */
	static Contender replying() {
		return new GoBridgeContender("gobridge-reply", ReplyingRoute.class);
	}

	/** A method that publishes at QoS 1, and ignores the result. */
	static Contender publishing() {
		return new GoBridgeContender("gobridge-publish", PublishingRoute.class);
	}

	/** A method whose future another thread completes. */
	static Contender future() {
		return new GoBridgeContender("gobridge-future", FutureRoute.class);
	}

	/** The method that takes the bytes, with the preset. */
	static Contender preset() {
		return inbox(Setup.PRESET, STORE.resolve("preset"));
	}

	/**
	 * The method that takes the bytes, behind the inbox of a setup, in the given
	 * directory.
	 */
	static Contender inbox(Setup setup, Path store) {
		List<String> arguments = new ArrayList<>(
				List.of("--gobridge.mqtt.store.path=" + store, "--spring.autoconfigure.exclude=" + DATA_SOURCE));
		setup.properties().forEach((property) -> arguments.add("--" + property));
		return new GoBridgeContender(setup.name(), BytesRoute.class, arguments);
	}

	@Override
	public String id() {
		return this.id;
	}

	@Override
	public Connection start(Broker broker, Tally tally) {
		List<String> arguments = new ArrayList<>(this.arguments);
		arguments.addAll(List.of("--gobridge.mqtt.url=" + broker.url(), "--gobridge.mqtt.client-id=bench-" + this.id,
				"--gobridge.mqtt.session.receive-maximum=" + broker.receiveMaximum()));
		ConfigurableApplicationContext context = new SpringApplicationBuilder(this.application)
			.web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.initializers((created) -> ((GenericApplicationContext) created).registerBean(Tally.class, () -> tally))
			.run(arguments.toArray(String[]::new));
		return context::close;
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class FunctionalRoute {

		@Bean
		SmartInitializingSingleton route(MqttRouteRegistry registry, Tally tally) {
			return () -> registry.register(MqttRouteDefinition.builder("readings")
				.topic(Workload.FILTER)
				.qos(2)
				.handler((delivery) -> tally.received(delivery.payload()))
				.build());
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class BytesRoute {

		private final Tally tally;

		BytesRoute(Tally tally) {
			this.tally = tally;
		}

		@MqttRoute(topic = "sensors/{site}/temperature", qos = 2)
		void reading(byte[] payload) {
			this.tally.received(payload);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class ReplyingRoute {

		private final Tally tally;

		ReplyingRoute(Tally tally) {
			this.tally = tally;
		}

		@MqttRoute(topic = "sensors/{site}/temperature", qos = 2)
		@SendTo("answers/{site}")
		byte[] reading(byte[] payload) {
			this.tally.received(payload);
			return payload;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class PublishingRoute {

		private final Tally tally;

		private final MqttTemplate mqtt;

		PublishingRoute(Tally tally, MqttTemplate mqtt) {
			this.tally = tally;
			this.mqtt = mqtt;
		}

		@MqttRoute(topic = "sensors/{site}/temperature", qos = 2)
		void reading(byte[] payload) {
			this.tally.received(payload);
			this.mqtt.publish("answers", payload);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class FutureRoute implements DisposableBean {

		private final ExecutorService thread = Executors.newSingleThreadExecutor();

		private final Tally tally;

		FutureRoute(Tally tally) {
			this.tally = tally;
		}

		@MqttRoute(topic = "sensors/{site}/temperature", qos = 2)
		CompletableFuture<Void> reading(byte[] payload) {
			return CompletableFuture.runAsync(() -> this.tally.received(payload), this.thread);
		}

		@Override
		public void destroy() {
			this.thread.shutdown();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class JsonRoute {

		private final Tally tally;

		JsonRoute(Tally tally) {
			this.tally = tally;
		}

		@MqttRoute(topic = "sensors/{site}/temperature", qos = 2)
		void reading(Reading reading, @TopicVariable("site") String site) {
			this.tally.received(site, reading.celsius());
		}

		record Reading(double celsius) {

		}

	}

}
