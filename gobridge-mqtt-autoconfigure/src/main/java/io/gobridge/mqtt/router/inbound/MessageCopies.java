package io.gobridge.mqtt.router.inbound;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.router.settlement.Fingerprint;
import io.gobridge.mqtt.router.settlement.Receipt;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the copies that a broker sends of one message, one for each matching
 * subscription, so that a route gets only the first copy. Two packets are copies if they
 * have the same content and different Subscription Identifiers.
 * <p>
 * Two different messages with equal content cannot be told apart. Neither is lost,
 * however: if one subscription delivers the same content twice, the route gets it twice.
 * This works only while the subscriptions stay the same. So when a subscription is added
 * or removed, the messages that it matches are forgotten. Forgetting can at worst
 * duplicate a message. Guarded by the lock of the dispatcher.
 * <p>
 * A redundant copy is acknowledged only if the earlier copy is acknowledged.
 */
final class MessageCopies {

	/**
	 * The heap for remembered messages. Little is needed, since copies normally follow
	 * each other at once.
	 */
	private static final int MAX_BYTES = 1 << 20;

	/** The estimated heap of one remembered message, without its topic. */
	private static final int MESSAGE_BYTES = 600;

	/** The messages of which more copies may come, oldest first. */
	private final Map<Content, List<Original>> incomplete = new LinkedHashMap<>();

	/**
	 * The filters that the broker has unsubscribed, but that the {@link Coverage} still
	 * lists.
	 */
	private final Set<TopicFilter> unsubscribed = new HashSet<>();

	private volatile int bytes;

	/** Whether a copy may be outstanding. Needs no lock. */
	boolean isExpecting() {
		return this.bytes > 0;
	}

	/**
	 * Finds the message of which a packet is a copy, or starts to track a new message.
	 * @param subscriptions the filters that match the packet's topic
	 */
	Original arrived(MqttDelivery packet, int[] identifiers, List<TopicFilter> subscriptions) {
		long copies = subscriptions.stream().filter((filter) -> !this.unsubscribed.contains(filter)).count();
		// No copy is expected if the packet carries no Subscription Identifier, or
		// already carries the identifiers of all matching subscriptions. Nor is a copy
		// expected with shared subscriptions, since the broker may give each
		// subscription's copy to a different client.
		if (identifiers.length == 0 || identifiers.length >= copies
				|| subscriptions.stream().anyMatch(TopicFilter::isShared)) {
			return new Original();
		}
		Content content = new Content(packet.topic(), Fingerprint.of(packet));
		List<Original> equal = this.incomplete.computeIfAbsent(content, (absent) -> new ArrayList<>(1));
		Original message = equal.stream()
			.filter((earlier) -> Arrays.stream(identifiers).noneMatch(earlier.named::contains))
			.findFirst()
			.orElseGet(Original::new);
		if (!message.hasCopies()) {
			message.retained = packet.retained();
			equal.add(message);
			this.bytes += content.weight();
		}
		Arrays.stream(identifiers).forEach(message.named::add);
		if (message.named.size() >= copies) {
			forget(content, equal, message);
		}
		while (this.bytes > MAX_BYTES) {
			Map.Entry<Content, List<Original>> oldest = this.incomplete.entrySet().iterator().next();
			forget(oldest.getKey(), oldest.getValue(), oldest.getValue().get(0));
		}
		return message;
	}

	private void forget(Content content, List<Original> equal, Original message) {
		equal.remove(message);
		this.bytes -= content.weight();
		if (equal.isEmpty()) {
			this.incomplete.remove(content);
		}
	}

	/**
	 * Forgets the messages that a filter matches, when the broker has answered its first
	 * SUBSCRIBE or its UNSUBSCRIBE.
	 */
	void subscriptionChanged(TopicFilter filter, boolean subscribed) {
		if (subscribed) {
			this.unsubscribed.remove(filter);
		}
		else {
			this.unsubscribed.add(filter);
		}
		for (Content content : this.incomplete.keySet()
			.stream()
			.filter((known) -> filter.matches(known.topic))
			.toList()) {
			List<Original> equal = this.incomplete.getOrDefault(content, List.of());
			for (Original message : List.copyOf(equal)) {
				// A retained message stays remembered, since the new subscription may
				// bring a copy of it.
				if (!(subscribed && message.retained)) {
					forget(content, equal, message);
				}
			}
		}
	}

	void coverageChanged(Coverage coverage) {
		this.unsubscribed.removeIf((filter) -> !coverage.hasSubscription(filter));
	}

	/**
	 * Forgets everything when a connection begins. The broker may redeliver a message's
	 * first copy that no route has handled, and that copy must not be taken for a
	 * redundant one.
	 */
	void clear() {
		this.incomplete.clear();
		this.unsubscribed.clear();
		this.bytes = 0;
	}

	private record Content(String topic, ByteBuffer fingerprint) {

		int weight() {
			return MESSAGE_BYTES + 2 * this.topic.length();
		}

	}

	/** A message as it was published, and the routes that have a copy of it. */
	static final class Original {

		/** The key in {@link #served} that means all routes. No route has an empty id. */
		private static final String EVERY_ROUTE = "";

		private final Set<Integer> named = new HashSet<>(4);

		/** The QoS of the copy that each route has, by route id. */
		private final Map<String, Integer> served = new HashMap<>(4);

		private boolean retained;

		/**
		 * Completes with {@code true} once all copies so far may be acknowledged, or with
		 * {@code false} if any was left for the broker to redeliver.
		 */
		private @Nullable CompletableFuture<Boolean> fate;

		/**
		 * Adds the receipt of a copy, and returns the {@link #fate} of the earlier
		 * copies, or {@code null} if none of them needs an acknowledgement.
		 */
		@Nullable CompletableFuture<Boolean> add(@Nullable Receipt receipt) {
			CompletableFuture<Boolean> earlier = this.fate;
			if (receipt != null && hasCopies()) {
				this.fate = (earlier != null) ? earlier.thenCombine(receipt.fate(), Boolean::logicalAnd)
						: receipt.fate();
			}
			return earlier;
		}

		/** Whether the message may come in several copies. */
		boolean hasCopies() {
			return !this.named.isEmpty();
		}

		/**
		 * Assigns a copy to a route, unless the route already has a copy. A route that
		 * has only a QoS 0 copy still gets a QoS 1 or 2 copy, since the QoS 0 copy may be
		 * dropped.
		 * @param qos the QoS of the copy, capped at the route's QoS
		 * @return whether the route needs this copy
		 */
		boolean assign(String route, int qos) {
			int best = Math.max(this.served.getOrDefault(route, -1), this.served.getOrDefault(EVERY_ROUTE, -1));
			if (best >= Math.min(qos, 1)) {
				return false;
			}
			this.served.put(route, qos);
			return true;
		}

		/**
		 * Like {@link #assign}, for a copy that has no route yet and will go to all
		 * routes that match its topic.
		 */
		boolean assignToAll(int qos) {
			return assign(EVERY_ROUTE, qos);
		}

	}

}
