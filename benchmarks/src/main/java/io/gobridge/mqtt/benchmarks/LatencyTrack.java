package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * A client whose messages are timed, with a {@link Mosquitto} and a publisher of its own.
 */
final class LatencyTrack implements AutoCloseable {

	private static final long TIMEOUT_SECONDS = 30;

	/** On their way when it is measured how many a client takes. */
	private static final int AHEAD = 1000;

	private final String id;

	private final Mosquitto mosquitto;

	private final Timing timing;

	private final PacedPublisher publisher;

	private final Contender.Connection connection;

	private LatencyTrack(Contender contender, Workload workload, int receiveMaximum) throws Exception {
		this.id = contender.id();
		this.timing = new Timing(workload.payload().length);
		this.mosquitto = Mosquitto.start();
		try {
			this.connection = contender
				.start(new Contender.Broker(this.mosquitto.port(), workload.qos(), receiveMaximum), this.timing);
			this.publisher = new PacedPublisher(this.mosquitto.port(), workload);
		}
		catch (Exception ex) {
			this.mosquitto.close();
			throw ex;
		}
	}

	/** Start the broker and connect. */
	static LatencyTrack start(Contender contender, Workload workload, int receiveMaximum) throws Exception {
		return new LatencyTrack(contender, workload, receiveMaximum);
	}

	/**
	 * A client may subscribe after it has started, and what comes before that is lost.
	 */
	void awaitSubscription() throws IOException, InterruptedException {
		for (int attempt = 0; attempt < TIMEOUT_SECONDS; attempt++) {
			this.timing.expect(1, 0);
			this.publisher.publish(1, 1, new Histogram(3));
			if (this.timing.await(1, TimeUnit.SECONDS)) {
				return;
			}
		}
		throw new IOException(this.id + " does not subscribe");
	}

	String id() {
		return this.id;
	}

	/**
	 * Let the client have as many messages as it takes.
	 * @return how many it takes in a second
	 */
	double flood(int messages) throws Exception {
		this.timing.expect(messages, 0);
		long start = System.nanoTime();
		this.publisher.flood(messages, AHEAD, this.timing::count);
		await();
		return messages / ((this.timing.reachedAt() - start) / 1e9);
	}

	/**
	 * Publish by the clock.
	 * @param lateness gets how late each was published. The publisher only sleeps and
	 * writes, so that shows the pauses of the whole machine
	 * @return the nanoseconds from the time at which each message was due until its
	 * handler had it
	 */
	Histogram time(int messages, double perSecond, Histogram lateness) throws Exception {
		this.timing.latencies.reset();
		this.timing.expect(messages, 0);
		this.publisher.publish(messages, perSecond, lateness);
		await();
		return this.timing.latencies.copy();
	}

	private void await() throws InterruptedException, ExecutionException, TimeoutException {
		boolean complete = this.timing.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
		Throwable trouble = this.timing.failure();
		if (trouble != null) {
			throw new ExecutionException(trouble);
		}
		if (!complete) {
			throw new TimeoutException(this.id + " has handled only " + this.timing.count() + " messages");
		}
	}

	@Override
	public void close() throws IOException {
		try {
			this.connection.stop();
		}
		catch (Exception ex) {
			throw new IOException(this.id + " did not stop as it should", ex);
		}
		finally {
			this.publisher.close();
			this.mosquitto.close();
		}
	}

	/** Reads the time at the end of each payload. */
	private static final class Timing extends Tally {

		private static final long LONGEST = TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);

		private final ConcurrentHistogram latencies = new ConcurrentHistogram(LONGEST, 3);

		Timing(int payloadSize) {
			super(payloadSize);
		}

		@Override
		void received(byte[] payload) {
			long due = ByteBuffer.wrap(payload).getLong(payload.length - Long.BYTES);
			this.latencies.recordValue(Math.min(LONGEST, Math.max(0, System.nanoTime() - due)));
			super.received(payload);
		}

	}

}
