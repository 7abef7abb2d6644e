package io.gobridge.mqtt.router;

import java.util.Map;
import java.util.function.Supplier;

import io.gobridge.mqtt.message.DeliveryContext;
import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * What the thread of a handler knew in its last attempt, for everything done and logged
 * for the delivery after that, on any thread. The observation has ended by then, but work
 * done in it still belongs to its trace.
 *
 * @param delivery names the delivery
 * @param observation of the attempt, or {@code null} if nobody observes
 * @param diagnostics the diagnostic context of the handler if it has failed or continues
 * elsewhere, or {@code null}
 */
public record AttemptContext(DeliveryContext delivery, @Nullable Observation observation,
		@Nullable Map<String, String> diagnostics) {

	/** Keeps what this thread has in its diagnostic context. */
	public AttemptContext withDiagnostics() {
		return new AttemptContext(this.delivery, this.observation, MDC.getCopyOfContextMap());
	}

	/** Calls a task in this context, and restores that of the thread afterwards. */
	public <T extends @Nullable Object> T call(Supplier<T> task) {
		@Nullable Map<String, String> before = MDC.getCopyOfContextMap();
		Observation.Scope scope = (this.observation != null) ? ObservedReceive.open(this.observation) : null;
		DeliveryContext.open(this.delivery);
		try {
			if (this.diagnostics != null) {
				MDC.setContextMap(this.delivery.with(this.diagnostics));
			}
			return task.get();
		}
		finally {
			DeliveryContext.close();
			if (scope != null) {
				ObservedReceive.close(scope);
			}
			MDC.setContextMap((before != null) ? before : Map.of());
		}
	}

	/** Runs a task as {@link #call} does. */
	public void run(Runnable task) {
		call(() -> {
			task.run();
			return null;
		});
	}

}
