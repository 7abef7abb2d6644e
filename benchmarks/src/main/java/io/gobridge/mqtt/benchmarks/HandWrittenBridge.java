package io.gobridge.mqtt.benchmarks;

import java.util.Map;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The MQTT-to-Kafka bridge that the Kafka sample is compared with: the HiveMQ client and
 * Kafka's producer, without Spring. It has a durable session, the largest Receive Maximum
 * and the sample's producer settings, and acknowledges a message when Kafka has
 * acknowledged its record.
 */
final class HandWrittenBridge {

	static final String READY = "Subscribed";

	private HandWrittenBridge() {
	}

	/** Takes Mosquitto's port, Kafka's address and the Kafka topic. */
	public static void main(String[] args) throws InterruptedException {
		KafkaProducer<String, byte[]> producer = new KafkaProducer<>(Map.of("bootstrap.servers", args[1], "acks", "all",
				"enable.idempotence", true, "max.in.flight.requests.per.connection", 1, "delivery.timeout.ms",
				Integer.MAX_VALUE, "max.block.ms", Integer.MAX_VALUE), new StringSerializer(),
				new ByteArraySerializer());
		Mqtt5AsyncClient client = Mqtt5Client.builder()
			.identifier("bridge")
			.serverHost("127.0.0.1")
			.serverPort(Integer.parseInt(args[0]))
			.buildAsync();
		client.publishes(MqttGlobalPublishFilter.ALL,
				(publish) -> producer.send(
						new ProducerRecord<>(args[2], publish.getTopic().toString(), publish.getPayloadAsBytes()),
						(metadata, failure) -> {
							if (failure == null) {
								publish.acknowledge();
							}
						}),
				true);
		client.connectWith().cleanStart(false).sessionExpiryInterval(PeerRoutes.SESSION_EXPIRY_SECONDS).send().join();
		client.subscribeWith().topicFilter("sensors/#").qos(MqttQos.AT_LEAST_ONCE).send().join();
		System.out.println(READY);
		Thread.currentThread().join();
	}

}
