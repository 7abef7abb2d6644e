package io.gobridge.mqtt.soak;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.harness.ChildProcess;

/**
 * The application in its process, as seen by a test.
 */
final class Remote implements AutoCloseable {

	private static final Path LOG = Path.of("target", "loaded-application.log");

	private final ChildProcess process;

	private Remote(ChildProcess process) {
		this.process = process;
	}

	/**
	 * Starts the application. {@link #answer()} tells when it is active.
	 * @param folder for its store
	 * @param heap the size of its heap
	 * @param url the broker
	 * @param properties further properties
	 */
	static Remote start(Path folder, String heap, String url, String... properties) {
		String[] arguments = Stream.concat(
				Stream.of("--gobridge.mqtt.url=" + url, "--spring.application.name=loaded",
						"--gobridge.mqtt.store.path=" + folder.resolve("store"), "--spring.main.banner-mode=off"),
				Stream.of(properties))
			.toArray(String[]::new);
		return new Remote(ChildProcess.start(List.of(),
				List.of("-Xmx" + heap, "-XX:TieredStopAtLevel=4", "-XX:-UsePerfData", "-Dio.netty.noUnsafe=false",
						"-cp", System.getProperty("java.class.path")),
				ProcessBuilder.Redirect.to(LOG.toFile()), LoadedApplication.class, arguments));
	}

	long ask(String question) {
		this.process.say(question);
		return answer();
	}

	long answer() {
		String line = this.process.line();
		while (line != null && !line.startsWith(LoadedApplication.PROMPT)) {
			line = this.process.line();
		}
		if (line == null) {
			throw new IllegalStateException("The application has ended: see " + LOG);
		}
		return Long.parseLong(line.substring(LoadedApplication.PROMPT.length()));
	}

	@Override
	public void close() {
		this.process.close();
	}

}
