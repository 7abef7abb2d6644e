package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.replica.lease.FencedTable.Statements;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.runtime.ProcessTimer;
import io.gobridge.mqtt.runtime.SerialQueue;
import io.gobridge.mqtt.runtime.StorePool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the background work of an {@link InboxVolume}: stores its unsynced changes,
 * deletes its unneeded rows, and closes it when the tenure is over. An idle volume has no
 * thread and no timer task. Safe for any thread, and no method blocks.
 */
final class WriteBack {

	private static final Logger logger = LoggerFactory.getLogger(WriteBack.class);

	private final Lease lease;

	private final Executor queue;

	private final Job regular;

	private final Job demanded;

	WriteBack(InboxVolume volume) {
		this.lease = volume.lease;
		this.queue = new SerialQueue("gobridge-mqtt-inbox-write-back", StorePool.of(this.lease.dataSource()));
		Job deletion = new Job(Duration.ofSeconds(1), volume::deleteIfDue);
		this.regular = new Job(Duration.ofMillis(100), () -> {
			volume.sync();
			deletion.request();
		});
		this.demanded = new Job(Duration.ZERO, volume::sync);
		this.lease.ended().thenRunAsync(volume::close, this.queue);
	}

	/** Called after any operation that may leave something to store or delete. */
	void soon() {
		this.regular.request();
	}

	/** Called when a thread waits for changes that are not being stored yet. */
	void now() {
		this.demanded.request();
	}

	/**
	 * Statements that run after a delay. All requests that arrive before a run begins
	 * share that run.
	 */
	private final class Job {

		private final Duration delay;

		private final Statements statements;

		private final AtomicBoolean requested = new AtomicBoolean();

		Job(Duration delay, Statements statements) {
			this.delay = delay;
			this.statements = statements;
		}

		void request() {
			Lease lease = WriteBack.this.lease;
			if (this.requested.get() || lease.isOver() || this.requested.getAndSet(true)) {
				return;
			}
			if (this.delay.isZero()) {
				submit();
			}
			else {
				handOver(() -> ProcessTimer.after(lease.clock().realTime(this.delay), this::submit));
			}
		}

		private void submit() {
			handOver(() -> WriteBack.this.queue.execute(this::run));
		}

		private void handOver(Runnable step) {
			try {
				step.run();
			}
			catch (OutOfMemoryError ex) {
				// The job was not scheduled, so let the next request try again. The
				// error is not rethrown, since the caller's own write has succeeded.
				this.requested.set(false);
			}
		}

		private void run() {
			this.requested.set(false);
			try {
				this.statements.run();
			}
			catch (IOException ex) {
				logger.debug("The tenure is over, and the inbox stores nothing more", ex);
			}
		}

	}

}
