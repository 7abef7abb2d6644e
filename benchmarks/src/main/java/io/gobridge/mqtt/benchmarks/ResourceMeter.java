package io.gobridge.mqtt.benchmarks;

import java.lang.management.ManagementFactory;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;

/**
 * CPU time and allocation of everything in this process but one thread, from the
 * construction of the meter on. The CPU time is that of the process, so the garbage
 * collector and the compiler are in it.
 */
final class ResourceMeter {

	private static final OperatingSystemMXBean PROCESS = (OperatingSystemMXBean) ManagementFactory
		.getOperatingSystemMXBean();

	private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

	private final long excludedThread;

	private final long excludedCpu;

	private final long excludedAllocated;

	private final long cpu;

	private final long totalAllocated;

	ResourceMeter(long excludedThread) {
		this.excludedThread = excludedThread;
		this.excludedAllocated = THREADS.getThreadAllocatedBytes(excludedThread);
		this.totalAllocated = THREADS.getTotalThreadAllocatedBytes();
		this.excludedCpu = THREADS.getThreadCpuTime(excludedThread);
		this.cpu = PROCESS.getProcessCpuTime();
	}

	/** What was used since the meter was constructed. */
	Usage stop() {
		long processCpu = PROCESS.getProcessCpuTime() - this.cpu;
		long threadCpu = THREADS.getThreadCpuTime(this.excludedThread) - this.excludedCpu;
		long bytes = THREADS.getTotalThreadAllocatedBytes() - this.totalAllocated
				- (THREADS.getThreadAllocatedBytes(this.excludedThread) - this.excludedAllocated);
		return new Usage(processCpu - threadCpu, threadCpu, bytes);
	}

	/**
	 * What was used.
	 *
	 * @param cpuNanos CPU time of all threads but the excluded one
	 * @param excludedCpuNanos CPU time of the excluded thread
	 * @param allocatedBytes bytes allocated by all threads but the excluded one
	 */
	record Usage(long cpuNanos, long excludedCpuNanos, long allocatedBytes) {

	}

}
