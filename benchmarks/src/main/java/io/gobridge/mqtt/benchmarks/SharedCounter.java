package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A counter in a mapped file, through which an application tells the publisher how many
 * readings it has stored. Polling with SQL would slow the database that is measured.
 */
final class SharedCounter {

	private static final VarHandle LONG = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

	private final ByteBuffer memory;

	SharedCounter(Path directory) throws IOException {
		try (FileChannel file = FileChannel.open(directory.resolve("stored"), StandardOpenOption.CREATE,
				StandardOpenOption.READ, StandardOpenOption.WRITE)) {
			this.memory = file.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
		}
	}

	void add(long count) {
		LONG.getAndAdd(this.memory, 0, count);
	}

	long get() {
		return (long) LONG.getVolatile(this.memory, 0);
	}

}
