package io.gobridge.mqtt.runtime;

/**
 * What a large array takes of the heap. G1 gives whole regions to one of half a region or
 * more, which is up to twice its length. Internal.
 */
public final class HeapSize {

	/** As G1 chooses it: a power of two from 1 to 32 MiB, for about 2,048 regions. */
	private static final int REGION = (int) Math.min(32 << 20,
			Math.max(1 << 20, Long.highestOneBit(Runtime.getRuntime().maxMemory() / 1024 - 1)));

	private HeapSize() {
	}

	/**
	 * Rounds a size up as G1 does.
	 * @param bytes that of a message, including the headers of its objects
	 */
	public static int of(int bytes) {
		return (bytes < REGION / 2) ? bytes : (bytes + REGION - 1) & -REGION;
	}

}
