package io.gobridge.mqtt.integration;

import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A publish does not overtake a subscription that was requested before it.
 */
@Timeout(120)
@Tag("slow")
@SuppressWarnings("removal")
class SubscribeBeforePublishTests {

	@TempDir
	Path store;

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run();

	private ApplicationContextRunner application() {
		return TestApplication.runner(MqttIntegrationAutoConfiguration.class)
			.withUserConfiguration(Adapter.class)
			.withPropertyValues("gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.client-id=ordered",
					"gobridge.mqtt.store.path=" + this.store, "gobridge.mqtt.reconnect.initial-delay=10ms",
					"gobridge.mqtt.shutdown.drain-timeout=100ms");
	}

	@Test
	void adaptersSubscribeFirstAtTheStart() {
		this.broker.respondWith(Responder.none());
		application().run((context) -> {
			context.getBean(Mqttv5PahoMessageDrivenChannelAdapter.class).addTopic("$share/group/added");
			context.getBean(MqttSessionClientManager.class).getClient().publish("own", new byte[1], 1, false);
			ScriptedConnection connection = accept();
			assertThat(subscribedBeforeThePublish(connection)).containsExactlyInAnyOrder("own 2",
					"$share/group/added 1");
		});
	}

	@Test
	void aRouteAddedAtRunTimeSubscribesFirst() {
		this.broker.respondWith(Responder.none());
		application().run((context) -> {
			ScriptedConnection connection = accept();
			awaitActive(context);
			context.getBean(MqttRouteRegistry.class)
				.register(MqttRouteDefinition.builder("late")
					.topic("late")
					.handler((MqttDelivery delivery, Acknowledgment acknowledgment) -> {
					})
					.build());
			context.getBean(MqttTemplate.class).publish("late", "x");
			assertThat(subscribedBeforeThePublish(connection)).contains("late 1");
		});
	}

	@Test
	void aLostSessionIsSubscribedFirst() {
		this.broker.respondWith(Responder.none());
		application().run((context) -> {
			ScriptedConnection first = accept();
			first.awaitPacket("SUBSCRIBE", (packet) -> packet.type() == PacketType.SUBSCRIBE);
			first.close();
			await().until(() -> this.broker.connections().size() == 2);
			context.getBean(MqttTemplate.class).publish("own", "x");
			assertThat(subscribedBeforeThePublish(accept())).containsExactly("own 2");
		});
	}

	@Test
	void anUnansweredSubscriptionOnlyDelaysPublishes() {
		this.broker.respondWith(Responder.connack(Packets.connack().build()).or(Responder.acknowledging()));
		application().withPropertyValues("gobridge.mqtt.reconcile.timeout=10m").run((context) -> {
			assertThat(context.getBean(MqttTemplate.class).publish("own", "x").get().reasonCode()).isZero();
			ScriptedConnection connection = this.broker.accept();
			assertThat(subscribedBeforeThePublish(connection)).containsExactly("own 2");
			// Send the SUBACK now, because the adapter cannot stop while it waits for
			// one.
			connection.send(Packets.suback(connection.expectSubscribe().packetId(), 2));
		});
	}

	private ScriptedConnection accept() {
		ScriptedConnection connection = this.broker.accept();
		connection.expectConnect();
		connection.respondWith(Responder.standard().or(Responder.acknowledging()));
		connection.send(Packets.connack().build());
		return connection;
	}

	private static List<String> subscribedBeforeThePublish(ScriptedConnection connection) {
		connection.awaitPacket("PUBLISH", (packet) -> packet.type() == PacketType.PUBLISH);
		return connection.packets()
			.stream()
			.takeWhile((packet) -> packet.type() != PacketType.PUBLISH)
			.filter((packet) -> packet.type() == PacketType.SUBSCRIBE)
			.flatMap((packet) -> packet.subscribe().subscriptions().stream())
			.map((subscription) -> subscription.filter() + " " + subscription.qos())
			.toList();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableIntegration
	static class Adapter {

		@Bean
		Mqttv5PahoMessageDrivenChannelAdapter adapter(MqttSessionClientManager manager) {
			Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(manager,
					new MqttSubscription("own", 2));
			adapter.setOutputChannelName("nullChannel");
			return adapter;
		}

	}

}
