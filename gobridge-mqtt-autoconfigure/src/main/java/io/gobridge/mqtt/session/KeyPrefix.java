package io.gobridge.mqtt.session;

import java.util.List;

/**
 * The prefixes with which log lines and remedies name a session's property keys. Advice
 * for a provided session must not name a key under {@code sessions.<name>}, since setting
 * that key would create a configured session. Internal.
 *
 * @param session the name of the session
 * @param own the prefix of the keys that are listed in {@link #PROVIDED_KEYS}
 * @param common the prefix of all other keys
 */
public record KeyPrefix(String session, String own, String common) {

	/**
	 * The keys that a provided session may set, which all describe its connection. None
	 * of them selects a store, imports records, or could bring the process down, as a
	 * huge payload limit could.
	 */
	public static final List<String> PROVIDED_KEYS = List.of("url", "cluster-id", "client-id", "client-id-suffix",
			"username", "password", "allow-plaintext-credentials", "ssl.bundle", "ssl.verify-hostname", "ssl.alpn",
			"proxy.url", "proxy.username", "proxy.password", "session.mode", "session.protocol", "session.broker-type",
			"session.expiry", "session.keep-alive", "session.connect-timeout", "session.receive-maximum",
			"session.no-local", "session.will.topic", "session.will.payload", "session.will.qos", "session.will.retain",
			"session.will.delay", "session.birth.topic", "session.birth.payload", "session.birth.qos",
			"session.birth.retain", "reconnect.initial-delay", "reconnect.max-delay", "reconnect.multiplier",
			"reconcile.max-filters-per-packet", "publish.own-connection", "publish.rate-limit", "publish.reply-topic",
			"subscriptions.filter", "subscriptions.qos", "ledger.unknown-history");

	/**
	 * Returns the prefixes of a session that is configured in the application's
	 * properties.
	 */
	public static KeyPrefix ofConfigured(String session) {
		return new KeyPrefix(session, SessionSettings.prefix(session), SessionSettings.prefix(session));
	}

	/**
	 * Returns the prefixes of a provided session. Its own keys are in the provider's map
	 * and have no prefix. The keys that it inherits are under {@code gobridge.mqtt}.
	 */
	public static KeyPrefix ofProvided(String session) {
		return new KeyPrefix(session, "", "gobridge.mqtt.");
	}

	/**
	 * Whether the session can also set the keys that are never inherited, such as
	 * {@code session.clean-start}. Only a configured session can, and not a provided
	 * session.
	 */
	public boolean hasAllKeys() {
		return this.own.equals(this.common);
	}

	/** Adds the right prefix to a key that is only known at run time. */
	public String qualify(String key) {
		return (PROVIDED_KEYS.contains(key.replaceAll("\\[\\d+]", "")) ? this.own : this.common) + key;
	}

	/**
	 * Replaces {@link SessionSettings#prefix} with {@link #own} in a finished text. Use
	 * this only for texts from the validation of settings and from the transport. That
	 * code knows only the session's name, and so always writes the prefix of a configured
	 * session. All other advice is written with the right prefix from the start.
	 */
	public String spell(String text) {
		return text.replace(SessionSettings.prefix(this.session), this.own);
	}

}
