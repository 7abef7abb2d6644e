package io.gobridge.mqtt.test;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

import org.springframework.util.Assert;

/**
 * A message for {@link MqttTestBroker#publish(TestMessage)} and
 * {@link MqttRouteTester#send(TestMessage)}: by default with an empty payload, at QoS 1,
 * not retained. Not thread-safe.
 */
public final class TestMessage {

	private final String topic;

	private byte[] payload = new byte[0];

	private int qos = 1;

	private boolean retained;

	private @Nullable String contentType;

	private @Nullable String responseTopic;

	private byte @Nullable [] correlationData;

	private @Nullable Duration expiry;

	private UserProperties userProperties = UserProperties.empty();

	private TestMessage(String topic) {
		this.topic = topic;
	}

	/**
	 * A message to a topic.
	 * @param topic the topic name
	 * @return the message
	 * @throws IllegalArgumentException if the topic name is invalid
	 */
	public static TestMessage to(String topic) {
		TopicNames.validate(topic);
		return new TestMessage(topic);
	}

	/**
	 * Sets the payload to a text.
	 * @param payload the text, sent as UTF-8
	 * @return this message
	 */
	public TestMessage payload(String payload) {
		return payload(payload.getBytes(StandardCharsets.UTF_8));
	}

	/**
	 * Sets the payload.
	 * @param payload the bytes; they are copied
	 * @return this message
	 */
	public TestMessage payload(byte[] payload) {
		this.payload = payload.clone();
		return this;
	}

	/**
	 * Sets the QoS. A subscriber gets the message with this QoS or the one that it was
	 * granted, whichever is lower.
	 * @param qos 0, 1 or 2
	 * @return this message
	 */
	public TestMessage qos(int qos) {
		Assert.isTrue(qos >= 0 && qos <= 2, () -> "Not a QoS: " + qos);
		this.qos = qos;
		return this;
	}

	/**
	 * Makes the broker keep the message for future subscriptions; an empty payload
	 * removes the retained message.
	 * @return this message
	 */
	public TestMessage retained() {
		this.retained = true;
		return this;
	}

	/**
	 * Sets the content type, which tells a route how to read the payload.
	 * @param contentType the content type, for example {@code application/json}
	 * @return this message
	 */
	public TestMessage contentType(String contentType) {
		this.contentType = contentType;
		return this;
	}

	/**
	 * Sets the topic on which the reply is expected.
	 * @param responseTopic a topic name without wildcards
	 * @return this message
	 */
	public TestMessage responseTopic(String responseTopic) {
		this.responseTopic = responseTopic;
		return this;
	}

	/**
	 * Sets the data that the reply returns, to match it with its request.
	 * @param correlationData the bytes; they are copied
	 * @return this message
	 */
	public TestMessage correlationData(byte[] correlationData) {
		this.correlationData = correlationData.clone();
		return this;
	}

	/**
	 * Lets the broker drop the message if it cannot deliver it in time.
	 * @param expiry the time, in whole seconds
	 * @return this message
	 */
	public TestMessage expiry(Duration expiry) {
		this.expiry = expiry;
		return this;
	}

	/**
	 * Adds a user property; one name may occur more than once.
	 * @param name the name
	 * @param value the value
	 * @return this message
	 */
	public TestMessage userProperty(String name, String value) {
		this.userProperties = this.userProperties.and(name, value);
		return this;
	}

	String topic() {
		return this.topic;
	}

	/**
	 * The message as a broker receives it.
	 */
	SentMessage published() {
		return delivered("", this.qos, 0, new int[0]);
	}

	/**
	 * The message as a subscriber receives it.
	 * @param session the name of the session that receives it
	 * @param granted the QoS that was granted to the subscriber
	 * @param packetId the packet identifier
	 * @param identifiers the subscription identifiers
	 */
	SentMessage delivered(String session, int granted, int packetId, int[] identifiers) {
		int deliveredQos = Math.min(this.qos, granted);
		return new SentMessage(session, this.topic, this.payload, deliveredQos, this.retained, false, this.contentType,
				this.responseTopic, this.correlationData, this.expiry, this.userProperties, Instant.now(),
				(deliveredQos > 0) ? packetId : 0, identifiers);
	}

}
