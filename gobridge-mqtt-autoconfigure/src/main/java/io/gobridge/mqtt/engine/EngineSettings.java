package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.InboxSettings;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.reconcile.ReconcileSettings;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.LeaderMode;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.BrokerName;
import io.gobridge.mqtt.transport.socket.NetworkSettings;
import org.jspecify.annotations.Nullable;

/**
 * Everything needed to create the parts of one session.
 *
 * @param session what to connect to and how
 * @param network the proxy and ALPN
 * @param router how to route and settle
 * @param reconcile how to subscribe
 * @param publish how to publish
 * @param replyTopic where replies to requests arrive
 * @param errorReplies whether a request that was given up is answered with an error
 * @param lanes the settings that the lanes of all routes share
 * @param declared filters that are wanted without a route
 * @param noLocal whether all subscriptions except shared ones use No Local
 * @param stores what to keep across restarts, and where
 * @param outbox where durable messages are kept
 * @param retries how messages are handled again later, or {@code null} if they are not
 * @param needOfMqtt5 what MQTT 3.1.1 cannot keep of it, or {@code null}
 * @param exclusive how instances take turns, or {@code null} if they do not
 * @param ownConnection whether the template publishes over a connection of its own
 * @param narrowWindow the Receive Maximum that the session would have without an inbox,
 * which its second connection and its retired sessions announce
 * @param origin its storage identity, trust and key prefix
 */
public record EngineSettings(SessionSettings session, NetworkSettings network, RouterSettings router,
		ReconcileSettings reconcile, PublishSettings publish, ReplyTopic replyTopic, boolean errorReplies,
		LaneSettings lanes, List<Demand> declared, boolean noLocal, StoreSettings stores, OutboxChoice outbox,
		@Nullable RetryChoice retries, @Nullable InvalidSettingException needOfMqtt5,
		@Nullable ExclusiveSettings exclusive, boolean ownConnection, int narrowWindow, SessionOrigin origin) {

	/** Whether the session comes from a topology provider. */
	public boolean provided() {
		return this.origin.provided();
	}

	/** Connects to the same broker in the same way, without the will. */
	SessionSettings.Builder connection(String name, String clientId) {
		SessionSettings used = this.session;
		return SessionSettings.builder(name)
			.clientId(clientId)
			.protocol(used.protocol())
			.addresses(used.addresses())
			.clusterId(this.stores.clusterId())
			.credentials(used.credentials())
			.authenticator(used.authenticator())
			.allowPlaintextCredentials(used.allowPlaintextCredentials())
			.sslSocketFactory(used.sslSocketFactory())
			.verifyHostname(used.verifyHostname())
			.expiry(used.expiry())
			.keepAlive(used.keepAlive())
			.connectTimeout(used.connectTimeout())
			.receiveMaximum(this.narrowWindow)
			.maxPayloadSize(used.maxPayloadSize())
			.reconnect(used.reconnect())
			.drainTimeout(used.drainTimeout());
	}

	/**
	 * The settings of an engine that works for this one, and has no declared filters,
	 * outbox, retries or election.
	 * @param emptying the grace window of one that keeps every message as a dead letter;
	 * {@code null} for others
	 */
	EngineSettings derive(SessionSettings session, RouterSettings.Inbox inbox, @Nullable Duration emptying,
			PublishSettings publish, ReplyTopic replyTopic, StoreSettings stores) {
		SessionOrigin origin = this.origin.derive(session);
		RouterSettings router = this.router;
		ReconcileSettings reconcile = this.reconcile;
		boolean durable = session.mode().isDurable();
		// The setting says nothing about a broker at another address.
		BrokerType broker = this.session.addresses().containsAll(session.addresses()) ? reconcile.brokerType()
				: BrokerType.AUTO;
		if (broker == BrokerType.MOSQUITTO) {
			// Only the session that has the key counts drops.
			broker = BrokerType.OTHER;
		}
		return new EngineSettings(session, this.network,
				new RouterSettings(session.name(), durable, session.receiveMaximum(), router.maxHeldBytes(),
						router.ackOrder(), (emptying != null) ? OnFailure.DEAD_LETTER : OnFailure.DROP,
						(emptying != null) ? emptying : router.unmatchedGrace(), router.retry(),
						router.maxRedeliveries(), router.stuckAfter(), emptying != null, false, router.memory(), inbox,
						router.outages()),
				new ReconcileSettings(origin.keys(), durable, reconcile.timeout(), reconcile.maxFiltersPerPacket(),
						reconcile.unmatchedGrace(), reconcile.orphanUnsubscribeTimeout(),
						reconcile.qosRecheckInterval(), emptying != null, broker),
				publish, replyTopic, false, this.lanes, List.of(), false, stores, OutboxChoice.NONE, null,
				(emptying != null) ? null : this.needOfMqtt5, null, false, session.receiveMaximum(), origin);
	}

	/** Opens and locks an inbox that no session is reading, with this session's limit. */
	public ClosedInbox openInbox(Path directory) {
		return new ClosedInbox(this.origin.keys(),
				new InboxSettings(this.session.name(), directory, this.router.inbox().maxSize(), 0, 0));
	}

	/** Names the broker, however its addresses are spelled. */
	public BrokerName broker() {
		return new BrokerName(this.session.addresses()
			.stream()
			.map(BrokerAddress::parse)
			.map((address) -> address.uri().toLowerCase(Locale.ROOT) + address.target().replaceFirst("\\?.*", ""))
			.sorted()
			.collect(Collectors.joining(",")), this.stores.clusterId());
	}

	/** Whether replicas share the session, with their inbox and lease in a database. */
	public boolean isReplicated() {
		return this.router.inbox().shared();
	}

	public LeaderMode leaderMode() {
		return this.router.inbox().leaderMode();
	}
}
