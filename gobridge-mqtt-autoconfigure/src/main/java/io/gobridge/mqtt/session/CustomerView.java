package io.gobridge.mqtt.session;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Filters the texts in the snapshot of a session that a topology provider has declared.
 * The application may show that snapshot to the customer for whom it runs the session. An
 * error is replaced by a plain sentence, usually that of its {@link ConnectionFailure}. A
 * problem's text is kept only if it is known to concern nothing but that session and its
 * broker. Any other text is withheld, since it may name another session, a path or a
 * database. Internal, thread-safe.
 */
public final class CustomerView {

	private static final String ASK = "The application's operator can see the details.";

	static final String WITHHELD = "Ask the application's operator for the cause";

	private static final String MIGRATION = "The broker's session is not the one that the application expects, as "
			+ "when another client has the same client identifier, or the broker has lost the session.";

	private static final List<String> WAYS_OUT = List.of(
			"choose another client identifier if somebody else uses this one",
			"ask the application's operator to decide");

	/** Separates the two texts of {@link #forStandby}. */
	private static final String SEPARATOR = "\n\n";

	/**
	 * How many explained errors are remembered. The number exceeds the number of errors
	 * that a snapshot lists, because the text of a forgotten error would be withheld.
	 */
	private static final int MAX_ERRORS = 32;

	/**
	 * The customer's text for each error, the oldest first. The map is copied for each
	 * change.
	 */
	private volatile Map<String, String> errors = Map.of();

	private volatile boolean enabled;

	CustomerView() {
	}

	/**
	 * Marks the session as provided. Without this call, nothing is withheld from its
	 * snapshots.
	 */
	public void enable() {
		this.enabled = true;
	}

	boolean isEnabled() {
		return this.enabled;
	}

	/** Declares what the customer reads in place of a disconnection's message. */
	public void explain(Disconnection reason) {
		explain(reason.message(), ConnectionFailure.describe(reason));
	}

	/**
	 * Shows the customer a general text in place of a migration's reason, which may name
	 * the store.
	 */
	public void summarize(MigrationRequired migration) {
		explain(migration.reason(), MIGRATION);
	}

	/**
	 * Declares what the customer reads in place of an error that concerns only the
	 * session and its broker.
	 */
	public synchronized void explain(String error, String shown) {
		if (this.enabled) {
			Map<String, String> next = new LinkedHashMap<>(this.errors);
			if (next.remove(error) == null && next.size() == MAX_ERRORS) {
				next.remove(next.keySet().iterator().next());
			}
			next.put(error, shown);
			this.errors = next;
		}
	}

	/**
	 * Returns what a leader tells a standby about an error: the customer's sentence, and
	 * then the error itself for operators.
	 */
	public @Nullable String forStandby(@Nullable String error) {
		return (error != null) ? shown(error) + SEPARATOR + error : null;
	}

	/**
	 * Takes over a leader's text from {@link #forStandby}, and returns the error for
	 * operators. A leader of cf3a79a6 may send only the customer's sentence.
	 */
	public String fromLeader(String answer) {
		String[] texts = answer.split(SEPARATOR, 2);
		String error = texts[texts.length - 1];
		explain(error, texts[0]);
		return error;
	}

	/** Returns the customer's version of a snapshot, with the given problems. */
	SessionSnapshot of(SessionSnapshot full, List<Problem> problems) {
		String last = full.lastError();
		List<SessionError> earlier = full.errors()
			.stream()
			.map((error) -> new SessionError(shown(error.message()), error.times(), error.since(), error.at()))
			.toList();
		MigrationRequired migration = full.migration();
		return new SessionSnapshot(full.name(), full.state(), full.mode(), full.clientId(), full.broker(), full.since(),
				full.epoch(), full.connectedAt(), full.connAck(), full.reconnects(), full.sessionsLost(),
				full.takeovers(), (last != null) ? shown(last) : null, earlier,
				(migration != null) ? new MigrationRequired(MIGRATION, migration.filters(), WAYS_OUT) : null,
				problems.stream().flatMap((problem) -> Stream.ofNullable(of(problem))).toList());
	}

	private String shown(String error) {
		return this.errors.getOrDefault(error, WITHHELD);
	}

	private @Nullable Degradation of(Problem problem) {
		if (problem.customerDetail != null) {
			return problem.showWithDetail(problem.customerDetail);
		}
		Disclosure disclosure = problem.kind().disclosure;
		return switch (disclosure.scope()) {
			case ALL -> problem.show();
			case CAUSE -> (problem.detail != null) ? new Degradation(problem.kind().reason(), problem.subject(),
					StringUtils.trimTrailingCharacter(shown(problem.detail), '.'), disclosure.replacement(),
					problem.since) : null;
			case SUBJECT -> replaced(problem, problem.subject(), disclosure);
			case NONE -> replaced(problem, "", disclosure);
		};
	}

	private static Degradation replaced(Problem problem, String subject, Disclosure disclosure) {
		return new Degradation(problem.kind().reason(), subject, disclosure.replacement(), ASK, problem.since);
	}

}
