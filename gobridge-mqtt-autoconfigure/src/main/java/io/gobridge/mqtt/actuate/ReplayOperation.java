package io.gobridge.mqtt.actuate;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;

import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.inbox.queue.ReplayPlan;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Replays kept messages to a route, in two requests like a {@link DiscardOperation}, or
 * stops the route's replay.
 */
record ReplayOperation(BacklogTarget target, Instant now) {

	private static final String COMPLETE = "complete";

	private static final String OLDEST = "oldestKept";

	private static final String BEFORE = "beforeOldestKept";

	WebEndpointResponse<Object> run(@Nullable OffsetDateTime from, @Nullable OffsetDateTime until,
			@Nullable String topicFilter, @Nullable String confirm) {
		if (from == null) {
			return Responses.badRequest("Field 'from' is required. Give a time such as 2026-05-01T10:00:00Z");
		}
		if (from.toInstant().isAfter(this.now)) {
			return Responses.badRequest("Field 'from' is in the future: it is now "
					+ this.now.truncatedTo(ChronoUnit.SECONDS) + ". Check its time zone");
		}
		if (until != null && !until.isAfter(from)) {
			return Responses.badRequest("Field 'until' must be after 'from'");
		}
		BacklogControl control = this.target.control();
		BacklogSelection selection = this.target.select(topicFilter, until).since(from.toInstant());
		BacklogCount confirmed = (confirm != null) ? control.tokens().redeem(confirm, selection) : null;
		if (confirmed == null) {
			return count(control.plan(selection), from.toInstant(), confirm != null);
		}
		ReplayPlan plan = control.plan(confirmed.selection());
		if (confirmed.complete()) {
			plan.requireComplete();
		}
		BacklogOrder order = BacklogTarget.await(control.replay(plan), plan::position);
		Map<String, @Nullable Object> body = describe(order, "REQUESTED");
		body.put(COMPLETE, plan.isComplete());
		body.putAll(reach(from.toInstant()));
		return new WebEndpointResponse<>(body, Responses.ACCEPTED);
	}

	private WebEndpointResponse<Object> count(ReplayPlan plan, Instant from, boolean refused) {
		BacklogCount count = BacklogTarget.await(this.target.control().count(plan), plan::position);
		Map<String, @Nullable Object> reach = reach(from);
		Map<String, @Nullable Object> body = this.target.offer(count, refused,
				(count.complete() ? "" : warning(reach)) + "This replays " + count.messages() + " messages");
		body.put(COMPLETE, count.complete());
		body.putAll(reach);
		return new WebEndpointResponse<>(body, WebEndpointResponse.STATUS_BAD_REQUEST);
	}

	private static String warning(Map<String, @Nullable Object> reach) {
		Object oldest = reach.get(OLDEST);
		String cause = (oldest == null) ? "No message is kept. " : Boolean.TRUE.equals(reach.get(BEFORE))
				? "The range begins before the oldest kept message, which arrived at " + oldest + ". " : "";
		return cause + "The range may be incomplete, so do not delete its rows (docs/replay.md#incomplete-ranges). ";
	}

	/** The fields that say whether the kept messages reach back to a time. */
	private Map<String, @Nullable Object> reach(Instant from) {
		InboxSnapshot inbox = this.target.parts().router().inbox();
		Instant oldest = (inbox != null) ? inbox.oldestKept() : null;
		Map<String, @Nullable Object> reach = new LinkedHashMap<>();
		reach.put(OLDEST, oldest);
		reach.put(BEFORE, oldest == null || from.isBefore(oldest));
		return reach;
	}

	WebEndpointResponse<Object> stop() {
		BacklogOrder order = BacklogTarget.await(this.target.control().stopReplay(this.target.route()), () -> 0);
		Map<String, @Nullable Object> body = describe(order, "STOPPED");
		body.put("done", order.done());
		return new WebEndpointResponse<>(body);
	}

	private Map<String, @Nullable Object> describe(BacklogOrder order, String state) {
		Map<String, @Nullable Object> body = this.target.describe();
		body.put("count", order.total());
		body.put("replay", state);
		return body;
	}

}
