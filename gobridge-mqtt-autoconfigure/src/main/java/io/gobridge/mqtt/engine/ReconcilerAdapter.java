package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.reconcile.DisplacedMessages;
import io.gobridge.mqtt.reconcile.Orphan;
import io.gobridge.mqtt.reconcile.ReconcileListener;
import io.gobridge.mqtt.reconcile.ReconcileSnapshot;
import io.gobridge.mqtt.reconcile.SubscriptionStatus;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.settlement.InboundActivity;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.event.MqttOrphanDetectedEvent;
import io.gobridge.mqtt.session.event.MqttSubscriptionRefusedEvent;
import io.gobridge.mqtt.session.lifecycle.SessionHandle;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * Connects the reconciler, which keeps the broker's subscriptions in line with the
 * routes, to the rest of a session. Forwards the reconciler's callbacks, and tells the
 * reconciler about the messages that have arrived for removed topic filters
 * ({@link DisplacedMessages}).
 *
 * @param session receives the callbacks that concern the session
 * @param router holds the messages of removed filters, and is told when the broker serves
 * a subscription
 * @param replies is told the state of the subscription for replies
 * @param areKept whether there is a dead-letter store for the messages of removed filters
 */
record ReconcilerAdapter(SessionHandle session, Router router, RequestReplies replies,
		boolean areKept) implements ReconcileListener, DisplacedMessages {

	@Override
	public void reconcileDue() {
		this.session.reconcile();
	}

	@Override
	public void reconnectDue() {
		this.session.reconnect();
	}

	@Override
	public void migrationRequired(MigrationRequired migration) {
		this.session.requireMigration(migration);
	}

	@Override
	public void refused(SubscriptionStatus refused) {
		Integer code = refused.reasonCode();
		if (code != null) {
			this.session.publish((source, name) -> new MqttSubscriptionRefusedEvent(source, name, refused.filter(),
					code, refused.reason(), refused.routes()));
		}
	}

	@Override
	public void changed(ReconcileSnapshot snapshot) {
		this.replies.look(snapshot);
	}

	@Override
	public void orphanDetected(Orphan orphan) {
		this.session.publish((source, name) -> new MqttOrphanDetectedEvent(source, name, orphan.topic(),
				orphan.filter(), orphan.outcome()));
	}

	@Override
	public void answered(WantedSubscription subscription, boolean asAsked, boolean before) {
		this.router.answered(subscription, asAsked, before);
	}

	@Override
	public void subscriptionChanged(TopicFilter filter, boolean subscribed) {
		this.router.subscriptionChanged(filter, subscribed);
	}

	@Override
	public CompletableFuture<Void> routesStored() {
		return this.router.routesStored();
	}

	@Override
	public List<String> topics() {
		return this.router.displacedTopics();
	}

	@Override
	public boolean areTaken() {
		return !this.session.isStopping();
	}

	@Override
	public InboundActivity activity() {
		return this.router.activity();
	}

	@Override
	public long settled() {
		return this.router.displacedSettled();
	}

}
