package io.gobridge.mqtt.route.method;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.SettlementResult;

/**
 * The acknowledgment of a message that is only read here, and settled elsewhere.
 */
public enum Settled implements Acknowledgment {

	INSTANCE;

	@Override
	public CompletableFuture<SettlementResult> acknowledge() {
		return CompletableFuture.completedFuture(SettlementResult.ALREADY_SETTLED);
	}

	@Override
	public CompletableFuture<SettlementResult> reject(String reason) {
		return acknowledge();
	}

	@Override
	public CompletableFuture<SettlementResult> redeliver() {
		return acknowledge();
	}

}
