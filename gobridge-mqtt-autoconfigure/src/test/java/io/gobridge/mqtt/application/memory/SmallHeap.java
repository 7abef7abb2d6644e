package io.gobridge.mqtt.application.memory;

import java.time.Duration;

import io.gobridge.mqtt.harness.ChildJvm;

/** The JVM in which tests check that an application stays within its heap. */
public final class SmallHeap {

	private SmallHeap() {
	}

	/** Has 128 MB and the usual collector, and ends when the heap is exhausted. */
	public static ChildJvm jvm() {
		return new ChildJvm().patience(Duration.ofMinutes(5))
			.heap("128m")
			.collector("G1")
			.options("-XX:+ExitOnOutOfMemoryError", "-XX:+DisplayVMOutputToStderr");
	}

}
