package io.gobridge.mqtt.route.payload;

import io.gobridge.mqtt.message.MqttDelivery;

import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * Presents a delivery as the message class of an MQTT client. The implementation is named
 * in {@code spring.factories}, since this package must not know Paho.
 */
public interface ClientMessages {

	/** The implementation for Paho v5. */
	ClientMessages PAHO = SpringFactoriesLoader
		.loadFactories(ClientMessages.class, ClientMessages.class.getClassLoader())
		.get(0);

	/** The client's message class. */
	Class<?> type();

	/** Returns a new message, which shares no array with the delivery. */
	Object copyOf(MqttDelivery delivery);

	/** Whether a class is the message class of Paho v3 or of the HiveMQ client. */
	static boolean isUnsupported(Class<?> type) {
		return type.getName()
			.matches(
					"org\\.eclipse\\.paho\\.client\\.mqttv3\\.MqttMessage|com\\.hivemq\\.client\\..*\\.Mqtt[35]?Publish");
	}

}
