package io.gobridge.mqtt.router.dispatch;

import java.util.List;

import io.gobridge.mqtt.router.lane.Lane;

/**
 * Makes batches of the dead letters that wait in one lane of a batch route. It waits for
 * no further ones, and takes no live message, which a failed redrive would repeat.
 */
final class RedriveBatch extends LaneCollector {

	private final BatchCalls calls;

	RedriveBatch(Lane lane, BatchCalls calls) {
		super(lane);
		this.calls = calls;
	}

	@Override
	void add(RoutedDelivery delivery) {
		if (delivery.interception() == Interception.SKIPPED) {
			delivery.skips();
			return;
		}
		this.lock.run(() -> this.waiting.add(delivery));
		if (size() >= this.calls.batch().size() || delivery.interception().hasFailed() || !this.lane.hasNext()) {
			reached();
		}
		else {
			ask();
			if (this.lane.isStopped()) {
				discarded();
			}
		}
	}

	@Override
	void reached() {
		List<RoutedDelivery> batch = take();
		if (batch.isEmpty()) {
			this.calls.flushProgress();
		}
		else {
			RoutedDelivery.abortOnError(batch, () -> this.calls.handle(batch));
		}
	}

}
