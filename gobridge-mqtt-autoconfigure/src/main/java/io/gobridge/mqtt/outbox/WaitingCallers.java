package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

import io.gobridge.mqtt.publish.DurableResult;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.publish.OfflineFailures;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.TimeoutSweep;
import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;

/**
 * Callers in this process that wait for the result of a durable publish, by message
 * identifier. Thread-safe. Their futures complete on threads of the application, and
 * never while the lock is held.
 * <p>
 * Without a broker, every stored message has a caller here until its timeout. Their
 * memory is bounded in two steps, and neither delays or loses a message: further callers
 * give up their observation and context once stored, and then the oldest time out early.
 */
final class WaitingCallers {

	private static final Duration LONGEST = Duration.ofDays(36500);

	/** A caller with its identifier and futures, without topic and context. */
	private static final int CALLER_BYTES = 600;

	/** Begins the identifiers of this instance's messages. */
	private final String instance = UUID.randomUUID().toString().replace("-", "") + "-";

	private final AtomicLong number = new AtomicLong();

	private final Mutex lock = new Mutex();

	/** In publishing order. */
	private final Map<String, Caller> callers = new LinkedHashMap<>();

	private final SessionClock clock;

	private final Executor executor;

	private final TimeoutSweep sweep;

	private final OutboundMessages messages;

	private final MemoryBudget budget;

	/**
	 * Counts the callers, from a start to the next stop. Contexts add a quarter at most.
	 */
	private MemoryBudget.Share memory;

	private long bytes;

	private long contextBytes;

	WaitingCallers(SessionLoop loop, SessionClock clock, Executor executor, OutboundMessages messages,
			MemoryBudget budget) {
		this.budget = budget;
		this.memory = budget.newShare();
		this.messages = messages;
		this.sweep = new TimeoutSweep(loop, clock, this::expire);
		this.clock = clock;
		this.executor = executor;
	}

	/** Returns an identifier that no other message of any instance has. */
	String newId() {
		return this.instance + Long.toHexString(this.number.incrementAndGet());
	}

	/** Whether this instance has published the message. */
	boolean isOwn(String id) {
		return id.startsWith(this.instance);
	}

	/** Unless it is timed at once, {@link #enableTimeout} must follow. */
	Caller add(String id, OutboundPublish publish, DurableResult result, Duration timeout, boolean timed) {
		long bound = ((timeout.compareTo(LONGEST) < 0) ? timeout : LONGEST).toNanos();
		Caller caller = new Caller(id, publish.topic(), publish.qos(), result, this.clock.nanoTime(), bound);
		long contextSize = result.contextSize();
		this.lock.lock();
		try {
			this.callers.put(id, caller);
			this.bytes += caller.size();
			this.memory.add(caller.size());
			caller.keepsContext = this.contextBytes + contextSize <= this.budget.evenPart() / 4;
			if (caller.keepsContext) {
				caller.contextSize = contextSize;
				this.contextBytes += contextSize;
			}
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
		if (caller.timed) {
			return;
		}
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
		if (caller == null || caller.keepsContext) {
			run(result::stored);
		}
		else {
			// Not left to the executor, whose queue would hold the observations instead.
			result.endObservation();
			run(() -> {
				result.stored();
				result.dropContext();
			});
		}
		for (Caller oldest : this.lock.get(this::takeExcess)) {
			run(() -> timeOutStored(oldest, "is stored, but too many callers wait for the broker, so this wait "
					+ "ends before its timeout; it continues to be sent. A larger heap lets more callers wait"));
		}
	}

	/** Removes the oldest callers of stored messages until the rest fits. */
	private List<Caller> takeExcess() {
		List<Caller> taken = new ArrayList<>();
		Iterator<Caller> oldest = this.callers.values().iterator();
		while (this.bytes > this.memory.limit() && oldest.hasNext()) {
			Caller caller = oldest.next();
			if (caller.stored) {
				oldest.remove();
				release(caller);
				taken.add(caller);
			}
		}
		return taken;
	}

	private @Nullable Caller remove(String id) {
		Caller caller = this.callers.remove(id);
		if (caller != null) {
			release(caller);
		}
		return caller;
	}

	private void release(Caller caller) {
		this.bytes -= caller.size();
		this.memory.add(-caller.size());
		this.contextBytes -= caller.contextSize;
	}

	/**
	 * Ends the wait for a message.
	 * @return whether anyone was waiting for it here
	 */
	boolean end(String id, Consumer<Caller> ending) {
		Caller caller = this.lock.get(() -> remove(id));
		if (caller != null) {
			run(() -> ending.accept(caller));
		}
		return caller != null;
	}

	/**
	 * Removes a caller that learns of its failure on its own thread.
	 * @return {@code false} if it has timed out already
	 */
	boolean forget(String id) {
		return this.lock.get(() -> remove(id) != null);
	}

	/**
	 * Ends the wait of all callers whose messages are stored.
	 */
	void stop(Function<Caller, MqttPublishException> failure) {
		// The other callers stay, and may never end if the session is removed.
		this.lock.run(() -> this.memory.close());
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

	/** Called at a start: a sweep that was scheduled on the closed loop never runs. */
	void resumeTimeouts() {
		this.lock.run(() -> {
			this.memory.close();
			this.memory = this.budget.newShare();
			this.memory.add(this.bytes);
		});
		take((caller) -> false);
	}

	private void expire() {
		long now = this.clock.nanoTime();
		List<Caller> late = take((caller) -> caller.timed && caller.deadline - now <= 0);
		late.forEach((caller) -> run(() -> {
			if (caller.stored) {
				timeOutStored(caller,
						this.messages.explain("is stored, but the broker did not confirm it before the timeout",
								"; it continues to be sent"));
			}
			else {
				// Waiting within the transaction would keep it open forever.
				caller.result.refuse(timeout(caller, "was not stored before the timeout; it is sent if it is stored "
						+ "later. That takes a commit: do not wait for it within its transaction"));
			}
		}));
	}

	private void timeOutStored(Caller caller, String problem) {
		failStored(caller, OfflineFailures.mark(timeout(caller, problem), this.messages.wasOfflineSince(caller.since)));
	}

	private void failStored(Caller caller, MqttPublishException failure) {
		caller.result
			.fail(OfflineFailures.markStored(failure, () -> this.messages.wasOfflineSince(this.clock.nanoTime())));
	}

	private static MqttPublishException timeout(Caller caller, String problem) {
		return MqttPublishException.of(Kind.TIMEOUT, caller.topic, problem, true, null);
	}

	private List<Caller> take(Predicate<Caller> which) {
		List<Caller> taken = new ArrayList<>();
		this.lock.run(() -> {
			this.callers.values().removeIf((caller) -> which.test(caller) && taken.add(caller));
			taken.forEach(this::release);
			this.sweep.next(this.callers.values()
				.stream()
				.filter((caller) -> caller.timed)
				.mapToLong((caller) -> caller.deadline));
		});
		return taken;
	}

	private void run(Runnable ending) {
		this.executor.execute(ending);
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

		final long deadline;

		private volatile boolean timed;

		private boolean keepsContext;

		/** As it was counted, 0 unless it keeps its context. */
		private long contextSize;

		private volatile boolean stored;

		Caller(String id, String topic, int qos, DurableResult result, long since, long timeout) {
			this.id = id;
			this.topic = topic;
			this.qos = qos;
			this.result = result;
			this.since = since;
			this.deadline = since + timeout;
		}

		private long size() {
			return CALLER_BYTES + this.topic.length();
		}

	}

}
