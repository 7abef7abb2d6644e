package io.gobridge.mqtt.broker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads another process's log so that a failing test can quote it. The file itself is
 * gone by the time somebody looks at the build.
 */
public final class LogFile {

	private static final int TAIL_LINES = 60;

	private LogFile() {
	}

	/**
	 * Reads the file, or returns an empty string if it is missing. Tolerates a UTF-8
	 * character that was cut off when the process was killed.
	 */
	public static String read(Path file) {
		try {
			return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Returns the last lines, leaving out stack frames and lines that differ from the
	 * previous line only in their numbers.
	 */
	public static String tail(String log) {
		List<String> lines = new ArrayList<>();
		String previous = "";
		for (String line : log.lines().filter((any) -> !any.isBlank() && !any.startsWith("\tat ")).toList()) {
			String wording = line.replaceAll("\\d+", "");
			if (!wording.equals(previous)) {
				lines.add(line);
			}
			previous = wording;
		}
		return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
	}

}
