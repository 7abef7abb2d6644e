package io.gobridge.mqtt.router.settlement;

import java.util.function.BiConsumer;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.session.ConnectionEpoch;

/**
 * A QoS 2 packet: what becomes of it decides what becomes of its exchange.
 */
final class Qos2Receipt extends Receipt {

	private final Qos2Exchange exchange;

	private final BiConsumer<MqttDelivery, Receipt> handler;

	Qos2Receipt(ConnectionEpoch epoch, int packetId, SettlementLine line, MqttDelivery delivery, Qos2Exchange exchange,
			BiConsumer<MqttDelivery, Receipt> handler) {
		super(epoch, packetId, line, delivery);
		this.exchange = exchange;
		this.handler = handler;
	}

	@Override
	void settled() {
		this.exchange.handled();
	}

	@Override
	void left() {
		Receipt joined = this.exchange.left(this);
		MqttDelivery copy = (joined != null) ? joined.delivery : null;
		// Not if its own connection has ended too: nobody would take it to a route, or
		// drop it. The broker delivers it again.
		if (joined != null && copy != null && !joined.purge() && !joined.isPurged()) {
			this.handler.accept(copy, joined);
		}
	}

}
