package io.gobridge.mqtt.publish;

import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.topic.InvalidTopicNameException;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

/**
 * The topic on which a session receives replies: the one that the broker assigns as
 * Response Information (MQTT 5, section 3.2.2.3.15), or else the configured one.
 */
public final class ReplyTopic {

	/** The topic if none is configured. */
	public static final String DEFAULT = "{clientId}/replies/{instance}";

	private static final String CLIENT_ID = "{clientId}";

	private static final String INSTANCE = "{instance}";

	private final String template;

	private final String clientId;

	private final String instance;

	/**
	 * Creates a reply topic.
	 * @param template the topic name, with {@code {clientId}} and {@code {instance}}
	 * @param clientId the client identifier of the session; if it is empty, the one that
	 * the broker assigns is used
	 * @param instance distinguishes this process from others. If the broker keeps the
	 * session, it must be the same after a restart, or each start would leave a
	 * subscription behind
	 * @throws InvalidSettingException if no client identifier could make this a valid
	 * topic name
	 */
	public ReplyTopic(String template, String clientId, String instance) {
		String problem = problem(template.replace(CLIENT_ID, "c").replace(INSTANCE, "i"));
		if (problem != null) {
			throw new InvalidSettingException("publish.reply-topic", "is '" + template + "': " + problem,
					"Set a topic name without wildcards, for example " + DEFAULT + ".");
		}
		this.template = template;
		this.clientId = clientId;
		this.instance = instance;
	}

	/**
	 * The same topic for another connection of this process.
	 * @param clientId the client identifier of that connection
	 * @param instance distinguishes it from those of other processes
	 * @return its reply topic
	 */
	public ReplyTopic of(String clientId, String instance) {
		return new ReplyTopic(this.template, clientId, instance);
	}

	/**
	 * The topic on a connection.
	 * @return the topic, which may be invalid because of the client identifier
	 */
	String on(ConnAck ack) {
		String information = ack.responseInformation();
		if (information != null && problem(information) == null) {
			return information;
		}
		String assigned = ack.assignedClientId();
		return this.template
			.replace(CLIENT_ID, (this.clientId.isEmpty() && assigned != null) ? assigned : this.clientId)
			.replace(INSTANCE, this.instance);
	}

	static @Nullable String problem(String topic) {
		try {
			TopicNames.validateForReplies(topic);
			return null;
		}
		catch (InvalidTopicNameException ex) {
			return ex.getReason();
		}
	}

}
