package io.gobridge.mqtt.test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SubscriptionRequest;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * What the test's broker keeps for one client between connections: subscriptions, and the
 * messages that the test waits for.
 */
final class WirelessSession {

	private static final int RECEIVE_MAXIMUM = 65535;

	private final String clientId;

	private final Executor reader;

	private final Consumer<CapturedPublish> published;

	private final Map<String, Subscription> subscriptions = new ConcurrentHashMap<>();

	private boolean present;

	private volatile @Nullable WirelessConnection connection;

	/** Only used by the reader, so that a connection gets each message once. */
	private final List<Pending> pending = new ArrayList<>();

	private final AtomicInteger lastPacketId = new AtomicInteger();

	WirelessSession(String clientId, Executor reader, Consumer<CapturedPublish> published) {
		this.clientId = clientId;
		this.reader = reader;
		this.published = published;
	}

	/**
	 * A client connects.
	 * @param clean whether to discard everything from its last connection
	 * @param maxPayloadSize the largest payload that the client hands to a handler
	 * @param listener receives what the client would read
	 */
	BrokerConnection connect(boolean clean, int maxPayloadSize, ConnectionListener listener) {
		WirelessConnection next = new WirelessConnection(this, maxPayloadSize, listener, this.reader);
		this.reader.execute(() -> {
			if (clean) {
				this.subscriptions.clear();
			}
			ConnAck ack = new ConnAck(ProtocolVersion.MQTT_5, this.present && !clean, RECEIVE_MAXIMUM, 2, true, null, 0,
					true, true, true, null, null, null, null, null);
			this.present = true;
			next.open(ack);
			this.connection = next;
			for (Pending sent : this.pending) {
				if (sent.awaited.getAsBoolean()) {
					next.deliver(sent.message.again());
				}
			}
		});
		return next;
	}

	boolean isConnected() {
		WirelessConnection current = this.connection;
		return current != null && current.isUp();
	}

	/**
	 * Ends the connection, and with it anything that keeps the application from settling.
	 */
	void disconnect() {
		WirelessConnection current = this.connection;
		this.connection = null;
		if (current != null) {
			current.lose();
		}
	}

	boolean isSubscribed(String topic) {
		return this.subscriptions.values().stream().anyMatch((subscription) -> subscription.filter.matches(topic));
	}

	/**
	 * Delivers a message, and again on each new connection until {@link #forget}.
	 * @param awaited whether a route still has no outcome. A session may reconnect for a
	 * message that it has left to the broker before the test notices the outcome; a copy
	 * would then use up a redelivery that the test has not sent.
	 */
	void deliver(String session, TestMessage message, BooleanSupplier awaited) {
		int[] identifiers = identifiers(message.topic()).filter((identifier) -> identifier > 0).distinct().toArray();
		int granted = this.subscriptions.values()
			.stream()
			.filter((subscription) -> subscription.filter.matches(message.topic()))
			.mapToInt(Subscription::qos)
			.max()
			.orElse(0);
		int packetId = this.lastPacketId.updateAndGet((last) -> last % RECEIVE_MAXIMUM + 1);
		SentMessage sent = message.delivered(session, granted, packetId, identifiers);
		this.reader.execute(() -> {
			this.pending.add(new Pending(sent, awaited));
			WirelessConnection current = this.connection;
			if (current != null) {
				current.deliver(sent);
			}
		});
	}

	private IntStream identifiers(String topic) {
		return this.subscriptions.values()
			.stream()
			.filter((subscription) -> subscription.filter.matches(topic))
			.mapToInt(Subscription::identifier);
	}

	/** Forgets the message that was delivered with this condition. */
	void forget(BooleanSupplier awaited) {
		this.reader.execute(() -> this.pending.removeIf((sent) -> sent.awaited == awaited));
	}

	void subscribe(SubscriptionRequest request, int identifier) {
		this.subscriptions.put(request.filter(),
				new Subscription(TopicFilter.of(request.filter()), request.qos(), identifier));
	}

	boolean unsubscribe(String filter) {
		return this.subscriptions.remove(filter) != null;
	}

	void published(OutboundPublish publish) {
		this.published.accept(CapturedPublish.of(this.clientId, publish));
	}

	private record Pending(SentMessage message, BooleanSupplier awaited) {

	}

	private record Subscription(TopicFilter filter, int qos, int identifier) {

	}

}
