package io.gobridge.mqtt.reconcile;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.plan.DottedFilters;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SubscriptionRequest;
import io.gobridge.mqtt.topic.TopicFilter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Subscribes and unsubscribes a filter that still delivers after its removal. RabbitMQ
 * 3.10 needs this: it confirms every UNSUBSCRIBE, but removes only filters that were
 * subscribed on the current connection.
 * <p>
 * Over MQTT 3.1.1, we cannot tell whether the broker is RabbitMQ. Repairing every filter
 * would do harm, since a SUBSCRIBE fetches retained messages, and a forbidden SUBSCRIBE
 * may end the connection. So a filter is repaired only if it has delivered a message
 * after its removal, and only once.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class UnsubscribeRepair {

	private static final Logger logger = LoggerFactory.getLogger(FilterReconciler.class);

	private final String session;

	private final FilterBook book;

	private final Set<String> confirmed = new HashSet<>();

	private final Set<String> attempted = new HashSet<>();

	UnsubscribeRepair(String session, FilterBook book) {
		this.session = session;
		this.book = book;
	}

	/**
	 * Notes that the broker has confirmed a repeated UNSUBSCRIBE of the filter, a grace
	 * period after the first. Only such a filter is repaired.
	 */
	void confirmed(TopicFilter filter) {
		if (!filter.isShared()) {
			this.confirmed.add(filter.value());
		}
	}

	void delivered(String name, ConnectionEpoch epoch) {
		if (epoch.connAck().protocol() != ProtocolVersion.MQTT_3_1_1 || !this.confirmed.contains(name)) {
			return;
		}
		ManagedFilter filter = this.book.get(TopicFilter.of(name));
		if (filter == null || Covering.of(filter, true) != Covering.DISPLACED || !this.attempted.add(name)) {
			return;
		}
		if (this.book.wantedWithSlashes().contains(DottedFilters.withSlashes(name))) {
			logger.warn("Session '{}': removed filter '{}' still delivers. RabbitMQ cannot tell it from a wanted "
					+ "filter that has dots for slashes: there, keep the earlier spelling", this.session, name);
			return;
		}
		logger.warn(
				"Session '{}': removed filter '{}' still delivers. Subscribing and unsubscribing it, as RabbitMQ 3.10 "
						+ "requires. If its dead letters continue, delete the subscription at the broker",
				this.session, name);
		// Both packets are sent back to back, so that a route registered meanwhile
		// subscribes after them. The QoS is 1 because only RabbitMQ's QoS 1 queue
		// outlives a connection.
		epoch.connection().subscribe(List.of(new SubscriptionRequest(name, 1, false, false, 0)), 0);
		epoch.connection().unsubscribe(List.of(name));
	}

}
