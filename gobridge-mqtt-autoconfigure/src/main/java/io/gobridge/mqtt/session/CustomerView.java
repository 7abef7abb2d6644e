package io.gobridge.mqtt.session;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Decides what the snapshot of a provided session says, which the application may show to
 * the session's customer. A text is kept only if it is known to concern nothing but that
 * session and its broker. Any other text is replaced as a whole, since it may name
 * another session, a path or a database. Internal, thread-safe.
 */
public final class CustomerView {

	private static final String ASK = "The application's operator can see the details.";

	private static final String WITHHELD = "Ask the application's operator for the cause";

	private static final String MIGRATION = "the broker's session is not the one that the application expects. Another "
			+ "client may use the same client-id, or the session was lost, or it has another session.protocol or "
			+ "other filters";

	private static final List<String> WAYS_OUT = List.of("set another client-id if somebody else uses this one",
			"ask the application's operator to decide");

	/** More than a snapshot lists. An error that has been forgotten is withheld. */
	private static final int MAX_ERRORS = 32;

	/** The customer's text for each allowed error, the oldest first. Replaced whole. */
	private volatile Map<String, String> errors = Map.of();

	private volatile Map<String, String> refusals = Map.of();

	/** Set only for a provided session. */
	private volatile @Nullable Function<SessionSnapshot, List<Degradation>> unlisted;

	CustomerView() {
	}

	/**
	 * Marks the session as provided. Otherwise its snapshots stay whole.
	 * @param unlisted returns the problems that explain a snapshot's state, but are not
	 * in its list. Operators find them in health
	 */
	public void enable(Function<SessionSnapshot, List<Degradation>> unlisted) {
		this.unlisted = unlisted;
	}

	/** Declares that an error concerns only the session and its broker. */
	public void allow(String error) {
		put(error, error);
	}

	/** Allows an error that quotes a disconnection, if that may be shown. */
	public void allow(String error, Disconnection quoted) {
		put(error, mayShow(quoted) ? error : WITHHELD);
	}

	/** Gives a migration's reason, which may name the store, a general text. */
	public void summarize(MigrationRequired migration) {
		put(migration.reason(), MIGRATION);
	}

	private synchronized void put(String error, String shown) {
		if (this.unlisted != null) {
			Map<String, String> next = new LinkedHashMap<>(this.errors);
			if (next.remove(error) == null && next.size() == MAX_ERRORS) {
				next.remove(next.keySet().iterator().next());
			}
			next.put(error, shown);
			this.errors = next;
		}
	}

	/** Sets the customer's text for each refused entry, by the subject of its problem. */
	public void allowRefusals(Map<String, String> refusals) {
		this.refusals = Map.copyOf(refusals);
	}

	/** Returns what a customer may read about the end of a connection. */
	public static String describe(Disconnection reason) {
		return mayShow(reason) ? reason.message() : WITHHELD;
	}

	/**
	 * Whether the broker, the network or a setting has ended a connection, and not a
	 * store or a bean of the application.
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
		// A subclass of InvalidSettingException reports a failed bean.
		return cause == null || cause instanceof TimeoutException || cause.getClass() == InvalidSettingException.class;
	}

	/** Returns the version of a snapshot that the application gets. */
	public SessionSnapshot of(SessionSnapshot full) {
		Function<SessionSnapshot, List<Degradation>> unlisted = this.unlisted;
		if (unlisted == null) {
			return full;
		}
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
				Stream.concat(unlisted.apply(full).stream(), full.degradations().stream()).map(this::of).toList());
	}

	private String shown(String error) {
		return this.errors.getOrDefault(error, WITHHELD);
	}

	private Degradation of(Degradation full) {
		String subject = full.subject();
		return switch (full.reason()) {
			// These quote only the session's routes and topics, and its broker.
			case SUBSCRIPTIONS, MESSAGES_WAIT, PUBLISH_STALLED, REDELIVERY_REPEATS, ROUTE_LAG, HOLD_LIMIT,
					ABANDONED_CALL ->
				full;
			case PUBLISH_CONNECTION -> {
				// A fixed text, which an error may follow.
				String[] parts = full.problem().split(": ", 2);
				String problem = parts[0] + ((parts.length > 1) ? ": " + shown(parts[1]) : "");
				yield new Degradation(full.reason(), subject, problem, full.remedy(), full.since());
			}
			case TOPOLOGY_ENTRY -> {
				String refusal = this.refusals.get(subject);
				yield (refusal != null) ? new Degradation(full.reason(), subject, refusal, full.remedy(), full.since())
						: replaced(full, "", "a change of the session's routes is refused");
			}
			case OUTAGE -> replaced(full, subject, "messages wait, since the application cannot handle them now");
			case DEAD_LETTERS -> replaced(full, "", "dead letters cannot be written, so failed messages wait");
			case OUTBOX -> replaced(full, "", "not all durable messages can be sent");
			case INBOX_FILLING -> replaced(full, "", "the inbox is nearly full");
			case INBOX_BLOCKED -> replaced(full, "", "messages cannot be stored, so they wait at the broker");
			case INBOX_DROPPING -> replaced(full, "", "QoS 0 messages are dropped");
			default -> replaced(full, "", "the application has a problem of its own");
		};
	}

	private static Degradation replaced(Degradation full, String subject, String problem) {
		return new Degradation(full.reason(), subject, problem, ASK, full.since());
	}

}
