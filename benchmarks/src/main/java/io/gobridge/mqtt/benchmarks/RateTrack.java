package io.gobridge.mqtt.benchmarks;

import java.util.concurrent.ExecutionException;

/**
 * A track of the end-to-end benchmark, whose runs are timed as a whole.
 */
abstract class RateTrack extends Track {

	/**
	 * How far the publisher runs ahead of the handler. Mosquitto also keeps what is
	 * handled but not yet acknowledged, which it does not limit to the Receive Maximum.
	 * So the brokers need the {@link Setup#RAISED_QUEUE}.
	 */
	static final int AHEAD = 800;

	RateTrack(String id) {
		super(id);
	}

	/** Comes before a run; not timed. */
	void prepare(int messages) {
	}

	/** Passes this many messages from beginning to end. */
	abstract void transfer(int messages) throws Exception;

	/** Checks a run and prepares the next; not timed. */
	abstract void finish(int messages) throws Exception;

	@Override
	final Sample run(int wanted) throws InterruptedException, ExecutionException {
		// Whole batches, so that the last one does not wait for its timeout.
		int messages = wanted - wanted % Ingest.BATCH_SIZE;
		try {
			prepare(messages);
			long start = System.nanoTime();
			transfer(messages);
			double rate = messages * 1e9 / (System.nanoTime() - start);
			finish(messages);
			sentPerSecond(rate);
			return new Sample(rate, Double.NaN, Double.NaN, Double.NaN, messages, messages, 0);
		}
		catch (InterruptedException ex) {
			throw ex;
		}
		catch (Exception ex) {
			throw new ExecutionException(ex);
		}
	}

}
