package io.gobridge.mqtt.router.dispatch;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.LaneTask;
import io.gobridge.mqtt.runtime.Overdraft;
import org.jspecify.annotations.Nullable;

/**
 * Converts the payloads of a lane's next batch on another thread of the session, while
 * the handler has a full batch. The lane never waits for it, and converts what is missing
 * or has failed.
 */
final class EarlyConversion {

	private final Lane lane;

	private final CallRunner runner;

	private final @Nullable Function<MqttDelivery, @Nullable Object> converter;

	/** Keeps a conversion that hangs from taking a further thread for each batch. */
	private final AtomicBoolean running = new AtomicBoolean();

	private volatile @Nullable Map<RoutedDelivery, Object> values;

	EarlyConversion(Lane lane, CallRunner runner, BatchRouteHandler handler) {
		this.lane = lane;
		this.runner = runner;
		this.converter = handler.earlyConverter();
	}

	/**
	 * Begins to convert as many waiting messages as a batch has. Converters need the
	 * context of interceptors, and lanes that take turns are limited in their threads.
	 */
	void beginBehind(List<RoutedDelivery> batch) {
		Function<MqttDelivery, @Nullable Object> converter = this.converter;
		if (converter != null && batch.getFirst().interception() == Interception.NONE
				&& !this.runner.route().takesTurns() && this.lane.hasNext()
				&& this.running.compareAndSet(false, true)) {
			Map<RoutedDelivery, Object> next = new ConcurrentHashMap<>(batch.size());
			this.values = next;
			this.lane.execute(() -> {
				try {
					convert(batch, converter, next);
				}
				catch (RuntimeException ex) {
					// The lane converts that payload again, and handles the failure.
				}
				finally {
					this.running.set(false);
				}
			});
		}
	}

	private void convert(List<RoutedDelivery> batch, Function<MqttDelivery, @Nullable Object> converter,
			Map<RoutedDelivery, Object> next) {
		// A crash here would be counted against a suspect that is in the handler.
		CallRecorder journal = this.runner.recorder();
		if (batch.stream().anyMatch(journal::isSuspect)) {
			return;
		}
		long bytes = 0;
		for (LaneTask task : this.lane.peek(batch.size())) {
			if (task instanceof RoutedDelivery waiting) {
				bytes += waiting.delivery().payload().length;
				// Large payloads need room that only a lane can borrow.
				boolean wanted = this.values == next && !Overdraft.isLarge(bytes) && !journal.isSuspect(waiting);
				Object value = wanted ? converter.apply(waiting.delivery()) : null;
				if (value == null) {
					return;
				}
				next.put(waiting, value);
			}
		}
	}

	/** Ends the conversion, and returns what it has converted. */
	Map<RoutedDelivery, Object> end() {
		Map<RoutedDelivery, Object> converted = this.values;
		this.values = null;
		return (converted != null) ? converted : Map.of();
	}

}
