package io.gobridge.mqtt.sample.kafkabridge.bridge;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.MqttRoute;
import org.apache.kafka.clients.producer.ProducerRecord;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/**
 * The bridge's route. It returns a future, so messages stay in the inbox until Kafka has
 * acknowledged their records. The MQTT topic is a record's key, which keeps a device's
 * messages in one partition, in order.
 * <p>
 * A batch has whatever has arrived, so no message waits for it to fill. Under load, its
 * messages share the route's cost of a call.
 */
@Component
@Profile("bridge")
class KafkaBridge {

	private final KafkaSender sender;

	private final String to;

	KafkaBridge(KafkaSender sender, @Value("${bridge.to}") String to) {
		this.sender = sender;
		this.to = to;
	}

	@MqttRoute(id = "bridge", topic = "${bridge.from}", batchSize = "500", batchTimeout = "0ms")
	CompletableFuture<?> forward(List<MqttDelivery> messages) {
		return this.sender.send(messages.stream().map(this::toRecord).toList());
	}

	private ProducerRecord<String, byte[]> toRecord(MqttDelivery delivery) {
		ProducerRecord<String, byte[]> record = new ProducerRecord<>(this.to, delivery.topic(), delivery.payload());
		String contentType = delivery.contentType();
		if (contentType != null) {
			addHeader(record, "content-type", contentType);
		}
		for (UserProperties.Entry property : delivery.userProperties()) {
			addHeader(record, property.name(), property.value());
		}
		return record;
	}

	private static void addHeader(ProducerRecord<?, ?> record, String name, String value) {
		record.headers().add(name, value.getBytes(StandardCharsets.UTF_8));
	}

}
