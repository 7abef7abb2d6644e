package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

/**
 * A throughput measurement of one client in the end-to-end benchmark. Each run is timed
 * as a whole.
 */
abstract class RateTrack extends Track {

	/**
	 * How many messages the publisher runs ahead of the handler. Mosquitto also keeps the
	 * handled messages until they are acknowledged, and the total can exceed its default
	 * queue limit. So the brokers need the {@link Setup#RAISED_QUEUE}.
	 */
	static final int AHEAD = 800;

	/** The cost of each run, including the warm-up runs. */
	private final List<Cost> costs = new ArrayList<>();

	private long timedMessages;

	private long timedNanos;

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

	/** Returns the costs of the measured runs, without the warm-up. */
	final List<Cost> costs() {
		int runs = this.costs.size();
		return this.costs.subList(runs - result().samples().size(), runs);
	}

	/** Returns the messages a second of all runs since the previous call. */
	final double takeAverageRate() {
		double rate = this.timedMessages * 1e9 / this.timedNanos;
		this.timedMessages = 0;
		this.timedNanos = 0;
		return rate;
	}

	/** The number of messages of which each run has a multiple. */
	int runUnit() {
		return Ingest.BATCH_SIZE;
	}

	/** Prepares a run; not timed. */
	void prepare(int messages) {
	}

	/**
	 * Sends this many messages, and waits until they are done. This is the timed part of
	 * a run.
	 */
	abstract void transfer(int messages) throws Exception;

	/** Checks a run and prepares the next; not timed. */
	abstract void finish(int messages) throws Exception;

	@Override
	final Sample run(int wanted) throws InterruptedException, ExecutionException {
		// Whole batches, so that the last one does not wait for its timeout.
		int messages = Math.max(runUnit(), wanted - wanted % runUnit());
		try {
			prepare(messages);
			ProcessorMeter meter = new ProcessorMeter(processes());
			double requests = requests();
			long start = System.nanoTime();
			transfer(messages);
			long nanos = System.nanoTime() - start;
			double rate = messages * 1e9 / nanos;
			this.timedMessages += messages;
			this.timedNanos += nanos;
			this.costs.add(new Cost(meter.microseconds(messages), meter.compilerPercent(),
					(requests() - requests) / messages));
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
	 * The average cost of a message in one run.
	 *
	 * @param microseconds the processor time, by the role of the process
	 * @param compilerPercent the JIT compiler's share of the application's time
	 * @param requests the requests to the database, or NaN if they are not counted
	 */
	record Cost(Map<Role, Double> microseconds, double compilerPercent, double requests) {
	}

}
