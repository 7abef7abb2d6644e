package io.gobridge.mqtt.engine;

import java.util.List;

import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;

/**
 * The values that depend on whether a session is configured in the properties or comes
 * from a topology provider.
 *
 * @param inbox the name of the session's inbox in a store directory
 * @param storageKey the key under which its lease, its inbox in a database and its pauses
 * are stored
 * @param clusterScope the prefix of its cluster id in the ledger, since two customers may
 * give their clusters the same id
 * @param keys the prefix of its configuration keys in log and error messages
 * @param provided whether it comes from a provider. If so, its broker may belong to a
 * third party
 */
public record SessionOrigin(String inbox, String storageKey, String clusterScope, KeyPrefix keys, boolean provided) {

	public static SessionOrigin ofConfigured(SessionSettings session) {
		return new SessionOrigin(session.name(), session.clientId(), "", KeyPrefix.ofConfigured(session.name()), false);
	}

	public static SessionOrigin ofProvided(String session, String storageKey) {
		return new SessionOrigin(InboxName.ofProvided(session), storageKey, storageKey, KeyPrefix.ofProvided(session),
				true);
	}

	/**
	 * Returns the origin of an internal session that is derived from this session, such
	 * as the session behind the second connection.
	 */
	SessionOrigin derive(SessionSettings session) {
		return this.provided ? ofProvided(session.name(), this.storageKey) : ofConfigured(session);
	}

	/**
	 * Returns the customizers that apply to this session. For a provided session, a
	 * customizer has to opt in, since the broker may belong to a third party.
	 */
	public List<MqttConnectionOptionsCustomizer> trusted(List<MqttConnectionOptionsCustomizer> customizers) {
		return customizers.stream()
			.filter((bean) -> !this.provided || bean.appliesToProvidedSession(this.keys.session()))
			.toList();
	}

}
