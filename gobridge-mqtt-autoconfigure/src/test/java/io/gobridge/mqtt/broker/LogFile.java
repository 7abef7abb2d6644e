package io.gobridge.mqtt.broker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the log of another process for a failure's message: the file is gone when
 * somebody looks at the build.
 */
public final class LogFile {

	private static final int TAIL_LINES = 60;

	private LogFile() {
	}

	/** Tolerates a character that a kill has cut in half. */
	public static String read(Path file) {
		try {
			return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * The last lines, without stack frames, and without repeats that differ in numbers.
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
