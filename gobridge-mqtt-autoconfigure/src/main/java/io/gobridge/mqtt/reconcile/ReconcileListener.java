package io.gobridge.mqtt.reconcile;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * Port to the session, for requests and notices from reconciling.
 */
public interface ReconcileListener {

	/**
	 * It is time to ask the broker again. Must lead to a reconciliation, after the
	 * current one, if any.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void reconcileDue();

	/**
	 * Removing filters needs a new connection, once the handlers of this one have
	 * finished.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void reconnectDue();

	/**
	 * What a SUBSCRIBE waits for besides the ledger.
	 * @return completes normally once the next leader would know the present routes, or
	 * they cannot be stored
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	default CompletableFuture<Void> routesStored() {
		return CompletableFuture.completedFuture(null);
	}

	/**
	 * The session must not continue until an operator has decided.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void migrationRequired(MigrationRequired migration);

	/**
	 * The broker refuses a wanted subscription; once for each reason code on a
	 * connection.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void refused(SubscriptionStatus refused);

	/**
	 * The state of the subscriptions may have changed.
	 */
	default void changed(ReconcileSnapshot snapshot) {
	}

	/**
	 * The broker delivers a topic that no route wants; called once for each topic.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void orphanDetected(Orphan orphan);

	/**
	 * The broker has answered the first SUBSCRIBE of a filter, or an UNSUBSCRIBE. Called
	 * before the packet behind that answer is routed.
	 * @param filter the filter
	 * @param subscribed whether it was a SUBSCRIBE
	 */
	@RunsOn({ RunsOn.Kind.WIRE, RunsOn.Kind.SESSION })
	default void subscriptionChanged(TopicFilter filter, boolean subscribed) {
	}

	/**
	 * The broker has answered for a wanted subscription.
	 * @param subscription the requested subscription
	 * @param asAsked whether it was granted as requested
	 * @param before whether the broker may have had the subscription before
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	default void answered(WantedSubscription subscription, boolean asAsked, boolean before) {
	}

}
