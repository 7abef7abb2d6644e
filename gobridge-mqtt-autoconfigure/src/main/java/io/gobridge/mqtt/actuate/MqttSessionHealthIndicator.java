package io.gobridge.mqtt.actuate;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.StoreException;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/**
 * Health of one session, read from its snapshot: never blocks, never asks the broker.
 * <p>
 * {@code UP} means connected, with everything subscribed. During the first attempt to
 * connect, within the connect timeout, and while the session reconciles, the status is
 * {@code UNKNOWN}; when it was stopped, {@code OUT_OF_SERVICE}. A provided session is at
 * worst {@code DEGRADED}, so that one user's broker cannot take the application down.
 */
public final class MqttSessionHealthIndicator implements HealthIndicator {

	/** Connected, but something is missing. HTTP 200. */
	public static final Status DEGRADED = new Status("DEGRADED");

	private static final Pattern WORD_START = Pattern.compile("-(.)");

	private final MqttSessionParts parts;

	private final SessionClock clock;

	/**
	 * Creates the indicator of one session.
	 * @param parts the session
	 * @param clock tells how long a session has been dialling
	 */
	public MqttSessionHealthIndicator(MqttSessionParts parts, SessionClock clock) {
		this.parts = parts;
		this.clock = clock;
	}

	@Override
	public Health health() {
		SessionSnapshot snapshot = this.parts.session().fullSnapshot();
		Health.Builder health = Health.status(capped(status(snapshot)))
			.withDetail("state", snapshot.state().name())
			.withDetail("broker", snapshot.broker())
			.withDetail("clientId", snapshot.clientId())
			.withDetail("since", snapshot.since().toString());
		ConnAck ack = snapshot.connAck();
		if (ack != null) {
			health.withDetail("protocol", ack.protocol().number());
		}
		Boolean leader = this.parts.leadership().isLeader(snapshot);
		if (leader != null) {
			health.withDetail("leader", leader);
		}
		StoreException refusal = this.parts.storeRefusal().get();
		if (refusal != null && snapshot.state() == SessionState.STANDBY) {
			health.withDetail("standby", refusal.getProblem());
		}
		if (snapshot.lastError() != null) {
			health.withDetail("lastError", snapshot.lastError());
		}
		List<Problem> problems = this.parts.problems();
		if (!problems.isEmpty()) {
			health.withDetail("reasons", problems.stream().map(this.parts::show).map(Degradation::text).toList());
		}
		for (Problem warning : this.parts.session().problems().warnings()) {
			health.withDetail(detailName(warning.kind()), warning.show().text());
		}
		Map<String, Object> inbox = new InboxDescriber(this.parts, this.clock.now()).summarize();
		if (inbox != null) {
			health.withDetail("inbox", inbox);
		}
		MigrationRequired migration = snapshot.migration();
		if (migration != null) {
			health.withDetail("migration", Map.of("reason", migration.reason(), "filters", migration.filters()));
		}
		return health.withDetail("subscriptionsWanted", this.parts.subscriptions().size())
			.withDetail("subscriptionsActive", this.parts.activeSubscriptions())
			.build();
	}

	/** The name of a warning's reason in camel case, such as {@code brokerQueueing}. */
	private static String detailName(ProblemKind kind) {
		return WORD_START.matcher(kind.reason().tag()).replaceAll((start) -> start.group(1).toUpperCase(Locale.ROOT));
	}

	/**
	 * Capped here, since the application and each group may have their own aggregator.
	 */
	private Status capped(Status status) {
		boolean fatal = Status.DOWN.equals(status) || Status.OUT_OF_SERVICE.equals(status);
		return (fatal && this.parts.provided()) ? DEGRADED : status;
	}

	private Status status(SessionSnapshot snapshot) {
		return switch (snapshot.state()) {
			case ACTIVE, STANDBY -> this.parts.problems().isEmpty() ? Status.UP : DEGRADED;
			case DEGRADED -> DEGRADED;
			case CONNECTING -> (isOverdue(snapshot) || hasFailedEarly(snapshot)) ? Status.DOWN : Status.UNKNOWN;
			case RECONCILING -> Status.UNKNOWN;
			case RECONNECTING, MIGRATION_REQUIRED, FAILED -> Status.DOWN;
			case STOPPED -> Status.OUT_OF_SERVICE;
		};
	}

	/** A provided session needs no grace, since its status fails no health check. */
	private boolean hasFailedEarly(SessionSnapshot snapshot) {
		return this.parts.provided() && snapshot.lastError() != null;
	}

	private boolean isOverdue(SessionSnapshot snapshot) {
		return this.clock.now().isAfter(snapshot.since().plus(this.parts.session().settings().connectTimeout()));
	}

}
