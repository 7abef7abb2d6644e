package io.gobridge.mqtt.session;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

import org.jspecify.annotations.Nullable;

/**
 * Filters the texts in the snapshot of a session that a topology provider has declared.
 * The application may show that snapshot to the customer for whom it runs the session. A
 * text is kept only if it is known to concern nothing but that session and its broker.
 * Any other text is replaced as a whole, since it may name another session, a path or a
 * database. Internal, thread-safe.
 */
public final class CustomerView {

	private static final String ASK = "The application's operator can see the details.";

	private static final String WITHHELD = "Ask the application's operator for the cause";

	private static final String MIGRATION = "the broker's session is not the one that the application expects. Another "
			+ "client may use the same client-id, or the session was lost, or it has another session.protocol or "
			+ "other filters";

	private static final List<String> WAYS_OUT = List.of("set another client-id if somebody else uses this one",
			"ask the application's operator to decide");

	/**
	 * How many allowed errors are remembered. The number exceeds the number of errors
	 * that a snapshot lists, because the text of a forgotten error would be withheld.
	 */
	private static final int MAX_ERRORS = 32;

	/**
	 * The customer's text for each allowed error, the oldest first. The map is copied for
	 * each change.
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

	/** Declares that an error concerns only the session and its broker. */
	public void allow(String error) {
		put(error, error);
	}

	/**
	 * Declares an error whose text quotes a disconnection. The customer sees it only if
	 * {@link #mayShow} accepts that disconnection.
	 */
	public void allow(String error, Disconnection quoted) {
		put(error, mayShow(quoted) ? error : WITHHELD);
	}

	/**
	 * Shows the customer a general text in place of a migration's reason, which may name
	 * the store.
	 */
	public void summarize(MigrationRequired migration) {
		put(migration.reason(), MIGRATION);
	}

	private synchronized void put(String error, String shown) {
		if (this.enabled) {
			Map<String, String> next = new LinkedHashMap<>(this.errors);
			if (next.remove(error) == null && next.size() == MAX_ERRORS) {
				next.remove(next.keySet().iterator().next());
			}
			next.put(error, shown);
			this.errors = next;
		}
	}

	/** Returns what a customer may read about the end of a connection. */
	public static String describe(Disconnection reason) {
		return mayShow(reason) ? reason.message() : WITHHELD;
	}

	/**
	 * Whether the customer may read why a connection has ended. That is so if the cause
	 * is the broker, the network or a setting, but not if it is a store or a bean of the
	 * application.
	 */
	public static boolean mayShow(Disconnection reason) {
		return switch (reason.kind()) {
			case STORE_FAILED, NO_CREDENTIALS -> false;
			case REFUSED, SERVER_DISCONNECT, LOST, KEEP_ALIVE_TIMEOUT, PROTOCOL_ERROR, CLOSED -> true;
			case UNREACHABLE, TLS_FAILED -> isOfConnection(reason.cause());
		};
	}

	private static boolean isOfConnection(@Nullable Throwable cause) {
		if (cause instanceof IOException) {
			return !(cause instanceof FileNotFoundException || cause instanceof FileSystemException);
		}
		// Compare the exact class: a subclass of InvalidSettingException reports a failed
		// bean of the application, which the customer must not see.
		return cause == null || cause instanceof TimeoutException || cause.getClass() == InvalidSettingException.class;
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
				problems.stream().map(this::of).toList());
	}

	private String shown(String error) {
		return this.errors.getOrDefault(error, WITHHELD);
	}

	private Degradation of(Problem problem) {
		if (problem.customerDetail != null) {
			return problem.showWithDetail(problem.customerDetail);
		}
		Disclosure disclosure = problem.kind().disclosure;
		return switch (disclosure.scope()) {
			case ALL -> problem.show();
			case ALLOWED_DETAIL -> problem.showWithDetail((problem.detail != null) ? shown(problem.detail) : null);
			case SUBJECT -> replaced(problem, problem.subject(), disclosure);
			case NONE -> replaced(problem, "", disclosure);
		};
	}

	private static Degradation replaced(Problem problem, String subject, Disclosure disclosure) {
		return new Degradation(problem.kind().reason(), subject, disclosure.replacement(), ASK, problem.since);
	}

}
