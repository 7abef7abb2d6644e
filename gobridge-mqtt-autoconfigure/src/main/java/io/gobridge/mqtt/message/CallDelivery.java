package io.gobridge.mqtt.message;

import org.jspecify.annotations.Nullable;

/**
 * A delivery as one call of the application's code gets it. It copies each array on first
 * use, so that the call cannot change what other calls, a retry or a store get. Views of
 * the same delivery are equal. Internal.
 */
public final class CallDelivery implements DeliveryView {

	private final MqttDelivery original;

	private byte @Nullable [] payload;

	private byte @Nullable [] correlationData;

	private CallDelivery(MqttDelivery original) {
		this.original = original;
	}

	/** Returns a view for one call. */
	public static MqttDelivery of(MqttDelivery delivery) {
		return new CallDelivery(originalOf(delivery));
	}

	/** Returns the delivery behind a view, for the engine's code that only reads it. */
	public static MqttDelivery originalOf(MqttDelivery delivery) {
		return (delivery instanceof CallDelivery view) ? view.original : delivery;
	}

	@Override
	public MqttDelivery original() {
		return this.original;
	}

	@Override
	public synchronized byte[] payload() {
		if (this.payload == null) {
			this.payload = this.original.payload().clone();
		}
		return this.payload;
	}

	@Override
	public synchronized byte @Nullable [] correlationData() {
		if (this.correlationData == null) {
			byte[] data = this.original.correlationData();
			this.correlationData = (data != null) ? data.clone() : null;
		}
		return this.correlationData;
	}

	@Override
	public @Nullable String responseTopic() {
		// A stored message may still have an empty one.
		String topic = this.original.responseTopic();
		return (topic != null && !topic.isEmpty()) ? topic : null;
	}

	@Override
	public int estimatedSize() {
		return this.original.estimatedSize();
	}

	@Override
	public String toString() {
		return this.original.toString();
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof CallDelivery view && view.original == this.original;
	}

	@Override
	public int hashCode() {
		return System.identityHashCode(this.original);
	}

}
