package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.router.dispatch.RoutedDelivery;

/**
 * The result of taking messages away from a route, for an operator's skip or discard.
 *
 * @param kept the sequence numbers of the chosen messages that the route still has, since
 * a handler has them or is settling them
 * @param deliveries the withdrawn messages that had reached a lane
 */
record Withdrawal(Set<Long> kept, List<RoutedDelivery> deliveries) {
}
