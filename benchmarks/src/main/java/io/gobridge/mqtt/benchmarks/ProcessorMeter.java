package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells which processes have used the processors during a run. They all share the
 * machine, so any of them may be what limits a rate.
 */
final class ProcessorMeter {

	private final Map<Role, List<ProcessHandle>> processes;

	private final Map<ProcessHandle, Duration> before = new HashMap<>();

	private final CompilerMeter compilers;

	/** Begins to measure. */
	ProcessorMeter(Map<Role, List<ProcessHandle>> processes) {
		this.processes = processes;
		this.compilers = new CompilerMeter(processes.getOrDefault(Role.APPLICATION, List.of()));
		processes.values().stream().flatMap(List::stream).forEach((each) -> this.before.put(each, used(each)));
	}

	private static Duration used(ProcessHandle process) {
		return process.info().totalCpuDuration().orElse(Duration.ZERO);
	}

	/**
	 * Returns each role's processor time so far, in microseconds per message. A process
	 * that has ended counts as zero.
	 */
	Map<Role, Double> microseconds(int messages) {
		Map<Role, Double> result = new EnumMap<>(Role.class);
		this.processes.forEach((role, handles) -> result.put(role,
				handles.stream()
					.mapToLong((each) -> Math.max(0, used(each).minus(this.before.get(each)).toNanos()))
					.sum() / 1e3 / messages));
		return result;
	}

	/**
	 * Returns the JIT compiler's share of the application's processor time so far, in
	 * percent, or NaN if it is unknown.
	 */
	double compilerPercent() {
		Duration compiling = this.compilers.used();
		double all = microseconds(1).getOrDefault(Role.APPLICATION, 0.0);
		return (compiling != null && all > 0) ? 100 * (compiling.toNanos() / 1e3) / all : Double.NaN;
	}

	/** The role of a process in a run. A {@link JdbcLoop} counts as the application. */
	enum Role {

		APPLICATION, POSTGRESQL, KAFKA, MOSQUITTO, PUBLISHER

	}

}
