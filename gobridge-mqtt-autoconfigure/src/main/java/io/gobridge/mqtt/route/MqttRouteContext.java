package io.gobridge.mqtt.route;

import java.util.Map;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * What a handler of a programmatic route may need besides the payload. Belongs to one
 * call, but may be kept and used by any thread.
 *
 * @see MqttRouteDefinitionBuilder#handler(Class, MqttRouteDefinition.PayloadHandler)
 */
public interface MqttRouteContext {

	/**
	 * The message as received.
	 * @return the delivery
	 */
	MqttDelivery delivery();

	/**
	 * The content type of the message, or else the one that its route assumes.
	 * @return the content type, or {@code null} if neither has one
	 */
	default @Nullable String contentType() {
		return delivery().contentType();
	}

	/**
	 * Settles the delivery; only needed with
	 * {@link io.gobridge.mqtt.message.AckMode#MANUAL}.
	 * @return the acknowledgment
	 */
	Acknowledgment acknowledgment();

	/**
	 * The variables of the first matching topic template, exactly as published.
	 * @return the values by name, in the order of the template
	 */
	Map<String, String> topicVariables();

	/**
	 * Returns one variable of the topic, exactly as published.
	 * @param name the name of the variable
	 * @return the value, empty for an empty level
	 * @throws IllegalArgumentException if the template has no such variable
	 */
	String topicVariable(String name);

	/**
	 * Returns one variable of the topic, converted by the {@code ConversionService}.
	 * @param name the name of the variable
	 * @param type what to convert it to
	 * @param <T> the type
	 * @return the value
	 * @throws IllegalArgumentException if the template has no such variable
	 * @throws MqttConversionException if the value cannot be converted
	 */
	<T> T topicVariable(String name, Class<T> type);

}
