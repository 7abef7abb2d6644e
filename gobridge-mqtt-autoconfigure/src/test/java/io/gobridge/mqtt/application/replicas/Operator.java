package io.gobridge.mqtt.application.replicas;

import java.time.Duration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.http.HttpHeaders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A user of one replica's endpoints. Paths are below {@code /actuator/}. */
public record Operator(int port, String user) {

	static final String PASSWORD = "pa55word";

	static final String ROUTE = "mqtt/default/routes/readings/";

	static final String LETTERS = "mqttdeadletters";

	private static final Duration POLL = Duration.ofMillis(50);

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	public Answer get(String path) {
		return new Answer(send("GET", path, null, BodyHandlers.ofString()));
	}

	/**
	 * Posts JSON in which single quotes stand for double quotes. With {@code null}, no
	 * body is sent.
	 */
	public Answer post(String path, String json) {
		return new Answer(send("POST", path, json, BodyHandlers.ofString()));
	}

	CompletableFuture<Answer> postLater(String path, String json) {
		return CompletableFuture.supplyAsync(() -> post(path, json), (task) -> new Thread(task).start());
	}

	/**
	 * Waits until the leading replica answers through this replica, and returns the
	 * leader's view of the default session.
	 */
	JsonNode awaitLeader() {
		return await("the leader's view").pollInterval(POLL)
			.until(() -> get("mqtt/default?view=leader"),
					(answer) -> answer.status() == 200
							&& answer.json().path("state").asString().matches("ACTIVE|DEGRADED"))
			.json();
	}

	/** Waits until this many dead letters are stored, and returns their first page. */
	JsonNode awaitDeadLetters(int count) {
		await(count + " dead letters").pollInterval(POLL)
			.until(() -> get(LETTERS).json().path("stored").asInt(-1) == count);
		// That answer may have listed the dead letters before it counted them.
		return get(LETTERS).json().path("deadLetters");
	}

	<T> HttpResponse<T> send(String method, String path, String json, BodyHandler<T> body) {
		HttpRequest.Builder request = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + this.port + "/actuator/" + path))
			.header("Authorization", "Basic " + HttpHeaders.encodeBasicAuth(this.user, PASSWORD, null))
			.method(method,
					(json != null) ? BodyPublishers.ofString(json.replace('\'', '"')) : BodyPublishers.noBody());
		if (json != null) {
			request.header("Content-Type", "application/json");
		}
		try {
			return HTTP.send(request.build(), body);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	public record Answer(HttpResponse<String> response) {

		public int status() {
			return this.response.statusCode();
		}

		public String text() {
			return this.response.body();
		}

		public JsonNode json() {
			return JsonMapper.shared().readTree(text());
		}

		JsonNode expect(int status) {
			assertThat(status()).as(text()).isEqualTo(status);
			return json();
		}

		/** Expects a 503 with this outcome, and returns its message. */
		String unavailable(String outcome) {
			assertThat(expect(503).path("outcome").asString()).as(text()).isEqualTo(outcome);
			assertThat(this.response.headers().firstValue("Retry-After").isPresent())
				.isEqualTo(outcome.equals("NOT_RUN"));
			return json().path("message").asString();
		}

	}

}
