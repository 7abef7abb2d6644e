package io.gobridge.mqtt.route.payload;

import io.gobridge.mqtt.message.DeliveryView;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * A delivery as payload conversion sees it: decompressed, and with its route's default
 * content type. Never stored, and never given to a handler.
 *
 * @param original the delivery as it was received
 * @param payload its payload, inflated
 * @param contentType its content type, or else that of its route
 */
record DecodedDelivery(MqttDelivery original, byte[] payload, @Nullable String contentType) implements DeliveryView {

	/** Whether the publisher has set the content type of a delivery. */
	static boolean isLabelled(MqttDelivery delivery) {
		String contentType = ((delivery instanceof DecodedDelivery decoded) ? decoded.original : delivery)
			.contentType();
		return contentType != null && !contentType.isBlank();
	}

}
