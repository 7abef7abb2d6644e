package io.gobridge.mqtt.autoconfigure;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOutcome;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.server.context.ServerPortInfoApplicationContextInitializer;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * What may still be done, and what not any more, while an application starts and stops.
 */
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class LifecycleTests {

	/** Of Boot's web servers. */
	private static final int GRACEFUL_SHUTDOWN_PHASE = SmartLifecycle.DEFAULT_PHASE - 1024;

	private static final Responder RECEIVE_MAXIMUM_1 = Responder
		.connack(Packets.connack().with(Property.RECEIVE_MAXIMUM, 1).build());

	private final ApplicationContextRunner contextRunner = TestApplication.runner()
		.withPropertyValues("gobridge.mqtt.client-id=lifecycle", "gobridge.mqtt.session.mode=ephemeral");

	@Test
	void aRequestOverHttpPublishesWhileTheWebServerShutsDown() {
		List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Responder.none()))) {
			new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new)
				.withUserConfiguration(WebApplication.class)
				.withInitializer(new ServerPortInfoApplicationContextInitializer())
				.withPropertyValues("server.port=0", "server.address=127.0.0.1", "gobridge.mqtt.client-id=web",
						"gobridge.mqtt.session.mode=ephemeral", "gobridge.mqtt.url=" + broker.url())
				.run((context) -> {
					assertThat(context).hasNotFailed();
					awaitActive(context.getBean(ManagedSession.class));
					int port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
					responses.add(HttpClient.newHttpClient()
						.sendAsync(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/")).build(),
								BodyHandlers.ofString()));
					context.getBean(Controller.class).entered.await();
				});
			assertThat(responses).singleElement().satisfies((response) -> {
				assertThat(response.join().statusCode()).isEqualTo(200);
				assertThat(response.join().body()).isEqualTo("published with reason code 0");
			});
			ScriptedConnection connection = broker.accept();
			await().untilAsserted(() -> assertThat(connection.packets(PacketType.DISCONNECT)).hasSize(1));
			assertThat(connection.packets(PacketType.PUBLISH)).hasSize(1);
		}
	}

	@Test
	void whatIsPublishedWhenTheContextClosesIsSent(CapturedOutput output, @TempDir Path store) {
		AtClose atClose = new AtClose();
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(RECEIVE_MAXIMUM_1))) {
			this.contextRunner
				.withPropertyValues("gobridge.mqtt.store.path=" + store, "gobridge.mqtt.url=" + broker.url())
				.withBean(AtClose.class, () -> atClose)
				.run((context) -> {
					awaitActive(context.getBean(ManagedSession.class));
					atClose.template = context.getBean(MqttTemplate.class);
				});
			assertThat(atClose.results).hasSize(20).allSatisfy((result) -> assertThat(result).isCompleted());
			assertThat(broker.accept().packets(PacketType.PUBLISH)).hasSize(20);
			assertThat(output).doesNotContain("WARN");
		}
	}

	@Test
	void whatCannotBeSentInTimeIsCountedAndSaidOnce(CapturedOutput output, @TempDir Path store) {
		AtClose atClose = new AtClose();
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(RECEIVE_MAXIMUM_1.or(Responder.standard()))) {
			this.contextRunner
				.withPropertyValues("gobridge.mqtt.store.path=" + store, "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.shutdown.drain-timeout=100ms")
				.withBean(AtClose.class, () -> atClose)
				.run((context) -> {
					awaitActive(context.getBean(ManagedSession.class));
					atClose.template = context.getBean(MqttTemplate.class);
				});
			await().untilAsserted(() -> assertThat(atClose.results).hasSize(20)
				.allSatisfy((result) -> assertThat(result).isCompletedExceptionally()));
			assertThat(Objects.requireNonNull(atClose.template).statistics().count(PublishOutcome.STOPPED))
				.isEqualTo(20);
			assertThat(output).containsOnlyOnce("WARN")
				.contains("1 sent, which may have arrived, and 19 not sent")
				.contains("gobridge.mqtt.shutdown.drain-timeout");
		}
	}

	@Test
	void aProcessThatLivesOnlyToPublishIsNotTooFast() {
		List<CompletableFuture<PublishResult>> results = new ArrayList<>();
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Responder.none()))) {
			this.contextRunner.withPropertyValues("gobridge.mqtt.url=" + broker.url())
				.run((context) -> results.add(context.getBean(MqttOperations.class).publish("job", "done")));
			assertThat(results).singleElement().satisfies((result) -> assertThat(result).isCompleted());
		}
	}

	@Test
	void whatIsPublishedBeforeTheSessionsStartWaitsForThem() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Responder.none()))) {
			this.contextRunner.withPropertyValues("gobridge.mqtt.url=" + broker.url())
				.withBean(Early.class)
				.run((context) -> assertThat(context.getBean(Early.class).result)
					.succeedsWithin(Duration.ofSeconds(30)));
		}
	}

	@Test
	void handlersBeginAfterTheWebServerAndEndBeforeItWhichEndsBeforePublishing() {
		this.contextRunner.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:9").run((context) -> {
			assertThat(context.getBean("mqttSessionLifecycle", SessionLifecycle.class).getPhase())
				.isGreaterThan(GRACEFUL_SHUTDOWN_PHASE);
			assertThat(context.getBean("mqttPublishingLifecycle", SessionLifecycle.class).getPhase())
				.isLessThan(GRACEFUL_SHUTDOWN_PHASE - 1024)
				.isLessThan(0);
		});
	}

	@Test
	void thePhasesCanBeSet() {
		List<String> order = new CopyOnWriteArrayList<>();
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:9", "gobridge.mqtt.lifecycle.consumer-phase=20",
					"gobridge.mqtt.lifecycle.publisher-phase=10")
			.withBean("before", Observer.class, () -> new Observer(15, order))
			.withBean("after", Observer.class, () -> new Observer(25, order))
			.run((context) -> {
				assertThat(context.getBean("mqttSessionLifecycle", SessionLifecycle.class).getPhase()).isEqualTo(20);
				assertThat(context.getBean("mqttPublishingLifecycle", SessionLifecycle.class).getPhase()).isEqualTo(10);
			});
		assertThat(order).containsExactly("15 starts, running: false", "25 starts, running: true",
				"25 stops, running: true", "15 stops, running: false");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aRouteThatBeginsPausedWaitsForTheRunners(boolean autoStartup) {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Responder.none()))) {
			this.contextRunner.withPropertyValues("gobridge.mqtt.url=" + broker.url())
				.withPropertyValues("warm.auto-startup=" + autoStartup)
				.withBean(Warmed.class)
				.withBean(Warmup.class)
				.run((context) -> {
					awaitActive(context.getBean(ManagedSession.class));
					Warmed warmed = context.getBean(Warmed.class);
					ScriptedConnection connection = broker.accept();
					connection.send(Packets.publish("warm/1").qos(1, 1).build(),
							Packets.publish("go/1").qos(1, 2).build());
					await().untilAsserted(() -> assertThat(warmed.handled).containsExactly("go/1"));
					context.getBean(Warmup.class).run();
					await().untilAsserted(() -> assertThat(warmed.handled).containsExactly("go/1", "warm/1"));
				});
		}
	}

	@Test
	void publishingMustNotEndBeforeTheHandlers() {
		this.contextRunner
			.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:9", "gobridge.mqtt.lifecycle.consumer-phase=20",
					"gobridge.mqtt.lifecycle.publisher-phase=21")
			.run((context) -> {
				assertThat(context).hasFailed();
				assertThat(context.getStartupFailure()).rootCause()
					.isInstanceOf(MqttConfigurationException.class)
					.hasMessageContaining("gobridge.mqtt.lifecycle.publisher-phase");
			});
	}

	@Test
	void handlersThatWereStoppedAloneBeginAgain() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Responder.none()))) {
			this.contextRunner.withPropertyValues("gobridge.mqtt.url=" + broker.url()).run((context) -> {
				ManagedSession session = context.getBean(ManagedSession.class);
				MqttOperations template = context.getBean(MqttOperations.class);
				SessionLifecycle handlers = context.getBean("mqttSessionLifecycle", SessionLifecycle.class);
				awaitActive(session);
				handlers.stop();
				assertThat(template.publish("a", "b")).succeedsWithin(Duration.ofSeconds(30));
				handlers.start();
				awaitActive(session);
				assertThat(template.publish("a", "b")).succeedsWithin(Duration.ofSeconds(30));
				assertThat(broker.connections()).hasSize(2);
			});
		}
	}

	@Test
	void whatWasPublishedEndsWhereTheStartFails() {
		Early early = new Early();
		this.contextRunner.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:9")
			.withBean(Early.class, () -> early)
			.withBean(FailingStart.class)
			.run((context) -> assertThat(context).hasFailed());
		await().untilAsserted(() -> assertThat(early.result).isCompletedExceptionally());
	}

	private static Responder answering(Responder connack) {
		return connack.or(Responder.acknowledging()).or(Responder.standard());
	}

	private static void awaitActive(ManagedSession session) {
		await().until(() -> session.state() == SessionState.ACTIVE);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
	static class WebApplication {

		@Bean
		Controller controller(MqttOperations template) {
			return new Controller(template);
		}

		/**
		 * Stops between the handlers and the web server.
		 */
		@Bean
		Observer handlersHaveEnded(Controller controller) {
			return new Observer(GRACEFUL_SHUTDOWN_PHASE + 1, new ArrayList<>()) {

				@Override
				public void stop() {
					super.stop();
					controller.handlersHaveEnded.countDown();
				}

			};
		}

	}

	@RestController
	static class Controller {

		private final CountDownLatch entered = new CountDownLatch(1);

		private final CountDownLatch handlersHaveEnded = new CountDownLatch(1);

		private final MqttOperations template;

		Controller(MqttOperations template) {
			this.template = template;
		}

		@GetMapping("/")
		String publish() throws InterruptedException {
			this.entered.countDown();
			this.handlersHaveEnded.await();
			return "published with reason code " + this.template.publish("web", "request").join().reasonCode();
		}

	}

	/**
	 * Publishes when the context begins to close.
	 */
	static final class AtClose implements ApplicationListener<ContextClosedEvent> {

		private final List<CompletableFuture<PublishResult>> results = new ArrayList<>();

		private @Nullable MqttTemplate template;

		@Override
		public void onApplicationEvent(ContextClosedEvent event) {
			for (int i = 0; i < 20; i++) {
				this.results.add(Objects.requireNonNull(this.template).publish("close", i));
			}
		}

	}

	/**
	 * Publishes before the web server has started.
	 */
	static class Early extends Observer implements BeanFactoryAware {

		private @Nullable BeanFactory beanFactory;

		private @Nullable CompletableFuture<PublishResult> result;

		Early() {
			super(0, new ArrayList<>());
		}

		@Override
		public void setBeanFactory(BeanFactory beanFactory) {
			this.beanFactory = beanFactory;
		}

		@Override
		public void start() {
			super.start();
			this.result = Objects.requireNonNull(this.beanFactory)
				.getBean(MqttOperations.class)
				.publish("early", "bird");
		}

	}

	static final class Warmed {

		private final List<String> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "warm", topic = "warm/+", autoStartup = "${warm.auto-startup}")
		void warm(MqttDelivery delivery) {
			this.handled.add(delivery.topic());
		}

		@MqttRoute(id = "go", topic = "go/+")
		void go(MqttDelivery delivery) {
			this.handled.add(delivery.topic());
		}

	}

	/**
	 * Pauses the route early, unless it is declared paused as in the documentation.
	 */
	static final class Warmup extends Observer {

		private final MqttRouteRegistry routes;

		private final boolean autoStartup;

		Warmup(MqttRouteRegistry routes, @Value("${warm.auto-startup}") boolean autoStartup) {
			super(0, new ArrayList<>());
			this.autoStartup = autoStartup;
			this.routes = routes;
		}

		@Override
		public void start() {
			super.start();
			if (this.autoStartup) {
				this.routes.pause("warm");
			}
		}

		void run() {
			this.routes.resume("warm");
		}

	}

	static final class FailingStart extends Observer {

		FailingStart() {
			super(1, new ArrayList<>());
		}

		@Override
		public void start() {
			throw new IllegalStateException("Does not start");
		}

	}

	/**
	 * Writes down whether the sessions run when it starts and stops.
	 */
	static class Observer implements SmartLifecycle, ApplicationContextAware {

		private final int phase;

		private final List<String> order;

		private boolean running;

		private @Nullable ApplicationContext context;

		Observer(int phase, List<String> order) {
			this.phase = phase;
			this.order = order;
		}

		@Override
		public void setApplicationContext(ApplicationContext context) {
			this.context = context;
		}

		@Override
		public void start() {
			this.running = true;
			observe("starts");
		}

		@Override
		public void stop() {
			this.running = false;
			observe("stops");
		}

		private void observe(String what) {
			this.order.add(this.phase + " " + what + ", running: "
					+ Objects.requireNonNull(this.context).getBean(ManagedSession.class).isRunning());
		}

		@Override
		public boolean isRunning() {
			return this.running;
		}

		@Override
		public int getPhase() {
			return this.phase;
		}

	}

}
