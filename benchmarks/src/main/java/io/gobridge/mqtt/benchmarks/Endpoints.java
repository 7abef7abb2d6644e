package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

/**
 * The Actuator endpoints of one application. Safe for any thread.
 *
 * @param port the port of the application's web server
 */
record Endpoints(long port) {

	static final String LEADER_VIEW = "GET /actuator/mqtt?view=leader";

	static final String SUMMARY = "GET /actuator/mqttdeadletters/summary";

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	/**
	 * Sends a request such as {@code GET /actuator/mqtt}, and returns the response body.
	 * Fails unless the status is 200.
	 */
	String send(String request) throws IOException, InterruptedException {
		String[] line = request.split(" ");
		HttpResponse<String> response = send(line[0], line[1], BodyPublishers.noBody());
		if (response.statusCode() != 200) {
			throw new IOException(request + " was answered " + response.statusCode() + ": " + response.body());
		}
		return response.body();
	}

	/** Posts JSON, and returns the response body whatever the status. */
	String post(String path, String json) throws IOException, InterruptedException {
		return send("POST", path, BodyPublishers.ofString(json)).body();
	}

	private HttpResponse<String> send(String method, String path, HttpRequest.BodyPublisher body)
			throws IOException, InterruptedException {
		return HTTP.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.port + path))
			.method(method, body)
			.header("Content-Type", "application/json")
			.timeout(Track.TIMEOUT)
			.build(), BodyHandlers.ofString());
	}

}
