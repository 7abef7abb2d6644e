package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.reconcile.ReconcileSettings;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.SessionSettings;

/**
 * Builds the settings of an internal engine, which works for a session in use. Such an
 * engine has no declared filters, outbox, retries or election. By default it has no inbox
 * either, and drops the messages that it receives.
 */
final class InternalSettings {

	private final EngineSettings used;

	private final SessionSettings session;

	private RouterSettings.Inbox inbox = RouterSettings.Inbox.OFF;

	private PublishSettings publish = PublishSettings.DEFAULT;

	private ReplyTopic replyTopic;

	private StoreSettings stores;

	private Duration grace;

	private boolean emptying;

	InternalSettings(EngineSettings used, SessionSettings session) {
		this.used = used;
		this.session = session;
		this.replyTopic = used.replyTopic();
		this.stores = used.stores();
		this.grace = used.router().unmatchedGrace();
	}

	InternalSettings inbox(RouterSettings.Inbox inbox) {
		this.inbox = inbox;
		return this;
	}

	InternalSettings publish(PublishSettings publish) {
		this.publish = publish;
		return this;
	}

	InternalSettings replyTopic(ReplyTopic replyTopic) {
		this.replyTopic = replyTopic;
		return this;
	}

	InternalSettings stores(StoreSettings stores) {
		this.stores = stores;
		return this;
	}

	/**
	 * Makes the engine keep every message as a dead letter.
	 * @param grace how long a message may wait for a route
	 */
	InternalSettings emptying(Duration grace) {
		this.emptying = true;
		this.grace = grace;
		return this;
	}

	EngineSettings build() {
		SessionOrigin origin = this.used.origin().derive(this.session);
		return new EngineSettings(this.session, this.used.network(), router(), reconcile(origin), this.publish,
				this.replyTopic, false, this.used.lanes(), List.of(), false, this.stores, OutboxChoice.NONE, null,
				this.emptying ? null : this.used.needOfMqtt5(), null, false, this.session.receiveMaximum(), origin);
	}

	private RouterSettings router() {
		RouterSettings router = this.used.router();
		return new RouterSettings(this.session.name(), this.session.mode().isDurable(), this.session.receiveMaximum(),
				router.maxHeldBytes(), router.ackOrder(), this.emptying ? OnFailure.DEAD_LETTER : OnFailure.DROP,
				this.grace, router.retry(), router.maxRedeliveries(), router.stuckAfter(), this.emptying, false,
				router.memory(), this.inbox, router.outages());
	}

	private ReconcileSettings reconcile(SessionOrigin origin) {
		ReconcileSettings reconcile = this.used.reconcile();
		// The broker's type says nothing about a broker at another address.
		BrokerType broker = this.used.session().addresses().containsAll(this.session.addresses())
				? reconcile.brokerType() : BrokerType.AUTO;
		if (broker == BrokerType.MOSQUITTO) {
			// Only the session for which the type is configured counts dropped messages.
			broker = BrokerType.OTHER;
		}
		return new ReconcileSettings(origin.keys(), this.session.mode().isDurable(), reconcile.timeout(),
				reconcile.maxFiltersPerPacket(), reconcile.unmatchedGrace(), reconcile.orphanUnsubscribeTimeout(),
				reconcile.qosRecheckInterval(), this.emptying, broker);
	}

}
