package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.InboxSettings;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.reconcile.ReconcileSettings;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.support.RouterSettings;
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
 * @param leaderRole the role in an exclusive session's leadership events, or {@code null}
 * for other sessions
 * @param ownConnection whether the template publishes over a connection of its own
 * @param narrowWindow the Receive Maximum that the session would have without an inbox,
 * which its second connection and its retired sessions announce
 * @param origin its storage identity, trust and key prefix
 */
public record EngineSettings(SessionSettings session, NetworkSettings network, RouterSettings router,
		ReconcileSettings reconcile, PublishSettings publish, ReplyTopic replyTopic, boolean errorReplies,
		LaneSettings lanes, List<Demand> declared, boolean noLocal, StoreSettings stores, OutboxChoice outbox,
		@Nullable RetryChoice retries, @Nullable InvalidSettingException needOfMqtt5, @Nullable String leaderRole,
		boolean ownConnection, int narrowWindow, SessionOrigin origin) {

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

	/** Opens and locks an inbox that no session is reading, with this session's limit. */
	public ClosedInbox openInbox(Path directory) {
		return new ClosedInbox(this.origin.keys(),
				new InboxSettings(this.session.name(), directory, this.router.inbox().maxSize(), 0));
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

}
