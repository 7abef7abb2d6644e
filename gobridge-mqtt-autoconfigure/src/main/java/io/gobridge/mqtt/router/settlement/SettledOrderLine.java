package io.gobridge.mqtt.router.settlement;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Releases every acknowledgement at once when its packet is settled: for those who would
 * rather avoid head-of-line blocking than follow MQTT 5, section 4.6, to the letter.
 */
final class SettledOrderLine extends SettlementLine {

	private final Set<Receipt> unreleased = ConcurrentHashMap.newKeySet();

	SettledOrderLine(AcknowledgmentTracker connection, int qos) {
		super(connection, qos);
	}

	@Override
	void append(Receipt receipt) {
		this.unreleased.add(receipt);
	}

	@Override
	void done(Receipt receipt) {
		this.unreleased.remove(receipt);
		release(receipt);
	}

	@Override
	int unreleased() {
		return this.unreleased.size();
	}

	@Override
	@Nullable MqttDelivery oldest() {
		MqttDelivery oldest = null;
		for (Receipt receipt : this.unreleased) {
			MqttDelivery delivery = receipt.delivery;
			if (delivery != null && (oldest == null || delivery.receivedAt().isBefore(oldest.receivedAt()))) {
				oldest = delivery;
			}
		}
		return oldest;
	}

	@Override
	void forEachUnreleased(Consumer<Receipt> visitor) {
		this.unreleased.forEach(visitor);
	}

}
