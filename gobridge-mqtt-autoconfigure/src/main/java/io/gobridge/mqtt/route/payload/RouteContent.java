package io.gobridge.mqtt.route.payload;

import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

import org.springframework.util.unit.DataSize;

/**
 * What a route knows of its payloads and messages do not say. Thread-safe.
 *
 * @param contentType assumed for messages without one, or {@code null}
 * @param encoding how payloads are compressed
 * @param maxInflatedSize the most bytes that one payload may inflate to
 * @param remedies name these settings
 * @param assumed whether the handler gets the messages that have that content type, and
 * so must be able to read it
 * @param warnings the values that the route has guessed
 */
public record RouteContent(@Nullable String contentType, ContentEncoding encoding, int maxInflatedSize,
		PayloadRemedies remedies, boolean assumed, RouteWarnings warnings) {

	/** Four times the default of {@code session.max-payload-size}. */
	public static final int DEFAULT_MAX_INFLATED_SIZE = 1 << 20;

	/** For a delivery that needs no decoding. */
	public static final RouteContent NONE = withoutRoute("An MQTT handler");

	/**
	 * For payloads without a route.
	 * @param owner who reads them, as the subject of a log line
	 */
	public static RouteContent withoutRoute(String owner) {
		return new RouteContent(null, ContentEncoding.IDENTITY, DEFAULT_MAX_INFLATED_SIZE, PayloadRemedies.NONE, true,
				new RouteWarnings(owner));
	}

	/**
	 * Checks a limit for inflated payloads.
	 * @return it in bytes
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
		return new DecodedDelivery(delivery, payload, contentType(delivery, payload));
	}

	/** The same for one of several methods, which may be for other content types only. */
	public RouteContent forChoice(List<String> types) {
		return new RouteContent(this.contentType, this.encoding, this.maxInflatedSize, this.remedies,
				this.contentType != null && types.contains(this.contentType), this.warnings);
	}

	/** The content type of a delivery, or else that of the route as it was set. */
	public @Nullable String label(MqttDelivery delivery) {
		return keepsItsLabel(delivery) ? delivery.contentType() : this.contentType;
	}

	/** A label such as {@code application/gzip} says nothing of the inflated bytes. */
	private boolean keepsItsLabel(MqttDelivery delivery) {
		if (!DecodedDelivery.isLabelled(delivery)) {
			return this.contentType == null;
		}
		return this.encoding == ContentEncoding.IDENTITY || ContentTypes.encodingOf(delivery.contentType()) == null;
	}

	/**
	 * The content type by which a delivery is read. Whether the route's charset applies
	 * depends on the inflated payload.
	 * @throws UnreadablePayloadException if it cannot be inflated
	 */
	public @Nullable String contentType(MqttDelivery delivery) {
		String label = label(delivery);
		return (label != null && PayloadText.findCharset(label) != null) ? decode(delivery).contentType() : label;
	}

	private @Nullable String contentType(MqttDelivery delivery, byte[] payload) {
		if (this.contentType == null || keepsItsLabel(delivery)) {
			return label(delivery);
		}
		// Much UTF-8 is also valid GBK, so what the publisher says must win.
		boolean utf8 = delivery.payloadIsUtf8() || (payload.length > 2 && payload[0] == (byte) 0xEF
				&& payload[1] == (byte) 0xBB && payload[2] == (byte) 0xBF);
		return (utf8 && PayloadText.isUtf8(payload)) ? ContentTypes.withoutCharset(this.contentType) : this.contentType;
	}

	/**
	 * Measures the memory that reading a delivery adds, by inflating it.
	 * @return 0 if it is not compressed, or cannot be inflated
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
		Inflation inflation = new Inflation(delivery.payload(), this.maxInflatedSize, this.remedies);
		return (this.encoding == ContentEncoding.GZIP) ? inflation.gzip() : inflation.deflate();
	}

}
