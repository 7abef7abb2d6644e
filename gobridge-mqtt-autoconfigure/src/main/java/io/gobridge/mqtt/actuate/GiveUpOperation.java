package io.gobridge.mqtt.actuate;

import java.util.Map;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.dispatch.InferredOutage;
import io.gobridge.mqtt.router.dispatch.KeyWaits;
import io.gobridge.mqtt.session.ProblemKind;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Lets an operator end a route's inferred outage. The route then gives up each message
 * whose cause of failure is the outage's cause. If the route would drop these messages
 * instead of making dead letters, the operator must confirm the request by naming that
 * cause.
 */
record GiveUpOperation(BacklogTarget target) {

	WebEndpointResponse<Object> run(@Nullable String confirm) {
		MqttSessionParts parts = this.target.parts();
		KeyWaits failures = parts.router().watch().failures().get(this.target.route());
		InferredOutage outage = (failures != null) ? failures.inferredOutage() : null;
		if (failures == null || outage == null) {
			return noInferredOutage();
		}
		if (parts.routes()
			.stream()
			.anyMatch((route) -> route.id().equals(this.target.route()) && route.state() == RouteState.PAUSED)) {
			return conflict("is paused. Resume it first");
		}
		String cause = outage.cause().toString();
		boolean drops = failures.dropsFailures();
		Map<String, @Nullable Object> body = this.target.describe();
		body.put("cause", SessionDescriber.describe(outage.cause()));
		body.put("drops", drops);
		// Do not compare the causes as text. The text of a cause changes when the JVM
		// begins to omit the exception's stack trace.
		if ((confirm != null) ? !FailureCause.parse(confirm).matches(outage.cause()) : drops) {
			body.put("message",
					"Nothing was done. " + ((confirm != null) ? "The route waits for another cause. " : "") + "This "
							+ (drops ? "drops for good" : "gives up") + " each waiting message that fails with " + cause
							+ ". Confirm it with that cause in the field 'confirm'");
			body.put("confirm", cause);
			return new WebEndpointResponse<>(body, WebEndpointResponse.STATUS_BAD_REQUEST);
		}
		if (!failures.giveUp(outage.cause())) {
			return conflict("no longer waits for " + cause + ". Look at its problem again");
		}
		body.put("giveUp", "REQUESTED");
		return new WebEndpointResponse<>(body, Responses.ACCEPTED);
	}

	private WebEndpointResponse<Object> noInferredOutage() {
		if (this.target.isStranded()) {
			return conflict("no longer exists. Move its backlog, or make dead letters of it");
		}
		boolean recognized = this.target.parts()
			.problems()
			.stream()
			.anyMatch(
					(problem) -> problem.kind() == ProblemKind.OUTAGE && problem.subject().equals(this.target.route()));
		return conflict(recognized
				? "waits for a dependency that is known to be unavailable. Restore it, or skip the oldest message. "
						+ Runbook.OUTAGE
				: "has no messages that wait for an inferred outage. Skip or discard any others. "
						+ "Without route.isolate-failures, which the presets set, no outage is inferred");
	}

	private WebEndpointResponse<Object> conflict(String state) {
		return Responses.conflict("Nothing was done: route '" + this.target.route() + "' " + state);
	}

}
