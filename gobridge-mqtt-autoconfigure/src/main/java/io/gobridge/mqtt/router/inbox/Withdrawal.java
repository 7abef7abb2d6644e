package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.router.dispatch.RoutedDelivery;

/**
 * The result of taking messages away from a route, for an operator's skip or discard.
 *
 * @param kept the sequence numbers of the chosen messages that the route still has, since
 * they are being handled, acknowledged or given up
 * @param deliveries the withdrawn messages that had already been queued for the handler
 */
record Withdrawal(Set<Long> kept, List<RoutedDelivery> deliveries) {
}
