package io.gobridge.mqtt.actuate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import io.gobridge.mqtt.deadletter.StoredDeadLetters;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Gives replicas one bulk run between them. It runs on the leaders, since any replica can
 * ask those, and each redrives the dead letters of its own sessions. Thread-safe.
 */
final class ReplicatedRuns {

	private static final String RUN = MqttDeadLettersEndpoint.RUN;

	private final Leaders leaders;

	private final RunParts parts;

	/** The last part of a divided run that began here. */
	private volatile @Nullable JsonNode ownPart;

	ReplicatedRuns(Leaders leaders) {
		this.leaders = leaders;
		this.parts = new RunParts(leaders.mapper());
	}

	/**
	 * Replaces the {@code run} in a response of this replica by that of the service.
	 * @param request {@code null} if a standby has asked, which joins the runs itself
	 * @param required whether to answer 503 unless all leaders tell theirs
	 */
	@Nullable Object complete(@Nullable Object result, @Nullable LeaderRequest request, boolean required) {
		if (!(result instanceof WebEndpointResponse<?> response && response.getBody() instanceof Map<?, ?> own)
				|| response.getStatus() != WebEndpointResponse.STATUS_OK) {
			return result;
		}
		Map<Object, @Nullable Object> body = new LinkedHashMap<>(own);
		List<JsonNode> runs = new ArrayList<>(List.of(marked(here(own.get(RUN)).body())));
		for (MqttSessionParts other : this.leaders.others()) {
			LeaderAnswer answer = (request != null) ? askForRun(other, request) : null;
			if (answer != null && answer.status() != WebEndpointResponse.STATUS_OK) {
				if (required) {
					return answer.toResponse();
				}
				body.put("runProblem", answer.message());
			}
			else if (answer != null) {
				runs.add(answer.body().path(RUN));
			}
		}
		JsonNode run = this.parts.join(runs);
		body.put(RUN, (run != null) ? this.leaders.mapper().treeToValue(run, Object.class) : null);
		return new WebEndpointResponse<>(body);
	}

	private LeaderAnswer askForRun(MqttSessionParts other, LeaderRequest request) {
		return this.leaders.ask(other, request.read(1, Map.of("id", RUN)));
	}

	private LeaderAnswer here(@Nullable Object result) {
		return LeaderAnswer.of(result, this.leaders.mapper());
	}

	/** Adds its id to this replica's run, if that is a part. */
	private JsonNode marked(JsonNode run) {
		JsonNode part = this.ownPart;
		return (part != null && run instanceof ObjectNode own && part.path("startedAt").equals(run.path("startedAt")))
				? own.set(RunParts.ID, part.path(RunParts.ID)) : run;
	}

	/** Takes the response with which this replica has started or stopped its run. */
	LeaderAnswer acted(LeaderRequest request, @Nullable Object result) {
		LeaderAnswer answer = here(result);
		if (answer.status() != Responses.ACCEPTED) {
			return answer;
		}
		if (request.run() != null) {
			this.ownPart = ((ObjectNode) answer.body()).put(RunParts.ID, request.run());
		}
		return LeaderAnswer.of(answer.status(), marked(answer.body()));
	}

	/**
	 * Starts or stops the run of the service.
	 * @param here runs a request on this replica
	 */
	@Nullable Object act(LeaderRequest request, Function<LeaderRequest, @Nullable Object> here) {
		String action = request.arguments().getOrDefault("action", "");
		List<MqttSessionParts> others = this.leaders.others();
		if (others.isEmpty() || !List.of("redrive", "delete", "stop").contains(action)) {
			return here.apply(request);
		}
		Function<LeaderRequest, LeaderAnswer> own = (part) -> acted(part, here.apply(part));
		List<Function<LeaderRequest, LeaderAnswer>> runners = new ArrayList<>();
		if ("stop".equals(action) || hasOwnShare()) {
			runners.add(own);
		}
		others.forEach((other) -> runners.add(leaderOf(other)));
		if ("stop".equals(action)) {
			return onAll(runners, request).toResponse();
		}
		if (runners.size() > 1 && isRunning(request, here)) {
			return Responses.conflict(StoredDeadLetters.RUN_UNDER_WAY);
		}
		// A target may be in any session.
		MqttSessionParts named = request.arguments().containsKey("targetRoute") ? null
				: this.leaders.find(request.arguments().get("session"));
		Function<LeaderRequest, LeaderAnswer> first = (named == null) ? runners.get(0)
				: named.isLedElsewhere() ? leaderOf(named) : own;
		if ("delete".equals(action)) {
			LeaderAnswer answer = first.apply(request);
			// A standby can delete too, but only it can then show and stop the run.
			boolean notRun = LeaderAnswer.NOT_RUN.equals(answer.body().path(LeaderAnswer.OUTCOME).asString());
			return (notRun ? own.apply(request) : answer).toResponse();
		}
		return ((named != null || runners.size() == 1) ? first.apply(request) : divide(runners, request)).toResponse();
	}

	private Function<LeaderRequest, LeaderAnswer> leaderOf(MqttSessionParts session) {
		return (request) -> this.leaders.ask(session, request);
	}

	/** Whether there may be dead letters that no other replica can redrive. */
	private boolean hasOwnShare() {
		List<MqttSessionParts> replicated = this.leaders.replicated();
		return this.leaders.sessions().stream().anyMatch((parts) -> {
			DeadLetterLevel store = parts.deadLetters();
			return parts.hasLeader() ? parts.session().snapshot().isLeader() : store != null && !store.isTopic()
					&& replicated.stream().noneMatch((other) -> store.hasStoreOf(other.deadLetters()));
		});
	}

	private boolean isRunning(LeaderRequest request, Function<LeaderRequest, @Nullable Object> here) {
		return this.leaders.others()
			.stream()
			.anyMatch((other) -> RunParts.isRunning(askForRun(other, request).body().get(RUN)))
				|| RunParts.isRunning(here(here.apply(request.read(1, Map.of("id", RUN)))).body().get(RUN));
	}

	private LeaderAnswer divide(List<Function<LeaderRequest, LeaderAnswer>> runners, LeaderRequest request) {
		String rate = Objects.requireNonNullElse(request.arguments().get("rate"),
				Integer.toString(MqttDeadLettersEndpoint.REDRIVEN_A_SECOND));
		// The operation words the refusal of an invalid rate.
		return rate.strip().matches("[1-9]\\d{0,8}")
				? onAll(runners,
						request.part(UUID.randomUUID().toString(),
								Math.max(1, Integer.parseInt(rate.strip()) / runners.size())))
				: runners.get(0).apply(request);
	}

	/** A replica that has no run to stop, or no dead letter of its own, is no failure. */
	private LeaderAnswer onAll(List<Function<LeaderRequest, LeaderAnswer>> runners, LeaderRequest request) {
		List<LeaderAnswer> answers = runners.stream().map((runner) -> runner.apply(request)).toList();
		JsonNode run = this.parts.join(
				answers.stream().filter((one) -> one.status() == Responses.ACCEPTED).map(LeaderAnswer::body).toList());
		LeaderAnswer failure = answers.stream()
			.filter((one) -> !List.of(Responses.ACCEPTED, Responses.CONFLICT, WebEndpointResponse.STATUS_NOT_FOUND)
				.contains(one.status()))
			.findFirst()
			.orElse(null);
		if (run == null) {
			return Objects.requireNonNullElse(failure, answers.get(0));
		}
		return (failure == null) ? LeaderAnswer.of(Responses.ACCEPTED, run) : LeaderAnswer
			.unavailable("Some replicas have accepted the request, but not all. " + failure.message(), true);
	}

}
