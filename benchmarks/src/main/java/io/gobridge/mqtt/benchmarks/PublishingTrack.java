package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;

/**
 * A client that publishes, at one QoS and from some number of threads, with a
 * {@link Drain} of its own.
 */
final class PublishingTrack extends Track {

	private static final long POLL_NANOS = 50_000;

	private final Publisher publisher;

	private final Workload workload;

	private final int threads;

	private final Drain drain = Drain.start();

	private final Gate gate = new Gate();

	/** The same ones for all runs: what a thread has allocated is lost when it ends. */
	private final ExecutorService executor;

	private Publisher.@Nullable Connection connection;

	PublishingTrack(Publisher publisher, Workload workload, int threads) {
		super(publisher.id());
		this.publisher = publisher;
		this.workload = workload;
		this.threads = threads;
		this.executor = Executors.newFixedThreadPool(threads);
	}

	@Override
	void connect() throws Exception {
		this.connection = this.publisher.start(this.drain.port(), this.workload, this.gate);
	}

	@Override
	Sample run(int messages) throws InterruptedException, ExecutionException, TimeoutException {
		int each = Math.max(1, messages / this.threads);
		int sent = each * this.threads;
		long before = this.drain.received();
		ResourceMeter meter = new ResourceMeter(this.drain.threadId());
		long start = System.nanoTime();
		List<Future<?>> publishing = new ArrayList<>();
		for (int i = 0; i < this.threads; i++) {
			publishing.add(this.executor.submit(() -> publish(each)));
		}
		for (Future<?> thread : publishing) {
			thread.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
		}
		this.gate.awaitAll(TIMEOUT);
		awaitReceived(before + sent, start + TIMEOUT.toNanos());
		long end = System.nanoTime();
		ResourceMeter.Usage usage = meter.stop();
		Throwable trouble = this.gate.failure();
		if (trouble != null) {
			throw new ExecutionException(trouble);
		}
		double perSecond = sent * 1e9 / (end - start);
		sentPerSecond(perSecond);
		return new Sample(perSecond, usage.cpuNanos() / 1e3 / sent, usage.excludedCpuNanos() / 1e3 / sent,
				(double) usage.allocatedBytes() / sent, sent, this.drain.received() - before, 0);
	}

	private @Nullable Void publish(int messages) throws Exception {
		Publisher.Connection open = this.connection;
		for (int i = 0; open != null && i < messages; i++) {
			this.gate.pass();
			open.publish();
		}
		return null;
	}

	/** At QoS 0 a message is done when it is written. */
	private void awaitReceived(long messages, long deadline) throws ExecutionException, TimeoutException {
		while (this.drain.received() < messages) {
			Throwable trouble = this.drain.failure();
			if (trouble != null) {
				throw new ExecutionException(trouble);
			}
			if (System.nanoTime() - deadline > 0) {
				throw new TimeoutException(
						String.format(Locale.ROOT, "%d messages have not come", messages - this.drain.received()));
			}
			LockSupport.parkNanos(POLL_NANOS);
		}
	}

	@Override
	void disconnect() throws Exception {
		Publisher.Connection open = this.connection;
		try {
			if (open != null) {
				open.stop();
			}
		}
		finally {
			this.executor.shutdownNow();
			this.drain.close();
		}
	}

}
