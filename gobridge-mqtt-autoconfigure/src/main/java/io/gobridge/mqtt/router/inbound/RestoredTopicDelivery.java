package io.gobridge.mqtt.router.inbound;

import io.gobridge.mqtt.message.DeliveryView;
import io.gobridge.mqtt.message.MqttDelivery;

/** A delivery under the topic it had before the broker rewrote it. */
record RestoredTopicDelivery(String topic, MqttDelivery original) implements DeliveryView {

	@Override
	public int estimatedSize() {
		return this.original.estimatedSize() + 2 * this.topic.length();
	}

}
