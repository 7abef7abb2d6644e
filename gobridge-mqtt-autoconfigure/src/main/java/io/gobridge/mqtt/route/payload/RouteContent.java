package io.gobridge.mqtt.route.payload;

import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

import org.springframework.util.unit.DataSize;

/**
 * A route's settings for the content type and compression of its payloads. They are
 * needed because messages often declare neither. Thread-safe.
 * <p>
 * A message's own content type takes precedence over the route's. The exception is a type
 * that only names a compression, like {@code application/gzip}, on a route that
 * decompresses.
 *
 * @param contentType the content type to assume for messages that have none, or
 * {@code null} if it is not configured
 * @param encoding how payloads are compressed
 * @param maxInflatedSize the maximum size of a decompressed payload, in bytes
 * @param maxInflatedTotal the decompressed bytes at which a batch or shared transaction
 * ends
 * @param remedies the hints in error messages that name these settings
 * @param assumed whether the handler gets messages that have no content type of their
 * own, and so must be able to read {@code contentType}
 * @param owner names the reader of the payloads in log messages
 */
public record RouteContent(@Nullable String contentType, ContentEncoding encoding, int maxInflatedSize,
		int maxInflatedTotal, PayloadRemedies remedies, boolean assumed, String owner) {

	/** The lowest default limit for a decompressed payload. */
	public static final int LEAST_INFLATED_SIZE = 1 << 20;

	/**
	 * Settings that leave a delivery unchanged, for a delivery that needs no decoding.
	 */
	public static final RouteContent NONE = withoutRoute("An MQTT handler");

	/**
	 * Returns the default settings, for payloads that belong to no route.
	 * @param owner names the reader of the payloads in log messages, such as "An MQTT
	 * handler"
	 */
	public static RouteContent withoutRoute(String owner) {
		return new RouteContent(null, ContentEncoding.IDENTITY, LEAST_INFLATED_SIZE, LEAST_INFLATED_SIZE,
				PayloadRemedies.NONE, true, owner);
	}

	/**
	 * Checks a limit for inflated payloads.
	 * @return the limit in bytes
	 * @throws IllegalArgumentException if it is out of range
	 */
	public static int checkedLimit(DataSize size) {
		if (size.toBytes() < 1 || size.compareTo(DataSize.ofGigabytes(1)) > 0) {
			throw new IllegalArgumentException("is " + size + ", which is not between 1B and 1GB");
		}
		return (int) size.toBytes();
	}

	/** Whether {@link #decode} returns every delivery as it is. */
	public boolean changesNothing() {
		return this.contentType == null && this.encoding == ContentEncoding.IDENTITY;
	}

	/**
	 * Returns a delivery as conversion sees it: inflated, and with a content type.
	 * @throws UnreadablePayloadException if it cannot be inflated
	 */
	public MqttDelivery decode(MqttDelivery delivery) {
		if (changesNothing()) {
			return delivery;
		}
		byte[] payload = isCompressed(delivery) ? inflate(delivery) : delivery.payload();
		return new DecodedDelivery(delivery, payload, contentType(delivery));
	}

	/**
	 * Returns a copy for one of a route's several {@code @MqttHandler} methods. That
	 * method must be able to read the route's content type only if its annotation lists
	 * that type.
	 * @param types the content types that the method's annotation lists
	 */
	public RouteContent forChoice(List<String> types) {
		return new RouteContent(this.contentType, this.encoding, this.maxInflatedSize, this.maxInflatedTotal,
				this.remedies, this.contentType != null && types.contains(this.contentType), this.owner);
	}

	/**
	 * Returns the delivery's own content type, or else the content type that is
	 * configured for the route.
	 */
	public @Nullable String label(MqttDelivery delivery) {
		return keepsItsLabel(delivery) ? delivery.contentType() : this.contentType;
	}

	/**
	 * Whether the delivery's own content type applies, instead of the route's. On a route
	 * that decompresses, a type such as {@code application/gzip} does not apply, since it
	 * says nothing about the inflated bytes.
	 */
	private boolean keepsItsLabel(MqttDelivery delivery) {
		if (!DecodedDelivery.isLabelled(delivery)) {
			return this.contentType == null;
		}
		return this.encoding == ContentEncoding.IDENTITY || ContentTypes.encodingOf(delivery.contentType()) == null;
	}

	/**
	 * Returns the content type by which a delivery is read. The route's charset is left
	 * out if MQTT's payload format indicator says UTF-8.
	 */
	public @Nullable String contentType(MqttDelivery delivery) {
		return (this.contentType != null && delivery.payloadIsUtf8() && !keepsItsLabel(delivery))
				? ContentTypes.withoutCharset(this.contentType) : label(delivery);
	}

	/**
	 * Returns the size of the decompressed payload in bytes. It inflates the payload to
	 * find out.
	 * @return 0 if the payload is not compressed, or cannot be inflated
	 */
	public int inflatedSize(MqttDelivery delivery) {
		try {
			return isCompressed(delivery) ? inflate(delivery).length : 0;
		}
		catch (UnreadablePayloadException ex) {
			return 0;
		}
	}

	private boolean isCompressed(MqttDelivery delivery) {
		return switch (this.encoding) {
			case IDENTITY -> false;
			case GZIP -> Inflation.isGzip(delivery.payload());
			case DEFLATE -> delivery.payload().length > 0;
		};
	}

	private byte[] inflate(MqttDelivery delivery) {
		return Inflation.inflate(delivery.payload(), this.encoding, this.maxInflatedSize, this.remedies);
	}

}
