package io.gobridge.mqtt.store;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.gobridge.mqtt.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the open requests to cancel a statement. Each holds a thread and a socket while
 * the server is silent. A request that cannot be sent at once is dropped, since a
 * restarted MariaDB may later give the connection's id to another client. Thread-safe.
 */
final class CancelRequests {

	private static final Logger logger = LoggerFactory.getLogger(CancelRequests.class);

	/** The bound is a third of the 100 clients that PgBouncer accepts by default. */
	static final CancelRequests SHARED = new CancelRequests(32, Threads::start);

	private final Semaphore permits;

	private final Consumer<Thread> starter;

	/**
	 * Creates an instance without open requests.
	 * @param starter starts a thread, now or as soon as possible
	 */
	CancelRequests(int bound, Consumer<Thread> starter) {
		this.permits = new Semaphore(bound);
		this.starter = starter;
	}

	/** Runs a request on a thread of its own, or drops it. Never blocks. */
	void offer(Runnable request) {
		AtomicBoolean postponed = new AtomicBoolean();
		Thread thread = Threads.daemon("gobridge-mqtt-jdbc-cancel", null, () -> {
			try {
				if (!postponed.get()) {
					request.run();
				}
			}
			finally {
				this.permits.release();
			}
		});
		if (this.permits.tryAcquire()) {
			this.starter.accept(thread);
			postponed.set(thread.getState() == Thread.State.NEW);
		}
		else {
			logger.debug("A statement is not cancelled, since too many cancel requests are unanswered");
		}
	}

}
