package io.gobridge.mqtt.chaos;

import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Map;

import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.context.ApplicationContext;

/**
 * Follows the procedure of {@code replay.md} inside the {@link Application}. An
 * incomplete range is replayed too, but keeps its rows.
 */
record Procedure(ApplicationContext context, String route, OffsetDateTime from, OffsetDateTime until) {

	/** In an answer, stands for a procedure that has deleted nothing. */
	static final int NO_DELETION = -1;

	static Procedure ofLast(int seconds, String route, ApplicationContext context) {
		OffsetDateTime until = OffsetDateTime.now().truncatedTo(ChronoUnit.MILLIS);
		return new Procedure(context, route, until.minusSeconds(seconds), until);
	}

	/**
	 * Answers with the replay's number, its count of messages, its range, and how many
	 * rows the table had at the deletion.
	 */
	String run() {
		WebEndpointResponse<Object> answer = replay(null);
		if (!(answer.getBody() instanceof Map<?, ?> count && count.get("confirm") instanceof String token)) {
			return "refused " + answer.getBody();
		}
		MqttEndpoint endpoint = this.context.getBean(MqttEndpoint.class);
		try {
			boolean paused = endpoint.actOnRoute("default", "routes", this.route, "pause").getStatus() == 200;
			answer = replay(token);
			if (answer.getStatus() != 202) {
				return "refused " + answer.getBody();
			}
			Path handled = Path.of(this.context.getEnvironment().getRequiredProperty("chaos.handled"));
			int rows = (paused && Boolean.TRUE.equals(count.get("complete"))) ? Rows.read(handled).size() : NO_DELETION;
			BacklogOrder order = latestReplay();
			return "started %d %d %d %d %d".formatted(order.startedAt().toEpochMilli(), order.total(),
					this.from.toInstant().toEpochMilli(), this.until.toInstant().toEpochMilli(), rows);
		}
		finally {
			endpoint.actOnRoute("default", "routes", this.route, "resume");
		}
	}

	private WebEndpointResponse<Object> replay(@Nullable String confirm) {
		return this.context.getBean(MqttEndpoint.class)
			.changeRoute("default", "routes", this.route, "replay", null, null, null, null, confirm, null, null,
					this.from, this.until, null, null);
	}

	private BacklogOrder latestReplay() {
		return this.context.getBean(SessionEngines.class)
			.all()
			.iterator()
			.next()
			.router()
			.backlogs()
			.orders()
			.stream()
			.filter((any) -> any.action() == BacklogOrder.Action.REPLAY)
			.max(Comparator.comparing(BacklogOrder::startedAt))
			.orElseThrow();
	}

}
