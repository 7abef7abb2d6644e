package io.gobridge.mqtt.actuate;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.topology.TopologyStatus;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/**
 * Contributes one health component for each current session. If the application has a
 * topology provider, a further component shows the problems that belong to no session.
 */
public record MqttHealthContributor(SessionSet<MqttSessionParts> sessions, ApplicationParts application,
		SessionClock clock) implements CompositeHealthContributor {

	@Override
	public @Nullable HealthContributor getContributor(String name) {
		MqttSessionParts parts = this.sessions.find(name);
		if (parts != null) {
			return new MqttSessionHealthIndicator(parts, this.clock);
		}
		return Degradations.APPLICATION.equals(name) ? ofApplication().orElse(null) : null;
	}

	@Override
	public Stream<Entry> stream() {
		List<MqttSessionParts> all = this.sessions.all();
		Stream<Entry> ofSessions = all.stream()
			.map((parts) -> new Entry(parts.name(), new MqttSessionHealthIndicator(parts, this.clock)));
		// If there are sessions, list the application's component only while it has
		// problems. A component without problems is UP, and would make the overall status
		// UP while all sessions are still connecting and UNKNOWN.
		Optional<Entry> own = ofApplication().filter((any) -> all.isEmpty() || !this.application.problems().isEmpty())
			.map((indicator) -> new Entry(Degradations.APPLICATION, indicator));
		return Stream.concat(own.stream(), ofSessions);
	}

	private Optional<HealthIndicator> ofApplication() {
		return Optional.ofNullable(this.application.status()).map((status) -> () -> health(status));
	}

	private Health health(TopologyStatus status) {
		List<String> reasons = this.application.problems().stream().map(Problem::show).map(Degradation::text).toList();
		if (!reasons.isEmpty()) {
			return Health.status(MqttSessionHealthIndicator.DEGRADED).withDetail("reasons", reasons).build();
		}
		return Health.status((status.answeredAt() != null) ? Status.UP : Status.UNKNOWN).build();
	}

}
