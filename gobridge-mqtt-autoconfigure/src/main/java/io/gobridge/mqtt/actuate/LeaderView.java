package io.gobridge.mqtt.actuate;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Answers one request with {@code view=leader}. The response describes each replicated
 * session as its leader sees it. It also includes the provided sessions that a leader
 * knows and this replica does not know yet.
 * <p>
 * If a session's leader cannot be asked, the response has the status 503, and contains
 * this replica's own description of the session. A provided session that no replica leads
 * does not cause a 503.
 */
final class LeaderView {

	static final Map<String, String> PARAMETER = Map.of("view", "leader");

	private static final String PROBLEM = "leaderProblem";

	private static final String SESSIONS = "sessions";

	private static final String APPLICATION = "application";

	private final Leaders leaders;

	/**
	 * The request that asks a leader for all its sessions. It is {@code null} if this
	 * view answers a standby, because a forwarded request must not be forwarded again.
	 */
	private final @Nullable LeaderRequest question;

	/** The answers by leader name, so that each leader is asked once. */
	private final Map<String, JsonNode> answers = new HashMap<>();

	/**
	 * The leaders for which {@link #askOnce} has already left one failed answer out of
	 * the cache. Their next failed answer is cached.
	 */
	private final Set<String> excused = new HashSet<>();

	private @Nullable String problem;

	LeaderView(Leaders leaders, @Nullable LeaderRequest request) {
		this.leaders = leaders;
		this.question = (request != null) ? request.read(0, PARAMETER) : null;
	}

	/**
	 * Builds the view of all sessions.
	 * @param own this replica's description of all sessions
	 */
	LeaderAnswer ofAll(Object own) {
		ObjectNode view = tree(own);
		ObjectNode sessions = view.withObjectProperty(SESSIONS);
		for (MqttSessionParts parts : this.leaders.replicated()) {
			// The description lacks any session that was added after the description was
			// made.
			JsonNode leader = (sessions.get(parts.name()) instanceof ObjectNode session) ? replace(parts, session)
					: null;
			if (leader != null) {
				// Take the session's retired client identifiers from the leader, because
				// only the leader ends their sessions at the broker. If the leader masks
				// values, also copy its field "values", which reports the masking.
				ArrayNode retired = view.withArrayProperty("retired").removeIf((entry) -> isOf(parts, entry));
				leader.path("retired").valueStream().filter((entry) -> isOf(parts, entry)).forEach(retired::add);
				if (!leader.path("values").path("shown").asBoolean(true)) {
					view.set("values", leader.path("values"));
				}
			}
		}
		for (JsonNode leader : this.answers.values()) {
			addUnknownSessions(sessions, leader);
			addProblems(view, leader);
		}
		return answer(view);
	}

	private static void addUnknownSessions(ObjectNode sessions, JsonNode leader) {
		leader.path(SESSIONS).forEachEntry((name, session) -> {
			if (session.path("provided").asBoolean(false) && session.hasNonNull("replicaName")
					&& !session.has(PROBLEM)) {
				sessions.putIfAbsent(name, session);
			}
		});
	}

	/**
	 * Adds a leader's application-wide problems to the view, since a topology provider
	 * may fail on the leader alone.
	 */
	private static void addProblems(ObjectNode view, JsonNode leader) {
		for (JsonNode problem : leader.path(APPLICATION).path("degraded")) {
			ArrayNode known = view.withObjectProperty(APPLICATION).withArrayProperty("degraded");
			if (known.valueStream().noneMatch((other) -> isSameProblem(problem, other))) {
				known.add(((ObjectNode) problem).put("problem",
						"Replica " + leader.path("answeredBy").asString() + ": " + problem.path("problem").asString()));
			}
		}
	}

	private static boolean isSameProblem(JsonNode one, JsonNode other) {
		return one.path("reason").equals(other.path("reason")) && one.path("subject").equals(other.path("subject"));
	}

	private static boolean isOf(MqttSessionParts parts, JsonNode retired) {
		return parts.name().equals(retired.path("session").asString());
	}

	/**
	 * Builds the view of one session.
	 * @param own this replica's description of the session
	 */
	LeaderAnswer of(MqttSessionParts parts, Object own) {
		ObjectNode view = tree(own);
		replace(parts, view);
		return answer(view);
	}

	private ObjectNode tree(Object own) {
		return (ObjectNode) LeaderAnswer.of(own, this.leaders.mapper()).body();
	}

	/**
	 * Replaces this replica's description of a session with the leader's description. If
	 * that is not possible, records the reason.
	 * @return the leader's whole answer, or {@code null} if nothing was replaced
	 */
	private @Nullable JsonNode replace(MqttSessionParts parts, ObjectNode session) {
		String why = "Session '" + parts.name() + "': "
				+ (parts.isLedElsewhere() ? "its leader has changed or cannot renew its lease"
						: "this replica leads, but cannot renew its lease in the database")
				+ ". Try again";
		if (parts.leadership().isConfirmed()) {
			return null;
		}
		LeaderRequest request = this.question;
		if (request != null && parts.isLedElsewhere()) {
			JsonNode body = askOnce(parts, request);
			if (body.path(SESSIONS).path(parts.name()) instanceof ObjectNode described && !described.has(PROBLEM)) {
				session.removeAll().setAll(described);
				return body;
			}
			why = body.has(SESSIONS) ? why : body.path("message").asString(why);
		}
		if (!parts.isVacant()) {
			session.put(PROBLEM, why);
			this.problem = Objects.requireNonNullElse(this.problem, why);
		}
		return null;
	}

	/**
	 * Returns the cached answer of a session's leader, and asks the leader if necessary.
	 * The request is addressed by way of one session, and fails if the leader has just
	 * removed that provided session. The same leader may still answer by way of its other
	 * sessions. Its first such failure is therefore not cached.
	 */
	private JsonNode askOnce(MqttSessionParts parts, LeaderRequest request) {
		String leader = Leaders.leaderName(parts);
		JsonNode body = this.answers.computeIfAbsent(leader, (any) -> this.leaders.ask(parts, request).body());
		if (parts.provided() && !leader.equals(body.path("answeredBy").asString("")) && this.excused.add(leader)) {
			this.answers.remove(leader);
		}
		return body;
	}

	private LeaderAnswer answer(ObjectNode view) {
		this.leaders.replicated()
			.stream()
			.findFirst()
			.ifPresent((any) -> view.put("answeredBy", Leaders.replica(any).name()));
		return (this.problem != null)
				? LeaderAnswer.of(WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE,
						view.put("message", this.problem).put(LeaderAnswer.OUTCOME, LeaderAnswer.NOT_RUN))
				: LeaderAnswer.of(WebEndpointResponse.STATUS_OK, view);
	}

}
