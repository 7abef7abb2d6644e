package io.gobridge.mqtt.benchmarks;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Measures the processor time of the JIT compilers of running JVMs. It reads Linux's
 * {@code /proc}, since a JVM reports only the elapsed time of its compilations, which
 * includes waiting for a processor.
 */
final class CompilerMeter {

	/** Linux counts a thread's time in hundredths of a second. */
	private static final Duration TICK = Duration.ofMillis(10);

	/** The position of the user time after a thread's name. The system time follows. */
	private static final int USER_TIME = 11;

	private final List<ProcessHandle> processes;

	private final Map<Path, Long> before;

	/** Begins to measure. */
	CompilerMeter(List<ProcessHandle> processes) {
		this.processes = processes;
		this.before = ticks();
	}

	/**
	 * Returns the compilers' processor time so far, or {@code null} if the system does
	 * not tell. A thread that has ended meanwhile is not counted.
	 */
	@Nullable Duration used() {
		Map<Path, Long> now = ticks();
		return now.isEmpty() ? null
				: TICK.multipliedBy(now.entrySet()
					.stream()
					.mapToLong((thread) -> thread.getValue() - this.before.getOrDefault(thread.getKey(), 0L))
					.sum());
	}

	private Map<Path, Long> ticks() {
		Map<Path, Long> ticks = new HashMap<>();
		for (ProcessHandle process : this.processes) {
			File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
			for (File thread : Objects.requireNonNullElse(threads, new File[0])) {
				addIfCompiler(thread.toPath(), ticks);
			}
		}
		return ticks;
	}

	private static void addIfCompiler(Path thread, Map<Path, Long> ticks) {
		try {
			String status = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
			// Linux cuts a name such as "C2 CompilerThread0" to 15 characters.
			if (status.contains(" CompilerThre)")) {
				String[] fields = status.substring(status.lastIndexOf(')') + 2).split(" ");
				ticks.put(thread, Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[USER_TIME + 1]));
			}
		}
		catch (IOException ex) {
			// The thread has ended since it was listed.
		}
	}

}
