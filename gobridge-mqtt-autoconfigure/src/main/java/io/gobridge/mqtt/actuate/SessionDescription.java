package io.gobridge.mqtt.actuate;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.gobridge.mqtt.router.support.UnsettledDelivery;
import io.gobridge.mqtt.session.SessionError;
import org.jspecify.annotations.Nullable;

/**
 * What the endpoint says about a session. Every field is written, even if it is
 * {@code null}.
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
record SessionDescription(String state, @Nullable Boolean leader, @Nullable String leaderName,
		@Nullable String replicaName, List<DegradedDescription> degraded, String mode, String clientId, String broker,
		Connection connection, Reconcile reconcile, Routing router, Settlement settlement,
		List<RouteDescription> routes, @Nullable Outbox outbox, @Nullable Inbox inbox, String deadLetterStore,
		List<LossDescription> losses, @Nullable Topology topology, boolean provided) {

	/** The problems and refused entries that belong to no session. */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Application(List<DegradedDescription> degraded, Topology topology) {
	}

	/** What the providers of routes have last answered. */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Topology(@Nullable Instant answeredAt, List<RefusedEntry> refused) {
	}

	/** A refused route with the session that it names, or a session without a route. */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record RefusedEntry(@Nullable String route, @Nullable String session, String reason, boolean previousVersionRuns) {
	}

	/** The losses of one kind since the process started. */
	record LossDescription(String kind, long count, Instant first, Instant last, String problem, String remedy) {
	}

	/** An operator's pause, which outlasts the process if it is stored. */
	record PauseDescription(boolean persistent, boolean stored, Instant since) {
	}

	/**
	 * Why the session is degraded, one of possibly several reasons. The subject tells
	 * apart those of one reason, such as a route's id, and may be empty.
	 */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record DegradedDescription(String reason, String subject, String problem, String remedy, Instant since,
			@Nullable Skip skip, List<String> stack, @Nullable Cause cause, List<Map<String, @Nullable Object>> causes,
			@Nullable GiveUp giveUp) {
	}

	/** The class of an exception, and the application's line if its stack has one. */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Cause(String exceptionClass, @Nullable String line) {
	}

	/**
	 * What a request has to name to end an inferred outage, and whether that loses
	 * messages.
	 */
	record GiveUp(String route, String confirm, boolean drops) {
	}

	/** A cause that counts as the fault of its messages. */
	record Blame(Cause cause, Instant since, Instant lastSeen) {
	}

	/** What a skip request has to name to free a stuck route. */
	record Skip(String route, String message) {
	}

	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Connection(long epoch, @Nullable Instant connectedAt, @Nullable String protocol,
			@Nullable Boolean sessionPresent, long reconnects, long sessionsLost, long takeovers,
			@Nullable String lastError, @Nullable String customerError, List<SessionError> lastErrors,
			@Nullable String keepAlive, @Nullable String sessionExpiry, @Nullable Integer serverReceiveMaximum,
			@Nullable Integer serverMaximumQos, @Nullable Long serverMaximumPacketSize,
			@Nullable Boolean subscriptionIdentifiersAvailable) {
	}

	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Reconcile(String state, @Nullable Instant lastRun, @Nullable String lastOutcome, long failures,
			@Nullable Migration migration, List<Subscription> subscriptions, List<Removal> removing,
			List<String> ledger, List<OrphanDescription> orphans) {
	}

	/** A session that is ended at its broker, or was. */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Retired(String session, String clientId, String broker, String state, Instant since, int attempts,
			List<String> filters, long deadLetters, @Nullable String problem, @Nullable Remaining remaining) {
	}

	/** What the stores of a purged session keep; {@code null} where one cannot tell. */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Remaining(@Nullable Long storedRetries, @Nullable Long outboxRecords, @Nullable Long inboxMessages) {
	}

	/** What an operator has to decide. */
	record Migration(String reason, List<String> filters, List<String> waysOut) {
	}

	/**
	 * A filter to be removed and, if it was registered at run time, how long it may still
	 * be registered again.
	 */
	record Removal(String filter, @Nullable String remaining) {
	}

	@JsonInclude(JsonInclude.Include.ALWAYS)
	record OrphanDescription(String topic, @Nullable String filter, String outcome, Instant at) {
	}

	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Subscription(String filter, int qos, @Nullable Integer grantedQos, String state,
			@Nullable Integer reasonCode, @Nullable String reason, @Nullable Integer subscriptionIdentifier,
			List<String> routes) {
	}

	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Routing(String graceRemaining, int pending, Covered covered, Unmatched unmatched, long late, long shed,
			long stalePurged, long poison, long retryLater, List<Waiting> waiting) {
	}

	/** Deliveries on one topic that no running route takes, the oldest topics first. */
	record Waiting(String topic, int deliveries, Instant since, List<String> coveredBy) {
	}

	record Covered(long retained, long dropped) {
	}

	record Unmatched(long dropped) {
	}

	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Settlement(int unsettled, String oldestUnsettled, @Nullable UnsettledDelivery oldest,
			double windowUtilization, long recoveries) {
	}

	@JsonInclude(JsonInclude.Include.ALWAYS)
	record Inbox(long bytes, long maxBytes, long unrouted, List<InboxRoute> routes, List<InboxOperation> operations,
			@Nullable String retention, @Nullable Instant oldestKept) {
	}

	/** A discard, a move or the like, that runs or has ended. */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record InboxOperation(String route, String action, @Nullable String targetRoute, String state, long total,
			long done, Instant startedAt, @Nullable Instant endedAt, @Nullable String message,
			@Nullable String topicFilter, @Nullable Instant from, @Nullable Instant until) {
	}

	/** One route's backlog, with no {@code catchUp} unless it shrinks or is empty. */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record InboxRoute(String id, long backlog, String oldest, @Nullable String catchUp, long expired, boolean missing,
			List<String> candidates) {
	}

	/** Durable messages: how many there are, and what became of those sent here. */
	record Outbox(long records, String oldest, boolean sending, long confirmed, long expired, long deadLettered,
			long held) {
	}

	/**
	 * One route. Its {@code warnings} are always empty, but scripts may read the field.
	 */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record RouteDescription(String id, List<String> topics, String state, long handled, long failed, long deadLettered,
			long duplicates, long skipped, int heldKeyCount, List<HeldKeyDescription> heldKeys,
			@Nullable PauseDescription pause, @Nullable SharingSuspended sharingSuspended,
			@Nullable Instant lastReceivedAt, List<Blame> blamedCauses, List<Map<String, String>> warnings) {
	}

	/** Why a route with a transaction size uses one transaction per message. */
	@JsonInclude(JsonInclude.Include.ALWAYS)
	record SharingSuspended(String cause, String explanation, Instant since, @Nullable Instant until) {
	}

	@JsonInclude(JsonInclude.Include.ALWAYS)
	record HeldKeyDescription(String key, String cause, @Nullable String exception, int attempts, long messages,
			Instant since) {
	}

}
