package io.gobridge.mqtt.inbox.queue;

import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;

/**
 * Some messages of a backlog, oldest first.
 *
 * @param messages none only at the end of the backlog
 * @param more whether others follow
 */
public record BacklogPage(List<Message> messages, boolean more) {

	/**
	 * A message that its route has not settled.
	 *
	 * @param sequence its place in the order of arrival, which no rewrite changes
	 * @param delivery its content
	 */
	public record Message(long sequence, MqttDelivery delivery) {

	}

}
