package io.gobridge.mqtt.reconcile;

import java.util.List;

import io.gobridge.mqtt.router.settlement.InboundActivity;

/**
 * No messages of filters that are removed.
 */
public final class NothingDisplaced implements DisplacedMessages {

	@Override
	public List<String> topics() {
		return List.of();
	}

	@Override
	public long settled() {
		return 0;
	}

	@Override
	public boolean areKept() {
		return true;
	}

	@Override
	public boolean areTaken() {
		return true;
	}

	@Override
	public InboundActivity activity() {
		return new InboundActivity(InboundActivity.Load.IDLE, 0, false, 0, 20);
	}

}
