package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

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

	/** Of each run, those of the warm-up included. */
	private final List<Cost> costs = new ArrayList<>();

	RateTrack(String id) {
		super(id);
	}

	/** The processes whose processor time is measured. */
	Map<Role, List<ProcessHandle>> processes() throws IOException {
		return Map.of();
	}

	/** How many requests the database has had so far, or NaN if they are not counted. */
	double requests() {
		return Double.NaN;
	}

	/** Those of the measured runs. */
	final List<Cost> costs() {
		int runs = this.costs.size();
		return this.costs.subList(runs - result().samples().size(), runs);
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
			ProcessorMeter meter = new ProcessorMeter(processes());
			double requests = requests();
			long start = System.nanoTime();
			transfer(messages);
			double rate = messages * 1e9 / (System.nanoTime() - start);
			this.costs.add(new Cost(meter.microseconds(messages), (requests() - requests) / messages));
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

	/**
	 * What each message of a run has taken.
	 *
	 * @param microseconds of processor time
	 * @param requests to the database, or NaN if they are not counted
	 */
	record Cost(Map<Role, Double> microseconds, double requests) {
	}

}
