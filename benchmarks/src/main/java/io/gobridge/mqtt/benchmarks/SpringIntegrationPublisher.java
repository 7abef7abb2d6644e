package io.gobridge.mqtt.benchmarks;

import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.mqtt.event.MqttMessageDeliveredEvent;
import org.springframework.integration.mqtt.event.MqttMessageNotDeliveredEvent;
import org.springframework.integration.mqtt.outbound.Mqttv5PahoMessageHandler;
import org.springframework.messaging.support.GenericMessage;

/**
 * Spring Integration's message handler for MQTT 5 with topic and QoS of its own, called
 * with a message whose payload is the bytes.
 */
@SuppressWarnings("removal")
final class SpringIntegrationPublisher implements Publisher {

	private static final int STOP_TIMEOUT_MILLIS = 5000;

	private final boolean async;

	private SpringIntegrationPublisher(boolean async) {
		this.async = async;
	}

	/** Waits for each message, as is the default. */
	static Publisher sync() {
		return new SpringIntegrationPublisher(false);
	}

	/** Waits for none, and publishes an event when it is done. */
	static Publisher async() {
		return new SpringIntegrationPublisher(true);
	}

	@Override
	public String id() {
		return this.async ? Publishers.SPRING_INTEGRATION_ASYNC : "spring-integration";
	}

	@Override
	public Connection start(int port, Workload workload, Gate gate) {
		MqttConnectionOptions options = new MqttConnectionOptions();
		options.setServerURIs(new String[] { "tcp://localhost:" + port });
		options.setAutomaticReconnect(true);
		Mqttv5PahoMessageHandler handler = new Mqttv5PahoMessageHandler(options, "bench-" + id());
		handler.setPersistence(new MemoryPersistence());
		handler.setDefaultTopic(workload.topics().get(0));
		handler.setDefaultQos(workload.qos());
		handler.setAsync(this.async);
		handler.setAsyncEvents(this.async);
		handler.setDisconnectCompletionTimeout(STOP_TIMEOUT_MILLIS);
		AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
		context.register(SpringIntegrationContender.Integration.class);
		context.registerBean("handler", Mqttv5PahoMessageHandler.class, () -> handler);
		context.refresh();
		// Not through the context, whose listeners are more than an application needs.
		handler.setApplicationEventPublisher((event) -> {
			if (event instanceof MqttMessageDeliveredEvent) {
				gate.done(null);
			}
			else if (event instanceof MqttMessageNotDeliveredEvent failed) {
				gate.done(failed.getException());
			}
		});
		return new Connection() {

			@Override
			public void publish() {
				handler.handleMessage(new GenericMessage<>(workload.payload()));
				if (!SpringIntegrationPublisher.this.async) {
					gate.done(null);
				}
			}

			@Override
			public void stop() {
				context.close();
			}

		};
	}

}
