package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.reconcile.UnknownHistory;
import io.gobridge.mqtt.retire.RetiredSession;
import io.gobridge.mqtt.session.ReconnectSettings;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * Derives the settings of an {@link EmptyingEngine} from those of a session in use. An
 * emptying engine connects with a former client identifier or broker address. It stores
 * the messages that the broker still queues for that retired session as dead letters.
 */
public final class EmptyingSettings {

	public static final Duration FIRST_DELAY = Duration.ofMinutes(1);

	/**
	 * The factor by which an emptying engine extends {@code router.unmatched-grace}, the
	 * time for which messages may wait for a matching route. That engine has no routes,
	 * so all its messages wait, and an early warning about them would be pointless.
	 */
	private static final int PATIENT = 4;

	/**
	 * A reconnect delay so long that an attempt to empty the session ends before the
	 * session would reconnect by itself.
	 */
	private static final ReconnectSettings LATER = new ReconnectSettings(FIRST_DELAY, FIRST_DELAY, 1);

	/**
	 * The shortest session expiry that an emptying engine asks for. Its CONNECT replaces
	 * the expiry of the retired session, whose queued messages must survive until the
	 * next attempt. The expiry of the session in use may be too short for that. Artemis
	 * ends a session at once if the expiry exceeds 24 days.
	 */
	private static final Duration EXPIRY = Duration.ofDays(24);

	private static final Duration DRAIN = Duration.ofSeconds(5);

	private EmptyingSettings() {
	}

	public static Duration grace(EngineSettings used) {
		return used.router().unmatchedGrace().multipliedBy(PATIENT);
	}

	/**
	 * Returns the connection settings of a retired session: those of the session in use,
	 * with the old client identifier and without a will.
	 */
	public static SessionSettings.Builder connection(EngineSettings engine, String clientId) {
		SessionSettings used = engine.session();
		return engine.connection(RetiredSession.name(used.name(), clientId), clientId)
			.expiry((used.expiry().compareTo(EXPIRY) > 0) ? used.expiry() : EXPIRY)
			.reconnect(LATER)
			.drainTimeout(DRAIN);
	}

	/**
	 * Returns the settings of an engine that has no routes and no outbox, and stores
	 * every message as a dead letter.
	 */
	public static EngineSettings engine(EngineSettings used, SessionSettings.Builder connection,
			List<TopicFilter> filters) {
		SessionSettings session = connection.build();
		StoreSettings stores = used.stores();
		return new InternalSettings(used, session).emptying(grace(used))
			.replyTopic(new ReplyTopic(ReplyTopic.DEFAULT, session.clientId(), "0"))
			.stores(new StoreSettings(stores.path(), stores.ledger(), filters, UnknownHistory.FAIL,
					stores.deadLetters(), stores.deadLetterTopic(), stores.maxDeadLetters(), connection.clusterId()))
			.build();
	}

}
