package io.gobridge.mqtt.session;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why a session is degraded, as reported by its parts. A session that would be
 * {@code ACTIVE} is {@code DEGRADED} as long as there is anything here. Each problem is
 * reported by one part, which also ends it; reporting either again costs nothing. Safe
 * for any thread, and nothing here waits.
 */
public final class Degradations {

	private static final Logger logger = LoggerFactory.getLogger(MqttSession.class);

	/** For each reason. More would help nobody; the session is degraded either way. */
	private static final int CAPACITY = 100;

	private static final LongConsumer UNCOUNTED = (rest) -> {
	};

	private final String session;

	private final SessionClock clock;

	/** Some problems come and go with every message; the events still tell of each. */
	private final LogLimit limit;

	/** Keeps events in the order in which things happened. */
	private final ReentrantLock lock = new ReentrantLock();

	private final AtomicBoolean stopping;

	private volatile List<Degradation> current = List.of();

	private volatile BiConsumer<Degradation, Boolean> listener = (degradation, over) -> {
	};

	/**
	 * Creates it without any problem.
	 * @param session the name of the session
	 * @param clock the time
	 */
	public Degradations(String session, SessionClock clock) {
		this(session, clock, new AtomicBoolean());
	}

	private Degradations(String session, SessionClock clock, AtomicBoolean stopping) {
		this.session = session;
		this.stopping = stopping;
		this.clock = clock;
		this.limit = new LogLimit(clock, (task, delay) -> {
		});
	}

	/**
	 * Creates another list for the same session, which does not change its state.
	 * @return an empty list without a listener
	 */
	public Degradations newList() {
		return new Degradations(this.session, this.clock, this.stopping);
	}

	/**
	 * A stop makes the parts end their reports, solved or not. So from then on, the log
	 * does not announce a recovery.
	 * @param stopping {@code true} when a stop begins, {@code false} at the next start
	 */
	public void stopping(boolean stopping) {
		this.stopping.set(stopping);
	}

	/**
	 * Sets who is told of each beginning and end. Called under a lock, so it must return
	 * at once.
	 */
	public void listener(BiConsumer<Degradation, Boolean> listener) {
		this.listener = listener;
	}

	/**
	 * Something is wrong. If that was known, the text is replaced and nobody is told.
	 * @param reason the kind of problem
	 * @param subject which of several, or an empty text
	 * @param problem what is wrong
	 * @param remedy what to do about it, as sentences
	 */
	public void begin(Degradation.Reason reason, String subject, String problem, String remedy) {
		Degradation begun = new Degradation(reason, subject, problem, remedy, this.clock.now());
		this.lock.lock();
		try {
			List<Degradation> next = new ArrayList<>(this.current);
			Degradation known = find(reason, subject);
			if (known != null) {
				next.set(next.indexOf(known), new Degradation(reason, subject, problem, remedy, known.since()));
				this.current = List.copyOf(next);
				return;
			}
			if (next.stream().filter((other) -> other.reason() == reason).count() == CAPACITY) {
				return;
			}
			next.add(begun);
			this.current = List.copyOf(next);
			this.listener.accept(begun, false);
		}
		finally {
			this.lock.unlock();
		}
		this.limit.log(reason,
				(first) -> logger.warn("Session '{}' is degraded: {}", this.session, LogText.escaped(begun.text())),
				UNCOUNTED);
	}

	/**
	 * A problem is over. Does nothing if it never began.
	 * @param reason the kind of problem
	 * @param subject which of several, or an empty text
	 */
	public void end(Degradation.Reason reason, String subject) {
		// Called for each success, when there is seldom anything to end.
		if (find(reason, subject) == null) {
			return;
		}
		Degradation ended;
		this.lock.lock();
		try {
			ended = find(reason, subject);
			if (ended == null) {
				return;
			}
			List<Degradation> next = new ArrayList<>(this.current);
			next.remove(ended);
			this.current = List.copyOf(next);
			this.listener.accept(ended, true);
		}
		finally {
			this.lock.unlock();
		}
		if (this.stopping.get()) {
			logger.debug("Session '{}' stops, and ends this report: {}", this.session, ended.problem());
			return;
		}
		this.limit.log("end of " + reason,
				(first) -> logger.info("Session '{}' is no longer degraded by this: {}", this.session, ended.problem()),
				UNCOUNTED);
	}

	private @Nullable Degradation find(Degradation.Reason reason, String subject) {
		for (Degradation known : this.current) {
			if (known.reason() == reason && known.subject().equals(subject)) {
				return known;
			}
		}
		return null;
	}

	/**
	 * What is wrong now, in the order in which it began.
	 * @return all problems, empty if there are none
	 */
	public List<Degradation> current() {
		return this.current;
	}

}
