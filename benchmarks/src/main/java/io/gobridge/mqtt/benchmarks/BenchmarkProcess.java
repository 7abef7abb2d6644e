package io.gobridge.mqtt.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/**
 * A child JVM that keeps the compared clients (contenders) warmed up, and measures one
 * run on request. It prints their names, then answers each name that it reads with that
 * client's messages per second.
 */
final class BenchmarkProcess implements AutoCloseable {

	private final Process process;

	private final List<String> contenders;

	BenchmarkProcess(String classPath, Properties options, int qos, int threads) throws IOException {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
		options.stringPropertyNames()
			.stream()
			.filter((name) -> name.startsWith("bench."))
			.forEach((name) -> command.add("-D" + name + "=" + options.getProperty(name)));
		command.addAll(List.of("-cp", classPath, getClass().getName(), String.valueOf(qos), String.valueOf(threads)));
		this.process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
		String names = answer();
		this.contenders = names.isEmpty() ? List.of() : List.of(names.split(","));
	}

	List<String> contenders() {
		return this.contenders;
	}

	double messagesPerSecond(String contender) throws IOException {
		this.process.outputWriter().append(contender).append('\n').flush();
		return Double.parseDouble(answer());
	}

	private String answer() throws IOException {
		String line = this.process.inputReader().readLine();
		if (line == null) {
			throw new IOException("The benchmark process has ended; see its output above");
		}
		return line;
	}

	@Override
	public void close() throws IOException {
		this.process.outputWriter().close();
		this.process.onExit().join();
	}

	public static void main(String[] args) {
		PrintStream answers = System.out;
		// Logs go to stderr, since the parent process reads stdout as answers.
		System.setOut(System.err);
		try {
			serve(Integer.parseInt(args[0]), Integer.parseInt(args[1]), answers);
			System.exit(0);
		}
		catch (Throwable ex) {
			// Exits explicitly, since the clients' threads would keep this JVM alive and
			// its parent waiting.
			ex.printStackTrace(System.err);
			System.exit(1);
		}
	}

	private static void serve(int qos, int threads, PrintStream answers) throws IOException, InterruptedException {
		Options options = Options.from(System.getProperties());
		PrintStream silent = new PrintStream(OutputStream.nullOutputStream());
		SideBySide setup = new SideBySide(options, silent, silent);
		List<Track> tracks = setup.tracks(Workload.readings(qos, options.topics(), options.payloadSize()), threads);
		for (Track track : tracks) {
			track.start();
		}
		setup.warmUp("", tracks);
		List<String> names = tracks.stream().map(Track::id).toList();
		answers.println(String.join(",", names));
		BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String name = requests.readLine(); name != null; name = requests.readLine()) {
			Track track = tracks.get(names.indexOf(name));
			System.gc();
			track.measure((options.messages() > 0) ? options.messages() : track.messagesIn(options.runTime()));
			Result result = track.result();
			if (!result.complete()) {
				throw new IllegalStateException(name + " failed", result.failure());
			}
			answers.println(result.samples().get(result.samples().size() - 1).messagesPerSecond());
		}
		for (Track track : tracks) {
			track.stop();
		}
	}

}
