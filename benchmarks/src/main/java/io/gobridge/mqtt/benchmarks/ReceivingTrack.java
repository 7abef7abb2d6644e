package io.gobridge.mqtt.benchmarks;

import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.jspecify.annotations.Nullable;

/**
 * A client that receives, at one QoS, with a {@link Firehose} of its own.
 */
final class ReceivingTrack extends Track {

	/**
	 * How long the handler's count stands still before the rest of a QoS 0 run is given
	 * up as lost. The first message may take longer: much is made for it.
	 */
	private static final long STILL_NANOS = 500_000_000;

	private static final int MAX_TAIL = 1024;

	private final Contender contender;

	private final Workload workload;

	private final int receiveMaximum;

	private final Firehose firehose;

	private final Tally tally;

	private Contender.@Nullable Connection connection;

	ReceivingTrack(Contender contender, Workload workload, int receiveMaximum) {
		super(contender.id());
		this.receiveMaximum = receiveMaximum;
		this.contender = contender;
		this.workload = workload;
		this.firehose = Firehose.start(workload);
		this.tally = new Tally(workload.payload().length);
	}

	@Override
	void connect() throws Exception {
		this.connection = this.contender
			.start(new Contender.Broker(this.firehose.port(), this.workload.qos(), this.receiveMaximum), this.tally);
	}

	@Override
	Sample run(int messages) throws InterruptedException, ExecutionException, TimeoutException {
		int tail = (this.workload.qos() > 0) ? Math.min(this.receiveMaximum, MAX_TAIL) : 0;
		this.tally.expect(messages, tail);
		ResourceMeter meter = new ResourceMeter(this.firehose.threadId());
		CompletableFuture<Burst> sending = this.firehose.send(messages, tail);
		Burst burst = sending.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
		long end = Math.max(burst.endNanos(), awaitHandlers());
		ResourceMeter.Usage usage = meter.stop();
		Throwable trouble = this.tally.failure();
		long handled = this.tally.count();
		if (trouble != null) {
			throw new ExecutionException(trouble);
		}
		if (burst.refused() > 0) {
			throw new IllegalStateException(burst.refused() + " messages were refused");
		}
		if (handled == 0 || this.workload.qos() > 0 && handled < burst.sent()) {
			throw new IllegalStateException(
					String.format(Locale.ROOT, "Only %d of %d messages reached the handler", handled, burst.sent()));
		}
		double seconds = (end - burst.startNanos()) / 1e9;
		sentPerSecond(messages / seconds);
		return new Sample(Math.min(handled, messages) / seconds, usage.cpuNanos() / 1e3 / handled,
				usage.excludedCpuNanos() / 1e3 / handled, (double) usage.allocatedBytes() / handled, burst.sent(),
				handled, burst.strays());
	}

	/**
	 * Wait until every message has reached the handler or no more are coming, which at
	 * QoS 0 is no fault.
	 * @return when the last one that is timed came
	 */
	private long awaitHandlers() throws InterruptedException {
		long lastCount = -1;
		long lastChange = System.nanoTime();
		while (!this.tally.await(5, TimeUnit.MILLISECONDS)) {
			long now = System.nanoTime();
			long count = this.tally.count();
			if (count != lastCount) {
				lastCount = count;
				lastChange = now;
			}
			else if (now - lastChange > ((count > 0 && this.workload.qos() == 0) ? STILL_NANOS : TIMEOUT.toNanos())) {
				return lastChange;
			}
		}
		return this.tally.reachedAt();
	}

	@Override
	void disconnect() throws Exception {
		Contender.Connection open = this.connection;
		try {
			if (open != null) {
				open.stop();
			}
		}
		finally {
			this.firehose.close();
		}
	}

}
