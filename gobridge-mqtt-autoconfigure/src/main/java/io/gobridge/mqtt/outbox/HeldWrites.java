package io.gobridge.mqtt.outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.TimeoutSweep;

/**
 * Passes writes on to an asynchronous outbox, or holds them in memory while another
 * process is using the outbox's store. The {@link WriteBuffer} limits the memory of the
 * held writes. Thread-safe.
 */
final class HeldWrites {

	private final Mutex lock = new Mutex();

	private final List<Write> writes = new ArrayList<>();

	private final String session;

	private final Outbox outbox;

	private final SessionClock clock;

	private final TimeoutSweep sweep;

	private volatile boolean holding;

	HeldWrites(String session, Outbox outbox, SessionLoop loop, SessionClock clock) {
		this.session = session;
		this.outbox = outbox;
		this.clock = clock;
		this.sweep = new TimeoutSweep(loop, clock, this::expire);
	}

	boolean isHolding() {
		return this.holding;
	}

	void hold() {
		this.lock.run(() -> this.holding = true);
	}

	/**
	 * Passes a record to the outbox, either now or, while writes are held, at
	 * {@link #release()}.
	 * @param deadline when the write fails if it is still held, in monotonic time
	 * @param passed runs when the outbox has been given the record
	 */
	CompletableFuture<Void> store(OutboxRecord record, long deadline, Runnable passed) {
		if (this.holding) {
			Write write = new Write(record, deadline, passed, new CompletableFuture<>());
			if (this.lock.get(() -> add(write))) {
				return write.result();
			}
		}
		CompletableFuture<Void> stored = this.outbox.store(record);
		passed.run();
		return stored;
	}

	private boolean add(Write write) {
		if (this.holding) {
			this.writes.add(write);
			this.sweep.cover(write.deadline());
		}
		return this.holding;
	}

	/**
	 * Passes the held writes to the outbox. This runs under the lock, so that no later
	 * write overtakes them.
	 */
	void release() {
		this.lock.run(() -> {
			for (Write write : this.writes) {
				this.outbox.store(write.record())
					.whenComplete((none, failure) -> Futures.complete(write.result(), null, failure));
				write.passed().run();
			}
			this.writes.clear();
			this.sweep.cancel();
			this.holding = false;
		});
	}

	private void expire() {
		long now = this.clock.nanoTime();
		List<Write> late = new ArrayList<>();
		this.lock.run(() -> {
			this.writes.removeIf((write) -> write.deadline() - now <= 0 && late.add(write));
			this.sweep.next(this.writes.stream().mapToLong(Write::deadline));
		});
		for (Write write : late) {
			write.result()
				.completeExceptionally(MqttPublishException.of(MqttPublishException.Kind.TIMEOUT,
						write.record().publish().topic(),
						"was not stored, and is not sent: session '" + this.session + "' stands by, and did not "
								+ "take over its outbox before the timeout. A jdbc outbox stores at once",
						false, null));
		}
	}

	private record Write(OutboxRecord record, long deadline, Runnable passed, CompletableFuture<Void> result) {
	}

}
