package io.gobridge.mqtt.integration;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import io.gobridge.mqtt.autoconfigure.MqttObservationAutoConfiguration;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.CatchAllObservationHandler;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.publish.MqttRequestException;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.Compressed;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.event.MqttDeadLetteredEvent;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.acks.AcknowledgmentCallback;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.config.EnableIntegrationManagement;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.context.IntegrationFlowContext;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.MessageHandlingException;
import org.springframework.messaging.converter.StringMessageConverter;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.messaging.support.MessageBuilder;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Flows that begin with a route and end with the template, on HiveMQ CE.
 */
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@SuppressWarnings("removal")
class MqttFlowTests {

	private static HiveMqBroker broker;

	private static TestClient peer;

	private static int clients;

	@TempDir
	@Nullable Path store;

	private final List<Message<?>> arrived = new CopyOnWriteArrayList<>();

	private final List<MqttDeadLetteredEvent> deadLetters = new CopyOnWriteArrayList<>();

	private @Nullable ConfigurableApplicationContext context;

	@BeforeAll
	static void start() {
		broker = HiveMqBroker.builder().inMemory().start();
		peer = TestClient.connect(broker.port());
		peer.subscribe("out/#", 1);
	}

	@AfterAll
	static void stop() {
		peer.close();
		broker.close();
	}

	private void run(IntegrationFlow flow, Check check) {
		run(TestApplication.runner(), flow, check);
	}

	private void run(ApplicationContextRunner runner, IntegrationFlow flow, Check check) {
		runner
			.withConfiguration(
					AutoConfigurations.of(JacksonAutoConfiguration.class, MqttObservationAutoConfiguration.class))
			.withPropertyValues("gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.client-id=flow-" + ++clients,
					"gobridge.mqtt.store.path=" + this.store, "gobridge.mqtt.route.retry.initial-interval=1ms",
					"gobridge.mqtt.reconnect.initial-delay=20ms", "gobridge.mqtt.shutdown.drain-timeout=100ms")
			.withUserConfiguration(Integration.class)
			.withBean("flow", IntegrationFlow.class, () -> flow)
			.withBean("deadLetters", DeadLetterListener.class, () -> new DeadLetterListener(this.deadLetters))
			.run((context) -> {
				assertThat(context).hasNotFailed();
				awaitActive(context);
				check.on(context);
			});
	}

	/** Longer than usual: each test starts an application. */
	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(30));
	}

	private static MqttRouteSnapshot route(ApplicationContext context) {
		return context.getBean(MqttRouteRegistry.class).routes().get(0);
	}

	private MessageHandler arriving() {
		return this.arrived::add;
	}

	private static String text(Message<?> message) {
		return new String((byte[]) message.getPayload(), StandardCharsets.UTF_8);
	}

	private static AcknowledgmentCallback acknowledgment(Message<?> message) {
		return Objects.requireNonNull(message.getHeaders()
			.get(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK, AcknowledgmentCallback.class));
	}

	@Test
	@Tag("smoke")
	void aFlowTransformsAndPublishes() {
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/1/#").id("in").payloadType(String.class))
			.<String, String>transform(String::toUpperCase)
			.handle(Mqtt.outbound("out/1"))
			.get();
		run(flow, (context) -> {
			assertThat(route(context).id()).isEqualTo("in");
			peer.publish("flow/1/a", 1, "hello");
			await().until(() -> peer.messages().stream().anyMatch((message) -> message.payload().equals("HELLO")));
			await().until(() -> route(context).handled() == 1);
		});
	}

	@Test
	void aFlowAsksAndGoesOnWithTheReply() {
		IntegrationFlow flow = IntegrationFlow.from("questions")
			.handle(Mqtt.outboundGateway("flow/13/first").responseType(String.class))
			.<String, String>transform((reply) -> "got " + reply)
			.handle(Mqtt.outboundGateway().topicExpression("'flow/13/second'").responseType(String.class).async(true))
			.handle(arriving())
			.get();
		run(TestApplication.runner().withBean(Answers.class), flow, (context) -> {
			// What it answers itself is another request than those that it makes.
			context.getBean("questions", MessageChannel.class)
				.send(MessageBuilder.withPayload("hello")
					.setHeader(MqttHeaders.RESPONSE_TOPIC, "out/13")
					.setHeader(MqttHeaders.CORRELATION_DATA, new byte[] { 7 })
					.build());
			await().until(() -> this.arrived.size() == 1);
			assertThat(this.arrived.get(0).getPayload()).isEqualTo("2: got 1: hello");
			assertThat(this.arrived.get(0).getHeaders()).containsEntry(MqttHeaders.RESPONSE_TOPIC, "out/13")
				.containsEntry(MqttHeaders.CORRELATION_DATA, new byte[] { 7 });
		});
	}

	@Test
	void aRequestThatFailsIsAFailureOfTheFlow() {
		IntegrationFlow flow = IntegrationFlow.from("questions")
			.handle(Mqtt.outboundGateway("flow/14")
				.options(PublishOptions.builder().timeout(Duration.ofMillis(50)).build()))
			.handle(arriving())
			.get();
		run(flow, (context) -> {
			assertThatExceptionOfType(MessageHandlingException.class)
				.isThrownBy(
						() -> context.getBean("questions", MessageChannel.class).send(new GenericMessage<>("hello")))
				.withCauseInstanceOf(MqttRequestException.class);
			assertThat(this.arrived).isEmpty();
		});
	}

	@Test
	void messagesHaveTheHeadersOfSpringIntegration() {
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/2/#").qos(2)).handle(arriving()).get();
		run(flow, (context) -> {
			peer.publish("flow/2/a", 2, "hello".getBytes(StandardCharsets.UTF_8),
					(publish) -> publish.contentType("text/plain")
						.responseTopic("answers")
						.correlationData(new byte[] { 7 })
						.messageExpiryInterval(100)
						.userProperties(Mqtt5UserProperties.builder()
							.add("site", "north")
							.add("tag", "1")
							.add("tag", "2")
							.add("errorChannel", "evil")
							.add("sequenceSize", "evil")
							.add("acknowledgmentCallback", "evil")
							.add("traceparent", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")
							.build()));
			await().until(() -> this.arrived.size() == 1);
			Message<?> message = this.arrived.get(0);
			assertThat(text(message)).isEqualTo("hello");
			assertThat(message.getHeaders()).containsEntry(MqttHeaders.RECEIVED_TOPIC, "flow/2/a")
				.containsEntry(MqttHeaders.RECEIVED_QOS, 2)
				.containsEntry(MqttHeaders.RECEIVED_RETAINED, false)
				.containsEntry(MqttHeaders.DUPLICATE, false)
				.containsEntry("contentType", "text/plain")
				.containsEntry(MqttHeaders.RESPONSE_TOPIC, "answers")
				.containsEntry(MqttHeaders.CORRELATION_DATA, new byte[] { 7 })
				.containsEntry(MqttHeaders.MESSAGE_EXPIRY_INTERVAL, 100L)
				.containsEntry("site", "north")
				.containsEntry("tag", List.of("1", "2"))
				.doesNotContainKeys("errorChannel", "sequenceSize", "traceparent");
			assertThat(acknowledgment(message).isAutoAck()).isTrue();
		});
	}

	@Test
	void aMessageIsAcknowledgedWhenTheFlowHasReturned() {
		CountDownLatch entered = new CountDownLatch(1);
		CountDownLatch leave = new CountDownLatch(1);
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/3")).handle((MessageHandler) (message) -> {
			this.arrived.add(message);
			entered.countDown();
			awaitLatch(leave);
		}).get();
		run(TestApplication.runner().withPropertyValues("gobridge.mqtt.preset=none"), flow, (context) -> {
			peer.publish("flow/3", 1, "hello");
			awaitLatch(entered);
			context.getBean(MqttSession.class).reconnect().get(60, TimeUnit.SECONDS);
			leave.countDown();
			await().until(() -> this.arrived.size() == 2);
			assertThat(this.arrived).extracting(MqttFlowTests::text).containsExactly("hello", "hello");
			assertThat(this.arrived.get(1).getHeaders()).containsEntry(MqttHeaders.DUPLICATE, true);
			await().until(() -> route(context).handled() >= 1);
			context.getBean(MqttSession.class).reconnect().get(60, TimeUnit.SECONDS);
			awaitActive(context);
			peer.publish("flow/3", 1, "marker");
			await().until(() -> this.arrived.size() >= 3);
			assertThat(this.arrived).extracting(MqttFlowTests::text).containsExactly("hello", "hello", "marker");
		});
	}

	@Test
	void aFlowOnAnotherThreadSettlesLaterWithAckModeManual() {
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/4").ackMode(AckMode.MANUAL))
			.channel((channels) -> channels.queue("handedOver", 10))
			.handle(arriving(), (endpoint) -> endpoint.poller((pollers) -> pollers.fixedDelay(1)))
			.get();
		run(TestApplication.runner().withPropertyValues("gobridge.mqtt.preset=none"), flow, (context) -> {
			MqttSession session = context.getBean(MqttSession.class);
			peer.publish("flow/4", 1, "hello");
			await().until(() -> this.arrived.size() == 1);
			assertThat(acknowledgment(this.arrived.get(0)).isAutoAck()).isFalse();
			session.reconnect().get(60, TimeUnit.SECONDS);
			await().until(() -> this.arrived.size() == 2);
			// Of the connection that has ended: stale, and nothing else.
			acknowledgment(this.arrived.get(0)).acknowledge();
			session.reconnect().get(60, TimeUnit.SECONDS);
			await().until(() -> this.arrived.size() == 3);
			AcknowledgmentCallback last = acknowledgment(this.arrived.get(2));
			last.acknowledge(AcknowledgmentCallback.Status.ACCEPT);
			assertThat(last.isAcknowledged()).isTrue();
			peer.publish("flow/4", 1, "next");
			await().until(() -> this.arrived.size() == 4);
			session.reconnect().get(60, TimeUnit.SECONDS);
			await().until(() -> this.arrived.size() == 5);
			assertThat(this.arrived).extracting(MqttFlowTests::text)
				.containsExactly("hello", "hello", "hello", "next", "next");
		});
	}

	@Test
	void aFlowOnAnotherThreadSettlesTooLateWithAckModeAutoAndThatIsSaidOnce(CapturedOutput output) {
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/12").id("handsOver"))
			.channel((channels) -> channels.queue("handedOver", 10))
			.handle(arriving(), (endpoint) -> endpoint.poller((pollers) -> pollers.fixedDelay(1)))
			.get();
		run(flow, (context) -> {
			peer.publish("flow/12", 1, "one");
			peer.publish("flow/12", 1, "two");
			await().until(() -> this.arrived.size() == 2 && route(context).handled() == 2);
			acknowledgment(this.arrived.get(0)).acknowledge(AcknowledgmentCallback.Status.REJECT);
			acknowledgment(this.arrived.get(1)).acknowledge(AcknowledgmentCallback.Status.REJECT);
			await().until(() -> output.toString().contains("'handsOver': the flow settles a message (REJECT)"));
			assertThat(output.toString().split("the flow settles a message")).hasSize(2);
			assertThat(this.deadLetters).isEmpty();
		});
	}

	@Test
	void rejectIsADeadLetterAndRequeueComesAgain() {
		AtomicInteger requeued = new AtomicInteger();
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/5").id("settling"))
			.handle((MessageHandler) (message) -> {
				this.arrived.add(message);
				if (text(message).equals("bad")) {
					acknowledgment(message).acknowledge(AcknowledgmentCallback.Status.REJECT);
				}
				else if (requeued.getAndIncrement() == 0) {
					acknowledgment(message).acknowledge(AcknowledgmentCallback.Status.REQUEUE);
				}
			})
			.get();
		run(flow, (context) -> {
			peer.publish("flow/5", 1, "bad");
			await().until(() -> this.deadLetters.size() == 1);
			assertThat(this.deadLetters.get(0).route()).isEqualTo("settling");
			assertThat(this.deadLetters.get(0).topic()).isEqualTo("flow/5");
			peer.publish("flow/5", 1, "again");
			await().until(() -> this.arrived.size() == 3);
			assertThat(this.arrived).extracting(MqttFlowTests::text).containsExactly("bad", "again", "again");
			assertThat(this.deadLetters).hasSize(1);
		});
	}

	@Test
	void aFlowThatFailsIsRetriedAndThenADeadLetterAndNoPayloadIsLogged(CapturedOutput output) {
		AtomicInteger attempts = new AtomicInteger();
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/6").payloadType(String.class))
			.handle((MessageHandler) (message) -> {
				attempts.incrementAndGet();
				throw new IllegalStateException("broken");
			})
			.get();
		run(flow, (context) -> {
			peer.publish("flow/6", 1, "secret-payload");
			await().until(() -> this.deadLetters.size() == 1);
			assertThat(attempts).hasValue(4);
			assertThat(output).contains("IllegalStateException: broken").doesNotContain("secret-payload");
		});
	}

	@Test
	void whatCannotBeConvertedIsNotRetried() {
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/7").payloadType(Integer.class))
			.handle(arriving())
			.get();
		run(flow, (context) -> {
			peer.publish("flow/7", 1, "no number");
			await().until(() -> this.deadLetters.size() == 1);
			assertThat(this.deadLetters.get(0).code()).isEqualTo("CONVERSION_FAILED");
			peer.publish("flow/7", 1, "17");
			await().until(() -> this.arrived.size() == 1);
			assertThat(this.arrived.get(0).getPayload()).isEqualTo(17);
		});
	}

	@Test
	void aConverterGetsTheInflatedPayloadAndTheContentTypeOfTheRoute() {
		String contentType = "text/plain;charset=GBK";
		IntegrationFlow flow = IntegrationFlow
			.from(Mqtt.inboundRoute("flow/gzip")
				.contentEncoding("gzip")
				.contentType(contentType)
				.payloadType(String.class)
				.messageConverter(new StringMessageConverter()))
			.handle(arriving())
			.get();
		run(flow, (context) -> {
			peer.publishAsync("flow/gzip", 1, Compressed.gzip("客厅".getBytes(Charset.forName("GBK")), 1),
					(properties) -> {
					});
			await().until(() -> this.arrived.size() == 1);
			assertThat(this.arrived.get(0).getPayload()).isEqualTo("客厅");
			assertThat(this.arrived.get(0).getHeaders()).containsEntry("contentType", contentType);
		});
	}

	@Test
	void anErrorChannelHandlesWhatTheFlowThrows() {
		AtomicBoolean errorFlowFails = new AtomicBoolean();
		List<Object> errors = new CopyOnWriteArrayList<>();
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/8").errorChannel("failures"))
			.handle((MessageHandler) (message) -> {
				throw new IllegalStateException("broken");
			})
			.get();
		IntegrationFlow failures = IntegrationFlow.from("failures").handle((MessageHandler) (message) -> {
			errors.add(message.getPayload());
			if (errorFlowFails.get()) {
				throw new IllegalStateException("broken too");
			}
		}).get();
		run(TestApplication.runner().withBean("failuresFlow", IntegrationFlow.class, () -> failures), flow,
				(context) -> {
					peer.publish("flow/8", 1, "one");
					await().until(() -> route(context).handled() == 1);
					assertThat(errors).hasSize(1);
					assertThat(this.deadLetters).isEmpty();
					errorFlowFails.set(true);
					peer.publish("flow/8", 1, "two");
					await().until(() -> this.deadLetters.size() == 1);
				});
	}

	@Test
	void aStoppedProducerIsAPausedRoute() {
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/9").id("paused").autoStartup(false))
			.handle(arriving())
			.get();
		run(flow, (context) -> {
			MqttRouteMessageProducer producer = context.getBean("paused", MqttRouteMessageProducer.class);
			assertThat(route(context).state()).isEqualTo(RouteState.PAUSED);
			peer.publish("flow/9", 1, "one");
			producer.start();
			await().until(() -> this.arrived.size() == 1);
			producer.stop();
			assertThat(route(context).state()).isEqualTo(RouteState.PAUSED);
			peer.publish("flow/9", 1, "two");
			context.getBean(MqttSession.class).reconnect().get(60, TimeUnit.SECONDS);
			awaitActive(context);
			assertThat(this.arrived).hasSize(1);
			producer.start();
			await().until(() -> this.arrived.size() == 2);
			assertThat(this.arrived).extracting(MqttFlowTests::text).containsExactly("one", "two");
		});
	}

	@Test
	void aFlowThatIsRemovedAtRunTimeTakesItsRouteAlong() {
		run(IntegrationFlow.from("unused").bridge().nullChannel(), (context) -> {
			// Sent when the subscription is made.
			peer.publishRetained("flow/10", 1, "kept");
			IntegrationFlowContext flows = context.getBean(IntegrationFlowContext.class);
			IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/10").id("guest"))
				.handle(arriving())
				.get();
			IntegrationFlowContext.IntegrationFlowRegistration registration = flows.registration(flow)
				.id("guests")
				.register();
			await().until(() -> this.arrived.size() == 1);
			registration.destroy();
			assertThat(context.getBean(MqttRouteRegistry.class).routes()).isEmpty();
		});
	}

	@Test
	void aMessageIsObservedOnce() {
		List<String> observed = new CopyOnWriteArrayList<>();
		ObservationRegistry registry = ObservationRegistry.create();
		registry.observationConfig().observationHandler(new Recording(observed));
		IntegrationFlow flow = IntegrationFlow.from(Mqtt.inboundRoute("flow/11").id("observedRoute"))
			.handle(Mqtt.outbound("out/11").id("observedHandler"))
			.get();
		run(TestApplication.runner()
			.withUserConfiguration(Management.class)
			.withBean(ObservationRegistry.class, () -> registry), flow, (context) -> {
				peer.publish("flow/11", 1, "hello");
				await().until(() -> route(context).handled() == 1);
				// The channel between is what the application asked to see as well.
				assertThat(observed).contains("gobridge.mqtt.receive", "gobridge.mqtt.publish",
						"spring.integration.producer flow.channel#0");
				assertThat(observed).noneMatch((each) -> each.contains("observedRoute"))
					.noneMatch((each) -> each.contains("observedHandler"));
			});
	}

	private static void awaitLatch(CountDownLatch latch) {
		try {
			assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * What is to be seen in a running application.
	 */
	private interface Check {

		void on(ConfigurableApplicationContext context) throws Exception;

	}

	@Configuration(proxyBeanMethods = false)
	@EnableIntegration
	static class Integration {

	}

	@Configuration(proxyBeanMethods = false)
	@EnableIntegrationManagement(observationPatterns = "*")
	static class Management {

	}

	static class Answers {

		@MqttRoute(topic = "flow/13/first")
		String first(String question) {
			return "1: " + question;
		}

		@MqttRoute(topic = "flow/13/second")
		String second(String question) {
			return "2: " + question;
		}

	}

	private record DeadLetterListener(
			List<MqttDeadLetteredEvent> events) implements ApplicationListener<MqttDeadLetteredEvent> {

		@Override
		public void onApplicationEvent(MqttDeadLetteredEvent event) {
			this.events.add(event);
		}

	}

	private record Recording(List<String> names) implements CatchAllObservationHandler {

		@Override
		public void onStop(Observation.Context context) {
			this.names.add(context.getName() + context.getLowCardinalityKeyValues()
				.stream()
				.filter((value) -> value.getKey().equals("spring.integration.name"))
				.map((value) -> " " + value.getValue())
				.findFirst()
				.orElse(""));
		}

	}

}
