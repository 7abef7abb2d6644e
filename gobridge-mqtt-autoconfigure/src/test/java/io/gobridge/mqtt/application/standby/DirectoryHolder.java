package io.gobridge.mqtt.application.standby;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A child process that holds the lock of a store directory. Like release 21927824, it at
 * first writes only its process id into the lock file.
 */
final class DirectoryHolder implements AutoCloseable {

	private final ChildProcess process;

	private DirectoryHolder(Path directory) {
		this.process = new ChildJvm().start(DirectoryHolder.class, directory.toString());
	}

	static DirectoryHolder of(Path directory) {
		DirectoryHolder holder = new DirectoryHolder(directory);
		assertThat(holder.process.line()).isEqualTo("locked");
		return holder;
	}

	static boolean canLock(Path directory) {
		try (DirectoryHolder holder = new DirectoryHolder(directory)) {
			return "locked".equals(holder.process.line());
		}
	}

	long pid() {
		return this.process.pid();
	}

	/**
	 * Rewrites the lock file in format 2, which also names the holder's application and
	 * client identifier.
	 */
	DirectoryHolder signAs(String application, String clientId) {
		this.process.say(pid() + " format=2 application=" + application + " client-id=" + clientId + " end");
		assertThat(this.process.line()).isEqualTo("signed");
		return this;
	}

	void kill() {
		this.process.kill();
	}

	@Override
	public void close() {
		kill();
	}

	public static void main(String... arguments) throws IOException {
		Path file = Files.createDirectories(Path.of(arguments[0])).resolve("gobridge.lock");
		try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
			if (channel.tryLock() == null) {
				return;
			}
			write(channel, Long.toString(ProcessHandle.current().pid()));
			System.out.println("locked");
			BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
			for (String line = input.readLine(); line != null; line = input.readLine()) {
				write(channel, line.replace(' ', '\n'));
				System.out.println("signed");
			}
		}
	}

	private static void write(FileChannel channel, String content) throws IOException {
		channel.truncate(0);
		channel.write(ByteBuffer.wrap(content.getBytes(StandardCharsets.US_ASCII)), 0);
	}

}
