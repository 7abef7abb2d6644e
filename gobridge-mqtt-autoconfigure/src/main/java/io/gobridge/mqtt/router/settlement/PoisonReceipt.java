package io.gobridge.mqtt.router.settlement;

import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.PoisonMessage;

/**
 * A packet that no handler gets, and whose answer says what is wrong with it.
 */
final class PoisonReceipt extends Receipt {

	private final int reasonCode;

	PoisonReceipt(ConnectionEpoch epoch, PoisonMessage message, SettlementLine line) {
		super(epoch, message.packetId(), line, message.delivery());
		this.reasonCode = message.reasonCode();
	}

	@Override
	int reasonCode() {
		return this.reasonCode;
	}

}
