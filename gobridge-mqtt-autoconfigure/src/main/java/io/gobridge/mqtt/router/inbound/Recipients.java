package io.gobridge.mqtt.router.inbound;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;

/**
 * The routes that get a packet, given that overlapping subscriptions may bring several
 * copies of its message. If the packet has no recipient and does not wait, earlier copies
 * have served every route.
 *
 * @param routes the registered routes that have not got another copy
 * @param awaited the inbox queues of the routes that a provider may yet register, except
 * the queues that have got another copy
 * @param waits whether the packet has to wait for a route
 */
record Recipients(PendingBuffer.Entry packet, List<RouteDispatch> routes, List<QueueKey> awaited, boolean waits) {

	/**
	 * Selects the routes that have no copy of the message yet, and records that they now
	 * have this copy.
	 */
	static Recipients of(PendingBuffer.Entry packet, MessageCopies.Original message, List<RouteDispatch> wanting,
			List<QueueKey> awaited) {
		int qos = packet.delivery.qos();
		CompletableFuture<Boolean> earlier = message.add(packet.receipt);
		if (wanting.isEmpty() && awaited.isEmpty()) {
			// Only one copy waits for a route, so that copy must serve all routes. Its
			// Subscription Identifiers are removed, since they would limit it to the
			// routes of one subscription.
			int[] identifiers = message.hasCopies() ? new int[0] : packet.identifiers;
			PendingBuffer.Entry unnamed = new PendingBuffer.Entry(packet.delivery, packet.receipt, identifiers);
			unnamed.earlierCopies = earlier;
			return new Recipients(unnamed, List.of(), List.of(), message.assignToAll(qos));
		}
		// Decided once for each route id, since the old and the new registration of a
		// route may both be in the list.
		Map<String, Boolean> needs = new HashMap<>();
		Set<String> served = new HashSet<>();
		for (RouteDispatch route : wanting) {
			int wanted = Math.min(qos, route.route().definition().qos());
			if (!needs.computeIfAbsent(route.route().id(), (id) -> message.assign(id, wanted))) {
				served.add(route.route().id());
			}
		}
		List<QueueKey> backlogs = new ArrayList<>(awaited);
		backlogs.removeIf((key) -> !message.assign(key.route(), qos));
		PendingBuffer.Entry assigned = new PendingBuffer.Entry(packet.delivery, packet.receipt, packet.identifiers,
				served);
		assigned.earlierCopies = (served.isEmpty() && backlogs.size() == awaited.size()) ? null : earlier;
		return new Recipients(assigned, assigned.unserved(wanting), backlogs, false);
	}

}
