package io.gobridge.mqtt.application.console;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends the requests of the release's web console, as recorded in one section of
 * {@code console.txt}.
 */
final class ReleasedConsole {

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final ApplicationContext context;

	private final Map<String, String> requests;

	private final Set<String> unsent;

	ReleasedConsole(String section, ApplicationContext context) throws IOException {
		this.context = context;
		this.requests = Files.readAllLines(Path.of("src/test/resources/baseline/1f792a52/console.txt"))
			.stream()
			.dropWhile((line) -> !line.equals("## " + section))
			.skip(1)
			.takeWhile((line) -> !line.startsWith("## "))
			.filter((line) -> !line.startsWith("#"))
			.map((line) -> line.split(" \\| ", 2))
			.collect(Collectors.toMap((parts) -> parts[0], (parts) -> parts[1]));
		this.unsent = new HashSet<>(this.requests.keySet());
	}

	/**
	 * Sends the named request, checks the status and returns the body. The values replace
	 * the request's placeholders, in order.
	 */
	JsonNode send(String name, int status, String... values) throws Exception {
		return JsonMapper.shared().readTree(body(name, status, values));
	}

	List<JsonNode> export(String name) throws Exception {
		return body(name, 200).lines().map(JsonMapper.shared()::readTree).toList();
	}

	Set<String> unsent() {
		return this.unsent;
	}

	private String body(String name, int status, String... values) throws Exception {
		String line = this.requests.get(name);
		for (String value : values) {
			line = line.replaceFirst("<\\w+>", Matcher.quoteReplacement(value));
		}
		String[] parts = line.split(" \\| ");
		HttpRequest.Builder request = HttpRequest.newBuilder(WebStack.url(this.context, "/actuator/" + parts[1]))
			.method(parts[0], (parts.length > 2) ? BodyPublishers.ofString(parts[2]) : BodyPublishers.noBody());
		if (name.startsWith("export")) {
			// An export is a link, so the browser sends its Accept header for pages.
			request.header("Accept", "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8");
		}
		else {
			request.headers("Accept", "application/json", "X-Requested-With", "XMLHttpRequest");
		}
		if (!"GET".equals(parts[0])) {
			// Origin differs from Host, as behind a plain HTTP proxy that rewrites the
			// host.
			request.header("Origin", "http://ops.example");
		}
		if (parts.length > 2) {
			request.header("Content-Type", "application/json");
		}
		HttpResponse<String> response = this.client.send(request.build(), HttpResponse.BodyHandlers.ofString());
		assertThat(response.statusCode()).as("%s: %s", name, response.body()).isEqualTo(status);
		this.unsent.remove(name);
		return response.body();
	}

}
