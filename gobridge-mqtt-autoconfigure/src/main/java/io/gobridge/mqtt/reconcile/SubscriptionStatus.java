package io.gobridge.mqtt.reconcile;

import java.util.List;

import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.reconcile.Answer.Grant;
import io.gobridge.mqtt.reconcile.Answer.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * One wanted subscription and what the broker says about it.
 *
 * @param filter the topic filter
 * @param qos the QoS that is wanted
 * @param grantedQos the QoS that the broker granted, or {@code null}
 * @param state how far it has come
 * @param reasonCode the reason code of the SUBACK, or {@code null} before it
 * @param reason the broker's reason string for a refusal, or {@code null}
 * @param subscriptionIdentifier the subscription identifier, or {@code null} if the
 * broker does not support them
 * @param routes the ids of the routes that want it
 */
public record SubscriptionStatus(String filter, int qos, @Nullable Integer grantedQos, SubscriptionState state,
		@Nullable Integer reasonCode, @Nullable String reason, @Nullable Integer subscriptionIdentifier,
		List<String> routes) {

	/**
	 * Describes a wanted filter.
	 * @param identifiers whether the broker supports subscription identifiers
	 */
	static SubscriptionStatus of(ManagedFilter filter, WantedSubscription wanted, boolean identifiers) {
		Refusal refusal = filter.refusal();
		Grant grant = filter.grantAsWanted();
		Integer grantedQos = (grant != null) ? grant.qos() : null;
		Integer code = (refusal != null) ? Integer.valueOf(refusal.code()) : grantedQos;
		return new SubscriptionStatus(wanted.filter().value(), wanted.qos(), grantedQos,
				(refusal != null) ? SubscriptionState.REFUSED : stateOf(grant), code,
				(refusal != null) ? refusal.reason() : null, (identifiers && code != null) ? wanted.identifier() : null,
				wanted.owners());
	}

	private static SubscriptionState stateOf(@Nullable Grant grant) {
		if (grant != null && !grant.isLower()) {
			return SubscriptionState.ACTIVE;
		}
		return (grant != null && grant.isAccepted()) ? SubscriptionState.BEST_EFFORT : SubscriptionState.WANTED;
	}

	/** The same without a connection. */
	SubscriptionStatus unconfirmed() {
		return new SubscriptionStatus(this.filter, this.qos, null, SubscriptionState.WANTED, null, null, null,
				this.routes);
	}

	/**
	 * Whether the broker has not answered for it on this connection.
	 */
	boolean isUnanswered() {
		return this.state == SubscriptionState.WANTED && this.reasonCode == null;
	}

	/**
	 * What an operator has to know about it.
	 * @return a sentence, or {@code null} if nothing is wrong
	 */
	public @Nullable String problem() {
		if (this.reasonCode == null || this.state == SubscriptionState.ACTIVE) {
			return null;
		}
		if (this.state == SubscriptionState.REFUSED) {
			return "'" + this.filter + "' is refused with " + Refusal.describe(this.reasonCode, this.reason);
		}
		return "'" + this.filter + "' is granted at QoS " + this.grantedQos + " instead of " + this.qos;
	}

}
