package io.gobridge.mqtt.runtime;

/**
 * Estimates the heap that a large array takes. G1 gives whole regions to an array of half
 * a region or more, which can double the heap that the array occupies. Internal.
 */
public final class HeapSize {

	/**
	 * The region size as G1 chooses it: a power of two from 1 to 32 MiB, for about 2,048
	 * regions.
	 */
	private static final int REGION = (int) Math.min(32 << 20,
			Math.max(1 << 20, Long.highestOneBit(Runtime.getRuntime().maxMemory() / 1024 - 1)));

	private HeapSize() {
	}

	/**
	 * Rounds a size up as G1 does.
	 * @param bytes the size of a message, including its object headers
	 */
	public static int of(int bytes) {
		return (bytes < REGION / 2) ? bytes : (bytes + REGION - 1) & -REGION;
	}

}
