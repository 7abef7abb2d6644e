package io.gobridge.mqtt.router.failure;

import java.util.List;

import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.Reply;

/**
 * The result of a handler that succeeded and has replies for the router to send.
 * Internal.
 *
 * @param template the template of the session
 * @param replies the replies, in order
 */
public record PendingReplies(MqttTemplate template, List<Reply> replies) {
}
