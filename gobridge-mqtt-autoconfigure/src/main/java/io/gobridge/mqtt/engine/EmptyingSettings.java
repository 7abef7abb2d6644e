package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.reconcile.UnknownHistory;
import io.gobridge.mqtt.retire.RetiredSession;
import io.gobridge.mqtt.route.OnFailure;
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
		return SessionSettings.builder(RetiredSession.name(used.name(), clientId))
			.clientId(clientId)
			.protocol(used.protocol())
			.addresses(used.addresses())
			.clusterId(engine.stores().clusterId())
			.credentials(used.credentials())
			.authenticator(used.authenticator())
			.allowPlaintextCredentials(used.allowPlaintextCredentials())
			.sslSocketFactory(used.sslSocketFactory())
			.verifyHostname(used.verifyHostname())
			.expiry((used.expiry().compareTo(EXPIRY) > 0) ? used.expiry() : EXPIRY)
			.keepAlive(used.keepAlive())
			.connectTimeout(used.connectTimeout())
			.receiveMaximum(used.receiveMaximum())
			.maxPayloadSize(used.maxPayloadSize())
			.reconnect(LATER)
			.drainTimeout(DRAIN);
	}

	/** Has no routes and no outbox, and keeps every message as a dead letter. */
	public static EngineSettings engine(EngineSettings used, SessionSettings.Builder connection,
			List<TopicFilter> filters) {
		SessionSettings session = connection.build();
		String name = session.name();
		RouterSettings router = used.router();
		StoreSettings stores = used.stores();
		// The setting says nothing about a broker at another address.
		BrokerType brokerType = used.session().addresses().containsAll(session.addresses())
				? used.reconcile().brokerType() : BrokerType.AUTO;
		return new EngineSettings(session, used.network(),
				new RouterSettings(name, true, session.receiveMaximum(), router.maxHeldBytes(), router.ackOrder(),
						OnFailure.DEAD_LETTER, grace(used), router.retry(), router.maxRedeliveries(),
						router.stuckAfter(), true, false, router.memory(), RouterSettings.Inbox.OFF,
						RouterSettings.Outages.DEFAULT),
				used.reconcile().emptying(name, brokerType), PublishSettings.DEFAULT,
				new ReplyTopic(ReplyTopic.DEFAULT, session.clientId(), "0"), false, used.lanes(), List.of(), false,
				new StoreSettings(stores.path(), stores.ledger(), filters, UnknownHistory.FAIL, stores.deadLetters(),
						stores.deadLetterTopic(), stores.maxDeadLetters(), connection.clusterId()),
				OutboxChoice.NONE, null, null, null);
	}

}
