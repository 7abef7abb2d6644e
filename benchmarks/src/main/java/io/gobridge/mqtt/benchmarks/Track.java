package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One contender on its way through a side-by-side run: its own server, its connection,
 * its results. A contender that fails once is out, and says why. Used by the main thread
 * alone.
 */
abstract class Track {

	static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static final Logger logger = LoggerFactory.getLogger(Track.class);

	private static final int FIRST_BURST = 1000;

	private final String id;

	private final List<Sample> samples = new ArrayList<>();

	private @Nullable Throwable failure;

	/** How many messages go over the wire, which may be more than are handled. */
	private double sentPerSecond;

	Track(String id) {
		this.id = id;
	}

	final String id() {
		return this.id;
	}

	final Result result() {
		return new Result(this.id, this.samples, this.failure);
	}

	final void start() throws InterruptedException {
		attempt(this::connect);
	}

	/** Run for some time without noting anything but the speed. */
	final void warmUp(Duration time) throws InterruptedException {
		attempt(() -> {
			long end = System.nanoTime() + time.toNanos();
			int messages = smallestRun();
			do {
				run(messages);
				// No burst much longer than what is left of the time, none more than four
				// times the one before.
				double seconds = Math.max(0.05, Math.min(1, (end - System.nanoTime()) / 1e9));
				messages = (int) Math.max(smallestRun(), Math.min(messages * 4.0, this.sentPerSecond * seconds));
			}
			while (System.nanoTime() < end);
		});
	}

	/** How many messages this contender takes in the given time, in round figures. */
	final int messagesIn(Duration time) {
		double messages = Math.max(smallestRun(), this.sentPerSecond * time.toNanos() / 1e9);
		double unit = Math.pow(10, Math.floor(Math.log10(messages)) - 1);
		return (int) Math.min(Integer.MAX_VALUE, Math.rint(messages / unit) * unit);
	}

	int smallestRun() {
		return FIRST_BURST;
	}

	/** Run and keep the result. */
	final void measure(int messages) throws InterruptedException {
		attempt(() -> this.samples.add(run(messages)));
	}

	/** Disconnect. That this fails takes nothing from the results. */
	final void stop() throws InterruptedException {
		try {
			disconnect();
		}
		catch (InterruptedException ex) {
			throw ex;
		}
		catch (Exception ex) {
			logger.warn("{} did not stop as it should", this.id, ex);
		}
	}

	/** Note how many messages a second went over the wire in the run that has ended. */
	final void sentPerSecond(double sentPerSecond) {
		this.sentPerSecond = sentPerSecond;
	}

	abstract void connect() throws Exception;

	abstract Sample run(int messages) throws InterruptedException, ExecutionException, TimeoutException;

	/** Disconnect, if there is a connection, and close the server. */
	abstract void disconnect() throws Exception;

	private void attempt(Step step) throws InterruptedException {
		if (this.failure != null) {
			return;
		}
		try {
			step.run();
		}
		catch (InterruptedException ex) {
			throw ex;
		}
		catch (Exception ex) {
			this.failure = ex;
		}
	}

	private interface Step {

		void run() throws Exception;

	}

}
