package io.gobridge.mqtt.benchmarks;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

/**
 * Feeds {@link PeerRoutes} from the HiveMQ client, with a durable session and manual
 * acknowledgement.
 */
@Configuration(proxyBeanMethods = false)
@Profile("hivemq")
final class HiveMqPeer {

	private static final Logger logger = LoggerFactory.getLogger(HiveMqPeer.class);

	@Bean(destroyMethod = "disconnect")
	Mqtt5AsyncClient client(PeerRoutes routes, @Value("${peer.port}") int port,
			@Value("${peer.receive-maximum:65535}") int receiveMaximum,
			@Value("${peer.takeover:false}") boolean takeover) {
		Mqtt5ClientBuilder builder = Mqtt5Client.builder()
			.identifier("readings")
			.serverHost("127.0.0.1")
			.serverPort(port)
			.addDisconnectedListener((context) -> logger.warn("Disconnected: {}", context.getCause().toString()));
		if (takeover) {
			// No automatic reconnect: it would take the session back from the process
			// that replaces this one.
			builder = builder.addDisconnectedListener((context) -> routes.stop());
		}
		else {
			builder = builder.automaticReconnectWithDefaultConfig();
		}
		Mqtt5AsyncClient client = builder.buildAsync();
		// The callback is registered before connecting, since a resumed session delivers
		// at once.
		client.publishes(MqttGlobalPublishFilter.ALL, (publish) -> routes.receive(publish.getTopic().toString(),
				publish.getPayloadAsBytes(), publish::acknowledge), true);
		client.connectWith()
			.cleanStart(false)
			.sessionExpiryInterval(PeerRoutes.SESSION_EXPIRY_SECONDS)
			.restrictions()
			.receiveMaximum(receiveMaximum)
			.applyRestrictions()
			.send()
			.join();
		for (String filter : PeerRoutes.FILTERS) {
			client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send().join();
		}
		return client;
	}

}
