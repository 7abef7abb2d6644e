package io.gobridge.mqtt.autoconfigure;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

/**
 * The client identifiers of an application's sessions, and where they connect. Two
 * sessions with the same client identifier at one broker would take over each other's
 * connection again and again and, with a common ledger, unsubscribe each other's filters.
 * Different schemes or ports on one host count as the same broker, since most brokers
 * have a port for each scheme. So do all addresses of one cluster id.
 */
final class SessionIdentities {

	private final Map<String, String> sessions = new HashMap<>();

	/** The sessions that replicas share, by client identifier. */
	private final Map<String, String> replicated = new HashMap<>();

	/**
	 * Adds a session.
	 * @throws MqttConfigurationException if another one has its identity
	 */
	void add(EngineSettings engine) {
		SessionSettings session = engine.session();
		String clientId = session.clientId();
		if (clientId.isEmpty()) {
			// The broker assigns one to each connection.
			return;
		}
		String sharing = engine.isReplicated() ? this.replicated.putIfAbsent(clientId, session.name()) : null;
		if (sharing != null) {
			throw new MqttConfigurationException(SessionSettings.prefix(session.name()) + "client-id",
					"is '" + clientId + "', and so is that of the session '" + sharing
							+ "': in the database, the two would have one lease and one inbox",
					"Set it to a name of its own, even if these are two brokers.");
		}
		for (String broker : brokers(session, engine.stores().clusterId())) {
			String other = this.sessions.putIfAbsent(broker + '/' + clientId, session.name());
			if (other != null && !other.equals(session.name())) {
				throw new MqttConfigurationException(SessionSettings.prefix(session.name()) + "client-id",
						"is '" + clientId + "' " + broker + ", and so is that of the session '" + other
								+ "': the two would end each other's connections",
						"Set " + SessionSettings.prefix(session.name()) + "client-id or "
								+ SessionSettings.prefix(other) + "client-id to a name of its own, even if these are "
								+ "two brokers on one host.");
			}
		}
	}

	/**
	 * Checks that nobody uses a session that is to be ended.
	 * @param key where that is configured
	 * @throws MqttConfigurationException if it is the one of a configured session, or was
	 * named before
	 */
	void retire(String key, SessionSettings retired, @Nullable String clusterId) {
		for (String broker : brokers(retired, clusterId)) {
			String other = this.sessions.putIfAbsent(broker + '/' + retired.clientId(), key);
			if (other != null) {
				throw new MqttConfigurationException(key + "client-id",
						"is '" + retired.clientId() + "' " + broker + ", which is "
								+ (other.startsWith("gobridge.") ? "also in " + other + "client-id"
										: "in use: it is that of the session '" + other + "'"),
						"Set the client identifier of a session that is no longer needed, or remove the entry.");
			}
		}
	}

	/** Where a session is, in the words of a message. */
	private static Set<String> brokers(SessionSettings session, @Nullable String clusterId) {
		Set<String> brokers = new LinkedHashSet<>();
		for (String address : session.addresses()) {
			brokers.add("at the broker on '" + host(BrokerAddress.parse(address)) + "'");
		}
		if (clusterId != null) {
			brokers.add("in the cluster '" + clusterId + "'");
		}
		return brokers;
	}

	private static String host(BrokerAddress address) {
		return address.isLoopback() ? "localhost" : address.host().toLowerCase(Locale.ROOT);
	}

}
