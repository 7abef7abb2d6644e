package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;

import org.HdrHistogram.Histogram;

/**
 * Times appending to a file and syncing it, which is the least that an inbox on disk must
 * do before it acknowledges a message.
 */
final class DiskSync {

	private DiskSync() {
	}

	/**
	 * Returns the nanoseconds of each sync. A slow sync counts once, although it would
	 * delay many messages.
	 */
	static Histogram time(int syncs, double perSecond, int bytes) throws IOException {
		Histogram durations = new Histogram(3);
		Path path = Files.createTempFile("gobridge-sync", null);
		try (FileChannel file = FileChannel.open(path, StandardOpenOption.APPEND)) {
			long first = System.nanoTime();
			long end = first + (long) (syncs * 1e9 / perSecond);
			for (int i = 0; i == 0 || System.nanoTime() < end; i++) {
				LockSupport.parkNanos(first + (long) (i * 1e9 / perSecond) - System.nanoTime());
				long start = System.nanoTime();
				file.write(ByteBuffer.allocate(bytes));
				file.force(false);
				durations.recordValue(System.nanoTime() - start);
			}
		}
		finally {
			Files.delete(path);
		}
		return durations;
	}

}
