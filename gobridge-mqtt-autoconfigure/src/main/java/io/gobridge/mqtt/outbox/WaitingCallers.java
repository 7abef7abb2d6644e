package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

import io.gobridge.mqtt.publish.DurableResult;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.publish.OfflineFailures;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.TimeoutSweep;
import io.gobridge.mqtt.session.OutboundPublish;

/**
 * Callers in this process that wait for the result of a durable publish, by message
 * identifier. Thread-safe. Their futures complete on threads of the application, and
 * never while the lock is held.
 */
final class WaitingCallers {

	private static final Duration LONGEST = Duration.ofDays(36500);

	private final Mutex lock = new Mutex();

	/** In publishing order. */
	private final Map<String, Caller> callers = new LinkedHashMap<>();

	private final SessionClock clock;

	private final Executor executor;

	private final TimeoutSweep sweep;

	private final LongPredicate offlineSince;

	WaitingCallers(SessionLoop loop, SessionClock clock, Executor executor, LongPredicate offlineSince) {
		this.offlineSince = offlineSince;
		this.sweep = new TimeoutSweep(loop, clock, this::expire);
		this.clock = clock;
		this.executor = executor;
	}

	/** Unless it is timed at once, {@link #enableTimeout} must follow. */
	Caller add(String id, OutboundPublish publish, DurableResult result, Duration timeout, boolean timed) {
		long bound = ((timeout.compareTo(LONGEST) < 0) ? timeout : LONGEST).toNanos();
		Caller caller = new Caller(id, publish.topic(), publish.qos(), result, this.clock.nanoTime(), bound);
		this.lock.lock();
		try {
			this.callers.put(id, caller);
			if (timed) {
				enableTimeout(caller);
			}
		}
		finally {
			this.lock.unlock();
		}
		return caller;
	}

	/**
	 * Called when the store no longer blocks the caller. An earlier timeout would free
	 * nobody, and hide the store's own failure.
	 */
	void enableTimeout(Caller caller) {
		this.lock.lock();
		try {
			caller.timed = true;
			this.sweep.cover(caller.deadline);
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * The message is stored. The sender may have finished with it already.
	 */
	void stored(String id, DurableResult result) {
		Caller caller = this.lock.get(() -> this.callers.get(id));
		if (caller != null) {
			caller.stored = true;
		}
		run(result::stored);
	}

	/**
	 * Ends the wait for a message.
	 * @return whether anyone was waiting for it here
	 */
	boolean end(String id, Consumer<Caller> ending) {
		Caller caller = this.lock.get(() -> this.callers.remove(id));
		if (caller != null) {
			run(() -> ending.accept(caller));
		}
		return caller != null;
	}

	/**
	 * Ends the wait of all callers whose messages are stored.
	 */
	void stop(Function<Caller, MqttPublishException> failure) {
		List<Caller> all = take((caller) -> caller.stored);
		all.forEach((caller) -> run(() -> failStored(caller, failure.apply(caller))));
	}

	/**
	 * Lists the stored messages whose callers have waited longest.
	 */
	List<String> oldest(int limit) {
		return this.lock.get(() -> this.callers.values()
			.stream()
			.filter((caller) -> caller.stored)
			.limit(limit)
			.map((caller) -> caller.id)
			.toList());
	}

	private void expire() {
		long now = this.clock.nanoTime();
		List<Caller> late = take((caller) -> caller.timed && caller.deadline - now <= 0);
		late.forEach((caller) -> run(() -> {
			if (caller.stored) {
				failStored(caller, OfflineFailures.mark(timeout(caller,
						"is stored, but the broker did not confirm it before the timeout; it continues to be sent"),
						this.offlineSince.test(caller.since)));
			}
			else {
				// Waiting within the transaction would keep it open forever.
				caller.result.refuse(timeout(caller, "was not stored before the timeout; it is sent if it is stored "
						+ "later. That takes a commit: do not wait for it within its transaction"));
			}
		}));
	}

	private void failStored(Caller caller, MqttPublishException failure) {
		caller.result.fail(OfflineFailures.markStored(failure, () -> this.offlineSince.test(this.clock.nanoTime())));
	}

	private static MqttPublishException timeout(Caller caller, String problem) {
		return MqttPublishException.of(Kind.TIMEOUT, caller.topic, problem, true, null);
	}

	private List<Caller> take(Predicate<Caller> which) {
		List<Caller> taken = new ArrayList<>();
		this.lock.run(() -> {
			this.callers.values().removeIf((caller) -> which.test(caller) && taken.add(caller));
			this.sweep.next(this.callers.values()
				.stream()
				.filter((caller) -> caller.timed)
				.mapToLong((caller) -> caller.deadline));
		});
		return taken;
	}

	private void run(Runnable ending) {
		Futures.completeOn(this.executor, Runnable::run, ending);
	}

	/**
	 * A waiting caller.
	 */
	static final class Caller {

		final String id;

		final String topic;

		final int qos;

		final DurableResult result;

		private final long since;

		private final long deadline;

		private boolean timed;

		private volatile boolean stored;

		Caller(String id, String topic, int qos, DurableResult result, long since, long timeout) {
			this.id = id;
			this.topic = topic;
			this.qos = qos;
			this.result = result;
			this.since = since;
			this.deadline = since + timeout;
		}

	}

}
