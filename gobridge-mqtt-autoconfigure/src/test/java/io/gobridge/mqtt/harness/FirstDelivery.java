package io.gobridge.mqtt.harness;

import io.gobridge.mqtt.message.BareDelivery;

/** A message that arrives for the first time, by default with QoS 1. */
public interface FirstDelivery extends BareDelivery {

	@Override
	default int qos() {
		return 1;
	}

	@Override
	default boolean duplicate() {
		return false;
	}

	@Override
	default String session() {
		return "test";
	}

}
