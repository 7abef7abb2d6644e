package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calls the Actuator endpoints as curl would, without cookies or a CSRF token. It sends
 * {@code X-Requested-By}, which the configuration on the page "Security" exempts from
 * CSRF protection.
 *
 * @param credentials {@code user:password}, or {@code null} for none
 */
record Actuator(int port, String credentials) {

	Actuator as(String credentials) {
		return new Actuator(this.port, credentials);
	}

	int status(String method, String path) throws IOException, InterruptedException {
		return send(method, path, null).statusCode();
	}

	JsonNode get(String path) throws IOException, InterruptedException {
		return JsonMapper.shared().readTree(send("GET", path, null).body());
	}

	HttpResponse<String> send(String method, String path, String json) throws IOException, InterruptedException {
		HttpRequest.Builder request = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + this.port + "/actuator/" + path))
			.header("X-Requested-By", "tests")
			.timeout(Duration.ofSeconds(40))
			.method(method, (json != null) ? BodyPublishers.ofString(json) : BodyPublishers.noBody());
		if (json != null) {
			request.header("Content-Type", "application/json");
		}
		if (this.credentials != null) {
			request.header("Authorization",
					"Basic " + Base64.getEncoder().encodeToString(this.credentials.getBytes(StandardCharsets.UTF_8)));
		}
		// Each request gets a new connection, since the server may close a connection
		// after refusing a request without reading its body.
		return HttpClient.newBuilder()
			.version(HttpClient.Version.HTTP_1_1)
			.build()
			.send(request.build(), BodyHandlers.ofString());
	}

}
