package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import org.jspecify.annotations.Nullable;

/**
 * A message that was given up, with all of its properties and the reason. Immutable,
 * except for the arrays in the delivery, which must not be changed.
 */
public final class DeadLetter {

	/** How much of an exception's message is kept when space is short. */
	private static final int FIRST_WORDS = 200;

	/** Below this size, cutting again gains nothing. */
	private static final int SHORT = 64;

	private final DeadLetterMetadata metadata;

	private final MqttDelivery delivery;

	private final List<DeadLetterCause> causes;

	/**
	 * Creates a record without causes from what a store has kept.
	 * @param metadata the metadata
	 * @param delivery the message
	 */
	public DeadLetter(DeadLetterMetadata metadata, MqttDelivery delivery) {
		this(metadata, delivery, List.of());
	}

	/**
	 * Creates a record from what a store has kept.
	 * @param metadata the metadata
	 * @param delivery the message
	 * @param causes the chain of causes, outermost first
	 */
	public DeadLetter(DeadLetterMetadata metadata, MqttDelivery delivery, List<DeadLetterCause> causes) {
		this.metadata = metadata;
		this.delivery = delivery;
		this.causes = List.copyOf(causes);
	}

	/**
	 * Starts building the record of a delivery.
	 * @param delivery the delivery
	 * @param code why it is given up
	 * @param failedAt when
	 * @return a builder
	 */
	public static Builder of(MqttDelivery delivery, DeadLetterCode code, Instant failedAt) {
		return new Builder(delivery, code, failedAt);
	}

	/**
	 * Returns the identifier of the record.
	 * @return the identifier
	 */
	public String id() {
		return this.metadata.id();
	}

	/**
	 * Returns everything but the message.
	 * @return the metadata
	 */
	public DeadLetterMetadata metadata() {
		return this.metadata;
	}

	/**
	 * Returns the message as it was received, for a handler to try again.
	 * @return the message
	 */
	public MqttDelivery delivery() {
		return this.delivery;
	}

	/**
	 * Returns the exception and its causes, within 4 KiB. A chain of more than six lacks
	 * some in the middle.
	 * @return outermost first; empty if there was no exception, or none was kept
	 */
	public List<DeadLetterCause> causes() {
		return this.causes;
	}

	/**
	 * Returns the same record after another failed attempt to handle it.
	 * @param code why it failed this time
	 * @param cause what the handler threw, or {@code null}
	 * @param reason why it was rejected, if there is no exception
	 * @param failedAt when
	 * @return the record with the same identifier
	 */
	public DeadLetter failedAgain(DeadLetterCode code, @Nullable Throwable cause, @Nullable String reason,
			Instant failedAt) {
		DeadLetterMetadata known = this.metadata;
		return new DeadLetter(
				new DeadLetterMetadata(known.id(), known.session(), known.route(), known.topic(), known.removedFilter(),
						known.qos(), known.retained(), known.payloadSize(), code,
						(cause != null) ? cause.getClass().getName() : null,
						(cause != null) ? CauseChain.message(cause) : reason, known.attempts() + 1, known.receivedAt(),
						failedAt, known.direction()),
				this.delivery, (cause != null) ? CauseChain.of(cause, code) : List.of());
	}

	/**
	 * Returns the same record for another session or route.
	 * @param session the name of the session
	 * @param route the id of the route, or {@code null} for none
	 * @return a record with the same identifier and message
	 */
	public DeadLetter reassign(String session, @Nullable String route) {
		DeadLetterMetadata known = this.metadata;
		return new DeadLetter(new DeadLetterMetadata(known.id(), session, route, known.topic(), known.removedFilter(),
				known.qos(), known.retained(), known.payloadSize(), known.code(), known.exceptionClass(),
				known.exceptionMessage(), known.attempts(), known.receivedAt(), known.failedAt(), known.direction()),
				StoredDelivery.of(this.delivery).withSession(session), this.causes);
	}

	/** The same record with another payload, which is whole. */
	DeadLetter corrected(Correction correction) {
		DeadLetterMetadata known = this.metadata;
		return new DeadLetter(
				new DeadLetterMetadata(known.id(), known.session(), known.route(), known.topic(), known.removedFilter(),
						known.qos(), known.retained(), correction.payload().length, known.code(),
						known.exceptionClass(), known.exceptionMessage(), known.attempts(), known.receivedAt(),
						known.failedAt(), known.direction()),
				StoredDelivery.of(this.delivery).withCorrection(correction), this.causes);
	}

	/** Sorts behind the identifiers of all records that had failed by a time. */
	static String idAfter(Instant time) {
		return HexFormat.of().toHexDigits((time.toEpochMilli() + 1) << 16);
	}

	/** The size of the parts that MQTT does not limit to 64 KiB. */
	long bytes() {
		long bytes = this.delivery.payload().length;
		for (UserProperties.Entry property : this.delivery.userProperties()) {
			bytes += property.name().length() + property.value().length();
		}
		return bytes;
	}

	/**
	 * Whether less of the payload is kept than was received.
	 * @return whether the payload was cut
	 */
	public boolean isCut() {
		return this.delivery.payload().length < this.metadata.payloadSize();
	}

	/**
	 * Returns the same record with less in it, for a store that does not take all of it:
	 * first the text of the exception is cut, then the payload is halved each time, then
	 * the message properties are dropped. Topic, reason and original payload size are
	 * always kept, and the causes never.
	 * @return a smaller record with the same identifier, or {@code null} if it cannot get
	 * smaller
	 */
	public @Nullable DeadLetter smaller() {
		String message = this.metadata.exceptionMessage();
		if (message != null && message.length() > FIRST_WORDS) {
			return new DeadLetter(this.metadata.withExceptionMessage(firstWords(message)), this.delivery);
		}
		byte[] payload = this.delivery.payload();
		if (payload.length > 0) {
			return new DeadLetter(this.metadata, StoredDelivery.of(this.delivery).withPayload(half(payload)));
		}
		StoredDelivery stored = StoredDelivery.of(this.delivery);
		return stored.hasProperties() ? new DeadLetter(this.metadata, stored.withoutProperties()) : null;
	}

	/** Short enough with its ellipsis, or it would be cut again at every step. */
	private static String firstWords(String text) {
		int end = FIRST_WORDS - 1;
		return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + "\u2026";
	}

	/**
	 * Text is never cut in the middle of a character.
	 */
	private static byte[] half(byte[] payload) {
		int length = (payload.length > SHORT) ? payload.length / 2 : 0;
		int end = length;
		while (end > 0 && length - end < 3 && (payload[end] & 0xC0) == 0x80) {
			end--;
		}
		return Arrays.copyOf(payload, end);
	}

	@Override
	public String toString() {
		return this.metadata.toString();
	}

	/**
	 * Collects what is known about a failure. Not thread-safe.
	 */
	public static final class Builder {

		private static final AtomicLong NEWEST = new AtomicLong();

		private final MqttDelivery delivery;

		private final DeadLetterCode code;

		private final Instant failedAt;

		private @Nullable String route;

		private @Nullable String removedFilter;

		private @Nullable String exceptionClass;

		private @Nullable String message;

		/** The exception that the message is from. */
		private @Nullable Throwable source;

		private List<DeadLetterCause> causes = List.of();

		private int attempts;

		private int payloadSize;

		private DeadLetterDirection direction = DeadLetterDirection.IN;

		private Builder(MqttDelivery delivery, DeadLetterCode code, Instant failedAt) {
			this.delivery = StoredDelivery.of(delivery);
			this.code = code;
			this.failedAt = failedAt;
			this.payloadSize = this.delivery.payload().length;
		}

		/**
		 * Sets the route whose handler failed.
		 * @param route the identifier of the route
		 * @return this builder
		 */
		public Builder route(@Nullable String route) {
			this.route = route;
			return this;
		}

		/**
		 * Sets the removed filter that the broker delivered the message for.
		 * @param removedFilter the exact filter
		 * @return this builder
		 */
		public Builder removedFilter(@Nullable String removedFilter) {
			this.removedFilter = removedFilter;
			return this;
		}

		/**
		 * Sets what the handler threw.
		 * @param exception the exception; its class, message and causes are kept
		 * @return this builder
		 */
		public Builder exception(Throwable exception) {
			this.exceptionClass = exception.getClass().getName();
			this.message = CauseChain.message(exception);
			this.causes = CauseChain.of(exception, this.code);
			this.source = exception;
			return this;
		}

		/**
		 * Sets why it was rejected, if there is no exception.
		 * @param reason the reason
		 * @return this builder
		 */
		public Builder reason(String reason) {
			this.message = reason;
			this.source = null;
			return this;
		}

		/**
		 * Marks the message as outbound instead of inbound.
		 * @return this builder
		 */
		public Builder outbound() {
			this.direction = DeadLetterDirection.OUT;
			return this;
		}

		/**
		 * Sets how often the handler was called.
		 * @param attempts the number of calls
		 * @return this builder
		 */
		public Builder attempts(int attempts) {
			this.attempts = attempts;
			return this;
		}

		/**
		 * Sets the original size of the payload, if it was cut.
		 * @param payloadSize the size in bytes
		 * @return this builder
		 */
		public Builder payloadSize(int payloadSize) {
			this.payloadSize = payloadSize;
			return this;
		}

		/**
		 * Builds the record. Each call creates a new identifier: writing one record twice
		 * is harmless, but building it twice gives two records.
		 * @return a new record
		 */
		public DeadLetter build() {
			String id = String.format(Locale.ROOT, "%016x%012x", position(Math.max(0, this.failedAt.toEpochMilli())),
					UUID.randomUUID().getLeastSignificantBits() & 0xFFFF_FFFF_FFFFL);
			if (this.message != null && ValueFreeMark.applies(this.code, this.source)) {
				id += ValueFreeMark.of(this.message);
			}
			return new DeadLetter(new DeadLetterMetadata(id, this.delivery.session(), this.route, this.delivery.topic(),
					this.removedFilter, this.delivery.qos(), this.delivery.retained(), this.payloadSize, this.code,
					this.exceptionClass, this.message, this.attempts, this.delivery.receivedAt(), this.failedAt,
					this.direction), this.delivery, this.causes);
		}

		/**
		 * The time followed by a counter, so that records of the same millisecond keep
		 * their order.
		 */
		private static long position(long millis) {
			return NEWEST.updateAndGet((newest) -> (newest >>> 16 == millis) ? newest + 1 : millis << 16);
		}

	}

}
