package io.gobridge.mqtt.router.settlement;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * The QoS 2 messages that are on their way in, by packet identifier. Belongs to the
 * session: it survives reconnects inside the process and is emptied when the broker no
 * longer has the session.
 */
public final class Qos2Exchanges {

	private final Map<Integer, Qos2Exchange> byIdentifier = new ConcurrentHashMap<>();

	/** How many of them have not been heard of since the connection began. */
	private final AtomicInteger silent = new AtomicInteger();

	/**
	 * The exchange that a packet belongs to, a new one unless the same message is on its
	 * way already. What comes again on another connection has DUP (MQTT 5, section
	 * 3.3.1.1). Without it the broker has begun anew, as after a crash, and the message
	 * is a new one, even if it says the same.
	 */
	Qos2Exchange of(int packetId, MqttDelivery delivery) {
		Qos2Exchange known = this.byIdentifier.get(packetId);
		boolean later = heard(known);
		if (known != null && (delivery.duplicate() || !later) && known.carries(delivery)) {
			return known;
		}
		Qos2Exchange fresh = new Qos2Exchange(delivery);
		this.byIdentifier.put(packetId, fresh);
		return fresh;
	}

	/**
	 * The broker has released an identifier.
	 * @return whether it was known
	 */
	boolean release(int packetId) {
		Qos2Exchange released = this.byIdentifier.remove(packetId);
		heard(released);
		return released != null;
	}

	/** Returns whether the exchange began on an earlier connection. */
	private boolean heard(@Nullable Qos2Exchange exchange) {
		boolean later = exchange != null && exchange.continues();
		if (later) {
			this.silent.decrementAndGet();
		}
		return later;
	}

	/**
	 * How many take up room on this connection. A broker that begins all over again after
	 * a reconnect, as Artemis 2.55 does, never continues the others.
	 */
	int onTheirWay() {
		return this.byIdentifier.size() - this.silent.get();
	}

	/**
	 * A connection has ended: keeps no message.
	 */
	void compact() {
		this.byIdentifier.values().forEach(Qos2Exchange::compact);
		this.silent.set(this.byIdentifier.size());
	}

	long handledWeight() {
		return this.byIdentifier.values().stream().mapToLong(Qos2Exchange::handledWeight).sum();
	}

	void compactHandled() {
		this.byIdentifier.values().forEach(Qos2Exchange::compactIfHandled);
	}

	public void clear() {
		this.byIdentifier.clear();
		this.silent.set(0);
	}

}
