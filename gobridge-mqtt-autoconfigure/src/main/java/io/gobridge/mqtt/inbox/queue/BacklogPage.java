package io.gobridge.mqtt.inbox.queue;

import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;

/**
 * Some messages of a backlog, oldest first.
 *
 * @param messages empty only at the end of the backlog
 * @param more whether more messages follow
 */
public record BacklogPage(List<Message> messages, boolean more) {

	/**
	 * A message that its route has not settled.
	 *
	 * @param sequence its position in the order of arrival, which compaction does not
	 * change
	 * @param delivery its content
	 */
	public record Message(long sequence, MqttDelivery delivery) {

	}

}
