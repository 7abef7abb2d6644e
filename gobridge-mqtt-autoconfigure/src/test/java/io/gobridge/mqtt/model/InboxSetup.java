package io.gobridge.mqtt.model;

import java.time.Duration;
import java.util.List;
import java.util.Random;

import io.gobridge.mqtt.router.support.InboundMemory;

/**
 * The settings that all processes of an {@link InboxRun} share.
 *
 * @param preset whether the settings of the {@code resilient} preset apply: QoS 0 is
 * stored, failures are isolated, and a stop keeps receiving
 * @param maxRetries how often a failed call is repeated
 * @param tinyHeap whether the memory for tracking messages that wait behind a failure is
 * so small that a few topics exhaust it
 * @param retention how long handled messages are kept, or {@code null}
 */
record InboxSetup(boolean preset, int maxRetries, boolean tinyHeap, Duration retention) {

	static final InboxSetup PLAIN = new InboxSetup(false, 0, false);

	private static final int TINY_BUFFER_BYTES = 4096;

	InboxSetup(boolean preset, int maxRetries, boolean tinyHeap) {
		this(preset, maxRetries, tinyHeap, null);
	}

	InboxSetup keeping(Duration retention) {
		return new InboxSetup(this.preset, this.maxRetries, this.tinyHeap, retention);
	}

	static InboxSetup withPreset(Random random, boolean smallMessages) {
		return new InboxSetup(true, Deployment.pick(List.of(0, 1, 3, 3), random),
				smallMessages && random.nextBoolean());
	}

	InboundMemory newMemory() {
		InboundMemory whole = new InboundMemory(1);
		// Simulates a tiny heap by passing a large number of sessions, since each session
		// gets only its share of the heap.
		return this.tinyHeap ? new InboundMemory((int) (whole.bufferLimit() / TINY_BUFFER_BYTES)) : whole;
	}

}
