package io.gobridge.mqtt.baseline;

import java.lang.reflect.Constructor;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.MqttEndpoint;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Calls every operation of the Actuator endpoints over HTTP, and describes the status and
 * the JSON fields of each response, for a comparison with earlier releases.
 */
final class EndpointSurface {

	private static final String SESSION = "GET mqtt/{session}";

	private static final String HEALTH = "GET health/mqtt/{session}";

	private static final String LIST = "GET mqttdeadletters";

	private static final String REDRIVE = "POST mqttdeadletters/{id}/redrive";

	private static final String DEAD_LETTER_BACKLOG = "POST mqtt/inbox/routes/{id}/dead-letter";

	private final Surface surface = new Surface();

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final ProbeApplication application;

	private EndpointSurface(ProbeApplication application) {
		this.application = application;
	}

	static Surface of(ProbeApplication application) throws Exception {
		EndpointSurface endpoints = new EndpointSurface(application);
		// Fills this session's Receive Maximum first, since the brokerQueueing warning
		// awaited below takes some seconds to appear.
		endpoints.awaitValue(SESSION, "narrow", "/state", "ACTIVE");
		application.fillNarrowWindow();
		endpoints.call("GET mqttconsole/context", "", null);
		endpoints.migration();
		endpoints.session();
		endpoints.deadLetters();
		endpoints.inbox();
		endpoints.replay();
		endpoints.replica();
		endpoints.provider();
		endpoints.outage();
		endpoints.drain();
		endpoints.purge();
		endpoints.awaitField(HEALTH, "narrow", "/details/brokerQueueing");
		endpoints.missingLeader();
		return endpoints.surface;
	}

	private void migration() throws Exception {
		awaitValue(SESSION, "default", "/state", "MIGRATION_REQUIRED");
		call(HEALTH, "default", null);
		call("POST mqtt/{session}/ledger/baseline", "default", "{\"filters\": [\"a/#/b\"]}");
		call("POST mqtt/{session}/ledger/baseline", "default", "{\"filters\": [\"probe/#\"]}");
		awaitValue(SESSION, "default", "/state", "ACTIVE");
	}

	private void session() throws Exception {
		call(HEALTH, "default", null);
		awaitValue(SESSION, "exclusive", "/state", "DEGRADED");
		call(HEALTH, "exclusive", null);
		call(SESSION, "default", null);
		call(SESSION, "unknown", null);
		describe(SESSION + " 200", filled(this.application.context().getBean(MqttEndpoint.class).session("default")));
		call("POST mqtt/{session}/reconcile", "default", null);
		call("POST mqtt/{session}/routes/probe/pause", "default", null);
		call("POST mqtt/{session}/routes/probe/pause", "default", "{\"persist\": true}");
		call("POST mqtt/{session}/routes/probe/resume", "default", null);
	}

	private void deadLetters() throws Exception {
		this.application.deliverTwoFailingMessages();
		awaitValue(LIST, "", "/deadLetters/1/route", "probe");
		call("GET mqtt/{session}/routes/probe/recent?limit=1", "default", null);
		call("GET mqtt/{session}/routes/probe/topics?topic=probe/a", "default", null);
		call("GET mqtt/{session}/match?topic=probe/a", "default", null);
		call("GET mqtt/{session}/match?topic=other", "default", null);
		call("GET mqtt/{session}/match", "default", null);
		call("GET mqtt/{session}/routes/unknown/recent", "default", null);
		call("GET mqtt/{session}/routes/unknown/topics", "default", null);
		String first = call(LIST + "?limit={n}", "1", null).at("/deadLetters/0/id").asString();
		String second = send(LIST + "?after={id}", first, null).json().at("/deadLetters/0/id").asString();
		call(LIST + "?limit={n}", "0", null);
		call(LIST + "/{id}", first, null);
		call(REDRIVE, first, null);
		call(LIST + "/summary", "", null);
		call(LIST + "/topics", "", null);
		bulkOperations();
		this.application.repairHandler();
		call(REDRIVE, first, null);
		call("DELETE mqttdeadletters/{id}", second, null);
		call("DELETE mqttdeadletters/{id}", second, null);
	}

	private void bulkOperations() throws Exception {
		for (String query : List.of("session=exclusive", "route=refused", "code=CONVERSION_FAILED", "topicFilter=other",
				"from=2999-01-01T00:00:00Z", "until=2000-01-01T00:00:00Z")) {
			Answer answer = send(LIST + "?" + query, "", null);
			this.surface.add(LIST + "?" + query + " " + answer.status(),
					"finds " + answer.json().path("deadLetters").size());
		}
		call(LIST + "?format=lines", "", null);
		startRun("redrive", """
				, "session": "default", "route": "probe", "code": "HANDLER_FAILED", "topicFilter": "probe/#",
				"from": "2000-01-01T00:00:00Z", "until": "2999-01-01T00:00:00Z", "rate": 50""");
		this.surface.add("POST mqttdeadletters rate", "sets " + call(LIST, "", null).at("/run/rate"));
		call(LIST + "/run", "", null);
		startRun("delete", ", \"topicFilter\": \"other\"");
		call("POST mqttdeadletters", "", "{\"action\": \"stop\"}");
	}

	/**
	 * Runs a bulk redrive or deletion of dead letters. Only the HTTP status is described,
	 * since the response's fields depend on the progress.
	 */
	private void startRun(String action, String arguments) throws Exception {
		Answer answer = send("POST mqttdeadletters", "", "{\"action\": \"" + action + "\"" + arguments + "}");
		this.surface.add("POST mqttdeadletters " + action + " " + answer.status());
		awaitValue(LIST, "", "/run/state", "COMPLETED");
	}

	private void inbox() throws Exception {
		awaitValue(SESSION, "inbox", "/state", "ACTIVE");
		this.application.leaveBacklog();
		await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(200)).until(() -> {
			this.application.handleOneOfTheBacklog();
			return call(HEALTH, "inbox", null).at("/details/inbox/routes/0").has("catchUp");
		});
		this.application.handleBacklog();
		call(DEAD_LETTER_BACKLOG, "slow", null);
		call(DEAD_LETTER_BACKLOG, "unknown", null);
		this.application.strandBacklog();
		awaitValue(HEALTH, "inbox", "/details/inbox/routes/0/missing", "true");
		backlogs();
		call(DEAD_LETTER_BACKLOG, "removed", null);
		awaitValue(LIST + "?code={code}", "ROUTE_MISSING", "/deadLetters/0/route", "removed");
	}

	/**
	 * Lists, skips, discards and moves the messages of a removed route. One message
	 * remains, for the caller to make a dead letter of.
	 */
	private void backlogs() throws Exception {
		String route = "mqtt/inbox/routes/{id}/";
		String id = call("GET " + route + "backlog?limit=1", "removed", null).at("/messages/0/id").asString();
		call("GET " + route + "backlog?format=lines", "removed", null);
		call("GET " + route + "backlog?format=lines&values=required", "removed", null);
		call("GET " + route + "backlog", "unknown", null);
		call("POST " + route + "skip", "removed", "{}");
		call("POST " + route + "skip", "removed", "{\"message\": \"" + id + "\"}");
		call("POST " + route + "skip", "removed", "{\"message\": \"" + id + "\"}");
		String selection = "{\"topicFilter\": \"removed/discarded\", \"olderThan\": \"2999-01-01T00:00:00Z\"";
		String token = call("POST " + route + "discard", "removed", selection + "}").path("confirm").asString();
		call("POST " + route + "discard", "removed", selection + ", \"confirm\": \"" + token + "\"}");
		awaitValue(SESSION, "inbox", "/inbox/operations/0/state", "COMPLETED");
		call("POST " + route + "move", "removed", "{}");
		call("POST " + route + "move", "slow", "{\"targetRoute\": \"heir\"}");
		call("POST " + route + "move", "removed", "{\"targetRoute\": \"heir\"}");
		awaitValue(SESSION, "inbox", "/inbox/operations/1/state", "COMPLETED");
	}

	/** Replays to a paused route, so that the replay still runs when it is stopped. */
	private void replay() throws Exception {
		String replay = "POST mqtt/inbox/routes/{id}/replay";
		String selection = """
				{"from": "2000-01-01T00:00:00Z", "until": "2999-01-01T00:00:00Z", "topicFilter": "slow/a"\s""";
		awaitValue("GET mqtt/inbox/routes/{id}/backlog", "slow", "/backlog", "0");
		send("POST mqtt/inbox/routes/{id}/pause", "slow", null);
		call(replay, "unknown", selection + "}");
		call(replay, "slow", "{}");
		String token = call(replay, "slow", selection + "}").path("confirm").asString();
		call(replay, "slow", selection + ", \"confirm\": \"" + token + "\"}");
		call(replay, "slow", "{\"stop\": true}");
		awaitValue("GET mqtt/inbox/routes/{id}/backlog", "slow", "/backlog", "0");
		send("POST mqtt/inbox/routes/{id}/resume", "slow", null);
	}

	private void replica() throws Exception {
		awaitValue(SESSION, "replica", "/state", "ACTIVE");
		JsonNode session = send("GET mqtt/replica", "", null).json();
		for (String field : List.of("leader", "leaderName", "replicaName", "inbox")) {
			this.surface.add("GET mqtt/replica 200 ." + field, type(session.path(field)));
		}
		this.surface.add("GET health/mqtt/replica .details.leader",
				type(send(HEALTH, "replica", null).json().at("/details/leader")));
		call("POST mqtt/replica/drain", "", "{}");
		describeFields("GET mqtt?view=leader", "answeredBy", "sessions");
		describeFields("GET mqtt/replica?view=leader", "answeredBy", "leaderName", "replicaName");
	}

	private void provider() throws Exception {
		awaitValue(SESSION, "provided", "/state", "ACTIVE");
		call(SESSION, "provided", null);
		call(HEALTH, "provided", null);
		awaitValue("GET mqtt", "", "/application/degraded/0/reason", "TOPOLOGY_ENTRY");
		call("GET health/mqtt/@application", "", null);
		for (String operation : List.of("GET mqtt", "GET mqtt?view=leader")) {
			describe(operation + " 200 .application", send(operation, "", null).json().path("application"), "");
		}
	}

	/**
	 * Calls {@code give-up} on a route whose messages all fail. The session keeps no dead
	 * letters, so the request needs a confirmation.
	 */
	private void outage() throws Exception {
		String giveUp = "POST mqtt/replica/routes/{id}/give-up";
		call(giveUp, "unknown", null);
		this.application.registerFleet();
		// The route is not shared, so this only asks for a confirmation.
		call("POST mqtt/replica/drain", "", "{\"lastReplica\": true}");
		call(giveUp, "fleet", null);
		this.application.failFleet();
		await().atMost(Duration.ofMinutes(1)).until(() -> send(giveUp, "fleet", null).status() == 400);
		String cause = call(giveUp, "fleet", null).path("confirm").asString();
		call(giveUp, "fleet", "{\"confirm\": \"" + cause + "\"}");
	}

	private void missingLeader() throws Exception {
		this.application.stopReplica();
		describeFields("GET mqtt/replica?view=leader", "answeredBy", "leaderProblem", "message", "outcome");
		call("POST mqtt/replica/routes/fleet/pause", "", null);
		describeFields(LIST + "/summary", "runProblem");
		call(LIST + "/run", "", null);
	}

	/**
	 * Describes only the named fields of a response, whose other fields are described
	 * elsewhere.
	 */
	private void describeFields(String operation, String... fields) throws Exception {
		Answer answer = send(operation, "", null);
		for (String field : fields) {
			this.surface.add(operation + " " + answer.status() + " ." + field, type(answer.json().path(field)));
		}
	}

	private void drain() throws Exception {
		String drain = "mqtt/{session}/drain";
		String clientId = send(SESSION, "inbox", null).json().path("clientId").asString();
		call("POST " + drain, "inbox", "{}");
		call("POST " + drain, "exclusive", "{}");
		call("POST " + drain, "inbox", "{\"confirm\": \"" + clientId + "\"}");
		call("GET " + drain, "inbox", null);
		call("POST mqtt/{session}/resume", "inbox", null);
	}

	private void purge() throws Exception {
		String purge = "POST mqtt/{session}/purge";
		String broker = call(purge, "default", "{}").path("broker").asString();
		call(purge, "default", "{\"confirm\": \"probe\", \"discardMessages\": true, \"broker\": \"" + broker + "\"}");
		awaitValue("GET mqtt", "", "/retired/0/clientId", "probe");
		call(purge, "default", "{}");
		this.surface.add("GET mqtt 200 .sessions.{session}.state",
				type(send("GET mqtt", "", null).json().at("/sessions/default/state")));
		List<?> retired = (List<?>) this.application.context().getBean(MqttEndpoint.class).sessions().get("retired");
		describe("GET mqtt 200 .retired[]", filled(retired.get(0)), "");
	}

	private void awaitValue(String operation, String variable, String pointer, String value) {
		await().atMost(Duration.ofMinutes(1))
			.untilAsserted(() -> assertThat(send(operation, variable, null).json().at(pointer).asString(""))
				.as("%s of %s", pointer, operation)
				.isEqualTo(value));
	}

	private void awaitField(String operation, String variable, String pointer) {
		await().alias(pointer + " of " + operation)
			.atMost(Duration.ofMinutes(1))
			.pollInterval(Duration.ofMillis(100))
			.until(() -> !call(operation, variable, null).at(pointer).isMissingNode());
	}

	private JsonNode call(String operation, String variable, String body) throws Exception {
		Answer answer = send(operation, variable, body);
		describe(operation + " " + answer.status(), answer.json());
		return answer.json();
	}

	private Answer send(String operation, String variable, String body) throws Exception {
		String[] parts = operation.replaceAll("\\{\\w+}", variable).split(" ");
		HttpRequest.Builder request = HttpRequest.newBuilder(this.application.actuator().resolve(parts[1]))
			.timeout(Duration.ofMinutes(1))
			.method(parts[0], (body != null) ? BodyPublishers.ofString(body) : BodyPublishers.noBody());
		if (body != null) {
			request.header("Content-Type", "application/json");
		}
		HttpResponse<String> response = this.client.send(request.build(), BodyHandlers.ofString());
		return new Answer(response.statusCode(),
				JsonMapper.shared().readTree(response.body().lines().findFirst().orElse("")));
	}

	private void describe(String answer, JsonNode json) {
		describe(answer, json, " ");
	}

	private void describe(String path, JsonNode json, String gap) {
		this.surface.add(path);
		if (!json.isNull() && !json.isMissingNode()) {
			this.surface.add(path, type(json));
		}
		if (json.isArray()) {
			json.forEach((element) -> describe(path + "[]", element, ""));
		}
		json.properties().forEach((field) -> describe(path + gap + "." + field.getKey(), field.getValue(), ""));
	}

	private static String type(JsonNode json) {
		return json.getNodeType().name().toLowerCase(Locale.ROOT);
	}

	/**
	 * Serializes a sample record of the response's type with every component set,
	 * including those that appear only after a fault.
	 */
	private static JsonNode filled(Object answer) {
		return JsonMapper.shared().valueToTree(sample(ResolvableType.forInstance(answer)));
	}

	private static Object sample(ResolvableType type) {
		Class<?> raw = type.toClass();
		if (raw.isRecord()) {
			Constructor<?> constructor = BeanUtils.getResolvableConstructor(raw);
			return BeanUtils.instantiateClass(constructor,
					Stream.of(raw.getRecordComponents())
						.map((component) -> sample(ResolvableType.forType(component.getGenericType())))
						.toArray());
		}
		if (raw == List.class) {
			return Collections.singletonList(sample(type.getGeneric(0)));
		}
		if (raw.isEnum()) {
			return raw.getEnumConstants()[0];
		}
		if (raw == String.class || ClassUtils.isPrimitiveOrWrapper(raw)) {
			return DefaultConversionService.getSharedInstance().convert("1", raw);
		}
		return Map.of(Instant.class, Instant.EPOCH, Duration.class, Duration.ZERO, Map.class, Map.of()).get(raw);
	}

	private record Answer(int status, JsonNode json) {
	}

}
