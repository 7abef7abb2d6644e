package io.gobridge.mqtt.integration;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PayloadFormatIndicator;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttObservationAutoConfiguration;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.CatchAllObservationHandler;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttDeadLetteredEvent;
import io.micrometer.common.KeyValue;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.eclipse.paho.mqttv5.client.IMqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.acks.SimpleAcknowledgment;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.config.EnableIntegrationManagement;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.mqtt.core.ClientManager;
import org.springframework.integration.mqtt.event.MqttMessageDeliveredEvent;
import org.springframework.integration.mqtt.event.MqttMessageSentEvent;
import org.springframework.integration.mqtt.event.MqttSubscribedEvent;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.integration.mqtt.outbound.Mqttv5PahoMessageHandler;
import org.springframework.integration.mqtt.support.MqttHeaderMapper;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.MessageHandlingException;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.PollableChannel;
import org.springframework.messaging.converter.AbstractMessageConverter;
import org.springframework.messaging.support.GenericMessage;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * What an application has written for Spring Integration's own client manager runs over
 * ours. The flows have the shapes of those in the reference manual of Spring Integration;
 * nothing in them knows this project.
 */
@Timeout(300)
@SuppressWarnings("removal")
abstract class ClientManagerContractTests {

	private static int clients;

	@TempDir
	@Nullable Path store;

	private final List<Message<?>> arrived = new CopyOnWriteArrayList<>();

	private final List<ApplicationEvent> events = new CopyOnWriteArrayList<>();

	private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

	/** Returns a broker that keeps its sessions across a restart. */
	abstract TestBroker broker();

	private void run(Class<?> flows, Check check, String... properties) {
		String clientId = "manager-" + getClass().getSimpleName() + ++clients;
		runner(clientId, flows).withPropertyValues(properties).run((context) -> {
			assertThat(context).hasNotFailed();
			awaitActive(context);
			context.getBeansOfType(MeterBinder.class).values().forEach((binder) -> binder.bindTo(this.meters));
			try (TestClient peer = TestClient.connect(broker().port())) {
				check.on(context, peer);
			}
		});
	}

	private ApplicationContextRunner runner(String clientId, Class<?> flows) {
		return TestApplication
			.runner(MqttIntegrationAutoConfiguration.class, MqttMetricsAutoConfiguration.class,
					MqttObservationAutoConfiguration.class)
			.withPropertyValues("gobridge.mqtt.url=" + broker().url(), "gobridge.mqtt.client-id=" + clientId,
					"gobridge.mqtt.preset=none", "gobridge.mqtt.store.path=" + this.store,
					"gobridge.mqtt.route.retry.initial-interval=1ms", "gobridge.mqtt.reconnect.initial-delay=20ms",
					"gobridge.mqtt.reconnect.max-delay=100ms", "gobridge.mqtt.shutdown.drain-timeout=100ms")
			.withBean(SimpleMeterRegistry.class, () -> this.meters)
			.withBean("testHandler", TestHandler.class, () -> new TestHandler(this.arrived))
			.withBean("testListener", TestListener.class, () -> new TestListener(this.events))
			.withUserConfiguration(flows);
	}

	/** Longer than usual: each test starts an application. */
	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(30));
	}

	/** Subscribed to all that the adapters have asked for. */
	private static void awaitSubscribed(ApplicationContext context, int routes) {
		await().until(() -> context.getBean(MqttRouteRegistry.class).routes().size() == routes);
		awaitActive(context);
	}

	private void awaitSubscribed() {
		await().until(() -> this.events.stream().anyMatch(MqttSubscribedEvent.class::isInstance));
	}

	private static void reconnect(ApplicationContext context) throws Exception {
		context.getBean(MqttSession.class).reconnect().get(60, TimeUnit.SECONDS);
		awaitActive(context);
	}

	private static MqttRouteSnapshot route(ApplicationContext context) {
		return context.getBean(MqttRouteRegistry.class).routes().get(0);
	}

	private static String text(Message<?> message) {
		return (message.getPayload() instanceof byte[] bytes) ? new String(bytes, StandardCharsets.UTF_8)
				: message.getPayload().toString();
	}

	private static SimpleAcknowledgment acknowledgment(Message<?> message) {
		return Objects.requireNonNull(message.getHeaders()
			.get(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK, SimpleAcknowledgment.class));
	}

	private double settlements(String result) {
		return this.meters.get("gobridge.mqtt.settlement.results").tag("result", result).functionCounter().count();
	}

	@Test
	void theFlowsOfTheReferenceManualRun() {
		run(ManualFlows.class, (context, peer) -> {
			awaitSubscribed();
			peer.subscribe("siOut", 1);
			peer.publish("siTest", 1, "hello".getBytes(StandardCharsets.UTF_8),
					(publish) -> publish.contentType("text/plain")
						.payloadFormatIndicator(Mqtt5PayloadFormatIndicator.UTF_8));
			Message<?> in = context.getBean("fromMqttChannel", PollableChannel.class).receive(10_000);
			assertThat(in).isNotNull();
			assertThat(in.getPayload()).isEqualTo("hello");
			assertThat(in.getHeaders()).containsEntry(MqttHeaders.RECEIVED_TOPIC, "siTest")
				.containsEntry(MqttHeaders.RECEIVED_QOS, 1)
				.containsEntry(MessageHeaders.CONTENT_TYPE, "text/plain");
			acknowledgment(in).acknowledge();
			await().until(() -> settlements("written") == 1);
			context.getBean("mqttOutFlow.input", MessageChannel.class)
				.send(MessageBuilder.withPayload("foo")
					.setHeader(MqttHeaders.TOPIC, "siOut")
					.setHeader(MqttHeaders.QOS, 1)
					.setHeader("some_user_header", "some header value")
					.setHeader(MessageHeaders.CONTENT_TYPE, "text/plain")
					.build());
			await().until(() -> peer.count() == 1);
			Mqtt5Publish out = peer.messages().get(0).publish();
			assertThat(peer.messages().get(0).payload()).isEqualTo("foo");
			assertThat(out.getContentType()).hasValueSatisfying((type) -> assertThat(type).hasToString("text/plain"));
			assertThat(out.getUserProperties().asList())
				.anySatisfy((property) -> assertThat(property.getName()).hasToString("some_user_header"));
			await().until(() -> this.events.stream().anyMatch(MqttMessageDeliveredEvent.class::isInstance));
			assertThat(this.events).anyMatch(MqttMessageSentEvent.class::isInstance);
		}, "gobridge.mqtt.integration.manual-acks=true");
	}

	@Test
	void severalAdaptersAndAHandlerShareTheSession() {
		run(SharedFlows.class, (context, peer) -> {
			awaitSubscribed(context, 2);
			assertThat(context.getBean(MqttRouteRegistry.class).routes()).extracting(MqttRouteSnapshot::id)
				.containsExactlyInAnyOrder("topic1Adapter", "topic2Adapter");
			peer.publish("topic1", 1, "one");
			context.getBean("outFlow.input", MessageChannel.class)
				.send(MessageBuilder.withPayload("two").setHeader(MqttHeaders.TOPIC, "topic2").build());
			await().until(() -> this.arrived.size() == 2);
			assertThat(this.arrived).extracting(ClientManagerContractTests::text)
				.containsExactlyInAnyOrder("one", "two");
			assertThat(this.arrived).extracting((message) -> message.getHeaders().get("adapter"))
				.containsExactlyInAnyOrder("topic1", "topic2");
		});
	}

	@Test
	void aMessageIsNotAcknowledgedBeforeTheFlowHasReturned() {
		run(OneAdapter.class, (context, peer) -> {
			awaitSubscribed();
			CountDownLatch entered = new CountDownLatch(1);
			CountDownLatch leave = new CountDownLatch(1);
			AtomicInteger calls = new AtomicInteger();
			context.getBean(TestHandler.class).behaviour = (message) -> {
				if (calls.incrementAndGet() == 1) {
					entered.countDown();
					leave.await();
				}
			};
			peer.publish("flow/a", 1, "hello");
			assertThat(entered.await(60, TimeUnit.SECONDS)).isTrue();
			broker().stop();
			await().until(() -> !context.getBean(MqttSessionClientManager.class).isConnected());
			broker().start();
			awaitActive(context);
			leave.countDown();
			await().until(() -> this.arrived.size() == 2);
			assertThat(this.arrived).extracting(ClientManagerContractTests::text).containsExactly("hello", "hello");
			assertThat(this.arrived.get(1).getHeaders()).containsEntry(MqttHeaders.DUPLICATE, true);
			await().until(() -> settlements("written") == 1);
			assertThat(settlements("stale")).isEqualTo(1);
		});
	}

	@Test
	void anAcknowledgementOfAnEndedConnectionIsStale() {
		run(OneAdapter.class, (context, peer) -> {
			awaitSubscribed();
			peer.publish("flow/a", 1, "hello");
			await().until(() -> this.arrived.size() == 1);
			reconnect(context);
			await().until(() -> this.arrived.size() == 2);
			acknowledgment(this.arrived.get(0)).acknowledge();
			await().until(() -> settlements("stale") == 1);
			reconnect(context);
			await().until(() -> this.arrived.size() == 3);
			acknowledgment(this.arrived.get(2)).acknowledge();
			await().until(() -> settlements("written") == 1);
			// A second time, and of a connection that nobody remembers.
			acknowledgment(this.arrived.get(2)).acknowledge();
			acknowledgment(this.arrived.get(0)).acknowledge();
			peer.publish("flow/a", 1, "next");
			await().until(() -> this.arrived.size() == 4);
			assertThat(text(this.arrived.get(3))).isEqualTo("next");
			assertThat(settlements("written")).isEqualTo(1);
			Set<Object> ids = new HashSet<>();
			this.arrived.forEach((message) -> ids.add(message.getHeaders().get(MqttHeaders.ID)));
			assertThat(ids).hasSize(4).doesNotContain(0);
		}, "gobridge.mqtt.integration.manual-acks=true");
	}

	@Test
	void qos0NeedsNoAcknowledgementWhoeverAcknowledges() {
		run(OneAdapter.class, (context, peer) -> {
			awaitSubscribed();
			peer.publish("flow/a", 0, "hello");
			await().until(() -> this.arrived.size() == 1);
			await().until(() -> route(context).handled() == 1);
			acknowledgment(this.arrived.get(0)).acknowledge();
		}, "gobridge.mqtt.integration.manual-acks=true");
	}

	@Test
	void qos0FromTheInboxWaitsForTheFlowToAcknowledge() {
		run(OneAdapter.class, (context, peer) -> {
			awaitSubscribed();
			peer.publish("flow/a", 0, "one");
			peer.publish("flow/a", 0, "two");
			await().until(() -> this.arrived.size() == 2);
			assertThat(route(context).handled()).isZero();
			acknowledgment(this.arrived.get(0)).acknowledge();
			await().until(() -> route(context).handled() == 1);
			acknowledgment(this.arrived.get(1)).acknowledge();
		}, "gobridge.mqtt.integration.manual-acks=true", "gobridge.mqtt.preset=resilient");
	}

	@Test
	void aStoppedAdapterIsAPausedRoute() {
		run(OneAdapter.class, (context, peer) -> {
			awaitSubscribed();
			Mqttv5PahoMessageDrivenChannelAdapter adapter = context
				.getBean(Mqttv5PahoMessageDrivenChannelAdapter.class);
			adapter.stop();
			assertThat(route(context).state()).isEqualTo(RouteState.PAUSED);
			peer.publish("flow/a", 1, "one");
			reconnect(context);
			assertThat(this.arrived).isEmpty();
			adapter.start();
			await().until(() -> this.arrived.size() == 1);
			assertThat(route(context).state()).isEqualTo(RouteState.RUNNING);
			peer.publish("flow/a", 1, "two");
			await().until(() -> this.arrived.size() == 2);
			assertThat(this.arrived).extracting(ClientManagerContractTests::text).containsExactly("one", "two");
		});
	}

	@Test
	void anAdapterThatIsStoppedWithoutAConnectionIsPausedToo() {
		run(OneAdapter.class, (context, peer) -> {
			awaitSubscribed();
			peer.publish("flow/a", 1, "one");
			await().until(() -> this.arrived.size() == 1);
			broker().stop();
			await().until(() -> !context.getBean(MqttSessionClientManager.class).isConnected());
			Mqttv5PahoMessageDrivenChannelAdapter adapter = context
				.getBean(Mqttv5PahoMessageDrivenChannelAdapter.class);
			adapter.stop();
			assertThat(route(context).state()).isEqualTo(RouteState.PAUSED);
			adapter.addTopic("flow/more", 1);
			broker().start();
			awaitActive(context);
			try (TestClient again = TestClient.connect(broker().port())) {
				again.publish("flow/a", 1, "two");
				again.publish("flow/more", 1, "three");
			}
			assertThat(this.arrived).hasSize(1);
			adapter.start();
			// The first one comes again where the broker had stopped before its PUBACK
			// came.
			await().untilAsserted(() -> assertThat(this.arrived).extracting(ClientManagerContractTests::text)
				.contains("one", "two", "three"));
		});
	}

	@Test
	void anAdapterThatIsNotStartedKeepsWhatItWasSubscribedTo() {
		String clientId = "late-" + getClass().getSimpleName();
		runner(clientId, OneAdapter.class).run((context) -> {
			awaitActive(context);
			awaitSubscribed();
		});
		try (TestClient peer = TestClient.connect(broker().port())) {
			peer.publish("flow/a", 1, "kept");
		}
		runner(clientId, LateAdapter.class).withPropertyValues("gobridge.mqtt.router.unmatched-grace=10ms")
			.run((context) -> {
				// It has a message and nobody to give it to.
				await().until(() -> context.getBean(MqttSession.class).state() == SessionState.DEGRADED);
				assertThat(route(context).state()).isEqualTo(RouteState.PAUSED);
				context.getBean(MqttSession.class).reconnect().get(60, TimeUnit.SECONDS);
				assertThat(this.arrived).isEmpty();
				context.getBean(Mqttv5PahoMessageDrivenChannelAdapter.class).start();
				await().until(() -> this.arrived.size() == 1);
				assertThat(text(this.arrived.get(0))).isEqualTo("kept");
			});
	}

	@Test
	void topicsComeAndGo() {
		run(OneAdapter.class, (context, peer) -> {
			awaitSubscribed();
			Mqttv5PahoMessageDrivenChannelAdapter adapter = context
				.getBean(Mqttv5PahoMessageDrivenChannelAdapter.class);
			adapter.addTopic("flow/b", 2);
			peer.publish("flow/b", 2, "one");
			await().until(() -> this.arrived.size() == 1);
			reconnect(context);
			adapter.removeTopic("flow/b");
			assertThat(context.getBean(MqttRouteRegistry.class).routes()).extracting(MqttRouteSnapshot::filters)
				.containsExactly(List.of("flow/a", "flow/+/c"));
			adapter.removeTopic("flow/a");
			assertThat(context.getBean(MqttRouteRegistry.class).routes()).extracting(MqttRouteSnapshot::filters)
				.containsExactly(List.of("flow/+/c"));
			awaitActive(context);
			peer.publish("flow/a", 1, "nobody");
			peer.publish("flow/b", 1, "nobody");
			peer.publish("flow/x/c", 1, "two");
			await().until(() -> this.arrived.size() == 2);
			assertThat(this.arrived).extracting(ClientManagerContractTests::text).containsExactly("one", "two");
		});
	}

	/** For a broker that keeps sending while acknowledgements are held back. */
	void removeATopicUnderTraffic(boolean inbox) {
		try (TcpTap tap = TcpTap.to(broker().port())) {
			run(OneAdapter.class, (context, peer) -> {
				awaitSubscribed();
				MqttRouteRegistry registry = context.getBean(MqttRouteRegistry.class);
				// Its message shows that those before it have reached the session.
				CountDownLatch behind = new CountDownLatch(1);
				registry
					.register(MqttRouteDefinition.builder("behind")
						.topic("behind")
						.handler((delivery) -> behind.countDown())
						.build())
					.join();
				CountDownLatch removed = new CountDownLatch(1);
				context.getBean(TestHandler.class).behaviour = (message) -> {
					if (text(message).equals("busy")) {
						removed.await();
					}
				};
				peer.publish("flow/x/c", 1, "busy");
				await().until(() -> this.arrived.size() == 1);
				int sent = tap.packets(TcpTap.Direction.TO_CLIENT).size();
				tap.hold(TcpTap.Direction.TO_BROKER);
				CompletableFuture<Void> removal = CompletableFuture
					.runAsync(() -> context.getBean(Mqttv5PahoMessageDrivenChannelAdapter.class).removeTopic("flow/a"));
				await()
					.until(() -> registry.routes().stream().noneMatch((route) -> route.filters().contains("flow/a")));
				peer.publish("flow/x/c", 1, "kept");
				peer.publish("flow/a", 1, "on its way");
				await().until(() -> tap.packets(TcpTap.Direction.TO_CLIENT).size() >= sent + 2);
				tap.release(TcpTap.Direction.TO_BROKER);
				peer.publish("flow/x/c", 1, "later");
				peer.publish("behind", 1, "");
				behind.await();
				removed.countDown();
				removal.join();
				CountDownLatch taken = new CountDownLatch(1);
				registry
					.register(MqttRouteDefinition.builder("heir")
						.topic("flow/a")
						.handler((delivery) -> taken.countDown())
						.build())
					.join();
				peer.publish("flow/a", 1, "for the heir");
				taken.await();
				peer.publish("flow/x/c", 1, "last");
				await().until(() -> this.arrived.stream().anyMatch((message) -> text(message).equals("last")));
				assertThat(this.arrived).extracting(ClientManagerContractTests::text)
					.containsExactly("busy", "kept", "on its way", "later", "last");
			}, "gobridge.mqtt.url=" + tap.url(), "gobridge.mqtt.inbox.enabled=" + inbox);
		}
	}

	@Test
	void removingATopicKeepsTheInboxBacklogOfTheOthers() {
		run(OneAdapter.class, (context, peer) -> {
			awaitSubscribed();
			CountDownLatch removed = new CountDownLatch(1);
			context.getBean(TestHandler.class).behaviour = (message) -> removed.await();
			String id = route(context).id();
			List<String> backlog = IntStream.range(0, 50).mapToObj(Integer::toString).toList();
			backlog.forEach((payload) -> peer.publish("flow/x/c", 1, payload));
			// This message comes behind the backlog, which is in the inbox by then.
			CountDownLatch behind = new CountDownLatch(1);
			context.getBean(MqttRouteRegistry.class)
				.register(MqttRouteDefinition.builder("behind")
					.topic("behind")
					.handler((delivery) -> behind.countDown())
					.build())
				.join();
			peer.publish("behind", 1, "");
			behind.await();
			CompletableFuture<Void> removal = CompletableFuture
				.runAsync(() -> context.getBean(Mqttv5PahoMessageDrivenChannelAdapter.class).removeTopic("flow/a"));
			await().until(() -> context.getBean(MqttRouteRegistry.class)
				.routes()
				.stream()
				.noneMatch((route) -> route.filters().contains("flow/a")));
			removed.countDown();
			removal.join();
			peer.publish("flow/x/c", 1, "last");
			await().untilAsserted(() -> assertThat(this.arrived).extracting(ClientManagerContractTests::text)
				.containsExactlyElementsOf(Stream.concat(backlog.stream(), Stream.of("last")).toList()));
			assertThat(context.getBean(MqttRouteRegistry.class).routes()).extracting(MqttRouteSnapshot::id)
				.containsExactlyInAnyOrder(id, "behind");
		}, "gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.session.receive-maximum=5");
	}

	@Test
	void aFlowThatFailsMakesADeadLetterAndTheNextMessageComes() {
		run(OneAdapter.class, (context, peer) -> {
			awaitSubscribed();
			context.getBean(TestHandler.class).behaviour = (message) -> {
				if (text(message).equals("poison")) {
					throw new IllegalStateException("broken");
				}
			};
			peer.publish("flow/a", 1, "poison");
			peer.publish("flow/a", 1, "fine");
			await().until(() -> this.arrived.stream().anyMatch((message) -> text(message).equals("fine")));
			assertThat(this.arrived).filteredOn((message) -> text(message).equals("poison")).hasSize(4);
			await().until(() -> this.events.stream().anyMatch(MqttDeadLetteredEvent.class::isInstance));
			assertThat(context.getBean(MqttSession.class).snapshot().epoch()).isEqualTo(1);
		});
	}

	@Test
	void anErrorChannelTakesWhatAFlowThrows() {
		run(WithErrorChannel.class, (context, peer) -> {
			awaitSubscribed();
			context.getBean(TestHandler.class).behaviour = (message) -> {
				throw new IllegalStateException("broken");
			};
			peer.publish("flow/a", 1, "hello");
			assertThat(context.getBean("failures", PollableChannel.class).receive(10_000)).isNotNull();
			await().until(() -> route(context).handled() == 1);
			assertThat(this.events).noneMatch(MqttDeadLetteredEvent.class::isInstance);
		});
	}

	@Test
	void whatIsPublishedWithoutAConnectionIsSentWithTheNext() {
		run(SharedFlows.class, (context, peer) -> {
			// The session is active before the adapters are, and the broker must know
			// both.
			await().until(() -> this.events.stream().filter(MqttSubscribedEvent.class::isInstance).count() == 2);
			broker().stop();
			await().until(() -> !context.getBean(MqttSessionClientManager.class).isConnected());
			Mqttv5PahoMessageHandler handler = context.getBean(Mqttv5PahoMessageHandler.class);
			handler.setAsync(true);
			for (int i = 0; i < 3; i++) {
				handler.handleMessage(MessageBuilder.withPayload("" + i)
					.setHeader(MqttHeaders.TOPIC, "topic2")
					.setHeader(MqttHeaders.QOS, 1)
					.build());
			}
			broker().start();
			await().until(() -> this.arrived.size() == 3);
			assertThat(this.arrived).extracting(ClientManagerContractTests::text).containsExactly("0", "1", "2");
		});
	}

	@Test
	void theClientIsThereBeforeTheSessionIs() {
		run(EarlyClient.class, (context, peer) -> {
			EarlyClient early = context.getBean(EarlyClient.class);
			assertThat(early.client).isNotNull();
			assertThat(early.connected).isFalse();
			ClientManager<IMqttAsyncClient, MqttConnectionOptions> manager = manager(context);
			assertThat(manager.isConnected()).isTrue();
			assertThat(manager.getClient()).isSameAs(early.client);
			MqttConnectionOptions options = manager.getConnectionInfo();
			assertThat(options.getServerURIs()).containsExactly(broker().url().replace("mqtt:", "tcp:"));
			assertThat(options.isCleanStart()).isFalse();
			assertThat(options.getSessionExpiryInterval()).isEqualTo(604_800);
			assertThat(options.getReceiveMaximum()).isEqualTo(192);
			assertThat(manager.getUrl()).isEqualTo(broker().url());
			assertThat(manager.getClientId()).startsWith("manager-");
		});
	}

	@SuppressWarnings("unchecked")
	private static ClientManager<IMqttAsyncClient, MqttConnectionOptions> manager(ApplicationContext context) {
		return context.getBean("mqttClientManager", ClientManager.class);
	}

	@Test
	void whatTheFacadeCannotDoIsRefusedByName() {
		run(SharedFlows.class, (context, peer) -> {
			awaitSubscribed(context, 2);
			IMqttAsyncClient client = Objects.requireNonNull(manager(context).getClient());
			assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(client::disconnect)
				.withMessageContaining("disconnect()");
			assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(() -> client.close(true))
				.withMessageContaining("close(boolean)");
			assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(() -> client.setManualAcks(true))
				.withMessageContaining("setManualAcks(boolean)");
			assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(() -> client.subscribe("a", 1))
				.withMessageContaining("subscribe(String, int)");
			assertThatExceptionOfType(MqttException.class).isThrownBy(() -> client.connect(new MqttConnectionOptions()))
				.withMessageContaining("connects by itself");
			assertThatExceptionOfType(UnsupportedOperationException.class)
				.isThrownBy(() -> manager(context).addDefaultMessageHandler((topic, message) -> {
				}))
				.withMessageContaining("default message handler");
			assertThat(client).hasToString("client of the session 'default'").isEqualTo(client);
			assertThat(client.hashCode()).isEqualTo(client.hashCode());
			Mqttv5PahoMessageHandler handler = context.getBean(Mqttv5PahoMessageHandler.class);
			assertThatExceptionOfType(MessageHandlingException.class)
				.isThrownBy(() -> handler
					.handleMessage(MessageBuilder.withPayload("x").setHeader(MqttHeaders.TOPIC, "a/#").build()))
				.withRootCauseInstanceOf(MqttPublishException.class)
				.withStackTraceContaining("wildcard '#'");
			assertThatExceptionOfType(MqttException.class)
				.isThrownBy(() -> client.subscribe(new MqttSubscription("a/#/b"), (topic, message) -> {
				}))
				.withMessageContaining("a/#/b");
		});
	}

	@Test
	void aListenerOfTheApplicationGetsWhatItSubscribesTo() {
		run(SharedFlows.class, (context, peer) -> {
			awaitSubscribed(context, 2);
			IMqttAsyncClient client = Objects.requireNonNull(manager(context).getClient());
			List<String> topics = new CopyOnWriteArrayList<>();
			client.subscribe(new MqttSubscription("own/+", 1), (topic, message) -> topics.add(topic))
				.waitForCompletion(10_000);
			peer.publish("own/a", 1, "hello");
			await().until(() -> topics.equals(List.of("own/a")));
			client.unsubscribe("own/+").waitForCompletion(10_000);
			assertThat(context.getBean(MqttRouteRegistry.class).routes()).hasSize(2);
		});
	}

	@Test
	void aMessageIsObservedOnceAndItsTraceIsContinuedOnce() {
		run(Observed.class, (context, peer) -> {
			awaitSubscribed();
			peer.publish("flow/a", 1, "hello".getBytes(StandardCharsets.UTF_8),
					(publish) -> publish.userProperties(Mqtt5UserProperties.builder()
						.add("traceparent", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")
						.add("site", "north")
						.build()));
			List<String> observed = context.getBean(Recording.class).names;
			await().until(() -> observed.contains("gobridge.mqtt.receive"));
			assertThat(observed).contains("adapterFlow.channel#0").doesNotContain("adapter");
			assertThat(this.arrived.get(0).getHeaders()).containsEntry("site", "north")
				.doesNotContainKey("traceparent");
		});
	}

	/**
	 * What is to be seen in a running application.
	 */
	private interface Check {

		void on(ConfigurableApplicationContext context, TestClient peer) throws Exception;

	}

	/**
	 * The end of a flow.
	 */
	static final class TestHandler implements MessageHandler {

		private final List<Message<?>> arrived;

		private volatile Behaviour behaviour = (message) -> {
		};

		TestHandler(List<Message<?>> arrived) {
			this.arrived = arrived;
		}

		@Override
		public void handleMessage(Message<?> message) {
			this.arrived.add(message);
			try {
				this.behaviour.handle(message);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}

		private interface Behaviour {

			void handle(Message<?> message) throws InterruptedException;

		}

	}

	private record TestListener(List<ApplicationEvent> events) implements ApplicationListener<ApplicationEvent> {

		@Override
		public void onApplicationEvent(ApplicationEvent event) {
			this.events.add(event);
		}

	}

	/**
	 * As in the reference manual, for MQTT 5.
	 */
	@Configuration(proxyBeanMethods = false)
	@EnableIntegration
	static class ManualFlows {

		@Bean
		IntegrationFlow mqttInFlow(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager) {
			Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(clientManager,
					"siTest");
			adapter.setPayloadType(String.class);
			adapter.setMessageConverter(new TextConverter());
			return IntegrationFlow.from(adapter).channel((channels) -> channels.queue("fromMqttChannel")).get();
		}

		@Bean
		IntegrationFlow mqttOutFlow(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager) {
			Mqttv5PahoMessageHandler handler = new Mqttv5PahoMessageHandler(clientManager);
			MqttHeaderMapper mapper = new MqttHeaderMapper();
			mapper.setOutboundHeaderNames("some_user_header", MessageHeaders.CONTENT_TYPE);
			handler.setHeaderMapper(mapper);
			handler.setAsync(true);
			handler.setAsyncEvents(true);
			handler.setConverter(new TextConverter());
			return (flow) -> flow.handle(handler);
		}

	}

	/**
	 * Text to bytes and back.
	 */
	static final class TextConverter extends AbstractMessageConverter {

		@Override
		protected boolean supports(Class<?> type) {
			return true;
		}

		@Override
		protected Object convertFromInternal(Message<?> message, Class<?> target, @Nullable Object hint) {
			return (target == String.class) ? text(message)
					: message.getPayload().toString().getBytes(StandardCharsets.UTF_8);
		}

		@Override
		protected Object convertToInternal(Object payload, @Nullable MessageHeaders headers, @Nullable Object hint) {
			return text(new GenericMessage<>(payload));
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableIntegration
	static class SharedFlows {

		@Bean
		IntegrationFlow topic1Flow(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager,
				TestHandler handler) {
			return flow(clientManager, "topic1", handler);
		}

		@Bean
		IntegrationFlow topic2Flow(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager,
				TestHandler handler) {
			return flow(clientManager, "topic2", handler);
		}

		private static IntegrationFlow flow(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager,
				String topic, TestHandler handler) {
			Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(clientManager,
					topic);
			adapter.setBeanName(topic + "Adapter");
			return IntegrationFlow.from(adapter)
				.enrichHeaders((headers) -> headers.header("adapter", topic))
				.handle(handler)
				.get();
		}

		@Bean
		IntegrationFlow outFlow(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager) {
			return (flow) -> flow.handle(new Mqttv5PahoMessageHandler(clientManager));
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableIntegration
	static class OneAdapter {

		@Bean
		IntegrationFlow adapterFlow(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager,
				TestHandler handler) {
			Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(clientManager,
					"flow/a", "flow/+/c");
			configure(adapter);
			return IntegrationFlow.from(adapter).handle(handler).get();
		}

		void configure(Mqttv5PahoMessageDrivenChannelAdapter adapter) {
		}

	}

	static class LateAdapter extends OneAdapter {

		@Override
		void configure(Mqttv5PahoMessageDrivenChannelAdapter adapter) {
			adapter.setAutoStartup(false);
		}

	}

	static class WithErrorChannel extends OneAdapter {

		@Override
		void configure(Mqttv5PahoMessageDrivenChannelAdapter adapter) {
			adapter.setErrorChannelName("failures");
		}

		@Bean
		QueueChannel failures() {
			return new QueueChannel();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableIntegrationManagement(observationPatterns = "*")
	static class Observed extends OneAdapter {

		@Override
		void configure(Mqttv5PahoMessageDrivenChannelAdapter adapter) {
			adapter.setBeanName("adapter");
			// Spring Integration 7.2 maps no user property by default.
			MqttHeaderMapper mapper = new MqttHeaderMapper();
			mapper.setInboundHeaderNames("*");
			adapter.setHeaderMapper(mapper);
		}

		@Bean
		Recording recording() {
			return new Recording(new CopyOnWriteArrayList<>());
		}

		@Bean
		ObservationRegistry observationRegistry(Recording recording) {
			ObservationRegistry registry = ObservationRegistry.create();
			registry.observationConfig().observationHandler(recording);
			return registry;
		}

	}

	/**
	 * Notes the names of observations, those of Spring Integration by their components.
	 */
	record Recording(List<String> names) implements CatchAllObservationHandler {

		@Override
		public void onStop(Observation.Context context) {
			KeyValue component = context.getLowCardinalityKeyValue("spring.integration.name");
			this.names.add((component != null) ? component.getValue() : String.valueOf(context.getName()));
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class EarlyClient {

		private final IMqttAsyncClient client;

		private final boolean connected;

		EarlyClient(ClientManager<IMqttAsyncClient, MqttConnectionOptions> clientManager) {
			this.client = Objects.requireNonNull(clientManager.getClient());
			this.connected = clientManager.isConnected();
		}

	}

}
