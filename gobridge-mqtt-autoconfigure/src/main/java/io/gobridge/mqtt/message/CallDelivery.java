package io.gobridge.mqtt.message;

import org.jspecify.annotations.Nullable;

/**
 * A delivery as one call of the application's code gets it. It copies each array on first
 * use, so that the call cannot change what other calls, a retry or a store get. Views of
 * the same delivery are equal. Internal.
 */
public final class CallDelivery implements DeliveryView {

	private final MqttDelivery shared;

	private byte @Nullable [] payload;

	private byte @Nullable [] correlationData;

	private CallDelivery(MqttDelivery shared) {
		this.shared = shared;
	}

	/** Returns a view for one call. */
	public static MqttDelivery of(MqttDelivery delivery) {
		return new CallDelivery(shared(delivery));
	}

	/** Returns the delivery behind a view, for the engine's code that only reads it. */
	public static MqttDelivery shared(MqttDelivery delivery) {
		return (delivery instanceof CallDelivery view) ? view.shared : delivery;
	}

	@Override
	public MqttDelivery original() {
		return this.shared;
	}

	@Override
	public synchronized byte[] payload() {
		if (this.payload == null) {
			this.payload = this.shared.payload().clone();
		}
		return this.payload;
	}

	@Override
	public synchronized byte @Nullable [] correlationData() {
		if (this.correlationData == null) {
			byte[] data = this.shared.correlationData();
			this.correlationData = (data != null) ? data.clone() : null;
		}
		return this.correlationData;
	}

	@Override
	public @Nullable String responseTopic() {
		// A stored message may still have an empty one.
		String topic = this.shared.responseTopic();
		return (topic != null && !topic.isEmpty()) ? topic : null;
	}

	@Override
	public int estimatedSize() {
		return this.shared.estimatedSize();
	}

	@Override
	public String toString() {
		return this.shared.toString();
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof CallDelivery view && view.shared == this.shared;
	}

	@Override
	public int hashCode() {
		return System.identityHashCode(this.shared);
	}

}
