package io.gobridge.mqtt.broker;

import java.util.concurrent.TimeUnit;

/**
 * The bandwidth of one direction of a {@link TcpTap}, which its connections share.
 * Thread-safe.
 */
final class Bandwidth {

	private static final int SEGMENTS_PER_SECOND = 50;

	private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

	private int bytesPerSecond;

	private long busyUntil = System.nanoTime();

	/** Sets the bandwidth, where 0 means no limit. */
	synchronized void limit(int bytesPerSecond) {
		this.bytesPerSecond = bytesPerSecond;
	}

	synchronized boolean isLimited() {
		return this.bytesPerSecond > 0;
	}

	/** Returns how many of the given bytes may be sent in one piece. */
	synchronized int segment(int bytes) {
		return isLimited() ? Math.min(bytes, Math.max(1, this.bytesPerSecond / SEGMENTS_PER_SECOND)) : bytes;
	}

	/**
	 * Reserves the link for a segment.
	 * @return the {@link System#nanoTime()} at which the segment has been sent
	 */
	synchronized long reserve(int bytes) {
		long now = System.nanoTime();
		if (!isLimited()) {
			return now;
		}
		// A thread that woke up late may catch up by one segment.
		this.busyUntil = Math.max(this.busyUntil, now - SECOND / SEGMENTS_PER_SECOND)
				+ bytes * SECOND / this.bytesPerSecond;
		return this.busyUntil;
	}

}
