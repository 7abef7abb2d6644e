package io.gobridge.mqtt.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.transaction.StatementCancel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how many requests to cancel a statement are open at once, since each holds a
 * thread and a socket while the server does not answer. A request that cannot be sent at
 * once is dropped instead of queued. A late request could cancel another client's
 * statement, since a restarted MariaDB reuses connection ids. Thread-safe. Internal.
 * <p>
 * If a request is dropped, its statement keeps one of the server's connections for as
 * long as it is blocked. A request must not wait forever for its answer, or requests to
 * vanished servers would use up the limit.
 */
public final class CancelRequests {

	private static final Logger logger = LoggerFactory.getLogger(CancelRequests.class);

	/**
	 * The instance for the whole JVM. Its limit is a third of the 100 clients that
	 * PgBouncer accepts by default.
	 */
	static final CancelRequests SHARED = new CancelRequests(32, (thread) -> Threads.start(thread).getAsBoolean());

	private static final int ANSWER_SECONDS = 3;

	private final Semaphore permits;

	private final Predicate<Thread> starter;

	/**
	 * Creates an instance without open requests.
	 * @param starter starts a thread, and returns {@code false} if the thread cannot
	 * start until later
	 */
	CancelRequests(int bound, Predicate<Thread> starter) {
		this.permits = new Semaphore(bound);
		this.starter = starter;
	}

	/**
	 * Sends a cancel request unless the limit is reached, and waits briefly for the
	 * answer. The caller must stay connected that long, since PgBouncer ignores the
	 * request of a client that has disconnected.
	 */
	public static void send(StatementCancel cancel) {
		CompletableFuture<Boolean> answered = new CompletableFuture<>();
		SHARED.offer(() -> {
			cancel.send();
			answered.complete(true);
		});
		answered.completeOnTimeout(false, ANSWER_SECONDS, TimeUnit.SECONDS).join();
	}

	/** Runs a request on a thread of its own, or drops it. Never blocks. */
	void offer(Runnable request) {
		AtomicBoolean postponed = new AtomicBoolean();
		Thread thread = Threads.detached("gobridge-mqtt-jdbc-cancel", null, () -> {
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
			postponed.set(!this.starter.test(thread));
		}
		else {
			logger.debug("A statement is not cancelled, since too many cancel requests are unanswered");
		}
	}

}
