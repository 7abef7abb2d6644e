package io.gobridge.mqtt.sample.telemetry;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;

import tools.jackson.databind.JsonNode;

import org.springframework.http.MediaType;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/**
 * The actuator's requests for the route that stores the readings. A refused request
 * throws an {@link HttpClientErrorException}, and has changed nothing.
 */
final class RouteEndpoint {

	private static final String ROUTE = "telemetry";

	private final RestClient session;

	RouteEndpoint(String applicationUrl) {
		this.session = RestClient.create(applicationUrl + "/actuator/mqtt/default");
	}

	boolean isPaused() {
		return Objects.requireNonNull(this.session.get().retrieve().body(JsonNode.class))
			.path("routes")
			.valueStream()
			.anyMatch((route) -> route.path("id").asString().equals(ROUTE)
					&& route.path("state").asString().equals("PAUSED"));
	}

	void pause() {
		post("pause", Map.of("persist", true));
	}

	void resume() {
		post("resume", Map.of());
	}

	/** Counts the messages of a replay. The count comes as a refusal. */
	Count count(Instant from) {
		try {
			post("replay", Map.of("from", from.toString()));
			throw new IllegalStateException("The endpoint has accepted a replay without a token");
		}
		catch (HttpClientErrorException.BadRequest refusal) {
			JsonNode answer = refusal.getResponseBodyAs(JsonNode.class);
			if (answer == null || !answer.has("confirm")) {
				throw refusal;
			}
			return new Count(from, answer.path("complete").asBoolean(), answer.path("confirm").asString());
		}
	}

	/**
	 * Waits for running handlers, and stores the replay. It is refused if its range is no
	 * longer complete.
	 */
	void confirm(Count count) {
		post("replay", Map.of("from", count.from().toString(), "confirm", count.token()));
	}

	/** Stops the route's replay, if it has one. */
	void stopReplay() {
		try {
			post("replay", Map.of("stop", true));
		}
		catch (HttpClientErrorException.Conflict ex) {
			// No replay is running.
		}
	}

	private void post(String action, Map<String, Object> fields) {
		this.session.post()
			.uri("/routes/{route}/{action}", ROUTE, action)
			.contentType(MediaType.APPLICATION_JSON)
			.body(fields)
			.retrieve()
			.toBodilessEntity();
	}

	record Count(Instant from, boolean complete, String token) {
	}

}
