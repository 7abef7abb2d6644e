package io.gobridge.mqtt.benchmarks;

import java.util.List;

import io.gobridge.mqtt.integration.Mqtt;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.eclipse.paho.mqttv5.client.IMqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttClientException;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.mqtt.core.ClientManager;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.integration.mqtt.outbound.Mqttv5PahoMessageHandler;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.MessageHandlingException;

/** Flows of Spring Integration, on its own Paho client and on a session. */
@SuppressWarnings("removal")
final class IntegrationFlows {

	private IntegrationFlows() {
	}

	static List<Contender> inbound() {
		return contenders(Counting.class, Counting.class, Counting.class);
	}

	static List<Contender> forwarding() {
		return contenders(OwnOutbound.class, ManagedOutbound.class, StarterOutbound.class).stream()
			.<Contender>map(Forwarding::new)
			.toList();
	}

	private static List<Contender> contenders(Class<?> ownEnd, Class<?> managedEnd, Class<?> starterEnd) {
		return List.of(
				BootContender.of("own-paho-client", Integration.class, OwnInbound.class, ownEnd).withoutStarter(),
				BootContender.of("existing-adapters", Integration.class, ManagedInbound.class, managedEnd),
				BootContender.of("starter-adapters", Integration.class, StarterInbound.class, starterEnd));
	}

	@EnableIntegration
	static class Integration {

	}

	static class OwnInbound {

		@Bean
		IntegrationFlow inbound(Contender.Broker broker) {
			Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(
					PahoContender.options(broker), "inbound", Workload.FILTER);
			adapter.setPersistence(new MemoryPersistence());
			adapter.setDisconnectCompletionTimeout(200);
			return IntegrationFlow.from(adapter).channel("readings").get();
		}

	}

	static class ManagedInbound {

		@Bean
		IntegrationFlow inbound(ClientManager<IMqttAsyncClient, MqttConnectionOptions> manager) {
			return IntegrationFlow.from(new Mqttv5PahoMessageDrivenChannelAdapter(manager, Workload.FILTER))
				.channel("readings")
				.get();
		}

	}

	static class StarterInbound {

		@Bean
		IntegrationFlow inbound() {
			return IntegrationFlow.from(Mqtt.inboundRoute(Workload.FILTER).id("sensors")).channel("readings").get();
		}

	}

	static class Counting {

		@Bean
		IntegrationFlow end(Tally tally) {
			return IntegrationFlow.from("readings")
				.handle((MessageHandler) (message) -> tally.received((byte[]) message.getPayload()))
				.get();
		}

	}

	static class OwnOutbound {

		@Bean
		IntegrationFlow end(Contender.Broker broker) {
			Mqttv5PahoMessageHandler handler = new Mqttv5PahoMessageHandler(PahoContender.options(broker), "outbound");
			handler.setPersistence(new MemoryPersistence());
			handler.setDisconnectCompletionTimeout(200);
			return publishing(handler, (MethodInterceptor) OwnOutbound::repeatWhileFull);
		}

		/** Paho frees a slot only after it has woken the sender, and may fall behind. */
		private static @Nullable Object repeatWhileFull(MethodInvocation publish) throws Throwable {
			while (true) {
				try {
					return ((ProxyMethodInvocation) publish).invocableClone().proceed();
				}
				catch (MessageHandlingException ex) {
					if (!(ex.getCause() instanceof MqttException paho)
							|| paho.getReasonCode() != MqttClientException.REASON_CODE_MAX_INFLIGHT) {
						throw ex;
					}
					Thread.yield();
				}
			}
		}

		static IntegrationFlow publishing(Mqttv5PahoMessageHandler handler, Advice... advice) {
			handler.setDefaultTopic(Forwarding.TOPIC);
			handler.setDefaultQos(1);
			return IntegrationFlow.from("readings").handle(handler, (endpoint) -> endpoint.advice(advice)).get();
		}

	}

	static class ManagedOutbound {

		@Bean
		IntegrationFlow end(ClientManager<IMqttAsyncClient, MqttConnectionOptions> manager) {
			return OwnOutbound.publishing(new Mqttv5PahoMessageHandler(manager));
		}

	}

	static class StarterOutbound {

		@Bean
		IntegrationFlow end() {
			return IntegrationFlow.from("readings").handle(Mqtt.outbound(Forwarding.TOPIC)).get();
		}

	}

}
