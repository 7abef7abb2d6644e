package io.gobridge.mqtt.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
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

import org.springframework.util.StringUtils;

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

	private static final int MAX_CAUSE_TEXT = 1000;

	private static final LongConsumer UNCOUNTED = (rest) -> {
	};

	private final String session;

	private final SessionClock clock;

	/** Some problems come and go with every message; the events still tell of each. */
	private final LogLimit limit;

	/** Keeps events in the order in which things happened. */
	private final ReentrantLock lock = new ReentrantLock();

	private final AtomicBoolean stopping;

	/** What the exceptions behind problems say, by reason and subject. */
	private final Map<List<Object>, String> causeTexts = new ConcurrentHashMap<>();

	private volatile List<Degradation> current = List.of();

	private volatile boolean degradedAtStop;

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
		this.degradedAtStop = stopping && !this.current.isEmpty();
		this.stopping.set(stopping);
	}

	/**
	 * Whether the session was degraded when its stop began.
	 * @return {@code false} while it runs
	 */
	public boolean wasDegradedAtStop() {
		return this.degradedAtStop;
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
		begin(reason, subject, problem, remedy, null);
	}

	/**
	 * The same with the text of an exception, which may quote values. It is logged, and
	 * kept out of the problem, which everybody may see.
	 * @param reason the kind of problem
	 * @param subject which of several, or an empty text
	 * @param problem what is wrong
	 * @param remedy what to do about it, as sentences
	 * @param causeText what the exception says, or {@code null}
	 */
	public void begin(Degradation.Reason reason, String subject, String problem, String remedy,
			@Nullable String causeText) {
		String cause = (causeText != null) ? StringUtils.truncate(causeText, MAX_CAUSE_TEXT) : null;
		Degradation begun = new Degradation(reason, subject, problem, remedy, this.clock.now());
		this.lock.lock();
		try {
			List<Degradation> next = new ArrayList<>(this.current);
			Degradation known = find(reason, subject);
			if (known != null) {
				next.set(next.indexOf(known), new Degradation(reason, subject, problem, remedy, known.since()));
				this.causeTexts.compute(List.of(reason, subject), (key, earlier) -> cause);
				this.current = List.copyOf(next);
				return;
			}
			if (next.stream().filter((other) -> other.reason() == reason).count() == CAPACITY) {
				return;
			}
			next.add(begun);
			this.causeTexts.compute(List.of(reason, subject), (key, earlier) -> cause);
			this.current = List.copyOf(next);
			this.listener.accept(begun, false);
		}
		finally {
			this.lock.unlock();
		}
		Degradation logged = (cause != null)
				? new Degradation(reason, subject, problem + ": " + cause, remedy, begun.since()) : begun;
		this.limit.log(reason,
				(first) -> logger.warn("Session '{}' is degraded: {}", this.session, LogText.escaped(logged.text())),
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
			this.causeTexts.remove(List.of(reason, subject));
			this.current = List.copyOf(next);
			this.listener.accept(ended, true);
		}
		finally {
			this.lock.unlock();
		}
		// Not the problem's text: whoever searches for that would take this for a
		// relapse.
		String name = subject.isEmpty() ? reason.name() : reason + " (" + LogText.escaped(subject) + ")";
		if (this.stopping.get()) {
			logger.debug("Session '{}' stops, and ends its report of {}", this.session, name);
			return;
		}
		this.limit.log("end of " + reason,
				(first) -> logger.info("Session '{}' is no longer degraded by {}", this.session, name), UNCOUNTED);
	}

	/**
	 * What the exception behind a problem says. Only for those who may see values.
	 * @param degradation a current problem
	 * @return the text, or {@code null} if there is none
	 */
	public @Nullable String causeText(Degradation degradation) {
		return this.causeTexts.get(List.of(degradation.reason(), degradation.subject()));
	}

	/** Whether this problem has begun, and has not ended. */
	public boolean has(Degradation.Reason reason, String subject) {
		return find(reason, subject) != null;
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
