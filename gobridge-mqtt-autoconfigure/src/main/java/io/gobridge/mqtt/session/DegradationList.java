package io.gobridge.mqtt.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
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
 * Holds and logs the current problems of a session. Several components report to one
 * list, each through its own {@link Degradations}, which is the <em>owner</em> of its
 * problems. Thread-safe.
 */
final class DegradationList {

	private static final Logger logger = LoggerFactory.getLogger(MqttSession.class);

	/**
	 * The most problems that are kept for each reason. More would not help an operator,
	 * and the session is degraded either way.
	 */
	private static final int CAPACITY = 100;

	private static final int MAX_CAUSE_TEXT = 1000;

	private static final LongConsumer UNCOUNTED = (rest) -> {
	};

	/** Whether the session is stopping. Shared by all lists of the session. */
	final AtomicBoolean stopping;

	/** All lists of the session, this one included. */
	final List<DegradationList> family;

	/** Only that of the first list of {@link #family} is used. */
	final CustomerView customerView = new CustomerView();

	volatile boolean degradedAtStop;

	/**
	 * How texts name the keys. Only that of the first list of {@link #family} is used.
	 */
	volatile KeyPrefix keys;

	volatile BiConsumer<Degradation, Boolean> listener = (degradation, over) -> {
	};

	private final String session;

	private final SessionClock clock;

	/**
	 * Limits the log lines, since some problems begin and end with every message. The
	 * listener is still told of each change.
	 */
	private final LogLimit limit;

	/**
	 * Guards changes of the list, so that the listener gets them in the order in which
	 * they happened.
	 */
	private final ReentrantLock lock = new ReentrantLock();

	/** The source of each current problem, by its reason and subject. */
	private final Map<List<Object>, Source> sources = new ConcurrentHashMap<>();

	private volatile List<Degradation> current = List.of();

	DegradationList(String session, SessionClock clock) {
		this(session, clock, new AtomicBoolean(), new CopyOnWriteArrayList<>());
	}

	private DegradationList(String session, SessionClock clock, AtomicBoolean stopping, List<DegradationList> family) {
		this.session = session;
		this.keys = KeyPrefix.ofConfigured(session);
		this.stopping = stopping;
		this.family = family;
		this.clock = clock;
		this.limit = new LogLimit(clock, (task, delay) -> {
		});
		family.add(this);
	}

	DegradationList newSibling() {
		return new DegradationList(this.session, this.clock, this.stopping, this.family);
	}

	void begin(Degradations owner, Degradation.Reason reason, String subject, String problem, String remedy,
			@Nullable String causeText) {
		String cause = (causeText != null) ? StringUtils.truncate(causeText, MAX_CAUSE_TEXT) : null;
		Degradation begun = new Degradation(reason, subject, problem, remedy, this.clock.now());
		this.lock.lock();
		try {
			List<Degradation> next = new ArrayList<>(this.current);
			Degradation known = find(reason, subject);
			// Check the owner under the lock. If it stops at the same time, either this
			// report is ignored or endOwnerless() ends it.
			if (!owner.isRunning() || (known == null
					&& next.stream().filter((other) -> other.reason() == reason).count() == CAPACITY)) {
				return;
			}
			this.sources.put(List.of(reason, subject), new Source(owner, cause));
			if (known != null) {
				next.set(next.indexOf(known), new Degradation(reason, subject, problem, remedy, known.since()));
				this.current = List.copyOf(next);
				return;
			}
			next.add(begun);
			this.current = List.copyOf(next);
			this.listener.accept(begun, false);
		}
		finally {
			this.lock.unlock();
		}
		Degradation logged = (cause != null)
				? new Degradation(reason, subject, problem + ": " + cause, remedy, begun.since()) : begun;
		this.limit.log(reason, (first) -> logger.warn("{} is degraded: {}", title(), LogText.escaped(logged.text())),
				UNCOUNTED);
	}

	private String title() {
		return Degradations.APPLICATION.equals(this.session) ? "The application" : "Session '" + this.session + "'";
	}

	/** Ends the problems whose owners have stopped. */
	void endOwnerless() {
		this.lock.lock();
		try {
			for (Degradation known : this.current) {
				Source source = this.sources.get(List.of(known.reason(), known.subject()));
				if (source != null && !source.owner.isRunning()) {
					end(known.reason(), known.subject());
				}
			}
		}
		finally {
			this.lock.unlock();
		}
	}

	void end(Degradation.Reason reason, String subject) {
		// Check without the lock first: this method is called after every success, when
		// there is seldom a problem to end.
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
			this.sources.remove(List.of(reason, subject));
			this.current = List.copyOf(next);
			this.listener.accept(ended, true);
		}
		finally {
			this.lock.unlock();
		}
		// Do not repeat the problem's text, or a search of the log for it would mistake
		// this line for a new occurrence.
		String name = subject.isEmpty() ? reason.name() : reason + " (" + LogText.escaped(subject) + ")";
		if (this.stopping.get()) {
			logger.debug("Session '{}' stops, and ends its report of {}", this.session, name);
			return;
		}
		this.limit.log("end of " + reason, (first) -> logger.info("{} is no longer degraded by {}", title(), name),
				UNCOUNTED);
	}

	@Nullable String causeText(Degradation degradation) {
		Source source = this.sources.get(List.of(degradation.reason(), degradation.subject()));
		return (source != null) ? source.causeText : null;
	}

	@Nullable Degradation find(Degradation.Reason reason, String subject) {
		for (Degradation known : this.current) {
			if (known.reason() == reason && known.subject().equals(subject)) {
				return known;
			}
		}
		return null;
	}

	List<Degradation> current() {
		return this.current;
	}

	/**
	 * The owner that has last reported a problem, and the text of the exception that
	 * caused it.
	 */
	private record Source(Degradations owner, @Nullable String causeText) {
	}

}
