package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.reconcile.UnknownHistory;
import io.gobridge.mqtt.retire.RetiredSession;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.ReconnectSettings;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * Derives the settings of an {@link EmptyingEngine} from those of a session in use.
 */
public final class EmptyingSettings {

	public static final Duration FIRST_DELAY = Duration.ofMinutes(1);

	/** No route is waited for, and nobody has to be told that none comes. */
	private static final int PATIENT = 4;

	/** An attempt has ended before its session would connect again by itself. */
	private static final ReconnectSettings LATER = new ReconnectSettings(FIRST_DELAY, FIRST_DELAY, 1);

	/**
	 * The old session may have had a longer expiry than the one in use, and each
	 * connection sets it anew. What waits must survive until the next attempt. Artemis
	 * ends a session at once if this is more than 24 days.
	 */
	private static final Duration EXPIRY = Duration.ofDays(24);

	private static final Duration DRAIN = Duration.ofSeconds(5);

	private EmptyingSettings() {
	}

	public static Duration grace(EngineSettings used) {
		return used.router().unmatchedGrace().multipliedBy(PATIENT);
	}

	/** Connects like the session that it belongs to, without its will. */
	public static SessionSettings.Builder connection(EngineSettings engine, String clientId) {
		SessionSettings used = engine.session();
		return engine.connection(RetiredSession.name(used.name(), clientId), clientId)
			.expiry((used.expiry().compareTo(EXPIRY) > 0) ? used.expiry() : EXPIRY)
			.reconnect(LATER)
			.drainTimeout(DRAIN);
	}

	/** Has no routes and no outbox, and keeps every message as a dead letter. */
	public static EngineSettings engine(EngineSettings used, SessionSettings.Builder connection,
			List<TopicFilter> filters) {
		SessionSettings session = connection.build();
		StoreSettings stores = used.stores();
		return used.derive(session, RouterSettings.Inbox.OFF, grace(used), PublishSettings.DEFAULT,
				new ReplyTopic(ReplyTopic.DEFAULT, session.clientId(), "0"),
				new StoreSettings(stores.path(), stores.ledger(), filters, UnknownHistory.FAIL, stores.deadLetters(),
						stores.deadLetterTopic(), stores.maxDeadLetters(), connection.clusterId()));
	}

}
