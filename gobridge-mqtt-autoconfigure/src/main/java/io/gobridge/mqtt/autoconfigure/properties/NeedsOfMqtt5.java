package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * What is asked of a session and MQTT 3.1.1 cannot keep. A session that is configured to
 * speak it is refused; one that may choose does not choose it.
 */
public final class NeedsOfMqtt5 {

	private final ConnectionProperties properties;

	private final SessionSettings settings;

	private final List<InvalidSettingException> needs = new ArrayList<>();

	private NeedsOfMqtt5(ConnectionProperties properties, SessionSettings settings) {
		this.properties = properties;
		this.settings = settings;
	}

	/**
	 * Looks at the configuration.
	 * @return the first need, or {@code null}
	 */
	public static @Nullable InvalidSettingException of(ConnectionProperties properties, SessionSettings settings) {
		NeedsOfMqtt5 needs = new NeedsOfMqtt5(properties, settings);
		if (StringUtils.hasLength(properties.getPassword()) && !StringUtils.hasLength(properties.getUsername())) {
			needs.add("username", "is missing beside a password", "allows no password without a user name", "Set one");
		}
		needs.ofSession(properties.getSession());
		needs.ofOthers();
		return needs.needs.isEmpty() ? null : needs.needs.get(0);
	}

	private void ofSession(SessionProperties session) {
		if (this.settings.authenticator() != null) {
			add("session.protocol", "is '" + session.getProtocol() + "', but the session has an MqttAuthenticator",
					"has no enhanced authentication", "Remove the MqttAuthenticator");
		}
		if (this.settings.mode().isDurable() && session.hasOwnExpiry()) {
			add("session.expiry", "is " + session.getExpiry(), "leaves it to the broker how long it keeps a session");
		}
		ConnectRequest.Will will = this.settings.will();
		if (will != null && will.delay() != null && will.delay() > 0) {
			add("session.will.delay", "is " + will.delay() + "s", "publishes the last will at once");
		}
		if (session.isNoLocal()) {
			add("session.no-local", "is true", "sends a client what it has published itself");
		}
	}

	private void ofOthers() {
		List<SubscriptionProperties> subscriptions = this.properties.getSubscriptions();
		for (int i = 0; i < subscriptions.size(); i++) {
			String filter = subscriptions.get(i).getFilter();
			if (filter != null && filter.startsWith("$share/")) {
				add("subscriptions[" + i + "].filter", "is '" + filter + "'", "has no shared subscriptions");
			}
		}
		if (!this.properties.getPublish().getReplyTopic().equals(ReplyTopic.DEFAULT)) {
			add("publish.reply-topic", "is set", "cannot tell a receiver where to reply to");
		}
		if (this.properties.getRoute().isErrorReplies()) {
			add("route.error-replies", "is true", "cannot tell a receiver where to reply to");
		}
		if (this.properties.getDeadLetter().getStore() == DeadLetterStorage.TOPIC) {
			add("dead-letter.store", "is 'topic'",
					"has no user properties, which say what a dead letter is and why it was given up");
		}
	}

	private void add(String key, String value, String why) {
		add(key, value, why, "Remove it");
	}

	private void add(String key, String value, String why, String remedy) {
		this.needs.add(new InvalidSettingException(key, value + ", but MQTT 3.1.1 " + why, remedy + ", or set "
				+ SessionSettings.prefix(this.settings.name()) + "session.protocol=5 if the broker speaks MQTT 5."));
	}

}
