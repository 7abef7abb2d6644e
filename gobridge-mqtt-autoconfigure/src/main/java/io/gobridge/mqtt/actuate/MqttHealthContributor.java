package io.gobridge.mqtt.actuate;

import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionSet;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthContributor;

/** The health of the sessions that exist when it is asked, one component for each. */
public record MqttHealthContributor(SessionSet<MqttSessionParts> sessions,
		SessionClock clock) implements CompositeHealthContributor {

	@Override
	public @Nullable HealthContributor getContributor(String name) {
		MqttSessionParts parts = this.sessions.find(name);
		return (parts != null) ? new MqttSessionHealthIndicator(parts, this.clock) : null;
	}

	@Override
	public Stream<Entry> stream() {
		return this.sessions.all()
			.stream()
			.map((parts) -> new Entry(parts.name(), new MqttSessionHealthIndicator(parts, this.clock)));
	}

}
