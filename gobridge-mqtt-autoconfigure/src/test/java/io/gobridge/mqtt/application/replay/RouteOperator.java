package io.gobridge.mqtt.application.replay;

import java.time.Instant;

import io.gobridge.mqtt.application.HttpAnswer;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Sends an operator's requests about one route to the endpoint of one instance. */
record RouteOperator(int port, String route) {

	/** Pauses the route, and waits until no handler runs. */
	void pause() {
		requestPause();
		await("the end of the handlers")
			.until(() -> get("/routes/" + this.route + "/backlog?limit=1").path("running").asInt(-1) == 0);
	}

	void requestPause() {
		post("pause", "\"persist\": true", 200);
	}

	void awaitBacklog(int messages) {
		await().until(() -> get("/routes/" + this.route + "/backlog?limit=1").path("backlog").asInt() == messages);
	}

	void resume() {
		post("resume", "", 200);
	}

	/** Returns how many messages a replay would bring. */
	int count(Instant from) {
		return post("replay", field(from), 400).required("count").asInt();
	}

	/** Starts a complete replay, and returns how many messages it brings. */
	int replay(Instant from) {
		return replay(field(from));
	}

	int replay(Instant from, Instant until) {
		return replay(field(from) + ", \"until\": \"" + until + "\"");
	}

	private int replay(String range) {
		JsonNode token = post("replay", range, 400).required("confirm");
		JsonNode answer = post("replay", range + ", \"confirm\": " + token, 202);
		assertThat(answer.required("complete").asBoolean()).as("complete").isTrue();
		return answer.required("count").asInt();
	}

	/** Waits until no replay runs, and all routes have handled their backlogs. */
	void awaitIdle() {
		await().untilAsserted(() -> {
			JsonNode inbox = get("?view=leader").path("inbox");
			assertThat(inbox.path("routes").findValues("backlog")).isNotEmpty()
				.allMatch((backlog) -> backlog.asInt() == 0);
			assertThat(inbox.path("operations")).allSatisfy((operation) -> {
				assertThat(operation.path("state").asString()).isEqualTo("COMPLETED");
				assertThat(operation.path("done")).isEqualTo(operation.path("total"));
			});
		});
	}

	private static String field(Instant from) {
		return "\"from\": \"" + from + "\"";
	}

	private JsonNode get(String path) {
		return HttpAnswer.to(this.port, "GET", "mqtt/default" + path, null, null).json();
	}

	private JsonNode post(String action, String fields, int status) {
		HttpAnswer answer = HttpAnswer.to(this.port, "POST", "mqtt/default/routes/" + this.route + "/" + action,
				"application/json", "{" + fields + "}");
		assertThat(answer.status()).as(answer.body()).isEqualTo(status);
		return answer.json();
	}

}
