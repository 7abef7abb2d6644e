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
 * subscription, so that a route gets only the first. Two packets are copies if they have
 * the same content and name different subscriptions.
 * <p>
 * Equal messages cannot be told apart, but none is lost: a route gets as many as any one
 * subscription has delivered. That holds only while the subscriptions exist side by side,
 * so a change of them makes this class forget. Forgetting can only double a message.
 * Guarded by the lock of the dispatcher.
 */
final class MessageCopies {

	/** Copies normally follow each other at once, so few messages are ever remembered. */
	private static final int MAX_BYTES = 1 << 20;

	/** An estimate for one remembered message, without its topic. */
	private static final int MESSAGE_BYTES = 600;

	/** The messages of which more copies may come, oldest first. */
	private final Map<Content, List<Original>> incomplete = new LinkedHashMap<>();

	/** The filters that the broker has removed, and the coverage still lists. */
	private final Set<TopicFilter> unsubscribed = new HashSet<>();

	private volatile int bytes;

	/** Whether a copy may be outstanding. Needs no lock. */
	boolean isExpecting() {
		return this.bytes > 0;
	}

	/**
	 * Finds the message of which a packet is a copy, or begins a new one.
	 * @param subscriptions the filters that match its topic
	 */
	Original arrived(MqttDelivery packet, int[] identifiers, List<TopicFilter> subscriptions) {
		long copies = subscriptions.stream().filter((filter) -> !this.unsubscribed.contains(filter)).count();
		// Two shared subscriptions bring different messages to this member.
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

	/** The broker has answered the first SUBSCRIBE of a filter, or its UNSUBSCRIBE. */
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
				// A new subscription brings no earlier message, except a retained one.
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
	 * A new connection begins. The first copies may have been given back to the broker.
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

		/** Stands for all routes, since no route has an empty id. */
		private static final String EVERY_ROUTE = "";

		private final Set<Integer> named = new HashSet<>(4);

		/** The QoS of the copy that each route has, by route id. */
		private final Map<String, Integer> served = new HashMap<>(4);

		private boolean retained;

		/** Whether all its copies so far are settled. */
		private @Nullable CompletableFuture<Boolean> fate;

		/** Adds the receipt of a copy, and returns the fate of the earlier ones. */
		@Nullable CompletableFuture<Boolean> add(@Nullable Receipt receipt) {
			CompletableFuture<Boolean> earlier = this.fate;
			if (receipt != null && hasCopies()) {
				this.fate = (earlier != null) ? earlier.thenCombine(receipt.fate(), Boolean::logicalAnd)
						: receipt.fate();
			}
			return earlier;
		}

		/** Whether it comes in several copies, or may do so. */
		boolean hasCopies() {
			return !this.named.isEmpty();
		}

		/**
		 * Assigns a copy to a route, unless the route has one. A copy at QoS 0 may be
		 * dropped, so it does not stand for a reliable one.
		 * @param qos that of the copy, as far as the route asks for it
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

		/** The same for a copy that waits for whichever routes will match its topic. */
		boolean assignToAll(int qos) {
			return assign(EVERY_ROUTE, qos);
		}

	}

}
