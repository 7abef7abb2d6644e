package io.gobridge.mqtt.sample.telemetry;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplicationAotProcessor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Starts the sample from the context that was generated ahead of time, as a native image
 * does it, and with one session more than it was built with.
 */
@Timeout(300)
@Tag("slow")
class AheadOfTimeTests {

	private static final Pattern PORT = Pattern.compile("Tomcat started on port (\\d+)");

	private final HttpClient http = HttpClient.newHttpClient();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path folder;

	@Test
	void handlesMessagesAndHasTheSessionsItIsStartedWith() throws Exception {
		Process process = start(generate());
		try {
			int port = port(process);
			await().atMost(Duration.ofSeconds(60))
				.untilAsserted(() -> assertThat(get(port, "/readings")).contains("celsius"));
			assertThat(get(port, "/actuator/mqtt")).contains("\"default\":{", "\"plant\":{", "\"id\":\"telemetry\"");
		}
		finally {
			process.destroyForcibly().onExit().join();
		}
	}

	private Path generate() throws Exception {
		Path sources = this.folder.resolve("sources");
		Path classes = Files.createDirectories(this.folder.resolve("classes"));
		SpringApplicationAotProcessor.main(new String[] { TelemetryApplication.class.getName(), sources.toString(),
				this.folder.resolve("resources").toString(), classes.toString(), "group", "artifact" });
		List<String> command = new ArrayList<>(
				List.of("-nowarn", "-proc:none", "-d", classes.toString(), "-cp", classPath(classes)));
		try (Stream<Path> files = Files.walk(sources)) {
			files.map(Path::toString).filter((file) -> file.endsWith(".java")).forEach(command::add);
		}
		assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, command.toArray(String[]::new))).isZero();
		return classes;
	}

	private Process start(Path classes) throws IOException {
		return new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-Xmx512m", "-XX:TieredStopAtLevel=1",
				"-XX:+UseSerialGC", "-Dspring.aot.enabled=true", "-cp", classPath(classes),
				TelemetryApplication.class.getName(), "--server.port=0", "--server.address=127.0.0.1",
				"--sample.embedded-broker-port=0", "--gobridge.mqtt.store.path=" + this.folder.resolve("store"),
				"--gobridge.mqtt.sessions.plant.url=mqtt://127.0.0.1:9")
			.redirectErrorStream(true)
			.start();
	}

	private static String classPath(Path classes) {
		return classes + File.pathSeparator + System.getProperty("java.class.path");
	}

	/**
	 * Reads what the application says for as long as it runs, so that it never waits for
	 * a reader.
	 */
	private static int port(Process process) throws IOException {
		BufferedReader output = new BufferedReader(
				new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
		StringBuilder said = new StringBuilder();
		for (String line = output.readLine(); line != null; line = output.readLine()) {
			said.append(line).append(System.lineSeparator());
			Matcher matcher = PORT.matcher(line);
			if (matcher.find()) {
				Thread reader = new Thread(() -> output.lines().forEach((rest) -> {
				}), "output");
				reader.setDaemon(true);
				reader.start();
				return Integer.parseInt(matcher.group(1));
			}
		}
		throw new AssertionError("The application has ended: " + said);
	}

	private String get(int port, String path) throws IOException, InterruptedException {
		return this.http
			.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
					BodyHandlers.ofString())
			.body();
	}

}
