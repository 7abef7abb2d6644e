package io.gobridge.mqtt.broker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.gobridge.mqtt.harness.ChildJvm;
import org.jspecify.annotations.Nullable;

/**
 * A broker in a process of its own, with its files in a temporary folder.
 */
final class BrokerProcess implements TestBroker {

	/** A busy machine takes most of it to start RabbitMQ. */
	private static final Duration TIMEOUT = Duration.ofMinutes(3);

	private static final int BIND_ATTEMPTS = 3;

	private final Command command;

	private final TemporaryFolder folder;

	private int port;

	private @Nullable Process process;

	private BrokerProcess(String name, Command command) {
		this.command = command;
		this.folder = new TemporaryFolder("gobridge-" + name + "-");
	}

	static BrokerProcess run(String name, Command command) {
		BrokerProcess broker = new BrokerProcess(name, command);
		try {
			broker.start();
		}
		catch (RuntimeException ex) {
			broker.close();
			throw ex;
		}
		return broker;
	}

	/**
	 * A broker that is written in Java, with the class path of the tests.
	 * @param options options of the virtual machine
	 * @param main the class to run
	 * @param arguments its arguments
	 * @return the process to start
	 */
	static ProcessBuilder java(List<String> options, String main, Object... arguments) {
		return new ChildJvm().heap("512m")
			.options("-Dio.netty.noUnsafe=false")
			.options(options.toArray(String[]::new))
			.builder(main, Stream.of(arguments).map(Object::toString).toArray(String[]::new));
	}

	@Override
	public int port() {
		return this.port;
	}

	@Override
	public void start() {
		if (this.process != null) {
			return;
		}
		int attempts = (this.port == 0) ? BIND_ATTEMPTS : 1;
		for (int attempt = 1; attempt <= attempts; attempt++) {
			int candidate = (this.port == 0) ? Ports.free() : this.port;
			if (launch(candidate)) {
				this.port = candidate;
				return;
			}
		}
		throw new IllegalStateException("The broker does not accept connections:\n" + LogFile.tail(log()));
	}

	private boolean launch(int candidate) {
		try {
			Process started = this.command.of(this.folder, candidate)
				.redirectErrorStream(true)
				.redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
				.start();
			if (Ports.await(() -> Ports.accepts(candidate), started::isAlive, TIMEOUT)) {
				this.process = started;
				return true;
			}
			end(started.destroyForcibly());
			return false;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public String log() {
		return LogFile.read(logFile());
	}

	private Path logFile() {
		return this.folder.path().resolve("log");
	}

	@Override
	public void stop() {
		Process running = this.process;
		if (running != null) {
			this.process = null;
			running.destroy();
			end(running);
		}
	}

	@Override
	public void kill() {
		Process running = this.process;
		if (running != null) {
			this.process = null;
			end(running.destroyForcibly());
		}
	}

	long pid() {
		return Objects.requireNonNull(this.process, "The broker is not running").pid();
	}

	private static void end(Process process) {
		try {
			if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
				process.destroyForcibly();
				throw new IllegalStateException("The broker did not end within " + TIMEOUT);
			}
		}
		catch (InterruptedException ex) {
			process.destroyForcibly();
			Thread.currentThread().interrupt();
		}
	}

	@Override
	public void close() {
		kill();
		this.folder.delete();
	}

	/**
	 * How the broker is started.
	 */
	@FunctionalInterface
	interface Command {

		/**
		 * Writes the configuration and says what to run.
		 * @param folder where configuration and data belong
		 * @param port the port to listen on
		 * @return the process to start
		 */
		ProcessBuilder of(TemporaryFolder folder, int port);

	}

}
