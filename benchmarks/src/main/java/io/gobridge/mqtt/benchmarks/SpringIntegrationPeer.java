package io.gobridge.mqtt.benchmarks;

import java.util.Objects;

import org.eclipse.paho.mqttv5.client.MqttClientException;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.acks.SimpleAcknowledgment;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.mqtt.event.MqttConnectionFailedEvent;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.messaging.Message;

/**
 * Feeds {@link PeerRoutes} from Spring Integration's MQTT 5 adapter, with a durable
 * session and manual acknowledgement.
 */
@Configuration(proxyBeanMethods = false)
@Profile("spring-integration")
@EnableIntegration
@SuppressWarnings("removal")
final class SpringIntegrationPeer {

	@Bean
	DirectChannel received(PeerRoutes routes) {
		DirectChannel channel = new DirectChannel();
		channel.subscribe((message) -> routes.receive(header(message, MqttHeaders.RECEIVED_TOPIC, String.class),
				(byte[]) message.getPayload(), header(message, IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK,
						SimpleAcknowledgment.class)::acknowledge));
		return channel;
	}

	private static <T> T header(Message<?> message, String name, Class<T> type) {
		return Objects.requireNonNull(message.getHeaders().get(name, type));
	}

	@Bean
	@ConditionalOnBooleanProperty("peer.takeover")
	ApplicationListener<MqttConnectionFailedEvent> stopAtTakeover(PeerRoutes routes) {
		return (event) -> {
			if (isTakeover(event)) {
				routes.stop();
			}
		};
	}

	/**
	 * Whether the event means that another process has taken over the session. Every
	 * failure counts except a timeout, which also occurs when a backlog delays the answer
	 * to this process's SUBSCRIBE.
	 */
	static boolean isTakeover(MqttConnectionFailedEvent event) {
		return !(event.getCause() instanceof MqttException failure
				&& failure.getReasonCode() == MqttClientException.REASON_CODE_CLIENT_TIMEOUT);
	}

	@Bean
	Mqttv5PahoMessageDrivenChannelAdapter adapter(DirectChannel received, @Value("${peer.port}") int port,
			@Value("${peer.receive-maximum:0}") int receiveMaximum, @Value("${peer.takeover:false}") boolean takeover) {
		MqttConnectionOptions options = new MqttConnectionOptions();
		options.setServerURIs(new String[] { "tcp://127.0.0.1:" + port });
		options.setCleanStart(false);
		options.setSessionExpiryInterval(PeerRoutes.SESSION_EXPIRY_SECONDS);
		// In a takeover, reconnecting would take the session back from the process that
		// replaces this one.
		options.setAutomaticReconnect(!takeover);
		if (receiveMaximum > 0) {
			options.setReceiveMaximum(receiveMaximum);
		}
		Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(options, "readings",
				PeerRoutes.FILTERS.toArray(String[]::new));
		adapter.setPersistence(new MemoryPersistence());
		adapter.setQos(1);
		adapter.setManualAcks(true);
		adapter.setOutputChannel(received);
		// On a resumed session with a backlog, the adapter delivers nothing until its
		// SUBSCRIBE has timed out: 30 s by default.
		adapter.setCompletionTimeout(5000);
		// The adapter's stop always waits for this whole timeout, which is 5 s by
		// default.
		adapter.setDisconnectCompletionTimeout(200);
		return adapter;
	}

}
