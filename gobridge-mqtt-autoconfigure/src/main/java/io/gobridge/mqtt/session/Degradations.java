package io.gobridge.mqtt.session;

import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Why a session is degraded, as reported by its parts. {@link ProblemKind} says which
 * problems make a session {@code DEGRADED} that would be {@code ACTIVE}. Each problem is
 * reported by one part, which also ends it; reporting either again costs nothing.
 * <p>
 * Each instance stands for an <i>owner</i> of problems, and all of a session's show the
 * same list. When an owner {@link #stop() stops}, its problems end, with those of the
 * owners within it, and what their late callbacks report is ignored. Safe for any thread,
 * and nothing here waits.
 */
public final class Degradations {

	/** Stands for the application where the name of a session is expected. */
	public static final String APPLICATION = "@application";

	private final ProblemList list;

	private final @Nullable Degradations parent;

	private volatile boolean running = true;

	/**
	 * Creates it without any problem.
	 * @param session the name of the session
	 * @param clock the time
	 */
	public Degradations(String session, SessionClock clock) {
		this(new ProblemList(session, clock), null);
	}

	private Degradations(ProblemList list, @Nullable Degradations parent) {
		this.list = list;
		this.parent = parent;
	}

	/** Creates a running owner within this one. */
	public Degradations newOwner() {
		return new Degradations(this.list, this);
	}

	/** Returns the outermost owner, for a problem that outlasts a stop of the session. */
	public Degradations ofProcess() {
		return (this.parent != null) ? this.parent.ofProcess() : this;
	}

	/** Ends this owner's problems, and ignores its reports until {@link #start()}. */
	public void stop() {
		this.running = false;
		this.list.endOwnerless();
	}

	/** Accepts the reports of an owner that has stopped, and runs again. */
	public void start() {
		this.running = true;
	}

	boolean isRunning() {
		return this.running && (this.parent == null || this.parent.isRunning());
	}

	/** Returns the list that all owners of the session report to, with its views. */
	public ProblemList list() {
		return this.list;
	}

	/**
	 * A stop makes the parts end their reports, solved or not. So from then on, the log
	 * does not announce a recovery.
	 * @param stopping {@code true} when a stop begins, {@code false} at the next start
	 */
	public void stopping(boolean stopping) {
		this.list.degradedAtStop = stopping && !current().isEmpty();
		this.list.stopping = stopping;
	}

	/**
	 * Whether the session was degraded when its stop began.
	 * @return {@code false} while it runs
	 */
	public boolean wasDegradedAtStop() {
		return this.list.degradedAtStop;
	}

	/**
	 * Sets who is told of each beginning and end. Called under a lock, so it must return
	 * at once.
	 */
	public void listener(BiConsumer<Degradation, Boolean> listener) {
		this.list.listener = listener;
	}

	/**
	 * Something is wrong. If a problem of this kind and subject was known, it is replaced
	 * and nobody is told.
	 */
	public void begin(Problem problem) {
		this.list.begin(this, problem);
	}

	/** The same for a {@link Problem} that has no detail and no exception. */
	public void begin(ProblemKind kind, String subject, String summary, String remedy) {
		begin(new Problem(kind, subject, summary, remedy));
	}

	/**
	 * A problem is over. Does nothing if it never began.
	 * @param kind the kind of problem
	 * @param subject which of several, or an empty text
	 */
	public void end(ProblemKind kind, String subject) {
		// A late callback must not end the same problem of a successor.
		if (isRunning()) {
			this.list.end(kind, subject);
		}
	}

	/** Ends the problems of a kind, except those with the given subjects. */
	public void endAllExcept(ProblemKind kind, Set<String> subjects) {
		for (String subject : subjects(kind)) {
			if (!subjects.contains(subject)) {
				end(kind, subject);
			}
		}
	}

	/** Whether this problem has begun, and has not ended. */
	public boolean has(ProblemKind kind, String subject) {
		return this.list.find(kind, subject) != null;
	}

	/** Returns the subjects of the reported problems of a kind. */
	public List<String> subjects(ProblemKind kind) {
		return this.list.reported().stream().filter((problem) -> problem.kind() == kind).map(Problem::subject).toList();
	}

	/** Whether a reported problem is a known cause of problems of this kind. */
	public boolean hasCauseOf(ProblemKind kind) {
		return this.list.reported().stream().map(Problem::kind).anyMatch(kind.causes::contains);
	}

	/**
	 * What degrades the state now, in the order in which it began.
	 * @return all problems, empty if there are none
	 */
	public List<Degradation> current() {
		return this.list.ofState().stream().map(Problem::show).toList();
	}

	/**
	 * Sets how the session's problems and log lines name keys, before its parts are
	 * created.
	 */
	public void useKeys(KeyPrefix keys) {
		this.list.keys = keys;
	}

	/** Returns how advice names the session's keys. */
	public KeyPrefix keys() {
		return this.list.keys;
	}

	/** Returns what decides which texts the session's customer may read. */
	public CustomerView customerView() {
		return this.list.customerView;
	}

}
