package io.gobridge.mqtt.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs short commands of the operating system. */
public final class Commands {

	private Commands() {
	}

	/** Returns the command's output, and fails unless its exit code is zero. */
	public static String run(String... command) {
		try {
			Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
			String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
			assertThat(process.onExit().join().exitValue()).as("%s: %s", String.join(" ", command), output).isZero();
			return output;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Takes the signal's name without {@code SIG}. */
	public static void signal(String name, long pid) {
		run("/bin/sh", "-c", "kill -" + name + " " + pid);
	}

}
