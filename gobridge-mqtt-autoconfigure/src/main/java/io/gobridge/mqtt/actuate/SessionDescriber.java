package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxStatistics;
import io.gobridge.mqtt.pause.OperatorPauses;
import io.gobridge.mqtt.reconcile.Orphan;
import io.gobridge.mqtt.reconcile.ReconcileSnapshot;
import io.gobridge.mqtt.reconcile.SubscriptionStatus;
import io.gobridge.mqtt.retire.RetirementStatus;
import io.gobridge.mqtt.retire.StoredWork;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.transaction.TransactionSharing;
import io.gobridge.mqtt.router.dispatch.BlamedCause;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.dispatch.HeldKey;
import io.gobridge.mqtt.router.dispatch.InferredOutage;
import io.gobridge.mqtt.router.dispatch.KeyWaits;
import io.gobridge.mqtt.router.support.RouterSnapshot;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.router.support.WaitingTopic;
import io.gobridge.mqtt.router.traffic.RouteTraffic;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.topology.TopologyStatus;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.health.contributor.Status;

/**
 * Describes a session from its snapshots.
 */
record SessionDescriber(ReconcileJournal journal, SessionClock clock, MessageDescriber messages) {

	/** How many topics that use up the Receive Maximum are listed. */
	private static final int WAITING_TOPICS = 20;

	/** How many held keys of a route are listed. */
	private static final int HELD_KEYS = 100;

	/**
	 * Describes a session to one caller.
	 * @param shown whether the caller may see the texts of exceptions
	 */
	SessionDescription describe(MqttSessionParts parts, boolean shown) {
		Map<String, KeyWaits> failures = parts.router().watch().failures();
		SessionSnapshot snapshot = parts.session().fullSnapshot();
		return new SessionDescription(snapshot.state().name(), parts.leadership().isLeader(snapshot),
				parts.leadership().leader(), parts.leadership().name(),
				parts.problems()
					.stream()
					.map((problem) -> describe(problem, parts, failures.get(problem.subject()), shown))
					.toList(),
				snapshot.mode().name().toLowerCase(Locale.ROOT), snapshot.clientId(), snapshot.broker(),
				connection(parts, snapshot), reconcile(parts, snapshot), routing(parts), settlement(parts),
				parts.routes().stream().map((route) -> describe(route, parts, failures.get(route.id()))).toList(),
				outbox(parts), new InboxDescriber(parts, this.clock.now()).describe(), deadLetterStore(parts),
				parts.losses().all().stream().map((loss) -> describe(loss, parts.losses())).toList(),
				topology(parts, shown), parts.provided());
	}

	/** Returns {@code null} without a provider. */
	SessionDescription.@Nullable Application describe(ApplicationParts application, boolean shown) {
		TopologyStatus status = application.status();
		if (status == null) {
			return null;
		}
		return new SessionDescription.Application(application.problems().stream().map((problem) -> {
			Degradation degradation = problem.show();
			return new SessionDescription.DegradedDescription(degradation.reason().name(), degradation.subject(),
					withCause(degradation.problem(), problem.exceptionText(), shown), degradation.remedy(),
					degradation.since(), null, List.of(), null, List.of(), null);
		}).toList(), describe(status, shown));
	}

	private String withCause(String problem, @Nullable String cause, boolean shown) {
		Object visible = this.messages.exceptionMessage(cause, shown);
		return problem + ((visible != null) ? ": " + visible : "");
	}

	private SessionDescription.@Nullable Topology topology(MqttSessionParts parts, boolean shown) {
		TopologyStatus status = parts.topology().status();
		return (status != null) ? describe(status, shown) : null;
	}

	private SessionDescription.Topology describe(TopologyStatus status, boolean shown) {
		return new SessionDescription.Topology(status.answeredAt(),
				status.refused().stream().map((entry) -> describe(entry, shown)).toList());
	}

	private SessionDescription.RefusedEntry describe(TopologyStatus.Refusal entry, boolean shown) {
		boolean route = entry.kind() == TopologyStatus.Kind.ROUTE;
		return new SessionDescription.RefusedEntry(route ? entry.id() : null, route ? entry.named() : entry.id(),
				withCause(entry.cause().summary(), entry.cause().text(), shown), entry.runsIn() != null);
	}

	private static SessionDescription.LossDescription describe(Losses.Tally loss, Losses losses) {
		return new SessionDescription.LossDescription(loss.kind().name(), loss.count(), loss.first(), loss.last(),
				losses.problem(loss), loss.kind().remedy());
	}

	private static String deadLetterStore(MqttSessionParts parts) {
		DeadLetterLevel level = parts.deadLetters();
		if (level == null) {
			return "none";
		}
		return level.isTopic() ? "topic" : "readable";
	}

	private SessionDescription.@Nullable Outbox outbox(MqttSessionParts parts) {
		OutboxStatistics outbox = parts.outbox();
		return (outbox != null) ? new SessionDescription.Outbox(outbox.records(),
				age(outbox.oldest(), this.clock.now()).toString(), outbox.isSending(),
				outbox.count(OutboxStatistics.Outcome.CONFIRMED), outbox.count(OutboxStatistics.Outcome.EXPIRED),
				outbox.count(OutboxStatistics.Outcome.DEAD_LETTERED), outbox.count(OutboxStatistics.Outcome.HELD))
				: null;
	}

	static SessionDescription.Retired describe(RetirementStatus status) {
		StoredWork remaining = status.remaining();
		return new SessionDescription.Retired(status.session(), status.clientId(), status.broker(),
				status.state().name(), status.since(), status.attempts(), status.filters(), status.deadLetters(),
				status.problem(), (remaining != null) ? describe(remaining) : null);
	}

	static SessionDescription.Remaining describe(StoredWork stored) {
		return new SessionDescription.Remaining(stored.storedRetries(), stored.outboxRecords(), stored.inboxMessages());
	}

	static SessionDescription.RouteDescription describe(MqttRouteSnapshot route, MqttSessionParts parts) {
		return describe(route, parts, parts.router().watch().failures().get(route.id()));
	}

	private static SessionDescription.RouteDescription describe(MqttRouteSnapshot route, MqttSessionParts parts,
			@Nullable KeyWaits failures) {
		List<HeldKey> held = (failures != null) ? failures.heldKeys(HELD_KEYS) : List.of();
		List<BlamedCause> blamed = (failures != null) ? failures.blamedCauses() : List.of();
		RouteTraffic traffic = parts.traffic(route.id());
		return new SessionDescription.RouteDescription(route.id(), route.topics(), route.state().name(),
				route.handled(), route.failed(), route.deadLettered(), parts.duplicates(route.id()),
				parts.skipped(route.id()), (failures != null) ? failures.heldKeyCount() : 0,
				held.stream().map(SessionDescriber::describe).toList(), describe(parts.pauses().status(route.id())),
				describe(parts.sharingSuspension(route.id())), (traffic != null) ? traffic.lastReceivedAt() : null,
				blamed.stream().map(SessionDescriber::describe).toList(), List.of());
	}

	private static SessionDescription.Blame describe(BlamedCause blamed) {
		return new SessionDescription.Blame(describe(blamed.cause()), blamed.since(), blamed.lastSeen());
	}

	static SessionDescription.Cause describe(FailureCause cause) {
		return new SessionDescription.Cause(cause.exceptionClass(), cause.line());
	}

	private static SessionDescription.@Nullable SharingSuspended describe(
			TransactionSharing.@Nullable Suspension suspension) {
		return (suspension != null) ? new SessionDescription.SharingSuspended(suspension.obstacle().name(),
				suspension.obstacle().explanation(), suspension.since(), suspension.until()) : null;
	}

	private static SessionDescription.@Nullable PauseDescription describe(OperatorPauses.@Nullable Status pause) {
		return (pause != null)
				? new SessionDescription.PauseDescription(pause.persistent(), pause.stored(), pause.since()) : null;
	}

	private static SessionDescription.HeldKeyDescription describe(HeldKey held) {
		return new SessionDescription.HeldKeyDescription(held.key(), held.cause().name(), held.exception(),
				held.attempts(), held.messages(), held.since());
	}

	private SessionDescription.DegradedDescription describe(Problem problem, MqttSessionParts parts,
			@Nullable KeyWaits failures, boolean shown) {
		Degradation degradation = parts.show(problem);
		InferredOutage outage = (failures != null && problem.kind() == ProblemKind.OUTAGE) ? failures.inferredOutage()
				: null;
		String skippable = parts.router().watch().skippable(problem);
		return new SessionDescription.DegradedDescription(degradation.reason().name(), degradation.subject(),
				withCause(degradation.problem(), problem.exceptionText(), shown), degradation.remedy(),
				degradation.since(),
				(skippable != null) ? new SessionDescription.Skip(degradation.subject(), skippable) : null,
				parts.router().watch().stack(problem), (outage != null) ? describe(outage.cause()) : null,
				(outage != null) ? this.messages.causes(outage.causes(), shown) : List.of(),
				(failures != null && outage != null) ? new SessionDescription.GiveUp(degradation.subject(),
						outage.cause().toString(), failures.dropsFailures()) : null);
	}

	private static SessionDescription.Connection connection(MqttSessionParts parts, SessionSnapshot snapshot) {
		SessionSettings settings = parts.session().settings();
		ConnAck broker = snapshot.connAck();
		return new SessionDescription.Connection(snapshot.epoch(), snapshot.connectedAt(),
				(broker != null) ? broker.protocol().number() : null, (broker != null) ? broker.sessionPresent() : null,
				snapshot.reconnects(), snapshot.sessionsLost(), snapshot.takeovers(), snapshot.lastError(),
				parts.provided() ? parts.session().snapshot().lastError() : null, snapshot.errors(),
				(broker != null) ? keepAlive(broker, settings).toString() : null,
				(broker != null) ? expiry(broker, settings).toString() : null,
				(broker != null) ? broker.receiveMaximum() : null, (broker != null) ? broker.maximumQos() : null,
				(broker != null) ? broker.maximumPacketSize() : null,
				(broker != null) ? broker.subscriptionIdentifiersAvailable() : null);
	}

	private static Duration keepAlive(ConnAck broker, SessionSettings settings) {
		Integer ordered = broker.serverKeepAlive();
		return (ordered != null) ? Duration.ofSeconds(ordered) : settings.keepAlive();
	}

	private static Duration expiry(ConnAck broker, SessionSettings settings) {
		Long granted = broker.sessionExpiry();
		return Duration.ofSeconds((granted != null) ? granted : settings.expirySeconds());
	}

	private SessionDescription.Reconcile reconcile(MqttSessionParts parts, SessionSnapshot snapshot) {
		ReconcileJournal.Entry last = this.journal.last(parts.name());
		ReconcileSnapshot reconcile = parts.reconciler().snapshot();
		return new SessionDescription.Reconcile(reconcileState(snapshot, reconcile), (last != null) ? last.at() : null,
				(last != null) ? last.label() : null,
				parts.session().statistics().reconciliations(Reconciler.Outcome.FAILED), migration(snapshot),
				reconcile.subscriptions().stream().map(SessionDescriber::describe).toList(),
				reconcile.removing().stream().map(this::describe).toList(), reconcile.recorded(),
				parts.reconciler().orphans().orphans().stream().map(SessionDescriber::describe).toList());
	}

	private static SessionDescription.@Nullable Migration migration(SessionSnapshot snapshot) {
		MigrationRequired migration = snapshot.migration();
		return (migration != null)
				? new SessionDescription.Migration(migration.reason(), migration.filters(), migration.waysOut()) : null;
	}

	/**
	 * Not the state of the session, which may be degraded for other reasons.
	 */
	private static String reconcileState(SessionSnapshot snapshot, ReconcileSnapshot reconcile) {
		return switch (snapshot.state()) {
			case ACTIVE, DEGRADED -> reconcile.state().name();
			case MIGRATION_REQUIRED -> "MIGRATION_REQUIRED";
			case STOPPED, STANDBY, CONNECTING, RECONCILING, RECONNECTING, FAILED -> "PENDING";
		};
	}

	private SessionDescription.Removal describe(ReconcileSnapshot.Removal removal) {
		Instant keptUntil = removal.keptUntil();
		return new SessionDescription.Removal(removal.filter(),
				(keptUntil != null) ? age(this.clock.now(), keptUntil).toString() : null);
	}

	private static SessionDescription.OrphanDescription describe(Orphan orphan) {
		return new SessionDescription.OrphanDescription(orphan.topic(), orphan.filter(), orphan.outcome().name(),
				orphan.at());
	}

	private static SessionDescription.Subscription describe(SubscriptionStatus status) {
		return new SessionDescription.Subscription(status.filter(), status.qos(), status.grantedQos(),
				status.state().name(), status.reasonCode(), status.reason(), status.subscriptionIdentifier(),
				status.routes());
	}

	private static SessionDescription.Routing routing(MqttSessionParts parts) {
		RouterStatistics statistics = parts.router().statistics();
		long shed = Stream.of(RouterStatistics.Shed.values()).mapToLong(statistics::shedCount).sum();
		long poison = Stream.of(Poison.values()).mapToLong(statistics::poisonCount).sum();
		RouterSnapshot snapshot = parts.router().snapshot();
		return new SessionDescription.Routing(snapshot.graceRemaining().toString(), snapshot.pending(),
				new SessionDescription.Covered(statistics.count(Event.COVERED_RETAINED),
						statistics.count(Event.COVERED_DROPPED)),
				new SessionDescription.Unmatched(statistics.count(Event.UNMATCHED_DROPPED)),
				statistics.count(Event.LATE), shed, statistics.count(Event.STALE_PURGED), poison,
				parts.router().storedRetries(),
				parts.router().waiting(WAITING_TOPICS).stream().map(SessionDescriber::describe).toList());
	}

	private static SessionDescription.Waiting describe(WaitingTopic topic) {
		return new SessionDescription.Waiting(topic.topic(), topic.deliveries(), topic.since(), topic.coveredBy());
	}

	private SessionDescription.Settlement settlement(MqttSessionParts parts) {
		RouterSnapshot snapshot = parts.router().snapshot();
		return new SessionDescription.Settlement(snapshot.unsettled(),
				age(snapshot.oldestUnsettled(), this.clock.now()).toString(), parts.router().watch().oldest(),
				snapshot.windowUtilization(), parts.session().statistics().recoveries());
	}

	/** An age as the value of a gauge. */
	static double seconds(@Nullable Instant since, SessionClock clock) {
		return age(since, clock.now()).toMillis() / 1000.0;
	}

	static Duration age(@Nullable Instant since, Instant now) {
		return (since == null || since.isAfter(now)) ? Duration.ZERO : Duration.between(since, now);
	}

}
