package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.harness.ChildProcess;

/**
 * The most threads and resident memory that any watched process has had. Asks Linux,
 * since a process limit also counts the threads that Java does not list.
 */
final class ProcessPeaks implements AutoCloseable {

	private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();

	private volatile long threads;

	private volatile long kibibytes;

	void watch(ChildProcess process) {
		this.sampler.scheduleWithFixedDelay(() -> sample(process), 0, 20, TimeUnit.MILLISECONDS);
	}

	private void sample(ChildProcess process) {
		if (!process.isAlive()) {
			return;
		}
		try {
			for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
				String[] fields = line.split("\\s+");
				if (fields[0].equals("Threads:")) {
					this.threads = Math.max(this.threads, Long.parseLong(fields[1]));
				}
				else if (fields[0].equals("VmHWM:")) {
					this.kibibytes = Math.max(this.kibibytes, Long.parseLong(fields[1]));
				}
			}
		}
		catch (IOException ex) {
			// The process has just ended.
		}
	}

	long threads() {
		return this.threads;
	}

	@Override
	public String toString() {
		return "at most %,d threads and %,d MiB resident".formatted(this.threads, this.kibibytes >> 10);
	}

	@Override
	public void close() {
		this.sampler.shutdownNow();
	}

}
