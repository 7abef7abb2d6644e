package io.gobridge.mqtt.actuate;

import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * The endpoint {@code mqtt}: the state of the sessions, and the few things that an
 * operator may ask of them. Only requests about a backlog or a persistent pause wait for
 * the disk. The response to a request means that it was accepted, not that it has been
 * carried out.
 */
@WebEndpoint(id = "mqtt")
@RegisterReflectionForBinding({ SessionDescription.class, SessionDescription.Retired.class,
		SessionDescription.Application.class })
public final class MqttEndpoint {

	/**
	 * Stands in a path for an id that a server would refuse there, as one with a slash.
	 */
	private static final String ID_IN_FIELD = "-";

	private final SessionSet<MqttSessionParts> sessions;

	private final @Nullable ApplicationParts application;

	private final SessionDescriber describer;

	private final @Nullable Retirements retirements;

	private final MessageDescriber messages;

	private final boolean sanitized;

	private final ValueAccess access;

	private final SessionClock clock;

	/**
	 * Creates the endpoint.
	 * @param sessions all sessions
	 * @param application the problems that belong to no session
	 * @param journal remembers reconciliations
	 * @param clock the time
	 * @param retirements ends sessions, or {@code null} if there is no broker
	 * @param sanitizers decide which values of messages are shown
	 * @param showValues whether values are shown at all
	 * @param roles the roles that may see values; empty for all authenticated users
	 */
	public MqttEndpoint(SessionSet<MqttSessionParts> sessions, @Nullable ApplicationParts application,
			ReconcileJournal journal, SessionClock clock, @Nullable Retirements retirements,
			Iterable<SanitizingFunction> sanitizers, Show showValues, Set<String> roles) {
		this.messages = new MessageDescriber(sanitizers);
		this.sanitized = sanitizers.iterator().hasNext();
		this.access = new ValueAccess("mqtt", showValues, roles);
		this.retirements = retirements;
		this.sessions = sessions;
		this.clock = clock;
		this.application = application;
		this.describer = new SessionDescriber(journal, clock, this.messages);
	}

	/**
	 * Describes all sessions and those that are ended, as an anonymous caller sees them.
	 * @return the sessions by name
	 */
	public Map<String, Object> sessions() {
		return sessions(SecurityContext.NONE);
	}

	/**
	 * Describes all sessions, and those that are ended.
	 * @param security the caller
	 * @return the sessions by name, and whether the caller sees the values of messages
	 */
	@ReadOperation
	public Map<String, Object> sessions(SecurityContext security) {
		Map<String, Object> described = new LinkedHashMap<>();
		this.sessions.all().forEach((parts) -> described.put(parts.name(), describe(parts, security)));
		Map<String, Object> answer = new LinkedHashMap<>();
		answer.put("sessions", described);
		answer.put("retired", (this.retirements != null)
				? this.retirements.statuses().stream().map(SessionDescriber::describe).toList() : List.of());
		answer.put("values", this.access.describe(security));
		Optional.ofNullable(this.application)
			.map((parts) -> this.describer.describe(parts, this.access.isShown(security)))
			.ifPresent((own) -> answer.put("application", own));
		return answer;
	}

	/**
	 * Describes one session, as an anonymous caller sees it.
	 * @param session the name of the session
	 * @return its description, or {@code null} if there is no such session
	 */
	public @Nullable Object session(String session) {
		return session(SecurityContext.NONE, session);
	}

	/**
	 * Describes one session.
	 * @param security the caller
	 * @param session the name of the session
	 * @return its description, or {@code null} if there is no such session
	 */
	@ReadOperation
	public @Nullable Object session(SecurityContext security, @Selector String session) {
		MqttSessionParts parts = this.sessions.find(session);
		return (parts != null) ? describe(parts, security) : null;
	}

	ValueAccess access() {
		return this.access;
	}

	private SessionDescription describe(MqttSessionParts parts, SecurityContext security) {
		return this.describer.describe(parts, this.access.isShown(security));
	}

	/**
	 * Tells which routes would get a message on a topic, or shows how far a session has
	 * drained. They share an operation because Actuator has no fixed path segments.
	 * @param session the name of the session
	 * @param action {@code match} or {@code drain}
	 * @param topic the topic name to match
	 * @return for {@code match}, 200 with the {@code routes} that would get it, or else
	 * the {@code differences} of all routes, and 400 for an invalid topic name;
	 * {@code null} if there is no such session or action
	 */
	@ReadOperation
	public @Nullable Object inspect(@Selector String session, @Selector String action, @Nullable String topic) {
		MqttSessionParts parts = this.sessions.find(session);
		if (parts != null && "match".equals(action)) {
			return Responses.onLeader(parts, () -> new MatchOperation(parts).run(topic));
		}
		return (parts != null && "drain".equals(action)) ? new DrainOperation(parts, this.retirements).show() : null;
	}

	/**
	 * Lists a route's backlog with the oldest first, its recent messages with the newest
	 * first, or its topics with the longest silence first.
	 * @param security the caller
	 * @param session the name of the session
	 * @param kind {@code routes}
	 * @param id the id of the route, or {@code -}
	 * @param action {@code backlog}, {@code recent} or {@code topics}
	 * @param route the id of the route if the path has {@code -}
	 * @param after the {@code next} of the previous page
	 * @param limit how many a page has at most; 100 by default
	 * @param topicFilter for a backlog, only those whose topic matches this filter
	 * @param olderThan for a backlog, only those that were received before then
	 * @param format {@code lines} to export a backlog
	 * @param values {@code required} to refuse an export with masked values
	 * @param topic for recent messages and topics, only those that match this filter
	 * @return 200 with {@code messages} or {@code topics}, and {@code next}; 400 for an
	 * invalid field; 403 if required values are masked; 404 if there is no such session,
	 * route, backlog or action; 409 without an open inbox, or if traffic is not recorded
	 * here; 503 in a standby, or if the inbox cannot be read
	 */
	@ReadOperation
	public WebEndpointResponse<Object> list(SecurityContext security, @Selector String session, @Selector String kind,
			@Selector String id, @Selector String action, @Nullable String route, @Nullable String after,
			@Nullable Integer limit, @Nullable String topicFilter, @Nullable OffsetDateTime olderThan,
			@Nullable String format, @Nullable String values, @Nullable String topic) {
		MqttSessionParts parts = this.sessions.find(session);
		if (parts == null || !"routes".equals(kind) || !Set.of("backlog", "recent", "topics").contains(action)) {
			return Responses.notFound();
		}
		if ("backlog".equals(action)) {
			return (topic != null) ? Responses.badRequest("Field 'topic' is unknown for a backlog; use 'topicFilter'")
					: withRouteId(id, route, (routeId) -> BacklogTarget.with(parts, routeId,
							(target) -> new BacklogListing(target, this.messages, this.sanitized, this.access, security)
								.run(target.select(topicFilter, olderThan), after, limit, format, values)));
		}
		if (Stream.of(topicFilter, olderThan, format, values).anyMatch(Objects::nonNull)) {
			return Responses.badRequest("The fields 'topicFilter', 'olderThan', 'format' and 'values' are valid only "
					+ "for a backlog; use 'topic', 'after' and 'limit'");
		}
		return withRouteId(id, route, (routeId) -> TrafficListing.with(parts, routeId, topic, after, limit,
				(listing) -> "topics".equals(action) ? listing.topicActivity() : recent(listing, security)));
	}

	private Map<String, @Nullable Object> recent(TrafficListing listing, SecurityContext security) {
		boolean shown = this.access.isShown(security);
		return listing.recent((message) -> this.messages.describeStart(message.payload(), message.payloadSize(), shown),
				this.access.describe(security));
	}

	private static WebEndpointResponse<Object> withRouteId(String inPath, @Nullable String inField,
			Function<String, WebEndpointResponse<Object>> operation) {
		if (inField != null && !ID_IN_FIELD.equals(inPath)) {
			return Responses.badRequest("Field 'route' is valid only if the path has '" + ID_IN_FIELD + "' for the id");
		}
		return operation.apply((inField != null) ? inField : inPath);
	}

	/**
	 * Requests a reconciliation. A session that waits for a decision about its migration
	 * tries again. Also drains a session for scaling in, and resumes its intake.
	 * @param session the name of the session
	 * @param action {@code reconcile}, {@code drain} or {@code resume}; {@code purge}
	 * needs a confirmation
	 * @return 202, 200 once drained or resumed, 409 if it is not possible, 404 if there
	 * is no such session or action
	 */
	@WriteOperation
	public WebEndpointResponse<Object> act(@Selector String session, @Selector String action) {
		return confirm(session, action, null, null, null, null);
	}

	/**
	 * Ends a session at its broker, or drains one whose filters are not all shared. Also
	 * takes what needs no confirmation. It is an operation of its own because one with
	 * parameters refuses requests without a body.
	 * @param session the name of the session
	 * @param action {@code purge} or {@code drain}
	 * @param confirm the client identifier of the session to be ended or drained
	 * @param broker the address of its broker, if it is not that of the named session
	 * @param discardMessages whether the messages that wait in it may be thrown away
	 * @param lastReplica confirms for a drain that all other replicas are stopped
	 * @return 202, 400 if it is not confirmed, 409 if it is not possible, 404 if there is
	 * no such session or action
	 */
	@WriteOperation
	public WebEndpointResponse<Object> confirm(@Selector String session, @Selector String action,
			@Nullable String confirm, @Nullable String broker, @Nullable Boolean discardMessages,
			@Nullable Boolean lastReplica) {
		MqttSessionParts parts = this.sessions.find(session);
		if (parts == null) {
			return Responses.notFound();
		}
		// No listed address has credentials, and they must not be stored for the leader.
		if (parts.isLedElsewhere() && broker != null && !BrokerAddress.shown(broker).equals(broker)) {
			return Responses.badRequest("Nothing was done. Give 'broker' as 'retired' lists it, without credentials");
		}
		if ("purge".equals(action) && this.retirements != null) {
			return new PurgeOperation(parts, this.retirements).run(confirm, broker,
					Boolean.TRUE.equals(discardMessages));
		}
		return switch (action) {
			case "reconcile" -> Responses.onLeader(parts, () -> reconcile(parts));
			case "drain" ->
				new DrainOperation(parts, this.retirements).begin(confirm, Boolean.TRUE.equals(lastReplica));
			case "resume" -> new DrainOperation(parts, this.retirements).cancel();
			default -> Responses.notFound();
		};
	}

	private static WebEndpointResponse<Object> reconcile(MqttSessionParts parts) {
		SessionState state = parts.session().state();
		// The future would tell too late: the session answers on its own thread.
		switch (state) {
			case RECONCILING, ACTIVE, DEGRADED -> parts.session().reconcile();
			// A request by an operator is the decision to try again.
			case MIGRATION_REQUIRED -> parts.session().reconnect();
			default -> {
				String message = "The session is " + state + "; what is missing is asked for when it is connected";
				return Responses.conflict(message);
			}
		}
		return new WebEndpointResponse<>(Map.of("session", parts.name(), "reconcile", "REQUESTED"), Responses.ACCEPTED);
	}

	/**
	 * Records the filters that an older installation left at the broker, for a session
	 * that is stuck because they are unknown, and lets it connect.
	 * @param session the name of the session
	 * @param kind {@code ledger}
	 * @param action {@code baseline}
	 * @param filters the exact filters as a JSON array, which may be empty
	 * @return 202, 400 for an invalid topic filter or anything but an array, 404 if there
	 * is no such session or action, 409 unless the session is in
	 * {@code MIGRATION_REQUIRED}, 503 if the ledger cannot be written
	 */
	@WriteOperation
	public WebEndpointResponse<Object> actOnLedger(@Selector String session, @Selector String kind,
			@Selector String action, String filters) {
		MqttSessionParts parts = this.sessions.find(session);
		if (parts == null || !"ledger".equals(kind) || !"baseline".equals(action)) {
			return Responses.notFound();
		}
		return new BaselineOperation(parts).run(filters);
	}

	/**
	 * Pauses or resumes a route, gives up the messages of its inferred outage, or turns
	 * the backlog of one that no longer exists into dead letters.
	 * @param session the name of the session
	 * @param kind {@code routes}
	 * @param id the id of the route
	 * @param action {@code pause}, {@code resume}, {@code give-up} or {@code dead-letter}
	 * @return 200 with the route; for the last two 202, or 409 if it is not possible; 404
	 * if there is no such session, route, backlog or action
	 */
	@WriteOperation
	public WebEndpointResponse<Object> actOnRoute(@Selector String session, @Selector String kind, @Selector String id,
			@Selector String action) {
		return changeRoute(session, kind, id, action, null, null, null, null, null, null, null, null, null, null, null);
	}

	/**
	 * Like {@link #actOnRoute}, for requests with a body. Also skips a message, discards
	 * a backlog, moves a stranded one, or replays kept messages.
	 * @param session the name of the session
	 * @param kind {@code routes}
	 * @param id the id of the route, or {@code -}
	 * @param action {@code skip}, {@code discard}, {@code move}, {@code replay}, or one
	 * of {@link #actOnRoute}
	 * @param route the id of the route if the path has {@code -}
	 * @param message the id of the message to skip
	 * @param topicFilter discards or replays only the messages whose topic matches this
	 * filter
	 * @param olderThan discards only those that were received before then
	 * @param confirm the token with which the same request for a discard or replay was
	 * answered, or the cause to give up
	 * @param targetRoute the route to move the backlog to
	 * @param persist whether a pause outlasts restarts and takeovers
	 * @param from replays the messages that were received then or later
	 * @param until replays only those that were received before then
	 * @param stop whether to stop the route's replay
	 * @param handled whether a discard with a topic filter also erases the handled
	 * messages, which is the default
	 * @return 200 once a skipped message is a dead letter, or a replay is stopped; 202
	 * once a discard, move or replay is stored; 400 for an invalid field, or with the
	 * {@code count} and the token to {@code confirm} a discard or replay; 404 if there is
	 * no such session, route, backlog or action; 409 if it is not possible; 503 if the
	 * inbox cannot be used, or a pause is not stored yet
	 */
	@WriteOperation
	public WebEndpointResponse<Object> changeRoute(@Selector String session, @Selector String kind, @Selector String id,
			@Selector String action, @Nullable String route, @Nullable String message, @Nullable String topicFilter,
			@Nullable OffsetDateTime olderThan, @Nullable String confirm, @Nullable String targetRoute,
			@Nullable Boolean persist, @Nullable OffsetDateTime from, @Nullable OffsetDateTime until,
			@Nullable Boolean stop, @Nullable Boolean handled) {
		MqttSessionParts parts = this.sessions.find(session);
		if (parts == null || !"routes".equals(kind)) {
			return Responses.notFound();
		}
		String misplaced = Stream
			.of(onlyFor(action, "message", message, "skip"),
					onlyFor(action, "topicFilter", topicFilter, "discard", "replay"),
					onlyFor(action, "olderThan", olderThan, "discard"),
					onlyFor(action, "confirm", confirm, "discard", "replay", "give-up"),
					onlyFor(action, "targetRoute", targetRoute, "move"), onlyFor(action, "persist", persist, "pause"),
					onlyFor(action, "from", from, "replay"), onlyFor(action, "until", until, "replay"),
					onlyFor(action, "stop", stop, "replay"), onlyFor(action, "handled", handled, "discard"))
			.flatMap(Optional::stream)
			.findFirst()
			.orElse(null);
		if (misplaced != null) {
			return Responses.badRequest(misplaced);
		}
		boolean stops = Boolean.TRUE.equals(stop);
		if (stops && Stream.of(from, until, topicFilter, confirm).anyMatch(Objects::nonNull)) {
			return Responses.badRequest("Field 'stop' ends the route's whole replay, so send it alone");
		}
		return withRouteId(id, route, (routeId) -> switch (action) {
			case "pause" ->
				Responses.onLeader(parts, () -> new PauseOperation(parts, routeId).pause(Boolean.TRUE.equals(persist)));
			case "resume" -> Responses.onLeader(parts, new PauseOperation(parts, routeId)::resume);
			case "dead-letter" -> new DeadLetterBacklogOperation(parts, routeId).run(parts.hasRoute(routeId));
			case "skip" -> new SkipOperation(parts, routeId).run(message, parts.hasRoute(routeId));
			case "give-up" -> BacklogTarget.with(parts, routeId, (target) -> new GiveUpOperation(target).run(confirm));
			case "discard" -> BacklogTarget.with(parts, routeId, (target) -> new DiscardOperation(target)
				.run(target.select(topicFilter, olderThan), handled, confirm));
			case "replay" -> BacklogTarget.with(parts, routeId, (target) -> {
				ReplayOperation replay = new ReplayOperation(target, this.clock.now());
				return stops ? replay.stop() : replay.run(from, until, topicFilter, confirm);
			});
			case "move" -> BacklogTarget.with(parts, routeId, (source) -> new MoveOperation(source).run(targetRoute));
			default -> Responses.notFound();
		});
	}

	/** The objection to a field that belongs to another action. */
	private static Optional<String> onlyFor(String action, String field, @Nullable Object value, String... owners) {
		if (value == null || List.of(owners).contains(action)) {
			return Optional.empty();
		}
		return Optional.of("Field '" + field + "' is valid only for the action " + String.join(" or ", owners));
	}

}
