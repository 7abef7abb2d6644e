package io.gobridge.mqtt.integration;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.event.MqttDeadLetteredEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.StaticMessageHeaderAccessor;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.PublishSubscribeChannel;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.IntegrationFlowBuilder;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.dsl.context.IntegrationFlowContext;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.MessagingException;
import org.springframework.messaging.SubscribableChannel;
import org.springframework.messaging.support.ErrorMessage;
import org.springframework.messaging.support.MessageBuilder;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

/**
 * A flow with manual settlement that fails on another thread does not stall the session.
 */
@Timeout(120)
@EnabledIfMosquitto
@Tag("slow")
@SuppressWarnings("removal")
class AsyncFlowFailureTests {

	/**
	 * More messages than the Receive Maximum, so that a message that is never settled
	 * would stall the session.
	 */
	private static final int MESSAGES = 300;

	@TempDir
	Path store;

	private final ExecutorService executor = Executors.newFixedThreadPool(2);

	private final Set<String> handled = ConcurrentHashMap.newKeySet();

	private final List<String> deadLetters = new CopyOnWriteArrayList<>();

	@AfterEach
	void stopExecutor() {
		this.executor.shutdownNow();
	}

	@Test
	void aFailureBehindAnExecutorBecomesADeadLetter() {
		run((context) -> route().channel((channels) -> channels.executor(this.executor)).handle(orders()).get());
		assertThat(this.deadLetters).containsExactly("orders/0");
	}

	@Test
	void aFailureBehindAQueueBecomesADeadLetter() {
		run((context) -> route().channel(new QueueChannel())
			.handle(orders(), (endpoint) -> endpoint.poller(Pollers.fixedDelay(1)))
			.get());
		assertThat(this.deadLetters).containsExactly("orders/0");
	}

	@Test
	void aFailureBehindAnAdapterOfTheClientManagerBecomesADeadLetter() {
		run((context) -> IntegrationFlow
			.from(new Mqttv5PahoMessageDrivenChannelAdapter(context.getBean(MqttSessionClientManager.class),
					"orders/#"))
			.channel((channels) -> channels.executor(this.executor))
			.handle(orders())
			.get());
		assertThat(this.deadLetters).containsExactly("orders/0");
	}

	@Test
	void aFailureBehindAnAsynchronousPublishBecomesADeadLetter() {
		DirectChannel published = new DirectChannel();
		published.subscribe(orders());
		run((context) -> route().handle(Mqtt.outbound("out").async(true).successChannel(published)).get());
		assertThat(this.deadLetters).containsExactly("orders/0");
	}

	@Test
	void anErrorFlowThatSettlesHasTheLastWord() {
		run((context) -> {
			context.getBean("errorChannel", SubscribableChannel.class)
				.subscribe((error) -> acknowledge(((MessagingException) error.getPayload()).getFailedMessage()));
			return route().channel((channels) -> channels.executor(this.executor)).handle(orders()).get();
		}, 0);
		assertThat(this.deadLetters).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void anErrorChannelWithAnExecutorRejectsOnlyAfterAllSubscribers(boolean settles) {
		Queue<Runnable> tasks = new ArrayDeque<>();
		DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
		PublishSubscribeChannel errors = new PublishSubscribeChannel(tasks::add);
		errors.setBeanFactory(beans);
		errors.afterPropertiesSet();
		beans.registerSingleton("errorChannel", errors);
		FlowErrorInterceptor.ROUTES.install(beans);
		Acknowledgment delivery = mock();
		Message<?> failed = MessageBuilder.withPayload("order")
			.setHeader(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK,
					new DeliveryAcknowledgment(delivery, "orders", true, new AtomicBoolean()))
			.build();
		errors.subscribe((error) -> this.handled.add("logged"));
		errors.subscribe((error) -> {
			if (settles) {
				acknowledge(failed);
			}
		});
		errors.send(new ErrorMessage(new MessagingException(failed, "bad order")));
		tasks.remove().run();
		verifyNoInteractions(delivery);
		tasks.remove().run();
		verify(delivery, times(settles ? 0 : 1)).reject(anyString());
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void anErrorFlowThatThrowsOnTheLaneLeavesTheRetriesToTheRoute(boolean clientManager) {
		AtomicInteger errors = new AtomicInteger();
		run((context) -> {
			context.getBean("errorChannel", PublishSubscribeChannel.class).setIgnoreFailures(false);
			context.getBean("errorChannel", SubscribableChannel.class).subscribe((error) -> {
				errors.incrementAndGet();
				throw new IllegalStateException("bad error flow");
			});
			MessageProducerSupport adapter = clientManager
					? new Mqttv5PahoMessageDrivenChannelAdapter(context.getBean(MqttSessionClientManager.class),
							"orders/#")
					: Mqtt.inboundRoute("orders/#").routeId("orders").ackMode(AckMode.MANUAL).getObject();
			adapter.setErrorChannelName("errorChannel");
			return IntegrationFlow.from(adapter).handle(orders()).get();
		});
		assertThat(errors).hasValue(4);
	}

	@ParameterizedTest
	@CsvSource({ "true,true", "true,false", "false,true", "false,false" })
	void anErrorFlowThatThrowsBehindAnExecutorRejects(boolean clientManager, boolean onTheLane) {
		AtomicInteger errors = new AtomicInteger();
		run((context) -> {
			context.getBean("errorChannel", PublishSubscribeChannel.class).setIgnoreFailures(false);
			context.getBean("errorChannel", SubscribableChannel.class).subscribe((error) -> {
				errors.incrementAndGet();
				throw new IllegalStateException("bad error flow");
			});
			IntegrationFlowBuilder flow = clientManager
					? IntegrationFlow.from(new Mqttv5PahoMessageDrivenChannelAdapter(
							context.getBean(MqttSessionClientManager.class), "orders/#"))
					: route();
			return flow.channel((channels) -> channels.executor(onTheLane ? Runnable::run : this.executor))
				.handle(orders())
				.get();
		});
		assertThat(this.deadLetters).containsExactly("orders/0");
		assertThat(errors).hasValue(1);
	}

	private static IntegrationFlowBuilder route() {
		return IntegrationFlow.from(Mqtt.inboundRoute("orders/#").id("orders").ackMode(AckMode.MANUAL));
	}

	private MessageHandler orders() {
		return (message) -> {
			String topic = message.getHeaders().get(MqttHeaders.RECEIVED_TOPIC, String.class);
			if (topic.equals("orders/0")) {
				throw new IllegalStateException("bad order");
			}
			this.handled.add(topic);
			acknowledge(message);
		};
	}

	private static void acknowledge(Message<?> message) {
		StaticMessageHeaderAccessor.getAcknowledgment(message).acknowledge();
	}

	private void run(Function<ApplicationContext, IntegrationFlow> flow) {
		run(flow, 1);
	}

	private void run(Function<ApplicationContext, IntegrationFlow> flow, int expectedDeadLetters) {
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient peer = TestClient.connect(broker.port())) {
			TestApplication.runner(MqttIntegrationAutoConfiguration.class)
				.withUserConfiguration(MqttFlowTests.Integration.class)
				.withPropertyValues("gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.client-id=orders",
						"gobridge.mqtt.store.path=" + this.store, "gobridge.mqtt.integration.manual-acks=true",
						"gobridge.mqtt.shutdown.drain-timeout=100ms", "gobridge.mqtt.route.retry.initial-interval=1ms")
				.run((context) -> {
					context.addApplicationListener((event) -> {
						if (event instanceof MqttDeadLetteredEvent deadLetter) {
							this.deadLetters.add(deadLetter.topic());
						}
					});
					MqttSession session = context.getBean(MqttSession.class);
					awaitActive(session);
					context.getBean(IntegrationFlowContext.class).registration(flow.apply(context)).register();
					session.reconcile().get();
					for (int i = 0; i < MESSAGES; i++) {
						peer.publish("orders/" + i, 1, "order");
					}
					await().untilAsserted(() -> assertThat(this.handled.size()).isEqualTo(MESSAGES - 1));
					await().until(() -> this.deadLetters.size() == expectedDeadLetters);
				});
		}
	}

}
