package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.gobridge.mqtt.autoconfigure.properties.ClientIdentifier;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreOwner;
import io.gobridge.mqtt.store.StoreRule;

import org.springframework.core.env.Environment;

/**
 * Tells from the application's properties whose stores the sessions use.
 */
record StoreOwners(MqttProperties properties, Environment environment) {

	/**
	 * Returns the owner that is recorded in the lock file of these sessions' directory.
	 * Client identifiers that vary from process to process are omitted, since the next
	 * process could not match them.
	 */
	StoreOwner of(List<SessionEngine> sessions) {
		Set<String> clientIds = new TreeSet<>();
		for (SessionEngine engine : sessions) {
			SessionSettings session = engine.settings().session();
			if (!session.clientId().isEmpty() && !ClientIdentifier.varies(this.properties.connection(session.name()))) {
				clientIds.add(session.clientId());
			}
		}
		return new StoreOwner(StoreInventoryConfiguration.applicationName(this.environment), clientIds);
	}

	StoreRule.Declaration declaration(EngineSettings settings) {
		ConnectionProperties session = this.properties.connectionOrCommon(settings.session().name());
		return new StoreRule.Declaration(StoreInventoryConfiguration.applicationName(this.environment),
				settings.provided() ? List.of() : session.getStore().getImportFrom(), !session.getStore().pathIsSet(),
				PresetKeys.leavesInboxToDefault(session));
	}

}
