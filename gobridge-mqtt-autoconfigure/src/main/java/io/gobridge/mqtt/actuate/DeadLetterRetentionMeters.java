package io.gobridge.mqtt.actuate;

import io.gobridge.mqtt.deadletter.DeadLetterRetention;
import io.gobridge.mqtt.runtime.SessionSet;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * Counts the dead letters that {@code dead-letter.retention} has deleted.
 * {@link MqttMeters} removes the counters with the other meters of their sessions.
 */
public record DeadLetterRetentionMeters(SessionSet<MqttSessionParts> sessions,
		DeadLetterRetention retention) implements MeterBinder {

	@Override
	public void bindTo(MeterRegistry registry) {
		this.sessions.watch((entered) -> bind(registry, entered), (left) -> {
		});
	}

	private void bind(MeterRegistry registry, MqttSessionParts session) {
		new MeterBinding(registry, session).counter("dead.letters.expired", "messages",
				"Dead letters that this instance has deleted because they were older than dead-letter.retention",
				(parts) -> this.retention.expired(parts.name()));
	}

}
