package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;

import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.deadletter.DeadLetterRetention;
import io.gobridge.mqtt.deadletter.StoredDeadLetters;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the {@code dead-letter.retention} of all sessions.
 */
final class DeadLetterRetentionFactory {

	private static final Logger logger = LoggerFactory.getLogger(DeadLetterRetentionFactory.class);

	private DeadLetterRetentionFactory() {
	}

	static DeadLetterRetention create(SessionEngines engines, SessionStores stores,
			@Nullable StoredDeadLetters deadLetters, SessionClock clock) {
		DeadLetterRetention rules = new DeadLetterRetention(stores.deadLetters(), deadLetters, clock);
		engines.set().watch((engine) -> addRule(engine, rules), (engine) -> rules.remove(engine.session().name()));
		return rules;
	}

	private static void addRule(SessionEngine engine, DeadLetterRetention rules) {
		Duration retention = engine.settings().stores().deadLetterRetention();
		if (retention == null) {
			return;
		}
		String session = engine.session().name();
		if (engine.settings().stores().deadLetters() == DeadLetterStorage.TOPIC) {
			logger.warn("Session '{}': dead-letter.retention does not apply to dead letters that are published to "
					+ "a topic. Let their subscriber delete them", session);
		}
		rules.add(
				new DeadLetterRetention.Rule(session, retention, () -> usesItsStores(engine), engine.parts().losses()));
	}

	private static boolean usesItsStores(SessionEngine engine) {
		SessionState state = engine.session().state();
		return state != SessionState.STOPPED && state != SessionState.STANDBY && engine.storeRefusal() == null;
	}

}
