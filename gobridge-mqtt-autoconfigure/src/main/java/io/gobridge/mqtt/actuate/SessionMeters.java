package io.gobridge.mqtt.actuate;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.outbox.OutboxStatistics;
import io.gobridge.mqtt.publish.PublishOutcome;
import io.gobridge.mqtt.publish.RequestOutcome;
import io.gobridge.mqtt.publish.RequestStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.OrphanOutcome;
import io.gobridge.mqtt.session.lifecycle.ConnectOutcome;
import io.micrometer.core.instrument.Tags;

/**
 * The meters that a session has regardless of its routes. Their page in the documentation
 * is generated from the descriptions here.
 */
record SessionMeters(MeterBinding meters, SessionClock clock) {

	static final String DEGRADATIONS = "How many things of this kind make the health of the session DEGRADED; "
			+ "broker-queueing and retention-short are only warnings, and leave it UP";

	/** The possible outcomes of a reconciliation that asked the broker for anything. */
	private static final Set<Reconciler.Outcome> RUNS = EnumSet.complementOf(EnumSet.of(Reconciler.Outcome.IDLE));

	/** The possible outcomes of an attempt to remove a subscription. */
	private static final Set<OrphanOutcome> ORPHANS = EnumSet
		.complementOf(EnumSet.of(OrphanOutcome.NOT_EFFECTIVE, OrphanOutcome.REPORTED));

	void bind() {
		connection();
		subscriptions();
		routing();
		settlement();
		stores();
		publishing();
		requests();
		losses();
	}

	private void losses() {
		for (Loss kind : Loss.values()) {
			this.meters.counter("losses", "losses",
					"Messages, sessions and operators' pauses that were lost; failed publishes count even if the "
							+ "application repeats them",
					Tags.of("kind", kind.tag()), (any) -> any.losses().count(kind));
		}
	}

	private void connection() {
		for (ConnectOutcome outcome : ConnectOutcome.values()) {
			if (outcome != ConnectOutcome.REFUSED) {
				connects(outcome, (outcome == ConnectOutcome.SUCCESS) ? code(ReasonCodes.SUCCESS) : "none");
			}
		}
		ReasonCodes.OF_REFUSED_CONNECTS.forEach((code) -> connects(ConnectOutcome.REFUSED, code(code)));
		connects(ConnectOutcome.REFUSED, "other");
		this.meters.counter("session.lost", "sessions",
				"Connections on which the broker had lost a session that it should have kept",
				(any) -> any.session().statistics().sessionsLost());
		this.meters.counter("session.takeovers", "takeovers",
				"Connections that ended because another client uses our client identifier",
				(any) -> any.session().statistics().takeovers());
		this.meters.counter("session.recoveries", "recoveries",
				"Reconnects that were asked for, by reconnect() or to have messages redelivered",
				(any) -> any.session().statistics().recoveries());
		this.meters.counter("ingress.rejected", "connections",
				"Connections and attempts that we ended because the broker broke MQTT or what our CONNECT allows",
				(any) -> any.session().statistics().rejected());
		this.meters.counter("events.dropped", "events",
				"Application events that no listener got, because the listeners were too slow",
				(any) -> any.session().statistics().eventsDropped());
		for (SessionState state : SessionState.values()) {
			this.meters.gauge("session.state", "state", "1 for the state that the session is in, 0 for all others",
					Tags.of("state", MeterBinding.tag(state)), (any) -> (any.session().state() == state) ? 1 : 0);
		}
		this.meters.gauge("session.leader", "leader",
				"1 where this instance has the session, else 0. Of an exclusive session the sum over all instances is "
						+ "1, and 0 while nobody leads",
				(any) -> any.session().snapshot().isLeader() ? 1 : 0);
		ReplicaStatus replica = this.meters.parts().replica();
		if (replica != null) {
			// Elsewhere, a 0 would look like replicas without a leader.
			this.meters.gauge("session.lease.confirmed", "confirmed",
					"1 on the replica that has the lease and renews it in time, else 0. Without a 1 among the replicas, "
							+ "no message is acknowledged. Replicated sessions only",
					(any) -> replica.isConfirmed() ? 1 : 0);
		}
		for (Degradation.Reason reason : Degradation.Reason.values()) {
			this.meters.gauge("session.degradations", "degradations", DEGRADATIONS, Tags.of("reason", reason.tag()),
					(any) -> Stream.concat(any.problems().stream(), any.session().problems().warnings().stream())
						.filter((problem) -> problem.kind().reason() == reason)
						.count());
		}
	}

	private static String code(int reasonCode) {
		return String.format(Locale.ROOT, "0x%02X", reasonCode);
	}

	private void connects(ConnectOutcome outcome, String code) {
		this.meters.counter("session.connects", "connects",
				"Connection attempts by how they ended, and the reason code where the broker gave one",
				Tags.of("outcome", outcome.tag(), "reason.code", code), (any) -> {
					if (outcome != ConnectOutcome.REFUSED) {
						return any.session().statistics().connects(outcome);
					}
					return code.startsWith("0x") ? any.session().statistics().refusals(Integer.decode(code))
							: any.session().statistics().connects(outcome) - ReasonCodes.OF_REFUSED_CONNECTS.stream()
								.mapToLong(any.session().statistics()::refusals)
								.sum();
				});
	}

	private void subscriptions() {
		for (Reconciler.Outcome outcome : RUNS) {
			this.meters.counter("reconcile.runs", "runs", "Reconciliations that asked the broker for something",
					Tags.of("outcome", MeterBinding.tag(outcome)),
					(any) -> any.session().statistics().reconciliations(outcome));
		}
		this.meters.counter("subscriptions.refused", "filters",
				"Filters that the broker refused, once for each reason code on a connection",
				(any) -> any.reconciler().snapshot().refused());
		this.meters.counter("subscriptions.downgraded", "filters",
				"Filters that the broker granted at a lower QoS, once for each QoS until the wanted one is granted",
				(any) -> any.reconciler().snapshot().downgraded());
		for (OrphanOutcome outcome : ORPHANS) {
			this.meters.counter("orphan.unsubscribes", "unsubscribes",
					"Subscriptions behind messages that nobody wants, by what became of their removal; covered where "
							+ "the topic was wanted by then. Ephemeral sessions only",
					Tags.of("outcome", MeterBinding.tag(outcome)), (any) -> any.reconciler().orphans().count(outcome));
		}
		this.meters.gauge("subscriptions.wanted", "filters", "Topic filters that the application wants",
				(any) -> any.subscriptions().size());
		this.meters.gauge("subscriptions.active", "filters",
				"Topic filters that the broker has granted on this connection, at whatever QoS",
				MqttSessionParts::activeSubscriptions);
	}

	private void routing() {
		event("buffered", "Messages that no running route took and that waited within the grace window",
				Event.BUFFERED);
		event("covered.retained", "Wanted messages that waited for a route past the grace window, each counted once",
				Event.COVERED_RETAINED);
		event("covered.dropped", "Wanted messages that were dropped while they waited for a route",
				Event.COVERED_DROPPED);
		event("unmatched.dropped", "Messages that nobody wants, acknowledged and dropped", Event.UNMATCHED_DROPPED);
		event("late", "Messages that came after their filter was removed, acknowledged and dropped", Event.LATE);
		event("stale.purged", "QoS 1 and QoS 2 messages given back to the broker before a handler began",
				Event.STALE_PURGED);
		event("overflow.dropped",
				"QoS 1 and QoS 2 messages beyond our Receive Maximum that no route wanted, or beyond the memory limit of an ephemeral session, acknowledged and dropped",
				Event.OVERFLOW_DROPPED);
		for (RouterStatistics.Shed reason : RouterStatistics.Shed.values()) {
			this.meters.counter("router.shed", "messages", "QoS 0 messages that were dropped for want of room",
					Tags.of("reason", reason.tag()), (any) -> any.router().statistics().shedCount(reason));
		}
		for (Poison kind : Poison.values()) {
			this.meters.counter("ingress.poison.dropped", "messages",
					"Messages over a limit or against a rule of MQTT, acknowledged, and kept as dead letters where "
							+ "there is a store",
					Tags.of("class", MeterBinding.tag(kind)), (any) -> any.router().statistics().poisonCount(kind));
		}
		this.meters.gauge("router.pending", "messages", "Messages that wait for a route",
				(any) -> any.router().snapshot().pending());
		this.meters.gauge("router.retry.later", "messages",
				"Messages that wait in the store to be handled again, those of all instances",
				(any) -> any.router().storedRetries());
	}

	private void event(String name, String description, Event event) {
		this.meters.counter("router." + name, "messages", description, (any) -> any.router().statistics().count(event));
	}

	private void settlement() {
		for (SettlementResult result : SettlementResult.values()) {
			this.meters.counter("settlement.results", "results", "Settlements of QoS 1 and QoS 2 messages",
					Tags.of("result", MeterBinding.tag(result)),
					(any) -> any.router().statistics().resultCount(result));
		}
		this.meters.gauge("settlement.unsettled", "messages",
				"QoS 1 and QoS 2 messages of the connection that are not acknowledged",
				(any) -> any.router().snapshot().unsettled());
		this.meters.gauge("settlement.oldest.age", "seconds",
				"How long the oldest unacknowledged QoS 1 or QoS 2 message has waited",
				(any) -> SessionDescriber.seconds(any.router().snapshot().oldestUnsettled(), this.clock));
		this.meters.gauge("settlement.window.utilization", "ratio",
				"Share of our Receive Maximum that unacknowledged messages take: at 1 the broker sends no more",
				(any) -> any.router().snapshot().windowUtilization());
	}

	private void stores() {
		failures("dead-letter", (any) -> any.router().statistics().count(Event.STORE_FAILED));
		failures("ledger", (any) -> (any.ledger() != null) ? any.ledger().failureCount() : 0);
		failures("outbox", (any) -> (any.outbox() != null) ? any.outbox().storeFailures() : 0);
		new RouteMeters(this.meters).deadLetters(RouterStatistics.NO_ROUTE);
		this.meters.gauge("dead.letters.stored", "messages",
				"Dead letters in the store, those of all sessions and instances that share it",
				(any) -> (any.deadLetters() != null) ? any.deadLetters().stored() : 0);
		this.meters.gauge("dead.letters.capacity", "messages",
				"How many dead letters the store takes; not a number where it has no bound of its own", (any) -> {
					Integer capacity = (any.deadLetters() != null) ? any.deadLetters().capacity() : null;
					return (capacity != null) ? capacity : Double.NaN;
				});
		this.meters.gauge("dead.letters.oldest.age", "seconds",
				"How long ago the oldest dead letter in the store failed", (any) -> (any.deadLetters() != null)
						? SessionDescriber.seconds(any.deadLetters().oldest(), this.clock) : 0);
	}

	private void failures(String store, ToDoubleFunction<MqttSessionParts> value) {
		this.meters.counter("store.failures", "failures",
				"Reads and writes that a store has failed or refused, those included that were tried again with success",
				Tags.of("store", store), value);
	}

	private void publishing() {
		for (PublishOutcome outcome : PublishOutcome.values()) {
			this.meters.counter("publish.results", "results", "Publishes by how their future ended",
					Tags.of("outcome", MeterBinding.tag(outcome)), (any) -> any.publish().count(outcome));
		}
		this.meters.gauge("publish.waiting", "messages", "Messages that wait to be sent for the first time",
				(any) -> any.publish().waiting());
		this.meters.gauge("publish.in.flight", "messages", "QoS 1 and QoS 2 messages that were sent and not answered",
				(any) -> any.publish().inFlight());
		for (OutboxStatistics.Outcome outcome : OutboxStatistics.Outcome.values()) {
			this.meters.counter("outbox.results", "results",
					"Durable messages by what became of them in this process; held each time one could not become a "
							+ "dead letter",
					Tags.of("outcome", outcome.tag()),
					(any) -> (any.outbox() != null) ? any.outbox().count(outcome) : 0);
		}
		this.meters.gauge("outbox.records", "records",
				"Durable messages that the broker has not confirmed, those of all instances",
				(any) -> (any.outbox() != null) ? any.outbox().records() : 0);
		this.meters.gauge("outbox.oldest.age", "seconds",
				"How long ago the oldest durable message was published that the broker has not confirmed",
				(any) -> (any.outbox() != null) ? SessionDescriber.seconds(any.outbox().oldest(), this.clock) : 0);
	}

	private void requests() {
		for (RequestOutcome outcome : RequestOutcome.values()) {
			this.meters.counter("request.results", "results", "Requests by how their future ended",
					Tags.of("outcome", MeterBinding.tag(outcome)), (any) -> any.requests().count(outcome));
		}
		for (RequestStatistics.Reply reply : RequestStatistics.Reply.values()) {
			this.meters.counter("request.replies", "replies",
					"Messages on the topic of replies; late ones, whose request had ended, and foreign ones are "
							+ "acknowledged and ignored",
					Tags.of("outcome", MeterBinding.tag(reply)), (any) -> any.requests().count(reply));
		}
		this.meters.gauge("request.open", "requests", "Requests that wait for a reply, or to be sent",
				(any) -> any.requests().open());
	}

}
