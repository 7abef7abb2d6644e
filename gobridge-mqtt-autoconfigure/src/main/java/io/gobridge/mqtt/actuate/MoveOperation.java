package io.gobridge.mqtt.actuate;

import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Moves a stranded backlog to another route. A backlog in the inbox is stranded if no
 * route may take its messages, for example because its route was removed. The move needs
 * no confirmation, since no message is lost.
 */
record MoveOperation(BacklogTarget source) {

	WebEndpointResponse<Object> run(@Nullable String targetRoute) {
		if (targetRoute == null) {
			return Responses.badRequest("Field 'targetRoute' is required");
		}
		if (!this.source.isStranded()) {
			return Responses.conflict("Route '" + this.source.route() + "' has no stranded backlog, and only such a "
					+ "one can be moved. Resume the route if it is paused, or remove it first");
		}
		List<String> candidates = this.source.control()
			.candidates(this.source.route()::equals)
			.getOrDefault(this.source.route(), List.of());
		if (!candidates.contains(targetRoute)) {
			return Responses.badRequest("Field 'targetRoute' must be another route of this session that matches the "
					+ "topics of the backlog; "
					+ (candidates.isEmpty() ? "there is none" : "use " + LogText.some(candidates)));
		}
		BacklogOrder order = this.source.control().move(this.source.route(), targetRoute);
		BacklogTarget.awaitStored(order);
		Map<String, @Nullable Object> body = this.source.describe();
		body.put("count", order.total());
		body.put("targetRoute", targetRoute);
		body.put("move", "REQUESTED");
		return new WebEndpointResponse<>(body, Responses.ACCEPTED);
	}

}
