package io.gobridge.mqtt.integration;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.gobridge.mqtt.publish.DurableFixture;
import org.eclipse.paho.mqttv5.client.MqttActionListener;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.PublishSubscribeChannel;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.GenericMessage;

import static io.gobridge.mqtt.publish.DurableFixture.assertNotStored;
import static io.gobridge.mqtt.publish.DurableFixture.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;

/**
 * Tests whether an incoming message is acknowledged if its handler publishes durably
 * through a Spring Integration adapter, and the outbox cannot store that publish.
 */
class DurableFailureTests {

	private final DurableFixture outbox = new DurableFixture();

	static Stream<Named<MessageChannel>> deaf() {
		return Stream.of(Named.of("none", null), Named.of("direct without a subscriber", new DirectChannel()),
				Named.of("broadcast without a subscriber", new PublishSubscribeChannel()),
				Named.of("full", (message, timeout) -> false), Named.of("throwing", (message, timeout) -> {
					throw new IllegalStateException("broken");
				}));
	}

	@ParameterizedTest
	@MethodSource("deaf")
	void failureThatNoChannelTakesFailsTheMessage(@Nullable MessageChannel channel) {
		assertNotStored(refusedWith(channel));
	}

	@Test
	void failureThatTheChannelTakesIsTheFlowsBusiness() {
		QueueChannel channel = new QueueChannel();
		assertThat(refusedWith(channel)).isCompleted();
		assertThat(channel.getQueueSize()).isOne();
	}

	@Test
	void failureThatAnActionListenerTakesIsItsBusiness() {
		MqttActionListener listener = mock();
		assertThat(tokenRefusedWith(listener)).isCompleted();
		then(listener).should().onFailure(any(), any());
	}

	@Test
	void failureThatNoActionListenerTakesFailsTheMessage() {
		MqttActionListener listener = mock();
		willThrow(IllegalStateException.class).given(listener).onFailure(any(), any());
		assertNotStored(tokenRefusedWith(listener));
		assertNotStored(tokenRefusedWith(null));
	}

	private CompletableFuture<Void> refusedWith(@Nullable MessageChannel channel) {
		MqttTemplateMessageHandler handler = new MqttTemplateMessageHandler(this.outbox.template, "a");
		handler.setBeanFactory(new DefaultListableBeanFactory());
		handler.setAsync(true);
		if (channel != null) {
			handler.setFailureChannel(channel);
		}
		handler.afterPropertiesSet();
		return refused(() -> handler.handleMessage(new GenericMessage<>("x")));
	}

	private CompletableFuture<Void> tokenRefusedWith(@Nullable MqttActionListener listener) {
		return refused(() -> new SessionToken(1, "the publish", List.of("a"), this.outbox.template.publish("a", "x"),
				null, listener));
	}

	private CompletableFuture<Void> refused(Runnable handler) {
		CompletableFuture<Void> settled = handle(handler);
		this.outbox.refuse();
		return settled;
	}

}
