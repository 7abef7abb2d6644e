package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.harness.ChildProcess;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A replica of an application in its own process. Its store directory starts empty and is
 * not shared, as on a separate machine.
 */
public final class Machine implements AutoCloseable {

	final String member;

	private final Path directory;

	private final ChildProcess process;

	/**
	 * Starts the main class, and writes its log beside the directory. The application
	 * only has to answer on its standard input and output if the test calls {@code ask}.
	 * The arguments may override the preset and the store path.
	 */
	public Machine(Path directory, String member, String classPath, Class<?> main, List<String> arguments) {
		this.member = member;
		this.directory = directory;
		try {
			Files.createDirectory(directory);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		List<String> all = new ArrayList<>(List.of("--gobridge.mqtt.preset=replicated",
				"--gobridge.mqtt.store.path=" + directory, "--member=" + member));
		all.removeIf(
				(standard) -> arguments.stream().anyMatch((given) -> given.startsWith(standard.split("=")[0] + "=")));
		all.addAll(arguments);
		this.process = ChildProcess.start(List.of(),
				List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-cp", classPath),
				ProcessBuilder.Redirect.to(Path.of(directory + ".log").toFile()), main, all.toArray(String[]::new));
	}

	public boolean isAlive() {
		return this.process.isAlive();
	}

	public ChildProcess process() {
		return this.process;
	}

	boolean leads() {
		return List.of("ACTIVE", "DEGRADED").contains(ask("state"));
	}

	Machine awaitReady() {
		return awaitAnswer("readiness", "ACCEPTING_TRAFFIC");
	}

	Machine awaitStandby() {
		return awaitAnswer("state", "STANDBY");
	}

	Machine awaitLapse() {
		return awaitAnswer("problems", "LEASE_LAPSED");
	}

	Machine awaitMark(String mark) {
		return awaitAnswer("mark", mark);
	}

	/**
	 * Makes the application run a query on a pooled connection, as a web request would.
	 */
	void query() {
		awaitAnswer("query", "true");
	}

	/** Pauses a route persistently, and returns once the pause is stored. */
	void pause(String route) {
		ask("pause " + route);
	}

	void resume(String route) {
		ask("resume " + route);
	}

	boolean hasPaused(String route) {
		return ask("state " + route).equals("PAUSED");
	}

	long losses(String kind) {
		return Long.parseLong(ask("losses " + kind));
	}

	public List<String> log() {
		try {
			return Files.readAllLines(Path.of(toString()), StandardCharsets.ISO_8859_1);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	Machine awaitAnswer(String question, String part) {
		await(question + " of " + this).until(() -> ask(question), (answer) -> answer.contains(part));
		return this;
	}

	String ask(String question) {
		this.process.say(question);
		String answer = this.process.line();
		assertThat(answer).as("the answer of %s", this).isNotNull();
		return answer;
	}

	public void freeze() {
		signal("STOP");
	}

	public void wake() {
		signal("CONT");
	}

	/** Begins an orderly stop. */
	public void terminate() {
		signal("TERM");
	}

	void awaitExit() {
		await("the exit of " + this).until(() -> !isAlive());
		assertThat(this.directory).isEmptyDirectory();
	}

	private void signal(String name) {
		signal(name, this.process.pid());
	}

	static void signal(String name, long pid) {
		try {
			Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid).start();
			assertThat(kill.onExit().join().exitValue()).as("SIG%s to %s", name, pid).isZero();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Kills the process with SIGKILL. */
	@Override
	public void close() {
		this.process.kill();
	}

	@Override
	public String toString() {
		return this.directory + ".log";
	}

}
