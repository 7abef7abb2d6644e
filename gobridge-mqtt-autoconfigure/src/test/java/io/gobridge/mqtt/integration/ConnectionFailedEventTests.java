package io.gobridge.mqtt.integration;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionDisconnectedEvent;
import org.eclipse.paho.mqttv5.client.MqttClientException;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.channel.NullChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.mqtt.event.MqttConnectionFailedEvent;
import org.springframework.integration.mqtt.event.MqttSubscribedEvent;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that our client manager publishes {@link MqttConnectionFailedEvent} as a
 * connection of Spring Integration itself does.
 */
@Timeout(300)
@EnabledIfMosquitto
@Tag("slow")
@SuppressWarnings("removal")
class ConnectionFailedEventTests {

	private final Listener listener = new Listener();

	@TempDir
	Path store;

	@Test
	void lostConnectionIsReportedOnceLikeOneOfSpringIntegration() {
		try (MosquittoBroker broker = MosquittoBroker.run(); TcpTap tap = TcpTap.to(broker.port())) {
			application(tap.url()).withPropertyValues("gobridge.mqtt.sessions.other.url=" + broker.url())
				.withBean("springs", Mqttv5PahoMessageDrivenChannelAdapter.class, () -> springs(tap.port()))
				.run((context) -> {
					await().until(() -> this.listener.of(MqttSubscribedEvent.class).size() == 1 && connections() == 2);
					MqttSession session = context.getBean(MqttSession.class);
					session.reconnect().join();
					await().until(() -> connections() == 3);
					tap.refuse();
					tap.cutAll();
					await().until(() -> session.snapshot().errors().stream().anyMatch((error) -> error.times() > 1));
					await().until(() -> this.listener.of(MqttConnectionFailedEvent.class).size() >= 2);
					context.getBean("springs", Mqttv5PahoMessageDrivenChannelAdapter.class).stop();
					tap.welcome();
					await().until(() -> connections() == 4);
					session.stop().join();
					await().until(() -> this.listener.of(MqttSessionDisconnectedEvent.class).size() == 3);
					List<MqttConnectionFailedEvent> events = this.listener.of(MqttConnectionFailedEvent.class);
					assertThat(events).extracting(MqttConnectionFailedEvent::getSource)
						.containsOnly(context.getBean("springs"), context.getBean("mqttClientManager"))
						.containsOnlyOnce(context.getBean("mqttClientManager"));
					for (String source : List.of("springs", "mqttClientManager")) {
						assertThat(events).filteredOn((event) -> event.getSource() == context.getBean(source))
							.first()
							.extracting(MqttConnectionFailedEvent::getCause)
							.isInstanceOfSatisfying(MqttException.class, (cause) -> assertThat(cause.getReasonCode())
								.isEqualTo(MqttClientException.REASON_CODE_CONNECTION_LOST));
					}
				});
		}
	}

	@Test
	void outageThatBeginsWithAnUnansweredPublishIsReportedOnce() {
		try (MosquittoBroker broker = MosquittoBroker.run(); TcpTap tap = TcpTap.to(broker.port())) {
			// Shorten the timeout, whose default is ten seconds.
			application(tap.url()).withPropertyValues("gobridge.mqtt.publish.ack-timeout=1s").run((context) -> {
				MqttSession session = context.getBean(MqttSession.class);
				awaitActive(session);
				tap.refuse();
				tap.drop(TcpTap.Direction.TO_CLIENT);
				context.getBean(MqttOperations.class).publish("out", "unanswered");
				await().until(() -> session.snapshot().errors().stream().anyMatch((error) -> error.times() > 1));
				tap.resume();
				tap.welcome();
				await().until(() -> connections() == 2);
				assertThat(this.listener.of(MqttSessionDisconnectedEvent.class).get(0).reason().kind())
					.isEqualTo(Disconnection.Kind.CLOSED);
				assertThat(this.listener.of(MqttConnectionFailedEvent.class)).hasSize(1);
			});
		}
	}

	@Test
	void reconnectIsAnOutageOnlyIfNoAddressAnswers() {
		try (MosquittoBroker broker = MosquittoBroker.run();
				TcpTap first = TcpTap.to(broker.port());
				TcpTap second = TcpTap.to(broker.port())) {
			application(first.url() + "," + second.url()).withPropertyValues("gobridge.mqtt.cluster-id=both")
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					await().until(() -> connections() == 1);
					first.refuse();
					session.reconnect().join();
					await().until(() -> connections() == 2);
					assertThat(this.listener.of(MqttConnectionFailedEvent.class)).isEmpty();
					second.refuse();
					session.reconnect();
					await().until(() -> this.listener.of(MqttConnectionFailedEvent.class).size() == 1);
				});
		}
	}

	private static Mqttv5PahoMessageDrivenChannelAdapter springs(int port) {
		Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(
				"tcp://127.0.0.1:" + port, "springs", "in");
		adapter.setPersistence(new MemoryPersistence());
		adapter.setOutputChannel(new NullChannel());
		return adapter;
	}

	private ApplicationContextRunner application(String url) {
		return TestApplication.runner(MqttIntegrationAutoConfiguration.class)
			.withUserConfiguration(Integration.class)
			.withBean(Listener.class, () -> this.listener)
			.withPropertyValues("spring.application.name=ours", "gobridge.mqtt.url=" + url,
					"gobridge.mqtt.store.path=" + this.store, "gobridge.mqtt.reconnect.initial-delay=20ms",
					"gobridge.mqtt.reconnect.max-delay=100ms");
	}

	private int connections() {
		return this.listener.of(MqttSessionConnectedEvent.class).size();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableIntegration
	static class Integration {

	}

	static class Listener {

		private final List<ApplicationEvent> events = new CopyOnWriteArrayList<>();

		@EventListener
		void happened(ApplicationEvent event) {
			this.events.add(event);
		}

		<T> List<T> of(Class<T> type) {
			return this.events.stream().filter(type::isInstance).map(type::cast).toList();
		}

	}

}
