package io.gobridge.mqtt.actuate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

import io.gobridge.mqtt.deadletter.StoredDeadLetters;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Coordinates a bulk run (a background redrive or deletion of dead letters) across
 * replicas, so that operators see a single run. The run executes on the sessions'
 * leaders. Every replica can forward requests to a leader, and can therefore show and
 * stop the run. With several leaders, a redrive is divided into parts, and each leader
 * redrives the dead letters of its own sessions. Thread-safe.
 * <p>
 * Each leader gets a share of the rate. A dead letter that belongs to none of the
 * leaders' sessions is redriven by the leader of the first session. Configured sessions
 * come before provided sessions, and each kind is sorted by name. If a leader changes,
 * its part ends, and the run shows as {@code STOPPED}.
 */
final class BulkRunCoordinator {

	private static final String RUN = MqttDeadLettersEndpoint.RUN;

	private static final String DELETE = "delete";

	private static final String STOP = "stop";

	private final Leaders leaders;

	/**
	 * The JSON description of this replica's part in its latest divided run, or
	 * {@code null} if it has not taken part in a divided run.
	 */
	private volatile @Nullable JsonNode ownPart;

	BulkRunCoordinator(Leaders leaders) {
		this.leaders = leaders;
	}

	/**
	 * Replaces the field {@code run} in a response of this replica by the combined run of
	 * all leaders.
	 * @param request the request, or {@code null} if a standby has forwarded it. The
	 * standby then combines the runs itself
	 * @param required whether to fail unless every leader reports its run
	 */
	@Nullable Object complete(@Nullable Object result, @Nullable LeaderRequest request, boolean required) {
		if (!(result instanceof WebEndpointResponse<?> response && response.getBody() instanceof Map<?, ?> own)
				|| response.getStatus() != WebEndpointResponse.STATUS_OK) {
			return result;
		}
		Map<Object, @Nullable Object> body = new LinkedHashMap<>(own);
		JsonNode run = marked(here(own.get(RUN)).body());
		if (request != null) {
			List<JsonNode> runs = new ArrayList<>(List.of(run));
			for (MqttSessionParts other : Leaders.onePerLeader(this.leaders.ledElsewhere(null)).toList()) {
				LeaderAnswer answer = this.leaders.ask(other, progress(request));
				if (answer.status() == WebEndpointResponse.STATUS_OK) {
					runs.add(answer.body().path(RUN));
				}
				else if (required) {
					return answer.toResponse();
				}
				else {
					body.put("runProblem", answer.message());
				}
			}
			run = RunParts.join(runs);
		}
		body.put(RUN, run.isObject() ? plain(run) : null);
		return new WebEndpointResponse<>(body);
	}

	private static LeaderRequest progress(LeaderRequest request) {
		return request.read(1, Map.of("id", RUN));
	}

	private LeaderAnswer here(@Nullable Object result) {
		return LeaderAnswer.of(result, this.leaders.mapper());
	}

	private Object plain(JsonNode run) {
		return this.leaders.mapper().treeToValue(run, Object.class);
	}

	/** Adds the field {@code partOf} if this replica's run is a part of a divided run. */
	private JsonNode marked(JsonNode run) {
		JsonNode part = this.ownPart;
		return (part != null && run instanceof ObjectNode own && RunParts.isSame(part, run))
				? own.set(RunParts.PART_OF, part.path(RunParts.PART_OF)) : run;
	}

	/**
	 * Starts or stops a run.
	 * @param forwarded whether the request came from a standby, and so applies to this
	 * replica alone
	 * @param here runs a request on this replica
	 */
	@Nullable Object act(LeaderRequest request, boolean forwarded, Function<LeaderRequest, @Nullable Object> here) {
		String action = request.arguments().getOrDefault("action", "");
		Function<LeaderRequest, LeaderAnswer> own = (part) -> actHere(part, here);
		// Read the sessions' leaders only once, since they can change at any time.
		List<MqttSessionParts> elsewhere = this.leaders.ledElsewhere(request.arguments().get("session"));
		boolean alone = forwarded || elsewhere.isEmpty() || !List.of("redrive", DELETE, STOP).contains(action);
		LeaderAnswer answer = alone ? own.apply(request) : actOnLeaders(request, action, elsewhere, own);
		// Return the body as a map, so that OperationLog finds the count in it.
		return (answer.json().isEmpty() || answer.has(LeaderAnswer.NOT_RUN)) ? answer.toResponse()
				: new WebEndpointResponse<>(plain(answer.body()), answer.status());
	}

	private LeaderAnswer actHere(LeaderRequest request, Function<LeaderRequest, @Nullable Object> here) {
		JsonNode whole = JsonMapper.shared().valueToTree(request.partOf());
		JsonNode last = this.ownPart;
		// Refuse a second part of the same run. This replica can be asked twice if it has
		// taken over another leader's session while the run is being started.
		if (last != null && last.path(RunParts.PART_OF).equals(whole)) {
			return here(Responses.conflict("A leader has changed. Start the run again when this part has ended"));
		}
		LeaderAnswer answer = here(here.apply(request));
		if (answer.status() != Responses.ACCEPTED) {
			return answer;
		}
		if (request.partOf() != null) {
			this.ownPart = ((ObjectNode) answer.body()).set(RunParts.PART_OF, whole);
		}
		return LeaderAnswer.of(answer.status(), marked(answer.body()));
	}

	private LeaderAnswer actOnLeaders(LeaderRequest request, String action, List<MqttSessionParts> elsewhere,
			Function<LeaderRequest, LeaderAnswer> own) {
		boolean takesPart = STOP.equals(action) || this.leaders.replicated()
			.stream()
			.anyMatch((parts) -> !elsewhere.contains(parts) && !parts.isVacant());
		List<Function<LeaderRequest, LeaderAnswer>> runners = new ArrayList<>(takesPart ? List.of(own) : List.of());
		Leaders.onePerLeader(elsewhere).map(this::leaderOf).forEach(runners::add);
		if (STOP.equals(action)) {
			return onAll(runners, request);
		}
		List<LeaderAnswer> runs = new ArrayList<>(List.of(own.apply(progress(request))));
		if (runners.size() > 1) {
			runners.stream().skip(takesPart ? 1 : 0).forEach((other) -> runs.add(other.apply(progress(request))));
		}
		if (runs.stream().anyMatch((answer) -> RunParts.isRunning(answer.body().path(RUN)))) {
			return here(Responses.conflict(StoredDeadLetters.RUN_UNDER_WAY));
		}
		MqttSessionParts named = this.leaders.find(request.arguments().get("session"));
		MqttSessionParts local = (named == null) ? onlyHere() : null;
		Function<LeaderRequest, LeaderAnswer> one = (named == null && local == null) ? runners.get(0)
				: (named != null && elsewhere.contains(named)) ? leaderOf(named) : own;
		if (DELETE.equals(action)) {
			LeaderAnswer answer = one.apply(request);
			// If the leader was not reached, run the deletion on this standby. This is
			// only a fallback, because no other replica can then show or stop the run.
			return answer.has(LeaderAnswer.NOT_RUN) ? own.apply(request) : answer;
		}
		if (local != null) {
			return here(Responses.conflict("Only this instance can redrive its dead letters of session '" + local.name()
					+ "', and only another replica some others. Give the 'session'"));
		}
		// A redrive of one session needs only one replica. The exception is a redrive
		// with a target route, because that route may belong to a session with another
		// leader.
		if (named != null && (named.replica() == null || !request.arguments().containsKey("targetRoute"))) {
			return one.apply(request);
		}
		return runs.stream()
			.filter((answer) -> answer.status() != WebEndpointResponse.STATUS_OK)
			.findFirst()
			.orElseGet(() -> divide(runners, request));
	}

	private Function<LeaderRequest, LeaderAnswer> leaderOf(MqttSessionParts session) {
		return (request) -> this.leaders.ask(session, request);
	}

	/**
	 * Finds a session whose dead letters the leaders cannot see or redrive, or returns
	 * {@code null}. Such a session is not replicated, and shares its dead-letter store
	 * with no replicated session.
	 */
	private @Nullable MqttSessionParts onlyHere() {
		List<MqttSessionParts> replicated = this.leaders.replicated();
		return this.leaders.sessions().all().stream().filter((parts) -> {
			DeadLetterLevel store = parts.deadLetters();
			return parts.replica() == null && store != null && !store.isTopic()
					&& replicated.stream().noneMatch((other) -> store.hasStoreOf(other.deadLetters()));
		}).findFirst().orElse(null);
	}

	private LeaderAnswer divide(List<Function<LeaderRequest, LeaderAnswer>> runners, LeaderRequest request) {
		String rate = request.arguments().getOrDefault("rate", "" + MqttDeadLettersEndpoint.REDRIVEN_A_SECOND).strip();
		// Pass an invalid rate on unchanged, so that the operation refuses it with its
		// usual message.
		if (runners.size() == 1 || !rate.matches("\\+?0*[1-9]\\d{0,9}")) {
			return runners.get(0).apply(request);
		}
		return onAll(runners, request.part(new RunParts.Whole(UUID.randomUUID().toString(), runners.size()),
				Math.max(1, Long.parseLong(rate) / runners.size())));
	}

	/**
	 * Sends a request to all given replicas, and combines their answers. A 404 does not
	 * count as a failure, since it only means that the replica has no run to stop.
	 */
	private LeaderAnswer onAll(List<Function<LeaderRequest, LeaderAnswer>> runners, LeaderRequest request) {
		List<LeaderAnswer> answers = runners.stream().map((runner) -> runner.apply(request)).toList();
		JsonNode run = RunParts.join(
				answers.stream().filter((one) -> one.status() == Responses.ACCEPTED).map(LeaderAnswer::body).toList());
		return answers.stream()
			.filter((one) -> one.status() != Responses.ACCEPTED && one.status() != WebEndpointResponse.STATUS_NOT_FOUND)
			.max(Comparator.comparing((one) -> one.has(LeaderAnswer.UNKNOWN)))
			// A refusal stands if the replicas that have accepted have nothing to do.
			.map((failure) -> (run.isObject()
					&& (failure.status() != Responses.CONFLICT || run.path("total").asLong(1) > 0))
							? LeaderAnswer.unavailable(
									"Some replicas have accepted the request, but not all. " + failure.message(), true)
							: failure)
			.orElseGet(() -> run.isObject() ? LeaderAnswer.of(Responses.ACCEPTED, run) : answers.get(0));
	}

}
