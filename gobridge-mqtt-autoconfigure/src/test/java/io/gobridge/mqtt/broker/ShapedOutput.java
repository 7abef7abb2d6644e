package io.gobridge.mqtt.broker;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.broker.TcpTap.Direction;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a socket with the bandwidth and latency of a {@link TcpTap}. The writer waits
 * for the bandwidth. A second thread waits out the latency, which therefore does not
 * limit the throughput. Only one thread may write.
 */
final class ShapedOutput extends OutputStream {

	/** The most bytes in transit, like a TCP window. */
	private static final int WINDOW = 1024 * 1024;

	private final Semaphore window = new Semaphore(WINDOW);

	private final ExecutorService delivery = Executors.newSingleThreadExecutor((task) -> {
		Thread thread = new Thread(task, "tcp-tap-latency");
		thread.setDaemon(true);
		return thread;
	});

	private final TcpTap tap;

	private final Direction direction;

	private final OutputStream socket;

	private volatile @Nullable IOException failure;

	ShapedOutput(TcpTap tap, Direction direction, OutputStream socket) {
		this.tap = tap;
		this.direction = direction;
		this.socket = socket;
	}

	@Override
	public void write(int value) throws IOException {
		write(new byte[] { (byte) value });
	}

	@Override
	public void write(byte[] bytes, int offset, int length) throws IOException {
		Bandwidth bandwidth = this.tap.bandwidth(this.direction);
		int sent = 0;
		while (sent < length) {
			int size = bandwidth.segment(Math.min(length - sent, WINDOW));
			if (bandwidth.isLimited()) {
				parkUntil(bandwidth.reserve(size));
				this.tap.gate(this.direction).pass();
			}
			send(bytes, offset + sent, size);
			sent += size;
		}
	}

	private void send(byte[] bytes, int offset, int length) throws IOException {
		IOException failure = this.failure;
		if (failure != null) {
			throw failure;
		}
		long latency = this.tap.latency().toNanos();
		if (latency == 0 && this.window.availablePermits() == WINDOW) {
			this.socket.write(bytes, offset, length);
			return;
		}
		this.window.acquireUninterruptibly(length);
		byte[] segment = Arrays.copyOfRange(bytes, offset, offset + length);
		long arrival = System.nanoTime() + latency;
		this.delivery.execute(() -> deliver(segment, arrival));
	}

	private void deliver(byte[] segment, long arrival) {
		parkUntil(arrival);
		this.tap.gate(this.direction).pass();
		try {
			this.socket.write(segment);
		}
		catch (IOException ex) {
			this.failure = ex;
		}
		finally {
			this.window.release(segment.length);
		}
	}

	/** Waits for the bytes in transit. */
	@Override
	public void flush() {
		this.window.acquireUninterruptibly(WINDOW);
		this.window.release(WINDOW);
	}

	/** Waits for the bytes in transit, and leaves the socket open. */
	@Override
	public void close() {
		flush();
		this.delivery.shutdown();
	}

	private static void parkUntil(long nanoTime) {
		while (nanoTime - System.nanoTime() > 0) {
			LockSupport.parkNanos(nanoTime - System.nanoTime());
		}
	}

}
