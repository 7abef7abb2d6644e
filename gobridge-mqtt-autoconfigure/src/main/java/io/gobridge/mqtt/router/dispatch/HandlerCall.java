package io.gobridge.mqtt.router.dispatch;

import java.util.List;

import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.router.AttemptContext;
import io.gobridge.mqtt.router.HandlerAttempt;
import io.gobridge.mqtt.router.lane.Route;

/** A handler attempt, with what dispatch needs to send its replies. */
public interface HandlerCall extends HandlerAttempt {

	Route route();

	/**
	 * Settles a message that an interceptor refuses.
	 * @return whether it did, so that there is no attempt
	 */
	boolean skips();

	/** The context for work that follows the attempt. */
	AttemptContext context();

	/** The messages of this attempt that came from the broker. */
	List<RoutedDelivery> received();

	@Override
	default String routeId() {
		return route().id();
	}

	@Override
	default DeliveryContext named() {
		return route().context().on(delivery().topic());
	}

}
