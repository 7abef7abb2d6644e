package io.gobridge.mqtt.sample.telemetry;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import tools.jackson.databind.JsonNode;

import org.springframework.http.HttpStatusCode;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A Prometheus on a free loopback port that scrapes some applications every three
 * seconds.
 */
final class Prometheus implements AutoCloseable {

	private final Path folder;

	private final Process process;

	private final RestClient client;

	Prometheus(Path rules, int... applicationPorts) throws IOException {
		this.folder = Files.createTempDirectory("gobridge-prometheus-");
		int port = FreePorts.next();
		String targets = IntStream.of(applicationPorts)
			.mapToObj("'127.0.0.1:%d'"::formatted)
			.collect(Collectors.joining(", "));
		Path configuration = Files.writeString(this.folder.resolve("prometheus.yml"), """
				global: { scrape_interval: 3s, evaluation_interval: 1s }
				rule_files: [ '%s' ]
				scrape_configs:
				  - job_name: sample
				    metrics_path: /actuator/prometheus
				    static_configs: [ { targets: [ %s ] } ]
				""".formatted(rules.toRealPath(), targets));
		this.process = new ProcessBuilder(Program.command("prometheus"), "--config.file=" + configuration,
				"--storage.tsdb.path=" + this.folder.resolve("data"), "--web.listen-address=127.0.0.1:" + port)
			.redirectErrorStream(true)
			.redirectOutput(this.folder.resolve("log").toFile())
			.start();
		this.client = RestClient.builder()
			.baseUrl("http://127.0.0.1:" + port + "/api/v1/")
			.defaultStatusHandler(HttpStatusCode::isError, (request, response) -> {
			})
			.build();
	}

	/**
	 * The rules that it has loaded, with what became of their evaluation.
	 */
	JsonNode rules() {
		return get("rules").path("groups").path(0).path("rules");
	}

	/**
	 * Why the application could not be scraped, if so.
	 */
	String scrapeError() {
		return get("targets").path("activeTargets").path(0).path("lastError").asString("");
	}

	/**
	 * What the expression finds now.
	 */
	JsonNode query(String expression) {
		return get("query?query={expression}", expression).path("result");
	}

	/**
	 * Which of the names of an expression no series has, for which there is one at least
	 * if the expression is right: the meters are there from the start, with zeros.
	 */
	Set<String> unknown(String expression) {
		PromQl names = PromQl.parse(expression);
		assertThat(names.selectors()).as(expression).isNotEmpty();
		query(expression);
		Set<String> unknown = new LinkedHashSet<>();
		names.selectors().stream().filter((selector) -> query(everSeen(selector)).isEmpty()).forEach(unknown::add);
		for (String label : names.labels()) {
			if (names.selectors()
				.stream()
				.noneMatch((selector) -> query("count by (%s) (%s)".formatted(label, everSeen(selector))).valueStream()
					.anyMatch((group) -> group.path("metric").has(label)))) {
				unknown.add(label);
			}
		}
		return unknown;
	}

	/**
	 * On a busy machine a scrape may time out, and all series are gone until the next.
	 */
	private static String everSeen(String selector) {
		return "last_over_time(%s[1h])".formatted(selector);
	}

	private JsonNode get(String path, Object... variables) {
		JsonNode answer = this.client.get().uri(path, variables).retrieve().body(JsonNode.class);
		assertThat(answer).isNotNull();
		assertThat(answer.path("status").asString()).as(() -> answer.path("error").asString("")).isEqualTo("success");
		return answer.path("data");
	}

	@Override
	public void close() {
		this.process.destroyForcibly();
		this.process.onExit().join();
		try {
			FileSystemUtils.deleteRecursively(this.folder);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
