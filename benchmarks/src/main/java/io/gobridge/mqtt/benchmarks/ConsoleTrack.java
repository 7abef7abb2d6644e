package io.gobridge.mqtt.benchmarks;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import org.springframework.util.Assert;

/**
 * Measures the rows per second of a {@link StoringTrack} while simulated web consoles
 * poll the Actuator endpoints.
 */
final class ConsoleTrack extends RateTrack {

	private static final long VIEW_MILLIS = 2000;

	private static final long SUMMARY_MILLIS = 5000;

	private final StoringTrack rows;

	private final Endpoints endpoints;

	private final int consoles;

	private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();

	/** Sends the consoles' requests. Each run has a new executor. */
	private ScheduledExecutorService polls = Executors.newScheduledThreadPool(0);

	ConsoleTrack(String id, StoringTrack rows, Endpoints endpoints, int consoles) {
		super(id);
		this.rows = rows;
		this.endpoints = endpoints;
		this.consoles = consoles;
	}

	@Override
	void connect() throws Exception {
		this.rows.connect();
	}

	@Override
	void prepare(int messages) {
		this.polls = Executors.newScheduledThreadPool(2 * this.consoles);
		poll(Endpoints.LEADER_VIEW, VIEW_MILLIS);
		poll(Endpoints.SUMMARY, SUMMARY_MILLIS);
	}

	/**
	 * Repeats a request for each console. The consoles are staggered over the period, so
	 * that even a short run has its share of requests.
	 */
	private void poll(String request, long period) {
		for (int console = 0; console < this.consoles; console++) {
			this.polls.scheduleAtFixedRate(() -> {
				try {
					this.endpoints.send(request);
				}
				catch (Exception ex) {
					this.failures.add(ex);
				}
			}, period * console / this.consoles, period, TimeUnit.MILLISECONDS);
		}
	}

	@Override
	void transfer(int messages) throws Exception {
		this.rows.transfer(messages);
	}

	@Override
	void finish(int messages) throws Exception {
		this.polls.shutdown();
		Assert.state(this.polls.awaitTermination(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS), "A poll hangs");
		if (!this.failures.isEmpty()) {
			throw this.failures.remove();
		}
		this.rows.finish(messages);
		// After a standby's request, the leader polls for further requests for a while,
		// which must not slow the next run. Runs without consoles wait too, so that every
		// run follows the same pause.
		Thread.sleep(OperatorComparison.UNTIL_ASLEEP_MILLIS);
	}

	@Override
	void disconnect() {
		this.polls.shutdownNow();
	}

}
