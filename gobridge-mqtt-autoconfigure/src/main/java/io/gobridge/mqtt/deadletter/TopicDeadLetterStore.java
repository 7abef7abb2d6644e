package io.gobridge.mqtt.deadletter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreException.Kind;
import io.gobridge.mqtt.topic.CodePoints;
import org.jspecify.annotations.Nullable;

/**
 * Publishes dead letters to a topic at QoS 1. A write completes when the broker has
 * acknowledged the message, unless it reports that there is no matching subscriber: then
 * it has discarded the message (reason code 0x10; MQTT 5, section 3.4.2.1). A broker need
 * not report this: keeping the messages is up to the subscriber. A permanent refusal
 * fails with a kind that says so.
 * <p>
 * The payload and the properties of the message are sent as they are, except the expiry
 * interval, which would let the broker discard it. The metadata follows in user
 * properties whose names begin with {@value #PREFIX}. Published dead letters cannot be
 * listed, read or deleted here.
 */
public final class TopicDeadLetterStore implements DeadLetterStore {

	/** The prefix of the added user properties. */
	public static final String PREFIX = "dead-letter-";

	private static final int QUOTA_EXCEEDED = 0x97;

	private static final int PACKET_IDENTIFIER_IN_USE = 0x91;

	private static final int PACKET_TOO_LARGE = 0x95;

	private final String topic;

	private final MqttOperations operations;

	private final String keys;

	/**
	 * Creates a store.
	 * @param topic the topic name
	 * @param operations publishes
	 * @param keys the prefix of the session's property keys
	 */
	public TopicDeadLetterStore(String topic, MqttOperations operations, String keys) {
		this.topic = topic;
		this.operations = operations;
		this.keys = keys;
	}

	@Override
	public CompletableFuture<Void> write(DeadLetter deadLetter) {
		return this.operations.publish(this.topic, deadLetter.delivery().payload(), options(deadLetter))
			.handle((result, failure) -> {
				if (result == null) {
					throw failed(failure);
				}
				requireSubscriber(result);
				return null;
			});
	}

	private void requireSubscriber(PublishResult result) {
		if (!result.matchedSubscribers()) {
			throw failure(Kind.UNAVAILABLE, "has no subscriber, so the broker does not keep the dead letter",
					"Subscribe to the topic, with a durable session.", null);
		}
	}

	/**
	 * Decides whether a retry makes sense. A broker's answer is final; a connection that
	 * repeatedly ends before there is an answer counts as one.
	 */
	private RuntimeException failed(Throwable failure) {
		Throwable thrown = Futures.unwrap(failure);
		if (!(thrown instanceof MqttPublishException refused)) {
			return (thrown instanceof RuntimeException known) ? known : new CompletionException(thrown);
		}
		return switch (refused.getKind()) {
			case LIMIT -> tooLarge(refused);
			case REFUSED -> refused(refused);
			case INVALID, UNCERTAIN -> failure(Kind.REFUSED, "does not take it: " + refused.getMessage(),
					"See what the broker logs, " + elsewhere(), refused);
			case TIMEOUT, EXPIRED, BUFFER_FULL, STOPPED, OUTBOX_FULL, NOT_STORED, ROLLED_BACK ->
				failure(Kind.UNAVAILABLE, "did not take it in time: " + refused.getMessage(), "It is tried again.",
						refused);
		};
	}

	private StoreException refused(MqttPublishException refused) {
		return switch (refused.getReasonCode()) {
			case PACKET_TOO_LARGE -> tooLarge(refused);
			case QUOTA_EXCEEDED, PACKET_IDENTIFIER_IN_USE -> failure(Kind.UNAVAILABLE,
					"does not take it now: " + refused.getMessage(), "It is tried again.", refused);
			default -> failure(Kind.REFUSED, "refuses it: " + refused.getMessage(),
					"Let this client publish to the topic, " + elsewhere(), refused);
		};
	}

	private StoreException tooLarge(MqttPublishException refused) {
		return failure(Kind.TOO_LARGE, "does not take it whole: " + refused.getMessage(),
				"Raise the limit of the broker, " + elsewhere(), refused);
	}

	private String elsewhere() {
		return "or name another topic with " + this.keys + "dead-letter.topic, or set " + this.keys
				+ "dead-letter.store to embedded or jdbc" + Remedies.UNLESS_SHARED + ".";
	}

	private StoreException failure(Kind kind, String problem, String remedy, @Nullable Throwable cause) {
		return new StoreException(kind, "on the topic '" + this.topic + "'", problem, remedy, cause);
	}

	private static PublishOptions options(DeadLetter deadLetter) {
		MqttDelivery delivery = deadLetter.delivery();
		return PublishOptions.builder()
			.qos(1)
			// Its write waits for the broker, and it may take up the last free place in
			// the outbox.
			.durable(false)
			.contentType(delivery.contentType())
			.responseTopic(delivery.responseTopic())
			.correlationData(delivery.correlationData())
			.payloadIsUtf8(delivery.payloadIsUtf8())
			.userProperties(userProperties(deadLetter))
			.build();
	}

	private static UserProperties userProperties(DeadLetter deadLetter) {
		DeadLetterMetadata metadata = deadLetter.metadata();
		Duration expiry = deadLetter.delivery().messageExpiry();
		UserProperties properties = deadLetter.delivery().userProperties();
		properties = properties.and(PREFIX + "id", metadata.id());
		properties = properties.and(PREFIX + "code", metadata.code().name());
		properties = and(properties, "direction",
				(metadata.direction() == DeadLetterDirection.OUT) ? metadata.direction().name() : null);
		properties = properties.and(PREFIX + "session", metadata.session());
		properties = and(properties, "route", metadata.route());
		properties = properties.and(PREFIX + "topic", metadata.topic());
		properties = and(properties, "removed-filter", metadata.removedFilter());
		properties = properties.and(PREFIX + "qos", Integer.toString(metadata.qos()));
		properties = properties.and(PREFIX + "payload-size", Integer.toString(metadata.payloadSize()));
		properties = and(properties, "payload-cut", deadLetter.isCut() ? "true" : null);
		properties = properties.and(PREFIX + "retained", Boolean.toString(metadata.retained()));
		properties = and(properties, "message-expiry", (expiry != null) ? Long.toString(expiry.toSeconds()) : null);
		properties = and(properties, "exception-class", metadata.exceptionClass());
		properties = and(properties, "exception-message", printable(metadata.exceptionMessage()));
		for (DeadLetterCause cause : deadLetter.causes()) {
			properties = and(properties, "cause", printable(withoutMessage(cause)));
		}
		properties = properties.and(PREFIX + "attempts", Integer.toString(metadata.attempts()));
		properties = properties.and(PREFIX + "received-at", metadata.receivedAt().toString());
		return properties.and(PREFIX + "failed-at", metadata.failedAt().toString());
	}

	/** Nothing masks on a topic, and an inner message may quote a URL with a password. */
	private static String withoutMessage(DeadLetterCause cause) {
		StringBuilder text = new StringBuilder(cause.exceptionClass());
		cause.frames().forEach((frame) -> text.append(" at ").append(frame));
		return text.toString();
	}

	private static UserProperties and(UserProperties properties, String name, @Nullable String value) {
		return (value != null) ? properties.and(PREFIX + name, value) : properties;
	}

	/**
	 * A broker may refuse control characters and non-characters (MQTT 5, section 1.5.4).
	 */
	private static @Nullable String printable(@Nullable String text) {
		if (text == null) {
			return null;
		}
		StringBuilder printable = new StringBuilder(text.length());
		text.codePoints().forEach((c) -> printable.appendCodePoint(CodePoints.isDisallowed(c) ? ' ' : c));
		return printable.toString();
	}

	@Override
	public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		return List.of();
	}

	@Override
	public Optional<DeadLetter> find(String id) {
		throw unsupported();
	}

	@Override
	public boolean delete(String id) {
		throw unsupported();
	}

	@Override
	public long count() {
		return 0;
	}

	private UnsupportedOperationException unsupported() {
		return new UnsupportedOperationException("Dead letters are published to the topic '" + this.topic
				+ "' and not kept here. Read them there, or set " + this.keys + "dead-letter.store to embedded or jdbc"
				+ Remedies.UNLESS_SHARED + ".");
	}

}
