package io.gobridge.mqtt.session;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ProblemKind.Effect;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current problems of a session, or of the application. Most checks report a
 * problem's beginning and end through a {@link Degradations}, and this list logs both,
 * unless the problem is only a warning. A few checks report nothing themselves, and are
 * polled instead: see {@link #poll} and {@link #pollWhileDegraded}.
 * <p>
 * The problems can be read in three views: {@link #ofState()},
 * {@link #forOperator(SessionSnapshot)} and {@link #forCustomer}. Internal, thread-safe.
 */
public final class ProblemList {

	private static final Logger logger = LoggerFactory.getLogger(MqttSession.class);

	/**
	 * The most problems that are kept for each reason. More would not help an operator,
	 * and the session is degraded either way.
	 */
	private static final int CAPACITY = 100;

	private static final LongConsumer UNCOUNTED = (rest) -> {
	};

	final CustomerView customerView = new CustomerView();

	volatile boolean stopping;

	volatile boolean degradedAtStop;

	/** The prefixes with which the texts of problems name the session's properties. */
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
	private final Mutex lock = new Mutex();

	/** Who has reported each current problem. Guarded by the lock. */
	private final Map<Problem, Degradations> owners = new IdentityHashMap<>();

	private final List<Supplier<List<Problem>>> polled = new CopyOnWriteArrayList<>();

	private volatile Function<SessionSnapshot, List<Problem>> polledWhileDegraded = (snapshot) -> List.of();

	/** The current reported problems, in the order in which they began. */
	private volatile List<Problem> reported = List.of();

	ProblemList(String session, SessionClock clock) {
		this.session = session;
		this.keys = KeyPrefix.ofConfigured(session);
		this.clock = clock;
		this.limit = new LogLimit(clock, (task, delay) -> {
		});
	}

	/** Adds a check whose problems only operators see. It must not block. */
	public void poll(Supplier<List<Problem>> check) {
		this.polled.add(check);
	}

	/**
	 * Sets a check that returns the problems of the components that degrade the session
	 * without reporting to this list. While the session is degraded, the check is called
	 * for the operator's view, and for the snapshot of a provided session. It must not
	 * block.
	 */
	public void pollWhileDegraded(Function<SessionSnapshot, List<Problem>> check) {
		this.polledWhileDegraded = check;
	}

	/** Returns the reported problems that degrade the session's state. */
	public List<Problem> ofState() {
		return having(Effect.STATE);
	}

	/** Returns the problems that degrade nothing. */
	public List<Problem> warnings() {
		return having(Effect.NONE);
	}

	/** Returns the problems that degrade the health of the application. */
	public List<Problem> forOperator() {
		return OperatorView.of(addAll(new ArrayList<>()));
	}

	/**
	 * Returns the problems that degrade the health of a session.
	 * @param snapshot the session's full snapshot
	 */
	public List<Problem> forOperator(SessionSnapshot snapshot) {
		List<Problem> all = addAll(explain(snapshot));
		if (snapshot.state() == SessionState.RECONNECTING) {
			// The state and the last error already say that the broker is away.
			all.removeIf((problem) -> problem.kind() == ProblemKind.PUBLISH_CONNECTION);
		}
		return OperatorView.of(all);
	}

	/**
	 * Returns the snapshot that the application gets. For a provided session, the texts
	 * that its customer must not read are withheld.
	 * @param fullSnapshot makes the full snapshot from the problems of {@link #ofState()}
	 */
	public SessionSnapshot forCustomer(Function<List<Problem>, SessionSnapshot> fullSnapshot) {
		List<Problem> ofState = ofState();
		SessionSnapshot full = fullSnapshot.apply(ofState);
		if (!this.customerView.isEnabled()) {
			return full;
		}
		List<Problem> all = explain(full);
		all.addAll(ofState);
		return this.customerView.of(full, all);
	}

	private List<Problem> explain(SessionSnapshot snapshot) {
		return new ArrayList<>(
				(snapshot.state() == SessionState.DEGRADED) ? this.polledWhileDegraded.apply(snapshot) : List.of());
	}

	private List<Problem> addAll(List<Problem> all) {
		all.addAll(ofState());
		all.addAll(having(Effect.HEALTH));
		this.polled.forEach((check) -> all.addAll(check.get()));
		return all;
	}

	private List<Problem> having(Effect effect) {
		List<Problem> all = this.reported;
		return all.isEmpty() ? all : all.stream().filter((problem) -> problem.kind().effect == effect).toList();
	}

	List<Problem> reported() {
		return this.reported;
	}

	void begin(Degradations owner, Problem problem) {
		Degradation.Reason reason = problem.kind().reason();
		this.lock.lock();
		try {
			List<Problem> next = new ArrayList<>(this.reported);
			Problem known = find(problem.kind(), problem.subject());
			// Check under the lock that the reporting component still runs. If it stops
			// at the same time, then either this report is ignored, or endOwnerless()
			// ends the problem afterwards.
			if (!owner.isRunning() || (known == null
					&& next.stream().filter((other) -> other.kind().reason() == reason).count() == CAPACITY)) {
				return;
			}
			this.owners.remove(known);
			this.owners.put(problem, owner);
			if (known != null) {
				next.set(next.indexOf(known), problem.since(known.since));
				this.reported = List.copyOf(next);
				return;
			}
			next.add(problem.since(this.clock.now()));
			this.reported = List.copyOf(next);
			announce(problem, false);
		}
		finally {
			this.lock.unlock();
		}
		if (problem.kind().effect != Effect.NONE) {
			this.limit.log(reason,
					(first) -> logger.warn("{} is degraded: {}", title(), LogText.escaped(problem.logText())),
					UNCOUNTED);
		}
	}

	private void announce(Problem problem, boolean over) {
		if (problem.kind().effect == Effect.STATE) {
			this.listener.accept(problem.show(), over);
		}
	}

	private String title() {
		return Degradations.APPLICATION.equals(this.session) ? "The application" : "Session '" + this.session + "'";
	}

	/** Ends the problems that were reported by components that have since stopped. */
	void endOwnerless() {
		this.lock.run(() -> {
			for (Problem known : this.reported) {
				Degradations owner = this.owners.get(known);
				if (owner != null && !owner.isRunning()) {
					end(known.kind(), known.subject());
				}
			}
		});
	}

	void end(ProblemKind kind, String subject) {
		// Check without the lock first: this method is called after every success, when
		// there is seldom a problem to end.
		if (find(kind, subject) == null) {
			return;
		}
		this.lock.lock();
		try {
			Problem ended = find(kind, subject);
			if (ended == null) {
				return;
			}
			this.owners.remove(ended);
			this.reported = this.reported.stream().filter((other) -> other != ended).toList();
			announce(ended, true);
		}
		finally {
			this.lock.unlock();
		}
		if (kind.effect != Effect.NONE) {
			logEnd(kind.reason(), subject);
		}
	}

	private void logEnd(Degradation.Reason reason, String subject) {
		// Do not repeat the problem's text, or a search of the log for it would mistake
		// this line for a new occurrence.
		String name = subject.isEmpty() ? reason.name() : reason + " (" + LogText.escaped(subject) + ")";
		if (this.stopping) {
			logger.debug("Session '{}' stops, and ends its report of {}", this.session, name);
			return;
		}
		this.limit.log("end of " + reason, (first) -> logger.info("{} is no longer degraded by {}", title(), name),
				UNCOUNTED);
	}

	@Nullable Problem find(ProblemKind kind, String subject) {
		for (Problem known : this.reported) {
			if (known.kind() == kind && known.subject().equals(subject)) {
				return known;
			}
		}
		return null;
	}

}
