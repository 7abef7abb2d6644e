package io.gobridge.mqtt.router.inbox;

import org.jspecify.annotations.Nullable;

/**
 * What a delivery from the inbox takes over from earlier ones of the same message.
 *
 * @param state what the message was held with, if it was
 * @param attempts how often its handler was called
 * @param probes how many of those calls were probes
 * @param repeated whether it was left to the inbox, which makes it a duplicate
 * @param settlement what its deliveries share, if a handler has had one
 */
record DeliveryHistory(@Nullable Object state, int attempts, int probes, boolean repeated,
		@Nullable SharedSettlement settlement) {

	static final DeliveryHistory NONE = new DeliveryHistory(null, 0, 0, false, null);

	static final DeliveryHistory REPEATED = new DeliveryHistory(null, 0, 0, true, null);

}
