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
 * A counter in a mapped file, which an application shares with the benchmark. It tells
 * how many readings are stored, for example, where polling with SQL would slow the
 * database that is measured.
 */
final class SharedCounter {

	private static final VarHandle LONG = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

	private final ByteBuffer memory;

	SharedCounter(Path path) throws IOException {
		try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ,
				StandardOpenOption.WRITE)) {
			this.memory = file.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
		}
	}

	void add(long count) {
		LONG.getAndAdd(this.memory, 0, count);
	}

	void set(long value) {
		LONG.setVolatile(this.memory, 0, value);
	}

	long get() {
		return (long) LONG.getVolatile(this.memory, 0);
	}

}
