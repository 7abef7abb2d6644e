package io.gobridge.mqtt.actuate;

import java.util.List;
import java.util.function.Supplier;

import io.gobridge.mqtt.outbox.OutboxStatistics;
import io.gobridge.mqtt.pause.OperatorPauses;
import io.gobridge.mqtt.publish.PublishStatistics;
import io.gobridge.mqtt.publish.RequestStatistics;
import io.gobridge.mqtt.reconcile.FilterReconciler;
import io.gobridge.mqtt.reconcile.RecordedHistory;
import io.gobridge.mqtt.reconcile.SubscriptionStatus;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.transaction.TransactionSharing;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.traffic.RouteTraffic;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topology.TopologyReport;
import org.jspecify.annotations.Nullable;

/**
 * The observable parts of one session. Everything is read from snapshots and counters:
 * nothing blocks, and the broker is not asked.
 *
 * @param session the session
 * @param router routes and settles
 * @param reconciler subscribes
 * @param publish counts publishes
 * @param requests counts requests by outcome
 * @param registry the routes of all sessions
 * @param ledger the recorded subscriptions, or {@code null} for an ephemeral session
 * @param outbox its durable messages, or {@code null} if there is no outbox
 * @param deadLetters how many dead letters there are, or {@code null} if none are kept
 * @param storeRefusal why a standby cannot use its store directory; gives {@code null} if
 * it is no standby
 * @param losses what it has lost
 * @param pauses the pauses that operators ask for
 * @param leadership who leads
 * @param topology what came of asking the providers
 * @param provided whether the session comes from a provider
 */
public record MqttSessionParts(ManagedSession session, Router router, FilterReconciler reconciler,
		PublishStatistics publish, RequestStatistics requests, DefaultMqttRouteRegistry registry,
		@Nullable RecordedHistory ledger, @Nullable OutboxStatistics outbox, @Nullable DeadLetterLevel deadLetters,
		Supplier<@Nullable StoreException> storeRefusal, Losses losses, OperatorPauses pauses, LeaderStatus leadership,
		TopologyReport topology, boolean provided) {

	/** Returns {@code null} unless replicas share the session. */
	public @Nullable ReplicaStatus replica() {
		return (this.leadership instanceof ReplicaStatus replica) ? replica : null;
	}

	/** Whether replicas share the session, and this one does not lead it. */
	boolean isLedElsewhere() {
		return !this.leadership.leads();
	}

	/**
	 * Whether it is a provided session that no replica leads. That lasts as long as its
	 * user's address or password is wrong, so it must not fail requests about all
	 * sessions.
	 */
	boolean isVacant() {
		return this.provided && this.leadership.isVacant()
				&& problems().stream().noneMatch((problem) -> problem.kind() == ProblemKind.LEASE_LAPSED);
	}

	String name() {
		return this.session.name();
	}

	List<MqttRouteSnapshot> routes() {
		return this.registry.routes(name()).stream().map(RouteRegistration::snapshot).toList();
	}

	boolean hasRoute(String id) {
		return this.registry.routes(name()).stream().anyMatch((route) -> route.id().equals(id));
	}

	/** Returns {@code null} unless the route exists and its session is active here. */
	@Nullable RouteTraffic traffic(String route) {
		return (this.session.state() != SessionState.STANDBY) ? this.router.traffic().of(route) : null;
	}

	List<SubscriptionStatus> subscriptions() {
		return this.reconciler.snapshot().subscriptions();
	}

	/**
	 * Why the session is degraded, if it is, and what its parts cannot do in any state.
	 * One cause is one problem.
	 */
	List<Problem> problems() {
		return this.session.problems().forOperator(this.session.fullSnapshot());
	}

	Degradation show(Problem problem) {
		return problem.showWithWindow(this.router.watch()::windowUse);
	}

	/**
	 * Filters that the broker delivers, at any QoS. None without a connection.
	 */
	long activeSubscriptions() {
		if (this.session.snapshot().connAck() == null) {
			return 0;
		}
		return subscriptions().stream().filter((status) -> status.grantedQos() != null).count();
	}

	/** How many deliveries a route has settled as duplicates; 0 once it is gone. */
	long duplicates(String route) {
		RouteRegistration registration = this.registry.find(route);
		return (registration != null) ? registration.duplicates() : 0;
	}

	/** Returns {@code null} unless a route has a transaction size and does not share. */
	TransactionSharing.@Nullable Suspension sharingSuspension(String route) {
		RouteRegistration registration = this.registry.find(route);
		TransactionalHandler handler = (registration != null) ? registration.transactionalHandler() : null;
		return (handler != null) ? handler.sharing().suspension() : null;
	}

	/** How many deliveries of a route interceptors have skipped; 0 once it is gone. */
	long skipped(String route) {
		RouteRegistration registration = this.registry.find(route);
		return (registration != null) ? registration.skipped() : 0;
	}

}
